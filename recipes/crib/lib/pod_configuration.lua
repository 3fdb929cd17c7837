-- Keeps the nodes' pods on their current configuration. A node reads its ConfigMaps only when it starts, and the chart
-- does not replace its pod when they change. The ConfigMap crib-pods therefore records what each pod has started with.
-- Databases are never restarted: they would lose the keys.

local crypto = require 'crypto'
local data = require 'data'
local json = require 'json'
local kubernetes_nodes = require 'kubernetes_nodes'

local pod_configuration = {}

local RECORD = 'crib-pods'

--- @class crib.PodConfiguration
--- @field text string the checksum of the workload's ConfigMaps
--- @field template string the checksum of its pod specification
--- @field generation string

--- For the body of a step.
--- @param cluster kubectl.Cluster
--- @param workloads table[] the result of kubernetes_nodes.workloads
--- @return table<string, crib.PodConfiguration> desired by workload
--- @return table<string, table> running by workload: { template, text }, without `text` if the pods are outdated
function pod_configuration.read(cluster, workloads)
  local maps, desired = {}, {}
  for _, map in ipairs(cluster:list { kind = 'configmaps' }) do
    maps[map.metadata.name] = map.data or {}
  end
  for _, workload in ipairs(workloads) do
    local texts = {}
    for index, name in ipairs(kubernetes_nodes.config_maps(workload)) do
      texts[index] = maps[name] and json.encode(maps[name]) or ''
    end
    desired[workload.object] = {
      text = crypto.sha256(table.concat(texts, '\n')),
      template = crypto.sha256(json.encode(workload.spec)),
      generation = tostring(workload.generation),
    }
  end
  return desired, json.decode((maps[RECORD] or {}).running or '{}')
end

local function save(cluster, running)
  cluster:apply { objects = {
    { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = RECORD }, data = { running = json.encode(running) } },
  } }
end

--- Whether this run's latest helm upgrade has replaced the pods, which then have the current ConfigMaps.
local function was_just_replaced(desired, recorded, before)
  return desired.template ~= recorded.template and not (before and before.generation == desired.generation)
end

--- Updates the record. Call it in a step before and after each helm upgrade. Pods without a record count as outdated.
--- @param cluster kubectl.Cluster
--- @param before table<string, crib.PodConfiguration> the workloads at the start of the deployment
--- @return table<string, table> running see pod_configuration.read
function pod_configuration.observe(cluster, before)
  local workloads, running = kubernetes_nodes.workloads(cluster), {}
  if #workloads == 0 then
    return running
  end
  local all, records = pod_configuration.read(cluster, workloads)
  for object, desired in pairs(all) do
    local recorded = records[object] or {}
    local is_current = recorded.text == desired.text or was_just_replaced(desired, recorded, before[object])
    running[object] = { template = desired.template, text = is_current and desired.text or nil }
  end
  if json.encode(running) ~= json.encode(records) then
    save(cluster, running)
  end
  return running
end

local function record_restarts(cluster, objects)
  local desired, running = pod_configuration.read(cluster, kubernetes_nodes.workloads(cluster))
  for _, object in ipairs(objects) do
    running[object] = desired[object] and { template = desired[object].template, text = desired[object].text }
  end
  save(cluster, running)
end

--- A resume does not wait again for a workload that was ready in an earlier session.
local function check_not_deleted(cluster, objects)
  local exists, deleted = {}, {}
  for _, workload in ipairs(kubernetes_nodes.workloads(cluster)) do
    exists[workload.object] = true
  end
  for _, object in ipairs(objects) do
    deleted[#deleted + 1] = not exists[object] and object or nil
  end
  if #deleted > 0 then
    fail {
      'deployed workloads no longer exist: ' .. table.concat(deleted, ', '),
      hint = 'run "runbook cancel @last", then deploy them again with crib/deploy or crib/up',
    }
  end
end

--- A step's name cannot contain a slash.
local function step_key(object)
  return (object:gsub('/', ' '))
end

--- Restarts the outdated nodes, and waits for the rollout of every node. Runs steps.
--- @param cluster kubectl.Cluster
--- @param before table<string, crib.PodConfiguration> the workloads at the start of the deployment
--- @param timeout string
function pod_configuration.renew(cluster, before, timeout)
  local found = step('list workloads', { on_replay = 'repeat' }, function()
    local all, outdated = data.array {}, data.array {}
    for object, running in pairs(pod_configuration.observe(cluster, before)) do
      table.insert(all, object)
      if not running.text then
        table.insert(outdated, object)
      end
    end
    table.sort(all)
    table.sort(outdated)
    return { all = all, outdated = outdated }
  end)
  each('restart outdated workloads', found.outdated, { key = step_key, jobs = 8 }, function(object)
    return cluster:rollout_restart(object)
  end)
  if #found.outdated > 0 then
    step('record the restarts', { on_replay = 'repeat' }, function()
      record_restarts(cluster, found.outdated)
    end)
  end
  each('wait for the workloads', found.all, { key = step_key, jobs = 8 }, function(object)
    return cluster:rollout_status { object = object, timeout = timeout }
  end)
  if #found.all == 0 then
    step('wait for the pods', function()
      return cluster:wait { kind = 'pods', selector = kubernetes_nodes.PODS, condition = 'Ready', timeout = timeout }
    end)
  else
    step('check that the workloads exist', function()
      check_not_deleted(cluster, found.all)
    end)
  end
end

return pod_configuration
