local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("list the warnings", function()
  return cluster:events { warnings = true }  -- kubectl.events
end)
