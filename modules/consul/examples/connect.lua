local consul = require "consul"
local reached = step("identify the cluster", function()
  return consul.connect { address = env "CONSUL_HTTP_ADDR" }
end)
log("datacenter " .. reached.datacenter)
