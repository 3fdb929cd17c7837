-- The environment variables of single services in a Cluster. They must avoid two defects of Teranode's operator: it
-- ignores an empty list for some services, and it appends propagation's list to the Deployment without end.

local data = require 'data'

local service_variables = {}

-- Added when a setting is removed, so that the list is not empty. Its value names the remaining settings: a Deployment
-- that has this value no longer has the removed ones.
local MARKER = 'RUNBOOK_SERVICE_SETTINGS'

local IGNORES_EMPTY_LIST = { asset = true, rpc = true, subtreevalidation = true }

local function values_of(variables)
  local values = {}
  for _, variable in ipairs(variables or {}) do
    values[variable.name] = variable.value or '' -- Kubernetes omits empty values
  end
  return values
end

local function has_other_names(values, allowed)
  for name in pairs(values) do
    if not allowed[name] then
      return true
    end
  end
  return false
end

local function deployed_variables(deployment)
  return deployment.spec.template.spec.containers[1].env or {}
end

local function needs_marker(service, current, previous)
  if service.name == 'propagation' then
    return false
  elseif current and #current == 0 then -- an earlier release removed the last setting
    return IGNORES_EMPTY_LIST[service.name]
  end
  return values_of(current)[MARKER] or has_other_names(previous, service.own_settings or {})
end

--- Returns a service's variables with the previous settings replaced by its present ones, or nil if it has never had
--- settings. Variables that were added by hand stay.
--- @param service teranode.Service
--- @param current? table[] its `env` in the Cluster
--- @param previous table<string, string>
--- @return table[]?
function service_variables.updated(service, current, previous)
  local wanted, has_marker = service.own_settings or {}, needs_marker(service, current, previous)
  if not (next(previous) or next(wanted) or has_marker) then
    return nil
  end
  local result, names = data.array {}, {}
  for _, variable in ipairs(current or {}) do
    if not previous[variable.name] and not wanted[variable.name] and variable.name ~= MARKER then
      table.insert(result, variable)
    end
  end
  for name, value in pairs(wanted) do
    table.insert(result, { name = name, value = value })
    table.insert(names, name)
  end
  if has_marker then
    table.insert(result, { name = MARKER, value = names[1] and table.concat(names, ',') or 'none' })
  end
  return result
end

--- Returns whether a Deployment has the variables that the Cluster lists for its service.
--- @param deployment table
--- @param variables? table[]
--- @return boolean
function service_variables.are_deployed(deployment, variables)
  local missing = values_of(variables)
  for _, variable in ipairs(deployed_variables(deployment)) do
    if missing[variable.name] == (variable.value or '') then
      missing[variable.name] = nil
    end
  end
  return next(missing) == nil
end

local function read_resource(one, name)
  local resource = one.place:get(name)
  return values_of(resource and resource.spec.deploymentOverrides.env)
end

--- Returns the variables of the propagation Deployment, or nil if it does not exist.
local function read_propagation(one)
  local deployment = one.place:get 'deployment/propagation'
  return deployment and deployed_variables(deployment)
end

local function find_duplicate(variables)
  local is_seen = {}
  for _, variable in ipairs(variables or {}) do
    if is_seen[variable.name] then
      return variable.name
    end
    is_seen[variable.name] = true
  end
  return nil
end

--- Ends the endless rollout that the settings of an earlier release have caused, by making the operator recreate
--- propagation. Call it inside a step, once the Cluster's list for that service is empty.
--- @param one teranode.Miner
--- @param patience string
function service_variables.reset_propagation(one, patience)
  local resource = ('propagation.teranode.bsvblockchain.org/%s-propagation'):format(one.name)
  local leftover = step('find a removed propagation setting', function()
    return next(read_resource(one, resource)) or find_duplicate(read_propagation(one))
  end)
  if not leftover then
    return
  end
  log(('recreating the propagation service of %s, because the operator cannot remove its settings'):format(one.name))
  if read_resource(one, resource)[leftover] then
    one.place:delete(resource)
  end
  if values_of(read_propagation(one))[leftover] then -- the new resource may adopt it before it is garbage-collected
    one.place:delete 'deployment/propagation'
  end
  wait_until('wait for the new propagation deployment', {
    timeout = patience,
    every = '1s',
    why = function()
      return 'the operator has not created it without the variable ' .. leftover
    end,
  }, function()
    local variables = read_propagation(one)
    return variables and not values_of(variables)[leftover]
  end)
end

return service_variables
