local devspace = require "devspace"
local first = step("list the profiles", function()
  return devspace.list_profiles { cwd = "crib" }[1].name
end)
