-- Deploys an environment's jobs from the current checkout: shows the plan, asks for approval, runs them and waits.
--
--   runbook run recipes/plutus/deploy_job -p environment=erin -p job=marlowe-run

local jobs = require 'jobs'
local parameters = require 'parameters'

local p = recipe {
  name = 'plutus/deploy_job',
  summary = 'Deploy one job or all jobs of an environment',
  params = parameters.of({ 'ops', 'environment', 'nomad', 'nomad_token' }, {
    job = param.string { required = false, help = 'job name, such as marlowe-run (default: all jobs)' },
  }),
}

local cluster = jobs.cluster(p)
local tools = jobs.tools(p.ops)
local rendered = step('render', { timeout = '10m' }, function()
  return jobs.of(p.ops, tools, p.environment, p.job)
end)
local plans = each('plan', rendered, function(job)
  return jobs.plan(cluster, job)
end)

local changes = {}
for name, plan in pairs(plans) do
  changes[#changes + 1] = plan.changed and ('%s\n%s\n'):format(name, plan.text) or nil
end
if changes[1] then
  gate('approve', { text = ('Bring this to %s?\n\n%s'):format(p.environment, table.concat(changes, '\n')) })
end
-- Also what has not changed: a job that has failed is tried again, and one that runs stays as it is.
local done = each('deploy', rendered, { jobs = 4, keep_going = true }, function(job, name)
  -- An answer stands, whatever it is about by then, once something was deployed: so it is asked for again.
  return jobs.run(cluster, job, plans[name].index,
    ("runbook resume --rerun 'plan/%s'%s"):format(name, changes[1] and ' --rerun approve' or ''))
end)

local versions = {}
for name, one in pairs(done) do
  versions[name] = one.version
end
output { versions = versions }
