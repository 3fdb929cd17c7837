local aws = require "aws"
local shop = aws.account { profile = "shop" }
local zone = step("create the zone", function()
  return shop:zone "shop.example.com"
end)
log("the zone example.com has to name " .. table.concat(zone.name_servers, ", "))
