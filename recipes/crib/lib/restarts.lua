-- Tracks and restarts the nodes whose oracle job was deleted or replaced. A node keeps the consensus capability of
-- such a job registered until it restarts. Until then its next oracle job cannot run, and reports no error.

local kubectl = require 'kubectl'
local metrics = require 'metrics'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local state = require 'state'

local restarts = {}

local TIMEOUT = '10m'

--- Uses the peer ID, because a node has different names in a node list and in Kubernetes.
--- @param node table
--- @return string
local function state_key(node)
  return 'crib/restart_needed/' .. node_keys.peer_id(node)
end

--- Returns whether the removal of this job requires a restart. For the body of a step.
--- @param node table an entry of nodes.of
--- @param id string the ID of a job on that node
--- @return boolean
function restarts.is_oracle_job(node, id)
  local job = nodes.api(node):job { id = id }
  -- The API does not return pluginType. Only the consensus job has no pipeline and transmits from an account.
  return job ~= nil and job.type == 'offchainreporting2' and job.pipeline.dotDagSource == ''
    and (job.spec.transmitterID or ''):find '^0x' ~= nil
end

--- Records that the node needs a restart. Call it before the job is removed, so that a crash cannot lose the record.
--- @param node table an entry of nodes.of
--- @param job_name string
function restarts.record(node, job_name)
  state.put(state_key(node), { node = node.name, job = job_name, started = metrics.start_time(node) })
end

--- Returns whether the node still needs a restart. For the body of a step.
--- @param node table an entry of nodes.of
--- @return 'needed'|'unknown'|false status 'unknown' if one was needed, and the node does not report its start time
function restarts.status(node)
  local record = state.get(state_key(node))
  if not record then
    return false
  end
  local started = metrics.start_time(node)
  if not started or not record.started then
    return 'unknown'
  end
  -- A job that still has its metric was not removed after all.
  return started == record.started and (metrics.committed_round(node, record.job) or 0) == 0 and 'needed'
end

--- For the body of a step.
--- @param node table an entry of nodes.of
function restarts.forget(node)
  state.put(state_key(node), false)
end

--- @param p table<string, any> the parameters node_list, context, namespace and kubeconfig
--- @return kubectl.Cluster? cluster where the nodes can be restarted; nil if a file lists them
function restarts.cluster(p)
  return not p.node_list and kubectl.cluster { context = p.context, namespace = p.namespace, kubeconfig = p.kubeconfig }
    or nil
end

--- @param cluster kubectl.Cluster
--- @param node table
--- @return string? object nil for a pod without a controller
local function workload_of(cluster, node)
  for _, workload in ipairs(require('kubernetes_nodes').workloads(cluster)) do
    if workload.instance == node.name then
      return workload.object
    end
  end
end

--- Restarts the node's pod if it needs a restart, and waits until the new one responds.
--- @param check_name string the name of the step that checks
--- @param name string the name of the step that restarts
--- @param cluster kubectl.Cluster
--- @param node table an entry of nodes.of
function restarts.perform(check_name, name, cluster, node)
  local object = step(check_name, function()
    return restarts.status(node) and workload_of(cluster, node)
  end)
  if not object then
    return
  end
  step(name, function()
    step('restart the pod', function()
      cluster:rollout_restart(object)
    end)
    step('wait for the rollout', function()
      cluster:rollout_status { object = object, timeout = TIMEOUT }
    end)
    wait_until('wait for the API', { timeout = TIMEOUT, every = '2s' }, function()
      return restarts.status(node) ~= 'needed' -- the ingress may still route to the old pod
    end)
    restarts.forget(node)
  end)
end

return restarts
