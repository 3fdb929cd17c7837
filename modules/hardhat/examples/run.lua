local hardhat = require "hardhat"
local found = step("read the balances", function()
  return hardhat.run { "scripts/balances.js", network = "localhost",
    compile = false, json = true, reads = true }.value
end)
