local compose = require "compose"
local shop = compose.project { "shop", folder = "shop" }
local services = step("check the services", function()
  return shop:status()  -- compose.status
end)
