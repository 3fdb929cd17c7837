local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin" }
step("identify the user", function()
  return cluster:whoami().name  -- kubectl.whoami
end)
