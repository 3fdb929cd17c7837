local helm = require "helm"
local cluster = helm.cluster { context = "admin", namespace = "web" }
for _, one in ipairs(step("read the history", function() return cluster:history("web") end)) do
  log(one.revision .. " " .. one.status .. " " .. one.description)
end
