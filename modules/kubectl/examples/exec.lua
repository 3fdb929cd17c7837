local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
local free = step("check the disk space", function()
  return cluster:exec {  -- kubectl.exec
    "df", "-h", ".", object = "deployment/web", reads = true }.text
end)
