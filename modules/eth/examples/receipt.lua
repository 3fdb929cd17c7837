local eth = require "eth"
local hash = "0x" .. ("ab"):rep(32)
step("read the receipt", function()
  return eth.receipt { hash, url = "http://127.0.0.1:8545" }
end)
