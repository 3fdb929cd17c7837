local fs = require "fs"
local logins = step("read the credentials", function()
  return fs.rows { "logins.txt", keep = { ["password *"] = "/*/-" } }
end)
