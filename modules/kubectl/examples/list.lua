local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local names = step("find the pods", function()
  local names = {}
  for i, pod in ipairs(cluster:list { "pods", selector = "app=web" }) do
    names[i] = pod.metadata.name  -- kubectl.list
  end
  return names
end)
