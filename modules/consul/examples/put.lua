local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
local current = step("read the version", function()
  return cluster:get("web/version", { public = true }) or { value = "0", index = 0 }
end)
step("update the version", function()
  cluster:put("web/version", tostring(current.value + 1), { check = current.index })
end)
