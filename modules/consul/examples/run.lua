local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
local members = step("list the cluster members", function()
  return cluster:run("GET", "/v1/agent/members", { public = true }).value
end)
