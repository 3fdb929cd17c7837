local fs = require "fs"
local database = step("read the login", function()
  return fs.env { "app/.env", names = { "DB_USER", "DB_PASSWORD" }, keep = { password = "/DB_PASSWORD" } }
end)
