local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
local kept = step("uninstall", function()
  return cluster:uninstall("web").kept  -- such as "PersistentVolumeClaim/data"
end)
