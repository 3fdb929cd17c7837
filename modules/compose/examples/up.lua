local compose = require "compose"
local password = secret("PASSWORD", { env = "DB_PASSWORD" })
local shop = compose.project { "shop", folder = "shop", env = { DB_PASSWORD = password } }
local services = step("start the shop", function()
  return shop:up { build = true }  -- compose.up
end)
