-- Jobs of environments: what cue makes of the checkout, what they need, and how they get to nomad.

local fs = require 'fs'
local nix = require 'nix'
local nomad = require 'nomad'
local process = require 'process'

local jobs = {}

local CUE_TIMEOUT = '10m' -- cue also runs in `setup`, where no step's timeout applies

--- Validates a checkout with cue, and returns the result of the command.
local function vet(folder, env)
  return process.run {
    'cue', 'vet', '-c', './...', cwd = folder, env = env, reads = true, check = false, timeout = CUE_TIMEOUT,
  }
end

--- Looks for a cue that accepts the checkout: first on PATH, then in the checkout's nix dev shell.
--- @return { env: table?, problem: table? } the environment variables for cue, or the arguments for `fail`
local function find_cue(folder)
  local version = process.run { 'sh', '-c', 'command -v cue >/dev/null && cue version', reads = true, check = false }
  -- The dev shell has cue 0.4 too. The worktree is gone if the run was interrupted while it cleaned up.
  if version.text:find '^cue version v?0%.4%.' or not fs.exists(folder) then
    return {}
  end
  local vetted = version.code == 0 and vet(folder)
  if vetted and vetted.code == 0 then
    return {}
  end
  local has_shell, shell = pcall(nix.shell, { folder = folder })
  if has_shell then
    return { env = { PATH = shell.PATH } }
  end
  local problem = { exit = 40 }
  if not vetted then
    problem.message = 'cue is not on PATH, and the nix dev shell that provides it is unavailable: ' .. shell.message
    problem.hint = 'install cue (https://cuelang.org); then runbook resume'
  elseif vetted.stderr:find('cue mod fix', 1, true) then
    problem.message = ('the cue on PATH rejects the checkout (%s), and the nix dev shell is unavailable: %s'):format(
      vetted.stderr:match '[^\n]*', shell.message)
    problem.hint = 'run `cue mod fix` in plutus-ops and push the change; then cancel this run with `runbook cancel '
      .. run_id() .. '`, and start a new run. Or put cue 0.4 on PATH (go install cuelang.org/go/cmd/cue@v0.4.0); then '
      .. 'runbook resume'
  else
    return {} -- the checkout is invalid, which jobs.rendered reports
  end
  return { problem = problem }
end

--- Why no cue is usable, by checkout. jobs.rendered raises it: a failure in `setup` would also block `runbook cancel`.
local cue_problems = {}

--- Returns the environment variables for running cue in a checkout. Each session looks for cue again.
--- @param folder string
--- @return table env
function jobs.tools(folder)
  local found = setup(function()
    return find_cue(folder)
  end)
  cue_problems[folder] = found.problem
  return found.env or {}
end

--- All jobs by environment and name, as nomad's API takes them, for the body of a step.
--- Errors: RB1212 the checkout is not valid
--- @param folder string
--- @param env table of jobs.tools
--- @param remedy? { hint: string, final: boolean } where it is not the folder that a person corrects
--- @return table<string, table<string, table>>
function jobs.rendered(folder, env, remedy)
  if cue_problems[folder] then
    fail(cue_problems[folder])
  end
  local vetted = vet(folder, env)
  if vetted.code ~= 0 then
    remedy = remedy or { hint = 'fix the reported problem; then runbook resume' }
    fail { 'cue vet: ' .. vetted.stderr:gsub('%s+$', ''), hint = remedy.hint, final = remedy.final }
  end
  return process.run({
    'cue', 'export', '-e', 'rendered', cwd = folder, env = env, reads = true, decode = 'json', quiet = true,
    timeout = CUE_TIMEOUT,
  }).value
end

