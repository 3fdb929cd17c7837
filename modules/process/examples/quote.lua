local process = require "process"
local token = secret("token", { env = "API_TOKEN" })
step("write the token file", function()
  process.sh("printf '%s' " .. process.quote(token) .. " > api.token")
end)
