local aws = require "aws"
local shop = aws.account { profile = "shop", region = "eu-central-1" }
step("create the bucket", function()
  return shop:bucket "shop-logs"
end)
