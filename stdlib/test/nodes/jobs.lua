-- The jobs of a mock Chainlink node.

local helpers = ...
local data, crypto, toml = helpers.part 'data', require 'crypto', require 'toml'

-- A node's own refusal of a request.
local function refused(node, request, status, words, code)
  data.refuse(code or 'RB3404', ('%s responded to %s with %d: %s'):format(node.called, request, status, words), nil,
    { status = status, said = words })
end

local required = {
  offchainreporting2 = { 'contractID', 'relay', 'relayConfig', 'pluginType', 'pluginConfig' },
  bootstrap = { 'contractID', 'relay', 'relayConfig' },
  workflow = {},
  cron = {},
  webhook = {},
  standardcapabilities = {},
  directrequest = {},
  gateway = {},
}

-- Refuses what a node sees before it changes anything.
local function check_spec(node, request, spec)
  local keys = required[spec.type]
  if not keys or spec.schemaVersion ~= 1 then
    refused(node, request, 422, 'failed to parse TOML: unknown job type or schema version')
  end
  for _, key in ipairs(keys) do
    if spec[key] == nil then
      refused(node, request, 400, 'missing required key ' .. key)
    end
  end
end

-- Refuses keys that the node has not, which it sees late: a job that is replaced is deleted by then.
local function check_keys(node, request, spec)
  if spec.ocrKeyBundleID and not node.keys:has_bundle(spec.ocrKeyBundleID) then
    refused(node, request, 400, 'CreateJobFailed: no such key bundle exists', 'RB3408')
  elseif spec.pluginType == 'plugin' and spec.transmitterID
    and spec.transmitterID:lower() ~= node.keys.address:lower() then
    refused(node, request, 400, 'CreateJobFailed: no such transmitter key exists', 'RB3408')
  end
end

-- The spec as a table, and the externalJobID that it has or gets.
local function read_spec(node, call)
  local read, spec = pcall(toml.decode, call.toml)
  if not read then
    data.refuse('RB3404', 'the job spec is not valid TOML: ' .. (type(spec) == 'table' and spec.message or spec))
  end
  local own, given = spec.externalJobID, call.external_id
  for name, id in pairs { externalJobID = own, external_id = given } do
    if not id:match '^%x+%-%x+%-%x+%-%x+%-%x+$' or #id ~= 36 then
      data.refuse('RB0306', ('%s "%s" is not a UUID'):format(name, id))
    end
  end
  if own and given and own:lower() ~= given:lower() then
    data.refuse('RB0306', ('the job spec has externalJobID %s, but option "external_id" is %s'):format(own, given))
  end
  return spec, (own or given or data.uuid(node.url .. call.toml)):lower()
end

