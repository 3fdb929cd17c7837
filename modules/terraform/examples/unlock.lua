local terraform = require "terraform"
local infra = terraform.workspace { cwd = "infra" }
step("release a stale state lock", function()
  return infra:unlock() -- terraform.unlock
end)
