local minikube = require "minikube"
local address = step("get the cluster address", function()
  return minikube.run { "ip", reads = true }.text
end)
