local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
step("revert the job", function()
  return cluster:revert { "web", version = 0 }  -- nomad.revert
end)
