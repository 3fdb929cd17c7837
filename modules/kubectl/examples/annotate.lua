local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("record the owner", function()
  return cluster:annotate("deployment/web", { owner = "ops" })  -- kubectl.annotate
end)
