local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
step("stop the job", function() return cluster:stop_job("web") end)  -- nomad.stop_job
