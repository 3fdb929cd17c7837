local vault = require "vault"
local password = secret("P", { env = "WEB_PASSWORD" })
local token = setup(function()  -- runs in every session, because tokens expire
  return vault.login("userpass", { address = env "VAULT_ADDR", json = { username = "ada", password = password } })
end)  -- vault.login("aws", { address = …, json = { role = "ada" } }) uses the AWS credentials of the environment
local server = vault.server { address = env "VAULT_ADDR", token = token }
