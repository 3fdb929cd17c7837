local eth = require "eth"
local chain = eth.chain { url = "http://127.0.0.1:8545" }
local vault = step("find the vault", function()
  return chain:deployed "Vault" or fail "Vault is not deployed on this chain"
end)
output { vault = vault.address, earlier = vault.earlier }
