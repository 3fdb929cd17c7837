local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
local now = step("read the status", function() return cluster:status("web") end)
log(now and now.chart or "not installed")