--- Those of one environment, for the body of a step.
--- Errors: RB1212 there is none of this name
--- @param folder string
--- @param env table of jobs.tools
--- @param environment string
--- @param name? string of one job; all if absent
--- @return table<string, table>
function jobs.of(folder, env, environment, name)
  local function pick(from, key, what)
    local names = {}
    for other in pairs(from) do
      names[#names + 1] = other
    end
    table.sort(names)
    if not from[key] then
      fail { ('there is no %s %s'):format(what, key), hint = 'available: ' .. table.concat(names, ', '), final = true }
    end
    return from[key]
  end
  local all = pick(jobs.rendered(folder, env), environment, 'environment')
  return name and { [name] = pick(all, name, 'job') } or all
end

--- Calls a function with each service, and each task, of a job.
local function visit(job, on_service, on_task)
  for _, group in ipairs(job.Job.TaskGroups) do
    for _, service in ipairs(group.Services or {}) do
      on_service(service)
    end
    for _, task in ipairs(group.Tasks) do
      on_task(task)
    end
  end
end

local function nothing() end

--- The ports that a job has for itself on its machine.
--- @param job table
--- @return integer[]
function jobs.ports(job)
  local ports = {}
  for _, group in ipairs(job.Job.TaskGroups) do
    for _, network in ipairs(group.Networks or {}) do
      for _, port in ipairs(network.ReservedPorts or {}) do
        ports[#ports + 1] = port.Value
      end
    end
  end
  return ports
end

--- Where everybody reaches a job: addresses, and the path at which nomad asks for its health.
--- @param job table
--- @return table[] { url, health }
function jobs.addresses(job)
  local found = {}
  visit(job, function(service)
    for _, tag in ipairs(service.Tags or {}) do
      local host = tag:match '%.rule=Host%(`([^`]+)`[^)]*%)$' -- a rule with a path shares its host with another one
      local check = (service.Checks or {})[1]
      if host then
        found[#found + 1] = { url = 'https://' .. host, health = check and check.Path or '/' }
      end
    end
  end, nothing)
  return found
end

--- The secrets of vault without which a job does not start.
--- @param job table
--- @return table[] { path, fields, callback }: the last where GitHub sends those who log in
function jobs.secrets(job)
  local found = {}
  visit(job, nothing, function(task)
    for _, template in ipairs(task.Templates or {}) do
      for path, body in (template.EmbeddedTmpl or ''):gmatch '{{%-?%s*with secret "([^"]+)"%s*%-?}}(.-){{%-?%s*end' do
        local fields = {}
        for field in body:gmatch '%.Data%.data%.([%w_]+)' do
          fields[#fields + 1] = field
        end
        local env = task.Env or {}
        found[#found + 1] = {
          path = path, fields = fields,
          callback = env.GITHUB_CALLBACK_PATH and (env.FRONTEND_URL or '') .. env.GITHUB_CALLBACK_PATH,
        }
      end
    end
  end)
  return found
end

--- The cluster that the parameters name.
--- @param p table parameters nomad, nomad_token
--- @return nomad.Cluster
function jobs.cluster(p)
  return nomad.cluster { address = p.nomad, token = p.nomad_token }
end

--- Raises an error from Nomad with a hint for these recipes. See jobs.run for `again` and `after_fix`.
local function explain(problem, job, again, after_fix)
  local help
  local changes_type = ((problem.detail or {}).said or ''):find 'cannot update'
  if problem.code == 'RB3603' then
    help = ('the token has no write permission in the namespace %s. Developer tokens can write only to plutus-* '
      .. '(services.nomad.policies.developer). Set NOMAD_TOKEN to an admin token, then runbook '
      .. 'resume'):format(job.Job.Namespace)
  elseif problem.code == 'RB3604' then
    help = ('core-1 creates the namespaces listed in its configuration. To add this namespace, run: runbook run '
      .. 'plutus/adhoc_environment -p environment=%s'):format(job.Job.Namespace)
  elseif problem.code == 'RB3605' and after_fix and not changes_type then
    help = 'fix the job in plutus-ops; ' .. after_fix -- Nomad's own hint stays if the remedy is to stop the old job
  elseif problem.code == 'RB3606' and again then
    help = 'review the other change; then ' .. again
  end
  if help then -- of what fails in an `each`, the end of the run shows the message alone
    problem.message, problem.hint = ('%s; %s'):format(problem.message, help), help
  end
  error(problem, 0)
end

--- What nomad would do with a job, for the body of a step.
--- @param cluster nomad.Cluster
--- @param job table
--- @param after_fix? string how to continue after an invalid job is fixed
--- @return table of nomad.plan
function jobs.plan(cluster, job, after_fix)
  local is_planned, plan = pcall(cluster.plan, cluster, { job = job })
  return is_planned and plan or explain(plan, job, nil, after_fix)
end

--- Runs a job and waits until it is healthy, for the body of a step.
--- @param cluster nomad.Cluster
--- @param job table
--- @param index? integer of the plan that was approved
--- @param again? string what to type if somebody else has changed the job since
--- @param after_fix? string how to continue after an invalid job is fixed
--- @return table of nomad.run_job
function jobs.run(cluster, job, index, again, after_fix)
  local is_run, result = pcall(cluster.run_job, cluster, { job = job, check_index = index, rerun = false })
  return is_run and result or explain(result, job, again, after_fix)
end

return jobs
