local devspace = require "devspace"
local project = devspace.project {
  cwd = "crib", context = "staging", namespace = "crib-a" }
step("set the time to live", function()
  return project:run { "ttl", args = { "crib-a", "7d" }, idempotent = true }.code
end)
