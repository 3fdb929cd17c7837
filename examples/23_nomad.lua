-- Deploys a Nomad job and handles a failed deployment. Its test, 23_nomad_test.lua, mocks the cluster.
--
--   runbook test examples/23_nomad_test.lua; runbook test --crash examples/23_nomad_test.lua

local nomad = require 'nomad'

local p = recipe {
  summary = 'Deploy the website on Nomad',
  params = {
    address = param.url { env = 'NOMAD_ADDR' },
    token = param.secret { env = 'NOMAD_TOKEN', required = false },
    image = param.string { help = 'container image, such as web:2' },
  },
}
local cluster = nomad.cluster { address = p.address, token = p.token }

local is_deployed, result = pcall(step, 'deploy', function()
  return cluster:run_job { 'web.nomad.hcl', variables = { image = p.image } }
end)

-- The error message names the failed task, its node and the cause; result.detail.lines has the task's final output.
if not is_deployed and result.code == 'RB3609' then
  -- The job file sets auto_revert, so the old version is running again and there is nothing to resume.
  fail { result.message, hint = 'correct the image, then start a new run', final = true }
elseif not is_deployed then
  error(result, 0) -- once the cause is fixed, runbook resume retries the step
end

output { version = result.version }
