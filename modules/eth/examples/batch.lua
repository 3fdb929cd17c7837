local eth = require "eth"
local account = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
step("read the balance and the nonce", function()
  return eth.batch {
    { read = "balance", address = account },
    { read = "nonce", address = account, block = "pending" },
    url = "http://127.0.0.1:8545",
  }
end)
