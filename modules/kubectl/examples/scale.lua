local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("scale to three replicas", function()
  return cluster:scale("deployment/web", 3)  -- kubectl.scale
end)
