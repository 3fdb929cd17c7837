local eth = require "eth"
local account = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
step("read the token balance", function()
  return eth.call {
    "balanceOf(address) returns (uint256)", { account },
    to = "0x5FbDB2315678afecb367f032d93F642f64180aa3",
    url = "http://127.0.0.1:8545",
  }
end)
