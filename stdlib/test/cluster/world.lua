-- The objects of a cluster, and their status at a time.

local helpers = ...
local data, pods = helpers.part 'data', helpers.part 'cluster/pods'
local fill_defaults = helpers.part 'cluster/defaults'

local revision = 'deployment.kubernetes.io/revision'
local long_ago = 1577836800 -- 2020-01-01: when the objects were made that a test begins with

--- @class test.World
--- @field kinds table
--- @field commands table<string, integer> by object, the number of commands and Jobs that have run
local World = {}
World.__index = World

local function key_of(kind, namespace, name)
  return (kind.wide and '' or namespace .. '/') .. kind.name .. '/' .. name
end

--- An object with what is known beside it; nil if there is none.
function World:record(kind, namespace, name)
  return self.records[key_of(kind, namespace, name)]
end

-- Numbers the pod template, as the cluster does for each that a workload has had.
local function note_template(record)
  local template = data.at(record.object, 'spec', 'template')
  if not template or not record.pods then
    return
  end
  record.template = data.digits(helpers.json.encode(template), 10)
  record.revisions = record.revisions or {}
  local last = record.revisions[#record.revisions]
  if not last or last.template ~= record.template then
    for index, old in ipairs(record.revisions) do
      if old.template == record.template then
        table.remove(record.revisions, index)
        break
      end
    end
    table.insert(record.revisions,
      { number = last and last.number + 1 or 1, template = record.template, content = data.copy(template) })
  end
  if record.kind.kind == 'Deployment' then
    local metadata = record.object.metadata
    metadata.annotations = metadata.annotations or {}
    metadata.annotations[revision] = tostring(record.revisions[#record.revisions].number)
  end
end

function World:next_version()
  self.version = self.version + 1
  return tostring(self.version)
end

local keepers = { Deployment = true, StatefulSet = true, DaemonSet = true, Job = true }

--- Adds an object that was not there, as the cluster completes it.
function World:insert(kind, manifest)
  local object = data.copy(manifest)
  local metadata = object.metadata
  local key = key_of(kind, metadata.namespace, metadata.name)
  local since = self.is_given and long_ago or self.now
  self.made = self.made + 1
  metadata.uid = metadata.uid or data.uuid(key .. self.made)
  metadata.creationTimestamp = metadata.creationTimestamp or data.timestamp(since)
  metadata.resourceVersion = self:next_version()
  metadata.generation = object.spec and kind.group ~= '' and 1 or nil
  fill_defaults(object)
  local record = {
    key = key,
    kind = kind,
    object = object,
    since = since,
    ready_at = since + (self.is_given and 0 or self.starts),
    pods = keepers[kind.kind] and object.spec and object.spec.template and {} or nil,
  }
  note_template(record)
  record.rolled_out = self.is_given and record.template or nil
  self.records[key] = record
  if kind.kind == 'CustomResourceDefinition' then
    self.kinds:define(object)
  end
  return record
end

--- What an object would be after a change: with defaults, and with what is the cluster's to say as it was.
function World.completed(record, changed)
  local object = data.copy(changed)
  for _, field in ipairs { 'uid', 'creationTimestamp', 'resourceVersion', 'generation' } do
    object.metadata[field] = record.object.metadata[field]
  end
  fill_defaults(object)
  return object
end

--- Puts another in the place of an object; false if it is the same.
function World:change(record, changed)
  local object = self.completed(record, changed)
  if data.equal(object, record.object) then
    return false
  end
  object.metadata.resourceVersion = self:next_version()
  if object.spec and not data.equal(object.spec, record.object.spec) then
    object.metadata.generation = object.metadata.generation and object.metadata.generation + 1
    record.changed_at = self.now
  end
  record.object = object
  note_template(record)
  return true
end

--- Ends an object and what it keeps.
function World:remove(record)
  self.records[record.key] = nil
  for _, pod in ipairs(data.list(record.pods)) do
    self:remove(pod)
  end
  for index, pod in ipairs(record.owner and record.owner.pods or {}) do
    if pod == record then
      table.remove(record.owner.pods, index)
      break
    end
  end
end

--- Begins to delete an object: a namespace is gone some seconds later, one with finalizers never.
function World:delete(record)
  if record.gone_at then
    return
  end
  local is_held = (record.object.metadata.finalizers or {})[1] ~= nil
  record.gone_at = is_held and math.huge or record.kind.kind == 'Namespace' and self.now + self.starts or self.now
  record.object.metadata.deletionTimestamp = data.timestamp(self.now)
  if record.kind.kind == 'Namespace' then
    for _, key in ipairs(data.keys(self.records)) do
      local other = self.records[key]
      if other and other.object.metadata.namespace == record.object.metadata.name then
        self:delete(other)
      end
    end
  end
  self:settle()
end

--- Lets the time go on to `now`, never back.
function World:settle(now)
  self.now = math.max(self.now, now or 0)
  for _, key in ipairs(data.keys(self.records)) do
    local record = self.records[key]
    if record and record.gone_at and record.gone_at <= self.now then
      self:remove(record)
    elseif record and record.pods and not record.gone_at then
      pods.keep(self, record)
    end
  end
end

local function condition(name, is_true, reason, message, at)
  return {
    type = name,
    status = is_true and 'True' or 'False',
    reason = reason,
    message = message,
    lastTransitionTime = data.timestamp(at),
  }
end

local status = {}

function status.Pod(world, record)
  return pods.pod_status(world, record)
end

function status.Deployment(world, record)
  local spec, counts = record.object.spec, pods.counts(world, record)
  local set = ('ReplicaSet "%s-%s"'):format(record.object.metadata.name, record.template)
  local changed_at = record.changed_at or record.since
  local is_available = counts.ready >= counts.wanted - math.floor(counts.wanted / 4)
  local is_complete = counts.updated_ready >= counts.wanted and counts.all == counts.updated
  -- A rollout that was complete once is not late any more, whatever becomes of its pods.
  record.rolled_out = is_complete and record.template or record.rolled_out
  local is_done = record.rolled_out == record.template
  local is_late = not is_done and world.now - changed_at > spec.progressDeadlineSeconds
  local progressing = is_late and { false, 'ProgressDeadlineExceeded', set .. ' has timed out progressing.' }
    or is_done and { true, 'NewReplicaSetAvailable', set .. ' has successfully progressed.' }
    or { true, 'ReplicaSetUpdated', set .. ' is progressing.' }
  return {
    observedGeneration = record.object.metadata.generation,
    replicas = counts.all > 0 and counts.all or nil,
    updatedReplicas = counts.updated > 0 and counts.updated or nil,
    readyReplicas = counts.ready > 0 and counts.ready or nil,
    availableReplicas = counts.ready > 0 and counts.ready or nil,
    unavailableReplicas = counts.all > counts.ready and counts.all - counts.ready or nil,
    conditions = {
      condition('Available', is_available, 'MinimumReplicas' .. (is_available and 'Available' or 'Unavailable'),
        ('Deployment %s minimum availability.'):format(is_available and 'has' or 'does not have'), changed_at),
      condition('Progressing', progressing[1], progressing[2], progressing[3], changed_at),
      record.refusal and condition('ReplicaFailure', true, 'FailedCreate', record.refusal, changed_at) or nil,
    },
  }
end

function status.StatefulSet(world, record)
  local counts = pods.counts(world, record)
  local name = record.object.metadata.name .. '-' .. record.template
  return {
    observedGeneration = record.object.metadata.generation,
    replicas = counts.all,
    readyReplicas = counts.ready,
    availableReplicas = counts.ready,
    currentReplicas = counts.updated,
    updatedReplicas = counts.updated,
    currentRevision = name,
    updateRevision = name,
  }
end

function status.DaemonSet(world, record)
  local counts = pods.counts(world, record)
  return {
    observedGeneration = record.object.metadata.generation,
    desiredNumberScheduled = counts.wanted,
    currentNumberScheduled = counts.all,
    updatedNumberScheduled = counts.updated,
    numberReady = counts.ready,
    numberAvailable = counts.ready,
  }
end

function status.Job(world, record)
  local counts = pods.counts(world, record)
  if counts.wanted == 0 then
    return { conditions = { condition('Suspended', true, 'JobSuspended', 'Job suspended', record.since) } }
  elseif counts.complete >= counts.wanted then
    local message = 'Reached expected number of succeeded pods'
    return { succeeded = counts.complete, completionTime = data.timestamp(record.ready_at), conditions = {
      condition('SuccessCriteriaMet', true, 'CompletionsReached', message, record.ready_at),
      condition('Complete', true, 'CompletionsReached', message, record.ready_at),
    } }
  elseif pods.has_failed(world, record) then
    return { failed = record.object.spec.backoffLimit + 1, conditions = {
      condition('Failed', true, 'BackoffLimitExceeded', 'Job has reached the specified backoff limit', world.now),
    } }
  end
  return { active = counts.wanted - counts.complete, succeeded = counts.complete > 0 and counts.complete or nil }
end

function status.Namespace(_, record)
  return { phase = record.gone_at and 'Terminating' or 'Active' }
end

function status.PersistentVolumeClaim(_, record)
  return { phase = 'Bound', accessModes = record.object.spec.accessModes }
end

function status.CustomResourceDefinition(_, record)
  return { conditions = { condition('Established', true, 'InitialNamesAccepted', nil, record.since) } }
end

local function balanced(world, record)
  local host = tonumber(data.digits(record.object.metadata.uid, 2), 16) % 250 + 2
  return { loadBalancer = world.now >= record.ready_at and { ingress = { { ip = '192.0.2.' .. host } } } or {} }
end

status.Ingress = balanced

function status.Service(world, record)
  return record.object.spec.type == 'LoadBalancer' and balanced(world, record) or { loadBalancer = {} }
end

--- An object as the cluster shows it at this time.
function World:shown(record)
  local object = data.copy(record.object)
  local own = self.status[record.kind.kind]
  if object.status then
    return object -- as the test says
  elseif own then
    object.status = own(object, self.now - (record.changed_at or record.since))
  elseif status[record.kind.kind] and not record.kind.own then
    object.status = status[record.kind.kind](self, record)
  end
  return object
end

--- A cluster without objects. `settings`: kinds, starts in seconds, broken and crashing images, status by kind.
return function(settings)
  local world = setmetatable({ now = 0, version = 200, made = 0, records = {}, commands = {} }, World)
  for name, value in pairs(settings) do
    world[name] = value
  end
  return world
end
