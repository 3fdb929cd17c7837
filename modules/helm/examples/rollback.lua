local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
step("roll back", function()
  return cluster:rollback { "web", revision = "previous" }.to  -- the revision that was restored
end)
