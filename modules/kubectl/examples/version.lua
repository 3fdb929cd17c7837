local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin" }
step("read the version", function()
  return cluster:version().server  -- kubectl.version
end)
