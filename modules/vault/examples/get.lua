local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
step("log in", function()
  local login = assert(server:get "secret/web", "there is no login: vault kv put secret/web user=… password=…")
  return login.data.user
end)
