-- Pods read the node-wide settings only when they start. The Cluster lists the pods that were running when those
-- settings changed, so that every run fails until they have been restarted.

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
    local is_running = pod.status.phase == 'Running' and not pod.metadata.deletionTimestamp
    if is_running and is_service[(pod.metadata.labels or {}).app] then
      table.insert(names, pod.metadata.name)
    end
  end
  return names
end

--- Records that the miner's present pods have outdated settings. Call it inside a step.
--- @param one teranode.Miner
function pending_restart.record(one)
  local names = table.concat(service_pods(one), ' ')
  if names ~= '' then
    one.place:annotate {
      object = cluster.KIND .. '/' .. one.name, annotations = { [ANNOTATION] = names }, overwrite = true,
    }
  end
end

local function has_outdated_pod(one)
  local object = one.place:get(cluster.KIND .. '/' .. one.name)
  local outdated = object and (object.metadata.annotations or {})[ANNOTATION]
  for _, name in ipairs(outdated and service_pods(one) or {}) do
    if outdated:find(name, 1, true) then
      return true
    end
  end
  return false
end

--- Ends the run if a pod with outdated settings still runs. A restart interrupts the miner, so the operator decides.
--- @param miners teranode.Miner[]
function pending_restart.check(miners)
  step('check for pending restarts', function()
    local names, commands = {}, {}
    for _, one in ipairs(miners) do
      if has_outdated_pod(one) then
        table.insert(names, one.name)
        table.insert(commands, hints.cluster_recipe(one.place, 'restart -p service=blockchain -p miner=' .. one.name))
      end
    end
    if names[1] then
      fail {
        ('the new settings of %s are saved, but take effect only after a restart'):format(table.concat(names, ', ')),
        hint = 'to apply them, run: ' .. table.concat(commands, ' && '), exit = 12, final = true,
      }
    end
  end)
end

return pending_restart
