local nomad = require "nomad"
local cluster = nomad.cluster { address = env "NOMAD_ADDR" }
local deployed = step("deploy canaries", function() return cluster:run_job "canary.nomad.hcl" end)
if deployed.status == "needs_promotion" then
  step("promote canaries", function() return cluster:promote("canary") end)  -- nomad.promote
end
