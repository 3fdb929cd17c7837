local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
step("replay the logs", function()
  return node:replay { block = 6000000, chain_id = 11155111 }
end)
