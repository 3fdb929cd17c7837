local devspace = require "devspace"
local tag = step("read the variables", function()
  return devspace.list_vars { cwd = "crib" }.IMAGE_TAG
end)
