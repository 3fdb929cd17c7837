-- For CI, after each commit: updates every job to match the commit, waits for all of them, and reports the failures.
--
--   runbook run recipes/plutus/redeploy_changed -p ops=. --output plain

local infrastructure = require 'infrastructure'
local jobs = require 'jobs'
local leftovers = require 'leftovers'
local parameters = require 'parameters'

local p = recipe {
  name = 'plutus/redeploy_changed',
  summary = 'Redeploy the jobs that a commit has changed',
  params = parameters.of({ 'ops', 'nomad', 'nomad_token' }, {
    before = param.string {
      default = 'HEAD~1',
      help = 'previous commit, such as ${{ github.event.before }}; used to detect changes to the terraform and NixOS '
        .. 'configurations',
    },
  }),
  lock = 'plutus/redeploy_changed',
}

--- Lists every failed job, with its last log line if it has one. The message of `each` names only the first ten.
local function describe(problem)
  local failures = (problem.detail or {}).failures
  if not failures then
    return problem.message
  end
  local lines = { ('%d of the jobs failed:'):format(#failures) }
  for _, failure in ipairs(failures) do
    lines[#lines + 1] = ('  %s: %s %s'):format(failure.path, failure.code, failure.message:match '[^\n]*')
    local logged = (failure.detail or {}).lines or {}
    if logged[1] then
      lines[#lines + 1] = '    ' .. logged[#logged]
    end
  end
  return table.concat(lines, '\n')
end

local cluster = jobs.cluster(p)
local tools = jobs.tools(p.ops)
local rendered = step('render', { timeout = '10m' }, function()
  local list = {}
  for environment, own in pairs(jobs.rendered(p.ops, tools)) do
    for name, job in pairs(own) do
      list[('%s of %s'):format(name, environment)] = job
    end
  end
  return list
end)

-- What has changed is what nomad finds different, not what the commit touches: yesterday's failure is in no commit.
local all_run, problem = pcall(each, 'deploy', rendered, { jobs = 4, keep_going = true }, function(job)
  return jobs.run(cluster, job)
end)
local is_known, report = pcall(infrastructure.report, p)
leftovers.report_jobs(cluster, '*', rendered)
output { for_a_person = is_known and report or report.message }

if not all_run then
  fail { describe(problem), hint = 'the failed jobs are retried when the next commit is deployed', final = true }
end
