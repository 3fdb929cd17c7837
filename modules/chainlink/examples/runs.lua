local chainlink = require "chainlink"
local node = chainlink.node {
  url = env "NODE_URL", email = "admin@chain.link",
  password = secret("node", { env = "NODE_PASSWORD" }),
}
local runs = step("list the latest runs", function()
  local job = node:job { name = "Keystone boot" }
  return job and node:runs { job = job.id, limit = 5 }
end)
output { runs = runs and #runs }
