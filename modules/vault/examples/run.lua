local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
local token = step("create a token for the deployment", function()
  local made = server:run("POST", "auth/token/create", { json = { policies = { "default" }, ttl = "1h" } })
  return made.value.auth.client_token
end)
