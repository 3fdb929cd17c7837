-- Stores the service definitions of an overrides file with a miner's Cluster, so that `upgrade`, `restart`, `scale` and
-- `remove_miner` see them without the file. Call these functions inside a step.

local cluster = require 'cluster'
local data = require 'data'
local definitions = require 'definitions'
local hints = require 'hints'
local json = require 'json'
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

--- Returns the services of a miner, or nil if the miner does not exist.
--- @param place kubectl.Cluster the miner's namespace
--- @param name string
--- @return string[]?
function cluster_services.existing(place, name)
  if not place:get 'crd/clusters.teranode.bsvblockchain.org' then
    return nil
  end
  local object = place:get(cluster.KIND .. '/' .. name)
  return object and cluster_services.enabled(object)
end

--- Returns a container's environment variables with the previous settings replaced by the wanted ones. Variables that
--- were added by hand stay.
local function replace_settings(variables, previous, wanted)
  local result = data.array {}
  for _, variable in ipairs(variables) do
    if not previous[variable.name] and not wanted[variable.name] then
      result[#result + 1] = variable
    end
  end
  for name, value in pairs(wanted) do
    result[#result + 1] = { name = name, value = value }
  end
  return result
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
  local before, wanted = previous.own_settings or {}, service.own_settings or {}
  if next(before) or next(wanted) then
    changes.env = replace_settings(current.env or {}, before, wanted)
  end
  return changes
end

--- Stores definitions in a miner's Cluster, and gives each service its own settings. The operator restarts the pods
--- whose settings change. An added service that the file does not list any more keeps running.
--- @param one teranode.Miner
--- @param custom teranode.Service[] the definitions of the overrides file
--- @param is_small? boolean as in teranode.ClusterOptions
function cluster_services.store(one, custom, is_small)
  local name = cluster.KIND .. '/' .. one.name
  local object = one.place:get(name)
  local previous, stored = cluster_services.custom(object), data.array(definitions.storable(custom))
  if #previous == 0 and #stored == 0 then
    return
  end
  for _, service in ipairs(previous) do
    local is_dropped = not definitions.named(services.all, service.name) and not definitions.named(custom, service.name)
    if is_dropped and object.spec[service.kubernetes.spec].enabled then
      stored[#stored + 1] = service
      log(('%s is not in the overrides file, but keeps running. To stop it, run: %s'):format(service.name,
        cluster_services.disable_command(one, { service })))
    end
  end
  local spec = {}
  for _, service in ipairs(definitions.merge(stored)) do
    local changes = deployment_changes(object, service, definitions.named(previous, service.name) or {}, is_small)
    if next(changes) then
      spec[service.kubernetes.spec] = { spec = { deploymentOverrides = changes } }
    end
  end
  one.place:patch {
    name, type = 'merge', patch = { metadata = { annotations = { [ANNOTATION] = json.encode(stored) } }, spec = spec },
  }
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
