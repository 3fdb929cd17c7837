local process = require "process"
local password = secret("password", { env = "DB_PASSWORD" })
step("write the password file", function()
  process.sh("printf '%s' " .. process.quote(password) .. " > db.password")
end)
