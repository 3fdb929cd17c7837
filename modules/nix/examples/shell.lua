local nix, process = require "nix", require "process"
local version = step("read the Terraform version", function()
  local shell = nix.shell { folder = "infra-ops" }
  return process.run { "terraform", "version", env = shell, reads = true }.text
end)
