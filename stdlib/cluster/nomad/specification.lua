-- Builds the specification of a batch or periodic job, in the JSON format of Nomad's API.
local json = require 'json'
local nomad_settings = require 'cluster.nomad.settings'
local patch = require 'cluster.patch'
local validation = require 'cluster.validation'

local M = {}

--- The name of the job's group and of its task.
M.TASK = 'runbook'

local SECOND = 1e9

-- Nomad renders a missing item as an empty string, so the template checks for it.
local SECRET_LINE = '{{ with nomadVar "$path" }}{{ with index . "$item" }}{{ if .Key }}$name={{ .Value | toJSON }}'
  .. '{{ else }}%s{{ end }}{{ end }}{{ end }}\n'
local MISSING_ITEM = '{{ sprig_fail "the variable $path has no item $item" }}'

-- Returns the task's Env, and the text of a template with the remaining environment variables.
local function environment(cluster, job)
  local variables = {
    HOME = '${NOMAD_TASK_DIR}',
    RUNBOOK_JOB = '${NOMAD_JOB_ID}',
    RUNBOOK_WORKSPACE = '${NOMAD_ALLOC_DIR}/data',
  }
  local template = ''
  for name, value in pairs(job.env) do
    -- Env has no escape for ${NAME}, but the values of a template are not interpolated.
    if value:find('${', 1, true) then
      template = template .. ('%s={{ %s | toJSON }}\n'):format(name, json.encode(value))
    else
      variables[name] = value
    end
  end
  local line = SECRET_LINE:format(job.is_check and '' or MISSING_ITEM)
  for name in pairs(cluster.secrets or {}) do
    local path, item = nomad_settings.secret_reference(cluster, name)
    template = template .. line:gsub('%$(%l+)', { name = name, path = path, item = item })
  end
  return variables, template
end

local function driver_config(cluster, driver, job)
  -- Nomad reschedules after every exit code but 0.
  local arguments = { unpack(job.arguments) }
  if not job.is_check then table.insert(arguments, '--exit-zero') end
  if driver == 'raw_exec' then return { command = 'runbook', args = arguments } end
  if driver == 'exec' then
    -- This driver replaces the HOME of Env with that of the user nobody, which does not exist.
    return { command = 'env', args = { 'HOME=${NOMAD_TASK_DIR}', 'runbook', unpack(arguments) } }
  end
  return {
    image = cluster.image,
    entrypoint = { 'runbook' },
    args = arguments,
    readonly_rootfs = true,
    cap_drop = { 'all' },
    security_opt = { 'no-new-privileges' },
    mount = { { type = 'bind', source = 'tmp', target = '/tmp' } },
  }
end

local function build_task(cluster, driver, job)
  local resources = cluster.resources or {}
  local variables, template = environment(cluster, job)
  local task = {
    Name = M.TASK,
    Leader = true, -- stops the tasks that a patch adds
    Driver = driver,
    Config = driver_config(cluster, driver, job),
    Env = variables,
    Resources = { CPU = resources.cpu or 500, MemoryMB = resources.memory or 1024 },
    KillSignal = 'SIGTERM',
    KillTimeout = cluster.grace_seconds * SECOND,
  }
  if driver == 'docker' then task.User = 'nobody' end
  -- An exec task would inherit the client's TMPDIR, which is outside its chroot.
  if driver == 'exec' then variables.TMPDIR = variables.TMPDIR or '/tmp' end
  if template ~= '' then
    -- The default mode would restart the task whenever a variable changes.
    task.Templates = {
      { EmbeddedTmpl = template, DestPath = 'secrets/runbook.env', Envvars = true, ChangeMode = 'noop', Perms = '600' },
    }
  end
  return task
end

local function build_group(task)
  return {
    Name = M.TASK,
    Count = 1,
    RestartPolicy = { Attempts = 0, Mode = 'fail' },
    ReschedulePolicy = {
      Attempts = 10,
      Interval = 24 * 3600 * SECOND,
      Delay = 5 * SECOND,
      DelayFunction = 'exponential',
      MaxDelay = 120 * SECOND,
      Unlimited = false,
    },
    Tasks = { task },
  }
end

local function starts_with_ours(list)
  return type(list) == 'table' and type(list[1]) == 'table' and list[1].Name == M.TASK
end

local function has_task(groups)
  return starts_with_ours(groups) and #groups == 1 and starts_with_ours(groups[1].Tasks)
end

local function apply_patch(cluster, specification)
  local patched = patch.merge(specification, cluster.patch)
  for _, field in ipairs { 'ID', 'Namespace', 'Region', 'Type' } do
    if patched[field] ~= specification[field] then
      validation.reject(cluster, 'patch', 'must not change ' .. field,
        'remove the field; the namespace and the region are settings under nomad:')
    end
  end
  if patched.Job or not has_task(patched.TaskGroups) then
    validation.reject(cluster, 'patch', 'does not match the structure of the job',
      'for example: patch: { TaskGroups: [{ Name: runbook, Tasks: [{ Name: runbook, User: deploy }] }] }')
  end
  return patched
end

--- Errors: RB1212 the patch is invalid
--- @param cluster table
--- @param settings table the cluster's `nomad` section with defaults
--- @param job table
--- @return table
function M.build(cluster, settings, job)
  local specification = {
    ID = job.name,
    Name = job.name,
    Type = 'batch',
    Namespace = settings.namespace,
    Region = settings.region,
    Datacenters = settings.datacenters,
    NodePool = settings.node_pool,
    Meta = { runbook_project = job.project, runbook_run = job.run },
    TaskGroups = { build_group(build_task(cluster, settings.driver, job)) },
  }
  if job.schedule then
    specification.Periodic = {
      Enabled = not job.schedule.paused,
      SpecType = 'cron',
      Specs = { job.schedule.cron },
      TimeZone = job.schedule.time_zone,
      ProhibitOverlap = true,
    }
  end
  if job.is_check then specification.TaskGroups[1].ReschedulePolicy.Attempts = 0 end
  return apply_patch(cluster, specification)
end

return M
