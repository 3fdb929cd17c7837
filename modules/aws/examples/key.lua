local aws = require "aws"
local shop = aws.account { profile = "shop", region = "eu-central-1" }
local key = step("create the key", function()
  return shop:key("alias/shop", {
    description = "secrets of the shop",
    policy = {
      {
        Sid = "people", Effect = "Allow", Action = { "kms:Encrypt", "kms:Decrypt" }, Resource = "*",
        Principal = { AWS = "arn:aws:iam::" .. shop.id .. ":root" },
      },
    },
  })
end)
