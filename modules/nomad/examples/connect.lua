local nomad = require "nomad"
local reached = step("check the connection", function()
  return nomad.connect { address = env "NOMAD_ADDR", namespace = "default" }
end)
