local eth = require "eth"
local password = secret("password", { env = "KEYSTORE_PASSWORD" })
local made = step("create a wallet", function()
  return eth.keystore_write { path = "keys/wallet.json", password = password }
end)
log(made.address)
