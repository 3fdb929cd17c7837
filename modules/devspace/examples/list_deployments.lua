local devspace = require "devspace"
local project = devspace.project {
  cwd = "crib", context = "staging", namespace = "crib-a" }
step("list the deployments", function() return project:list_deployments() end)
