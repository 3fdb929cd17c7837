local kubectl = require "kubectl"
local server = step("look up the API server", function()
  return kubectl.connect { context = "admin" }.server
end)
