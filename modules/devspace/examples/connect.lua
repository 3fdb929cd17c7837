local devspace = require "devspace"
local server = step("look up the API server", function()
  return devspace.connect { context = "staging" }.server
end)
