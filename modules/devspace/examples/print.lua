local devspace = require "devspace"
step("read the configuration", function()
  local printed = devspace.print { cwd = "crib", profiles = { "keystone" } }
  return printed.config.deployments.app.helm
end)
