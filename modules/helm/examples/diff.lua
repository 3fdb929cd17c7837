local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
local change = step("preview the changes", function()
  return cluster:diff { "web", "charts/web", values = { image = "web:2" } }
end)
log(change.text)  -- or show it at a gate; then upgrade with version = change.version
