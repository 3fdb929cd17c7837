local aws = require "aws"
local login = step("identify the caller", function()
  return aws.connect { profile = "shop" }
end)
