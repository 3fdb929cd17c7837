local eth = require "eth"
local account = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
step("read the balance", function()
  local wei = eth.balance { account, url = "http://127.0.0.1:8545" }
  log(wei:format "ether" .. " ether")
end)
