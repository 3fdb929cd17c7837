local compose = require "compose"
local shop = compose.project { "shop", folder = "shop" }
step("stop the shop", function()
  shop:down { volumes = true }  -- compose.down
end)
