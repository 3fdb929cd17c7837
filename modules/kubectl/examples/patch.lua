local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("set the revision history limit", function()
  return cluster:patch("deployment/web",  -- kubectl.patch
    { spec = { revisionHistoryLimit = 5 } })
end)
