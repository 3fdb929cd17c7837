local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local ready = step("check cluster readiness", function()
  return cluster:run { "get", "--raw=/readyz", reads = true }.text
end)
