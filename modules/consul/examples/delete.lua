local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
step("delete the keys of web", function() cluster:delete("web/", { below = true }) end)
