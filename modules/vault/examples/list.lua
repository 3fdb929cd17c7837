local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
local names = step("list the secrets", function() return server:list "secret/" end)
