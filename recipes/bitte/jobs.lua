-- Deploys a job to a bitte cluster, either from its repository or newly created from a template. It shows the plan,
-- asks for approval, runs the job and waits for the deployment.
--
--   export NOMAD_ADDR=https://nomad.infra.aws.example.com NOMAD_TOKEN=…
--   runbook run recipes/bitte/jobs                 lists the available jobs
--   runbook run recipes/bitte/jobs -p job=web

local crypto = require 'crypto'
local fs = require 'fs'
local names = require 'names'
local nix = require 'nix'
local nomad = require 'nomad'
local process = require 'process'
local template = require 'template'

-- Patterns of variable names that suggest a secret.
local SECRETS = { 'secret', 'token', 'password', 'passwd', 'private', 'credential', 'mnemonic', 'api_key', '_key$' }

--- The name of the first variable that looks like a secret: a URL with a password, or a string of six or more
--- characters under a name in SECRETS.
local function secret_in(values, is_within)
  for name, value in pairs(values) do
    local is_secret = is_within
    for _, word in ipairs(SECRETS) do
      is_secret = is_secret or tostring(name):lower():find(word) ~= nil
    end
    if type(value) == 'table' and secret_in(value, is_secret)
      or type(value) == 'string' and (is_secret and #value >= 6 or value:find '://[^/?#@]*:[^/?#@]+@') then
      return name
    end
  end
end

--- Rejects a secret in the variables parameter, which the journal records as it is.
local function reject_secret_variables(variables)
  local name = secret_in(variables)
  if name then
    fail {
      ('the value of %s in the variables parameter looks like a secret, and would be readable in the journal')
        :format(name),
      hint = ([[remove it from that parameter, and run: export SECRET_VARIABLES='{"%s": "…"}']]):format(name),
      exit = 2, final = true,
    }
  end
end

local p = recipe {
  name = 'bitte/jobs',
  summary = 'Deploy a Nomad job to the cluster',
  params = {
    folder = param.path { default = 'infra-ops', help = "directory of the cluster's repository" },
    job = param.string { required = false, help = 'job name; omit it to list the available jobs' },
    template = param.path {
      required = false, help = 'template for a new job, such as ' .. recipe_file 'templates/service.nomad.hcl',
    },
    values = param.json { default = {}, help = 'values for the template: {"image": "web:2", "port": 8080, …}' },
    variables = param.json {
      default = {}, help = 'values for the variables that the job file declares: {"image": "web:2"}',
    },
    secret_variables = param.secret {
      env = 'SECRET_VARIABLES', required = false,
      help = 'values for job variables that hold passwords or other secrets: {"db_password": "…"}',
    },
    rerun = param.boolean {
      required = false, may_change = true, help = 'whether to run an unchanged, completed batch job again',
    },
    nomad = param.url { env = 'NOMAD_ADDR', help = 'Nomad address, such as https://nomad.infra.example' },
    nomad_token = param.secret {
      env = 'NOMAD_TOKEN', required = false, may_change = true,
      help = 'Nomad ACL token; to get one, run: vault read -field secret_id nomad/creds/admin',
    },
    namespace = param.string {
      env = 'NOMAD_NAMESPACE', required = false, help = 'Nomad namespace (default: from the job file)',
    },
  },
  lock = function(p)
    reject_secret_variables(p.variables) -- `lock` is the only code that sees the parameters before they are recorded
    return uuid() -- `lock` must return a name. A unique one locks nothing, so --fresh can start a second run
  end,
}

--- The job files by name. Of several with one name each is called by its folder, too: "staging/web".
local function job_files()
  local paths, found = {}, {}
  for _, pattern in ipairs { 'jobs/**/*.hcl', 'jobs/**/*.nomad' } do
    for _, path in ipairs(fs.glob(pattern, { root = p.folder })) do
      local name = path:match '([^/]+)$':gsub('%.hcl$', ''):gsub('%.nomad$', '')
      paths[name] = paths[name] or {}
      table.insert(paths[name], path)
    end
  end
  for name, its in pairs(paths) do
    for _, path in ipairs(its) do
      local folder = its[2] and path:match '^jobs/(.+/)' or ''
      found[folder .. name] = { file = p.folder .. '/' .. path }
    end
  end
  return found
end

local function cue_export(env)
  return process.run {
    'cue', 'export', '-e', 'rendered', cwd = p.folder, env = env, reads = true, decode = 'json', quiet = true,
  }.value
end

--- The jobs that cue renders, by environment and name. Tries the cue on PATH, and then the one in the dev shell, which
--- may have to be built first.
local function rendered()
  local is_rendered, result = pcall(cue_export)
  if is_rendered then
    return result
  end
  if fs.exists(p.folder .. '/flake.nix') then
    local has_shell, shell = pcall(nix.shell, { folder = p.folder })
    if has_shell then
      return cue_export { PATH = shell.PATH }
    end
    log('the dev shell is unavailable, so its cue was not tried: ' .. shell.message)
  end
  error(result, 0)
end

--- Where each job is defined: in a file, in cue, or in the flake. A failure of cue is an error only if the requested
--- job could be one of cue's, because a repository made from a skeleton has cue files that import the omitted jobs/.
local function find()
  local found, cue_error = job_files(), nil
  if fs.exists(p.folder .. '/cue.mod') then
    local is_rendered, result = pcall(rendered)
    if is_rendered then
      for environment, jobs in pairs(result) do
        for name in pairs(jobs) do -- the definitions together are too large for the journal
          found[environment .. '/' .. name] = { environment = environment, name = name }
        end
      end
    else
      cue_error = result
    end
  end
  if fs.exists(p.folder .. '/flake.nix') then
    local has_jobs, jobs = pcall(nix.eval, 'nomadJobs', { folder = p.folder, apply = 'builtins.attrNames' })
    if not has_jobs and not table.concat((jobs.detail or {}).lines or {}):find 'does not provide attribute' then
      error(jobs, 0)
    end
    for _, name in ipairs(has_jobs and jobs or {}) do
      found[name] = { attribute = 'nomadJobs.' .. name }
    end
  end
  if cue_error and p.job and not found[p.job] and not p.template then
    local others = next(found) and table.concat(names.of(found), ', ') or 'none'
    cue_error.message = ('%s has no job %s outside cue, and cue failed: %s'):format(p.folder, p.job, cue_error.message)
    cue_error.hint = ('if cue defines the job, fix that error, then runbook resume. Other jobs: %s. To create a new '
      .. 'job, run: runbook cancel @last; then start a new run with -p template=FILE'):format(others)
    error(cue_error, 0)
  elseif cue_error and not p.job then
    log('no job of cue is available, because cue failed: ' .. cue_error.message)
  end
  return found
end

local found = step('list jobs', { timeout = '30m', on_replay = 'reuse' }, find) -- records only the names
if not p.job then
  output { jobs = names.of(found) }
  return
end

--- Images that nix builds are nowhere until somebody pushes them.
local function push_images(attribute)
  local apply = 'its: builtins.mapAttrs (_: its: "${its.imageName}:${its.imageTag}") (its.dockerImages or { })'
  for key, image in pairs(nix.eval(attribute, { folder = p.folder, apply = apply })) do
    local file = nix.build(('%s.dockerImages."%s"'):format(attribute, key), { folder = p.folder })
    process.run { 'docker', 'load', '--input', file, idempotent = true }
    process.run { 'docker', 'push', image, idempotent = true }
  end
end

local function render_template()
  local values = { name = p.job }
  for name, value in pairs(p.values) do
    values[name] = value
  end
  return template.render_file(p.template, values)
end

local job = step('render', { timeout = '3h' }, function()
  local one = found[p.job]
  if one and one.file and p.template and fs.read(one.file) == render_template() then
    return one -- an earlier run has created it
  elseif one and (p.template or next(p.values)) then
    fail {
      ('%s already has the job %s; a template can only create new jobs'):format(p.folder, p.job), final = true,
      hint = ('edit %s, then run the recipe without the template and values '
        .. 'parameters'):format(one.file or 'the job in the repository'),
    }
  elseif one and one.attribute then
    push_images(one.attribute)
    return { file = nix.build(one.attribute .. '.json', { folder = p.folder }) }
  elseif one and one.environment then
    return { job = rendered()[one.environment][one.name] }
  elseif one then
    return one
  elseif not p.template then
    fail {
      ('%s has no job %s'):format(p.folder, p.job), final = true,
      hint = ('available jobs: %s. To create a new job, add -p '
        .. 'template=FILE'):format(table.concat(names.of(found), ', ')),
    }
  end
  if not p.job:find '^%w[%w_./-]*$' or p.job:find('..', 1, true) then
    fail {
      ('"%s" is not a valid name for a new job and its file'):format(p.job),
      hint = 'start a new run with a name such as -p job=web-shop',
      exit = 2, final = true,
    }
  end
  local path = ('%s/jobs/%s.nomad.hcl'):format(p.folder, p.job)
  fs.write(path, render_template(), { parents = true })
  return { file = path }
end)
job.variables = step('read the variables', function()
  local all = p.secret_variables and process.run({ -- the engine makes a secret of each text in it
    'cat', stdin = p.secret_variables, decode = 'json', quiet = true, reads = true, keep = { '' },
  }).value or {}
  for name, value in pairs(p.variables) do
    all[name] = value
  end
  return next(all) and all or nil
end)

local cluster = nomad.cluster { address = p.nomad, token = p.nomad_token, namespace = p.namespace }
--- The hash of the job's file, or false if it has none.
local function content()
  return job.file ~= nil and fs.exists(job.file) and crypto.sha256(fs.read(job.file))
end

--- A resume reuses the recorded output of cue or nix. Extends an error's hint with the command that renders it again.
--- @param problem table
--- @param later_steps string --rerun flags for the finished steps after "render"
local function with_render_hint(problem, later_steps)
  local source = found[p.job]
  if source and not source.file then
    local after_edit = 'after an edit of the job, run: runbook resume --rerun render' .. later_steps
    problem.hint = problem.hint and ('%s; %s'):format(problem.hint, after_edit) or after_edit
  end
  return problem
end

local planned = step('plan', { on_replay = 'reuse' }, function() -- "deploy" compares the file
  local before = content()
  local is_planned, result = pcall(cluster.plan, cluster, job)
  if not is_planned then
    error(with_render_hint(result, ''), 0)
  end
  return { content = before, its = result }
end)
local plan = planned.its
if plan.changed then
  gate('approve', {
    text = 'Deploy these changes to the cluster?\n\n' .. plan.text,
    show = { warnings = plan.warnings },
  })
end
job.check_index, job.rerun = plan.index, p.rerun
local done = step('deploy', { timeout = '2h' }, function()
  local plan_steps = plan.changed and ' --rerun plan --rerun approve' or ' --rerun plan'
  local again = 'review the change; then runbook resume' .. plan_steps
  if content() ~= planned.content then
    fail { job.file .. ' has changed since it was planned', hint = again }
  end
  local is_run, result = pcall(cluster.run_job, cluster, job)
  if is_run then
    return result
  elseif result.code == 'RB3606' then -- the job was modified on the cluster after the plan
    result.hint = again
    error(result, 0)
  elseif result.code == 'RB0308' then -- the batch job has already completed
    result.hint = 'to run it again: runbook resume -p rerun=true; to accept its result: runbook resume -p rerun=false'
    error(result, 0)
  end
  error(with_render_hint(result, plan_steps), 0)
end)

output { version = done.version, status = done.status }
