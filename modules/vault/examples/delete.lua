local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
step("delete the credentials", function() server:delete "secret/web" end)
