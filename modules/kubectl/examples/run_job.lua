local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("migrate", function()
  return cluster:run_job { "migrate.yaml", timeout = "30m" }  -- kubectl.run_job
end)