-- Returns the ID, owner and name of a workflow. From 2.14, a node takes them from the YAML.
local function workflow_identity(node, spec)
  if (tonumber((node.options.version or ''):match '^2%.(%d+)') or 14) < 14 then
    return spec.workflowId, spec.workflowOwner, spec.workflowName
  end
  local yaml = spec.workflow or ''
  local function word(key)
    return ('\n' .. yaml):match('\n' .. key .. [[: *['"]?([^%s'"]*)]]) or ''
  end
  return crypto.sha256(yaml), (word 'owner'):sub(3), word 'name'
end

-- Only the first OCR3 oracle job after a start can register the capability, even if that job is deleted.
local function start_job(node, job)
  local chain = (job.spec.relayConfig or {}).chainID
  job.start_error, job.consensus = node.options.start_error, nil
  if chain and job.spec.relay == 'evm' and not node.keys:has_chain(tostring(chain)) then
    job.start_error = ('ServiceForSpec: failed to get relay evm.%s is it enabled?: relayer does not exist: {evm %s}')
      :format(chain, chain)
  end
  if job.spec.pluginType == 'plugin' and not job.start_error then
    job.consensus = node.has_capability and 'stuck' or 'running'
    node.has_capability = true
  end
end

-- A job as chainlink.jobs lists it.
local function shown(node, job)
  local spec, words = job.spec, job.start_error or (node.options.errors or {})[job.spec.name]
  local result = {
    id = job.id,
    name = spec.name or '',
    type = spec.type,
    external_id = job.external_id,
    contract_id = spec.contractID,
    errors = data.list { words and { description = words, occurrences = 1 } },
  }
  if spec.type == 'workflow' then
    result.workflow_id, result.workflow_owner, result.workflow_name = workflow_identity(node, spec)
  end
  return result
end

local function find_job(node, field, value)
  for _, job in ipairs(node.jobs) do
    if value ~= nil and value ~= '' and (job[field] or job.spec[field]) == value then
      return job
    end
  end
end

-- The job that one of id, external_id and name means.
local function selected(node, call)
  local given = (call.id ~= nil and 1 or 0) + (call.external_id and 1 or 0) + (call.name and 1 or 0)
  if given ~= 1 then
    data.refuse('RB0306', 'specify exactly one of the options id, external_id and name')
  end
  return find_job(node, 'id', call.id ~= nil and tostring(call.id) or nil)
    or find_job(node, 'external_id', call.external_id and call.external_id:lower())
    or find_job(node, 'name', call.name)
end

local function taken(node, job, what)
  data.refuse('RB3406', ('%s already has a job with this %s: job %s, "%s" of type %s'):format(
    node.called, what, job.id, job.spec.name or '', job.spec.type), nil, { id = job.id, external_id = job.external_id })
end

local function add_job(node, request, spec, external_id, id)
  local other = find_job(node, 'external_id', external_id) or nil
  if other then
    taken(node, other, 'externalJobID')
  end
  check_keys(node, request, spec)
  other = find_job(node, 'name', spec.name)
  if other then
    taken(node, other, 'name')
  end
  if not id then
    node.next_job = node.next_job + 1
  end
  local job = { id = id or tostring(node.next_job - 1), external_id = external_id, spec = spec }
  node.jobs[#node.jobs + 1] = job
  start_job(node, job)
  return job
end

local function remove_job(node, job)
  for index, one in ipairs(node.jobs) do
    if one == job then
      table.remove(node.jobs, index)
    end
  end
end

-- Returns a new job, or deletes it and fails if it has not started.
local function started(node, job)
  if job.start_error then
    remove_job(node, job)
    data.refuse('RB3407', ('%s could not start the job: failed to create services for job: %s: %s')
      :format(node.called, job.id, job.start_error),
      "correct the spec or the node's configuration, then runbook resume")
  end
  return shown(node, job)
end

local M = {}

function M.jobs(node, call)
  local jobs = data.list()
  for index = 1, #node.jobs do
    jobs[index] = shown(node, node.jobs[#node.jobs + 1 - index])
    if not call.with_errors then
      jobs[index].errors = data.list()
    end
  end
  return jobs
end

function M.job(node, call)
  local job = selected(node, call)
  if not job then
    return nil
  end
  local result = shown(node, job)
  result.schema_version, result.spec = 1, data.copy(job.spec)
  result.pipeline = { dotDagSource = job.spec.observationSource or '' }
  return result
end

function M.runs(node, call)
  local job = find_job(node, 'id', tostring(call.job))
  if not job then
    local request = ('GET /v2/jobs/%s/runs?size=%d&page=1'):format(call.job, call.limit or 25)
    refused(node, request, 404, 'job not found', 'RB3405')
  end
  local runs = data.list()
  for index, run in ipairs((node.options.runs or {})[job.spec.name] or {}) do
    runs[index] = index <= (call.limit or 25) and run or nil
  end
  return runs
end

local function store_job(node, call)
  local spec, external_id = read_spec(node, call)
  local other = find_job(node, 'external_id', external_id)
  if other then
    taken(node, other, 'externalJobID')
  end
  check_spec(node, 'POST /v2/jobs', spec)
  return add_job(node, 'POST /v2/jobs', spec, external_id)
end

function M.create_job(node, call)
  return started(node, store_job(node, call))
end

function M.replace_job(node, call)
  local spec, external_id = read_spec(node, call)
  local id = tostring(call.id)
  local old, other = find_job(node, 'id', id), find_job(node, 'external_id', external_id)
  if not old then
    data.refuse('RB3405', ('%s has no job %s'):format(node.called, id))
  elseif other and other ~= old then
    taken(node, other, 'externalJobID')
  end
  other = find_job(node, 'name', spec.name)
  if other and other ~= old then
    taken(node, other, 'name')
  end
  local request = 'PUT /v2/jobs/' .. id
  check_spec(node, request, spec)
  remove_job(node, old)
  if old.consensus == 'stuck' then -- stopping the job uses up the time of the request
    refused(node, request, 500, 'CreateJobFailed: context deadline exceeded; the node had already deleted job ' .. id,
      'RB3407')
  end
  local made, job = pcall(function()
    return started(node, add_job(node, request, spec, external_id, id))
  end)
  if not made then
    if type(job) == 'table' then
      job.message = ('%s; the node had already deleted job %s'):format(job.message, id)
      job.hint = 'correct the spec, then runbook resume to create the new job'
    end
    error(job, 0)
  end
  return job
end

function M.delete_job(node, call)
  local job = selected(node, call)
  if not job then
    return { deleted = false }
  end
  remove_job(node, job)
  local result = shown(node, job)
  result.errors, result.deleted = nil, true
  return result
end

return { functions = M, store = store_job, start = start_job, refused = refused }
