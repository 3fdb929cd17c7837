local terraform = require "terraform"
local state = step("look up the backend", function()
  return terraform.connect { cwd = "infra" }
end)
log(state.backend)
