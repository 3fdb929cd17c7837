local devspace = require "devspace"
step("set the default namespace", function()
  return devspace.use_namespace { context = "staging", namespace = "crib-a" }
end)
