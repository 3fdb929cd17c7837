local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local version = step("test the credentials", function() return node:build_info().version end)
output { version = version }
