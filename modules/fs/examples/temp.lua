local fs = require "fs"
local directory = step("create a working directory", function()
  return fs.temp()
end)
