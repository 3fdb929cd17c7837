local eth = require "eth"
step("read the latest block", function()
  local head = assert(eth.block { url = "http://127.0.0.1:8545" })
  log("block " .. head.number .. " of " .. head.timestamp)
end)
