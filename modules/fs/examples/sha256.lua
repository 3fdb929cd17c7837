local fs = require "fs"
local checksum = step("hash the report", function()
  return fs.sha256("report.html")
end)
