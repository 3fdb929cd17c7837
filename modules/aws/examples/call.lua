local aws = require "aws"
local shop = aws.account { profile = "shop", region = "eu-central-1" }
local zones = step("list the zones", function()
  return shop:call({ "ec2", "describe-availability-zones", reads = true }).value.AvailabilityZones
end)
step("tag the logs", function()
  shop:call {
    "logs", "tag-log-group", idempotent = true, input = { logGroupName = "shop", tags = { team = "web" } },
  }
end)
