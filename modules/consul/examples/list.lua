local consul = require "consul"
local cluster = consul.cluster { address = env "CONSUL_HTTP_ADDR", token = secret("T", { env = "CONSUL_HTTP_TOKEN" }) }
local keys = step("list the keys of web", function() return cluster:list "web/" end)
