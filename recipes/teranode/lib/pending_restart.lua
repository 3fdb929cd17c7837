-- Pods read the node-wide settings only when they start. The Cluster lists the pods that were running when those
-- settings changed, so every run can report that a restart is still needed. Call these functions inside a step.

local cluster = require 'cluster'
local definitions = require 'definitions'
local hints = require 'hints'

local pending_restart = {}

local ANNOTATION = 'runbook/outdated-pods'

local function service_pods(one)
  local is_service, names = {}, {}
  for _, service in ipairs(definitions.merge(definitions.OPTIONAL)) do
    is_service[service.kubernetes.deployment] = true
  end
  for _, pod in ipairs(one.place:list { 'pods' }) do
    if is_service[(pod.metadata.labels or {}).app] and pod.status.phase == 'Running' then
      table.insert(names, pod.metadata.name)
    end
  end
  return names
end

--- Records that the miner's present pods have outdated settings.
--- @param one teranode.Miner
function pending_restart.record(one)
  local names = table.concat(service_pods(one), ' ')
  if names ~= '' then
    one.place:annotate {
      object = cluster.KIND .. '/' .. one.name, annotations = { [ANNOTATION] = names }, overwrite = true,
    }
  end
end

--- Prints the restart command if a pod with outdated settings still runs.
--- @param one teranode.Miner
function pending_restart.report(one)
  local object = one.place:get(cluster.KIND .. '/' .. one.name)
  local outdated = object and (object.metadata.annotations or {})[ANNOTATION]
  if not outdated then
    return
  end
  for _, name in ipairs(service_pods(one)) do
    if outdated:find(name, 1, true) then
      local restart = hints.cluster_recipe(one.place, ('restart -p miner=%s -p service=blockchain'):format(one.name))
      return log(('%s has new settings. To apply them, run: %s'):format(one.name, restart))
    end
  end
end

return pending_restart
