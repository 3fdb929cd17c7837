local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
step("update the version", function()
  local now = cluster:get("web/version", { public = true }) or { value = "0", index = 0 }
  cluster:put("web/version", tostring(now.value + 1), { check = now.index })
end)
