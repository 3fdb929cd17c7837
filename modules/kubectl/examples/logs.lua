local kubectl = require "kubectl"
local cluster = kubectl.cluster { context = "admin", namespace = "web" }
step("wait for the log message", function()
  return cluster:logs { "deployment/web",  -- kubectl.logs
    follow = true, until_line = "hello", timeout = "2m" }.ended
end)
