local compose = require "compose"
local shop = compose.project { "shop", folder = "shop" }
step("seed the database", function()
  shop:run { "exec", "-T", "db", "./seed.sh", idempotent = true }  -- compose.run
end)
