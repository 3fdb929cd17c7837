-- Builds the Kubernetes objects of a run or a schedule.
local patch = require 'cluster.patch'
local settings = require 'cluster.kubernetes.settings'
local validation = require 'cluster.validation'

local M = {
  CONTAINER = 'runbook',
  JOB_LABEL = 'batch.kubernetes.io/job-name',
  PROJECT_LABEL = 'runbook/project',
  RUN_LABEL = 'runbook/run',
}

local USER = 65532 -- `runbook` in engine/packages/Dockerfile
local HOUR = 3600
local HOME, WORKSPACE = '/home/runbook', '/workspace'

local NO_SCALE_DOWN = {
  ['cluster-autoscaler.kubernetes.io/safe-to-evict'] = 'false',
  ['karpenter.sh/do-not-disrupt'] = 'true',
}

local function labels(job)
  return { ['app.kubernetes.io/name'] = 'runbook', [M.PROJECT_LABEL] = job.project, [M.RUN_LABEL] = job.run }
end

local function metadata(cluster, job, name)
  return { name = name, namespace = cluster.kubernetes.namespace, labels = labels(job) }
end

-- Kubernetes expands $(NAME) in arguments and environment variables, and turns $$ into $.
local function literal(text)
  return (tostring(text):gsub('%$', '$$'))
end

