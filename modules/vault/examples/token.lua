local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
local own = step("look up the token", function() return server:token() end)
log(own.name .. ", until " .. (own.expires or "for ever"))
