local eth = require "eth"
step("identify the chain", function()
  return eth.connect { url = "http://127.0.0.1:8545", chain_id = 31337 }
end)
