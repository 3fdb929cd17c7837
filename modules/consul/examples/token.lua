local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
local own = step("look up the token", function() return cluster:token() end)
log(own.name .. ", until " .. (own.expires or "for ever"))
