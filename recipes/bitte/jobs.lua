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

-- How names of secrets look, which nobody may read in the journal.
local SECRETS = { 'secret', 'token', 'password', 'passwd', 'private', 'credential', 'mnemonic', 'api_key', '_key$' }

--- The name of the first value that is a secret, as its name or a password in a URL says; what is shorter is none.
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
    nomad = param.url { env = 'NOMAD_ADDR', help = 'Nomad address, such as https://nomad.infra.example' },
    nomad_token = param.secret {
      env = 'NOMAD_TOKEN', required = false, may_change = true,
      help = 'Nomad ACL token; to get one, run: vault read -field secret_id nomad/creds/admin',
    },
    namespace = param.string {
      env = 'NOMAD_NAMESPACE', required = false, help = 'Nomad namespace (default: from the job file)',
    },
  },
  lock = function(p) -- it is asked before anything is written down
    local name = secret_in(p.variables)
    if name then
      fail {
        ('the value of %s in the variables parameter looks like a secret, and would be readable in the '
          .. 'journal'):format(name),
        hint = ([[remove it from that parameter, and run: export SECRET_VARIABLES='{"%s": "…"}']]):format(name),
        exit = 2, final = true,
      }
    end
    return uuid() -- several may run at a time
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

--- The jobs that cue renders, by environment and name.
local function rendered()
  return process.run {
    'cue', 'export', '-e', 'rendered', cwd = p.folder, reads = true, decode = 'json', quiet = true,
  }.value
end

--- Where each job of the repository stands: in a file, in what cue renders, or in the flake.
local function find()
  local found = job_files()
  if fs.exists(p.folder .. '/cue.mod') then
    for environment, jobs in pairs(rendered()) do
      for name in pairs(jobs) do -- all of their texts together are too large for the journal
        found[environment .. '/' .. name] = { environment = environment, name = name }
      end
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
  return found
end

local found = step('look for jobs', { timeout = '30m' }, find)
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

local job = step('render', { timeout = '3h' }, function()
  local one = found[p.job]
  if one and (p.template or next(p.values)) then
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
  local values = { name = p.job }
  for name, value in pairs(p.values) do
    values[name] = value
  end
  local path = ('%s/jobs/%s.nomad.hcl'):format(p.folder, p.job)
  fs.write(path, template.render_file(p.template, values), { parents = true })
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
--- What the job's file says, in short; false where it is in no file.
local function content()
  return job.file ~= nil and fs.exists(job.file) and crypto.sha256(fs.read(job.file))
end
local planned = step('plan', function()
  local before = content()
  return { content = before, its = cluster:plan(job) }
end)
local plan = planned.its
if plan.changed then
  gate('approve', {
    text = ('Bring this to the cluster?\n\n%s'):format(plan.text), show = { warnings = plan.warnings },
  })
end
job.check_index = plan.index
local done = step('deploy', { timeout = '2h' }, function()
  local again = 'review the change; then runbook resume --rerun plan' .. (plan.changed and ' --rerun approve' or '')
  if content() ~= planned.content then
    fail { job.file .. ' has changed since it was planned', hint = again }
  end
  local is_run, result = pcall(cluster.run_job, cluster, job)
  if not is_run then
    result.hint = result.code == 'RB3606' and again or result.hint
    error(result, 0)
  end
  return result
end)

output { version = done.version, status = done.status }
