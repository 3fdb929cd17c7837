local terraform = require "terraform"
local infra = terraform.workspace { cwd = "infra" }
local resources = step("list the resources", function()
  return infra:run { "state", "list", reads = true, decode = "lines" }.value -- terraform.run
end)
log(#resources)
