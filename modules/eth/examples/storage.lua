local eth = require "eth"
local proxy = "0x5FbDB2315678afecb367f032d93F642f64180aa3"
local slot = "0x360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc"
step("read the proxy's implementation address", function()
  return eth.storage { proxy, slot, url = "http://127.0.0.1:8545" }
end)
