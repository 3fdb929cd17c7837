local eth = require "eth"
local hash = "0x" .. ("ab"):rep(32)
step("wait for the deposit", function()
  return eth.wait { hash, confirmations = 6, url = "http://127.0.0.1:8545" }
end)
