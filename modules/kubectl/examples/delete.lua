local kubectl = require "kubectl"
step("delete the old workers", function()
  return kubectl.delete { "deployment/worker", context = "admin", namespace = "web", timeout = "2m" }
end)
