local vault = require "vault"
local reached = step("identify the cluster", function()
  return vault.connect { address = env "VAULT_ADDR" }
end)
log(reached.name)
