local helm = require "helm"
local server = step("look up the API server", function()
  return helm.connect { context = "admin" }.server
end)
