local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
local web = step("read the job", function() return cluster:job("web") end)  -- nomad.job
output { status = web and web.status or "there is none" }
