local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local change = step("preview the changes", function()
  return cluster:diff { file = "manifests" }  -- kubectl.diff
end)
log(change.text)
