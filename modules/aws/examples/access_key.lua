local aws, fs = require "aws", require "fs"
local shop = aws.account { profile = "shop" }
step("create an access key for ada", function()
  local key = shop:access_key "ada"
  local lines = "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
  fs.write("ada.credentials", lines:format(key.id, key.secret), { mode = "0600" })
end)