local function environment(cluster, job)
  local variables = { HOME = { value = HOME } }
  for name, value in pairs(job.env) do variables[name] = { value = literal(value) } end
  for name in pairs(cluster.secrets or {}) do
    local reference = settings.secret_reference(cluster, name)
    reference.optional = job.is_check
    variables[name] = { valueFrom = { secretKeyRef = reference } }
  end
  if job.is_check then variables.RUNBOOK_CHECK_REPORT = { value = '/dev/termination-log' } end
  variables.RUNBOOK_WORKSPACE = { value = WORKSPACE }
  variables.RUNBOOK_JOB = { valueFrom = { fieldRef = { fieldPath = ("metadata.labels['%s']"):format(M.JOB_LABEL) } } }
  if job.schedule then
    local path = "metadata.labels['batch.kubernetes.io/controller-uid']"
    variables.RUNBOOK_JOB_UID = { valueFrom = { fieldRef = { fieldPath = path } } }
  end

  local list = {}
  for name, variable in pairs(variables) do
    variable.name = name
    list[#list + 1] = variable
  end
  return list
end

local function resources(requests)
  if not requests then return nil end
  if not requests.memory then return { requests = requests } end
  return { requests = requests, limits = { memory = requests.memory } }
end

local function container(cluster, job)
  local arguments = {}
  for position, argument in ipairs(job.arguments) do arguments[position] = literal(argument) end
  return {
    name = M.CONTAINER,
    image = cluster.image,
    command = { 'runbook' },
    args = arguments,
    env = environment(cluster, job),
    resources = resources(cluster.resources),
    workingDir = WORKSPACE,
    -- Copies the last output of a failed attempt to the pod's status, where the diagnosis reads it.
    terminationMessagePolicy = 'FallbackToLogsOnError',
    securityContext = {
      allowPrivilegeEscalation = false,
      readOnlyRootFilesystem = true,
      capabilities = { drop = { 'ALL' } },
    },
    volumeMounts = {
      { name = 'workspace', mountPath = WORKSPACE },
      -- A finished step that logged in to a service is not repeated in the next job.
      { name = 'workspace', mountPath = HOME, subPath = '.home' },
      { name = 'tmp', mountPath = '/tmp' },
    },
  }
end

local function claim_spec(cluster)
  return {
    accessModes = { 'ReadWriteOnce' },
    storageClassName = cluster.kubernetes.storage_class,
    resources = { requests = { storage = cluster.kubernetes.volume_size or '10Gi' } },
  }
end

local function workspace(cluster, job)
  if job.is_check and cluster.workspace == 'volume' then -- this claim is deleted with its pod
    return { name = 'workspace', ephemeral = { volumeClaimTemplate = { spec = claim_spec(cluster) } } }
  end
  if not job.volume then return { name = 'workspace', emptyDir = {} } end
  return { name = 'workspace', persistentVolumeClaim = { claimName = job.volume } }
end

local function pod_spec(cluster, job)
  return {
    restartPolicy = 'Never',
    serviceAccountName = cluster.kubernetes.service_account,
    terminationGracePeriodSeconds = cluster.grace_seconds,
    -- A Service named `runbook` would otherwise set RUNBOOK_* variables.
    enableServiceLinks = false,
    securityContext = {
      runAsNonRoot = true,
      runAsUser = USER,
      runAsGroup = USER,
      fsGroup = USER,
      -- By default, each mount would make private files, such as SSH keys, accessible to the group.
      fsGroupChangePolicy = 'OnRootMismatch',
      seccompProfile = { type = 'RuntimeDefault' },
    },
    containers = { container(cluster, job) },
    volumes = { workspace(cluster, job), { name = 'tmp', emptyDir = {} } },
  }
end

-- An eviction is retried without counting. The exit code of a session that has ended is not retried.
local function failure_policy()
  local final_codes = {}
  for code = 1, 49 do final_codes[code] = code end
  table.insert(final_codes, 124)
  return {
    rules = {
      { action = 'Ignore', onPodConditions = { { type = 'DisruptionTarget', status = 'True' } } },
      { action = 'FailJob', onExitCodes = { containerName = M.CONTAINER, operator = 'In', values = final_codes } },
    },
  }
end

local function job_spec(cluster, job)
  local spec = {
    backoffLimit = 6,
    podFailurePolicy = failure_policy(),
    ttlSecondsAfterFinished = HOUR, -- a finished pod delays the deletion of the run's claim
    template = { metadata = { labels = labels(job), annotations = NO_SCALE_DOWN }, spec = pod_spec(cluster, job) },
  }
  if job.schedule then
    spec.ttlSecondsAfterFinished = 72 * HOUR -- a job that cannot reach the database leaves no other record
    spec.activeDeadlineSeconds = 24 * HOUR -- a job that never starts would block all later ones
  end
  if job.is_check then
    spec.backoffLimit, spec.activeDeadlineSeconds = 0, HOUR
    spec.template.spec.terminationGracePeriodSeconds = 1
  end
  return spec
end

local function patched_job(cluster, job)
  local manifest = patch.merge({
    apiVersion = 'batch/v1',
    kind = 'Job',
    metadata = metadata(cluster, job, job.name),
    spec = job_spec(cluster, job),
  }, cluster.patch)
  local identity = manifest.metadata
  if type(identity) ~= 'table' or identity.name ~= job.name or identity.namespace ~= cluster.kubernetes.namespace then
    validation.reject(cluster, 'patch', "must not change the Job's name or namespace",
      'remove metadata.name and metadata.namespace from the patch')
  end
  return manifest
end

--- Returns the Job of a run, or the CronJob of a schedule.
--- Errors: RB1212 the patch renames the Job
--- @param cluster table
--- @param job table
--- @return table
function M.workload(cluster, job)
  local manifest = patched_job(cluster, job)
  if not job.schedule then return manifest end
  return {
    apiVersion = 'batch/v1',
    kind = 'CronJob',
    metadata = manifest.metadata,
    spec = {
      schedule = job.schedule.cron,
      timeZone = job.schedule.time_zone,
      concurrencyPolicy = 'Forbid',
      -- Without a deadline, a missed nightly run could start at any time of the day.
      startingDeadlineSeconds = HOUR,
      jobTemplate = {
        metadata = { labels = manifest.metadata.labels, annotations = manifest.metadata.annotations },
        spec = manifest.spec,
      },
    },
  }
end

--- Returns the PersistentVolumeClaim named `job.volume`.
--- @param cluster table
--- @param job table
--- @return table
function M.claim(cluster, job)
  return {
    apiVersion = 'v1',
    kind = 'PersistentVolumeClaim',
    metadata = metadata(cluster, job, job.volume),
    spec = claim_spec(cluster),
  }
end

return M
