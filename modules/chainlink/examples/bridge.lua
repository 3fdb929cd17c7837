local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local bridge = step("look up the bridge", function()
  return node:bridge { name = "mock-bridge-btc" }
end)
output { found = bridge ~= nil }
