local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local pod = step("find a pod", function()
  return cluster:list { "pods", selector = "app=web" }[1].metadata.name
end)
step("copy the configuration file", function()
  return cluster:cp { "pod/" .. pod, path = "web.yaml", upload = "web.yaml" }
end)  -- kubectl.cp
