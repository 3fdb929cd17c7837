local minikube = require "minikube"
step("load the image", function()
  minikube.images { "shop/api:1.4" }
end)
