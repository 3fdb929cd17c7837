local vault = require "vault"
local server = vault.server { address = env "VAULT_ADDR", token = secret("T", { env = "VAULT_TOKEN" }) }
step("store the credentials", function()
  return server:put("secret/web", { user = "ada", password = secret("P", { env = "WEB_PASSWORD" }) })
end)
