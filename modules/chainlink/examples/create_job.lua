local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local job = step("create the bootstrap job", function()
  return node:create_job { toml = [[
type = "bootstrap"
schemaVersion = 1
name = "Keystone boot"
contractID = "0x71101637b08264dB5102fCe89d9090b2233bb57C"
relay = "evm"

[relayConfig]
chainID = "11155111"
]] }
end)
output { id = job.id, external_id = job.external_id }
