local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
local version = step("read the deployed version", function()
  local entry = cluster:get("web/version", { public = true })
  return entry and entry.value
end)
