local minikube, service = require "minikube", require "service"
step("mount the site directory", function()
  return minikube.mount("pages", { to = "/tmp/pages" })
end)
finally(function() service.stop("minikube-mount") end)
