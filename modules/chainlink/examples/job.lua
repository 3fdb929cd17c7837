local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local job = step("look up the job", function()
  return node:job { name = "Keystone boot" }
end)
output { found = job ~= nil }
