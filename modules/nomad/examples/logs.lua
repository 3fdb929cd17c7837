local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
local said = step("read the log", function()
  return cluster:logs { "web", lines = 20 }  -- nomad.logs
end)
output { last = said.text }
