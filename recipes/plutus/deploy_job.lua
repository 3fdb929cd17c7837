-- Deploys an environment's jobs from the current checkout: shows the plan, asks for approval, runs them and waits.
--
--   runbook run recipes/plutus/deploy_job -p environment=erin -p job=marlowe-run

local jobs = require 'jobs'
local leftovers = require 'leftovers'
local parameters = require 'parameters'
local rendering = require 'rendering'

local p = recipe {
  name = 'plutus/deploy_job',
  summary = 'Deploy one job or all jobs of an environment',
  params = parameters.of({ 'ops', 'environment', 'nomad', 'nomad_token' }, {
    job = param.string { required = false, help = 'job name, such as marlowe-run (default: all jobs)' },
  }),
}

--- A resume keeps the rendered jobs and their plans, so a corrected job needs a new run.
local START_OVER = ('then cancel this run with `runbook cancel %s`, and start a new run'):format(run_id())

local cluster = jobs.cluster(p)
local rendered, check_current = rendering.run(p)
local plans = each('plan', rendered, function(job)
  check_current()
  return jobs.plan(cluster, job, START_OVER)
end)

local changes = {}
for name, plan in pairs(plans) do
  if plan.changed then
    changes[#changes + 1] = ('%s\n%s\n'):format(name, plan.text)
  end
end
if changes[1] then
  gate('approve', {
    text = ('Deploy these changes to %s?\n\n%s'):format(p.environment, table.concat(changes, '\n')),
  })
end
-- Unchanged jobs are included: a failed one is retried, and a running one is left alone.
local done = each('deploy', rendered, { jobs = 4, keep_going = true }, function(job, name)
  check_current()
  local plan_again = ("runbook resume --rerun 'plan/%s'"):format(name)
  if changes[1] then
    -- Once a deployment has started, the recorded approval is reused even if the plan changes, so rerun the gate too.
    plan_again = plan_again .. ' --rerun approve'
  end
  return jobs.run(cluster, job, plans[name].index, plan_again, START_OVER)
end)
if not p.job then
  leftovers.report_jobs(cluster, p.environment, rendered)
end

local versions = {}
for name, one in pairs(done) do
  versions[name] = one.version
end
output { versions = versions }
