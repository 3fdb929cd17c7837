local fs = require "fs"
local size = step("get the image size", function()
  local found = fs.stat("disk.img")
  return found and found.size or 0
end)
