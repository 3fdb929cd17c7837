local kubectl = require "kubectl"
step("roll back the deployment", function()
  return kubectl.rollout_undo { "deployment/web", revision = "previous",
    context = "admin", namespace = "web" }
end)
