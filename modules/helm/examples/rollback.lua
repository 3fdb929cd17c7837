local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
step("roll back", function()
  return cluster:rollback("web").to  -- the most recent earlier revision that was deployed
end)
