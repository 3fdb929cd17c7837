local eth = require "eth"
local team = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
step("list the payments to the team", function()
  return eth.logs {
    "Transfer(address indexed from, address indexed to, uint256 value)",
    address = "0x5FbDB2315678afecb367f032d93F642f64180aa3",
    where = { to = team },
    from_block = 0,
    url = "http://127.0.0.1:8545",
  }
end)
