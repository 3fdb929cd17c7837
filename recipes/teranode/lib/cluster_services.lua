-- Stores the service definitions of an overrides file with a miner's Cluster, so that `upgrade`, `restart`, `scale` and
-- `remove_miner` see them without the file. Call these functions inside a step.

local cluster = require 'cluster'
local data = require 'data'
local definitions = require 'definitions'
local hints = require 'hints'
local json = require 'json'
local service_variables = require 'service_variables'
local services = require 'services'

local cluster_services = {}

local ANNOTATION = 'runbook/services'

--- Returns the definitions that are stored with a Cluster. They extend or replace those of lib/services.lua.
--- @param object table a Cluster
--- @return teranode.Service[]
function cluster_services.custom(object)
  local text = (object.metadata.annotations or {})[ANNOTATION]
  if not text then
    return {}
  end
  return json.decode(text)
end

--- Returns the names of the services that a Cluster enables.
--- @param object table a Cluster
--- @return string[]
function cluster_services.enabled(object)
  local names = {}
  for _, service in ipairs(definitions.merge(cluster_services.custom(object))) do
    if object.spec[service.kubernetes.spec].enabled then
      names[#names + 1] = service.name
    end
  end
  return names
end

--- Returns a miner's Cluster, or nil if the miner does not exist.
--- @param place kubectl.Cluster the miner's namespace
--- @param name string
--- @return table?
function cluster_services.find(place, name)
  return place:get 'crd/clusters.teranode.bsvblockchain.org' and place:get(cluster.KIND .. '/' .. name)
end

--- Returns the changes to a service's deploymentOverrides. The table is empty if nothing changes.
local function deployment_changes(object, service, previous, is_small)
  local current, changes = object.spec[service.kubernetes.spec].spec.deploymentOverrides, {}
  if not current then -- an added service
    current, changes.replicas = {}, 1
    if is_small then
      changes.resources = object.spec.blockchain.spec.deploymentOverrides.resources
    end
    if not service.kubernetes.scales then
      changes.strategy = { type = 'Recreate' }
    end
  end
  changes.env = service_variables.updated(service, current.env, previous.own_settings or {})
  return changes
end

--- Ends the run if a miner still runs an added service that the overrides file no longer lists.
--- @param one teranode.Miner
--- @param object table its Cluster
--- @param custom teranode.Service[] the definitions of the overrides file
function cluster_services.reject_dropped(one, object, custom)
  for _, service in ipairs(cluster_services.custom(object)) do
    local is_dropped = not definitions.named(services.all, service.name) and not definitions.named(custom, service.name)
    if is_dropped and object.spec[service.kubernetes.spec].enabled then
      local next_run = service.name == 'validator' and ' at once, because the miner loses transactions until then' or ''
      fail {
        ('%s runs %s, which is not in the overrides file, and this recipe does not stop services'):format(one.name,
          service.name),
        hint = ('add it to the file, or stop it with: %s; then run this recipe again%s'):format(
          cluster_services.disable_command(one, { service }), next_run),
        exit = 2, final = true,
      }
    end
  end
end

--- Stores definitions in a miner's Cluster, and gives each service its own settings. The operator restarts the pods
--- whose settings change.
--- @param one teranode.Miner
--- @param custom teranode.Service[] the definitions of the overrides file
--- @param is_small? boolean as in teranode.ClusterOptions
--- @param patience? string default: 10m
function cluster_services.store(one, custom, is_small, patience)
  local name = cluster.KIND .. '/' .. one.name
  local object = assert(one.place:get(name))
  local previous, stored = cluster_services.custom(object), data.array(definitions.storable(custom))
  if #stored == 0 and not (object.metadata.annotations or {})[ANNOTATION] then
    return
  end
  local spec = {}
  for _, service in ipairs(definitions.merge(stored)) do
    local changes = deployment_changes(object, service, definitions.named(previous, service.name) or {}, is_small)
    if next(changes) then
      spec[service.kubernetes.spec] = { spec = { deploymentOverrides = changes } }
    end
  end
  one.place:patch {
    object = name, type = 'merge',
    patch = { metadata = { annotations = { [ANNOTATION] = json.encode(stored) } }, spec = spec },
  }
  local variables = (spec.propagation or object.spec.propagation).spec.deploymentOverrides.env
  if variables and #variables == 0 then
    service_variables.reset_propagation(one, patience or '10m')
  end
end

--- Returns the kubectl command that stops services of a miner.
--- @param one teranode.Miner
--- @param list teranode.Service[]
--- @return string
function cluster_services.disable_command(one, list)
  local spec = {}
  for _, service in ipairs(list) do
    spec[service.kubernetes.spec] = { enabled = false }
  end
  return hints.kubectl(one, ("patch %s/%s --type merge --patch '%s'"):format(cluster.KIND, one.name,
    json.encode { spec = spec }))
end

return cluster_services
