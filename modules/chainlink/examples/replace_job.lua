local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local job = step("look up the job", function() return node:job { name = "Keystone boot" } end)
step("point the job at another contract", function()
  return job and node:replace_job { id = job.id, toml = [[
type = "bootstrap"
schemaVersion = 1
name = "Keystone boot"
contractID = "0x5FbDB2315678afecb367f032d93F642f64180aa3"
relay = "evm"

[relayConfig]
chainID = "11155111"
]] }
end)
