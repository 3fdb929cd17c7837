local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
local change = step("preview the changes", function()
  return cluster:diff { "web", "charts/web", values = { image = "web:2" } }
end)
if change.changed then
  log(change.text)
  step("upgrade", function()
    cluster:upgrade { "web", "charts/web", values = { image = "web:2" }, version = change.version }
  end)
end
