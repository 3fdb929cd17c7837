-- Restarts one service of a miner and the services that depend on it, in dependency order.
--
--   runbook run recipes/teranode/restart -p miner=miner1 -p service=blockvalidation

local definitions = require 'definitions'
local miner = require 'miner'
local order = require 'order'

local p = recipe {
  name = 'teranode/restart',
  summary = 'Restart a service of a miner on Kubernetes, and the services that depend on it',
  params = miner.parameters {
    miner = param.string { help = 'name of the miner' },
    service = param.string { help = 'service to restart, such as blockvalidation; restarting the blockchain service '
      .. 'restarts all services' },
  },
  needs = { kubectl = '>=1.27' },
  lock = 'teranode/environment',
}

local one = miner.choose(miner.find(miner.home(p)), { p.miner })[1]
if one.is_stopped or not definitions.named(one.list, p.service) then
  fail {
    ('%s is not running %s'):format(one.name, one.is_stopped and 'now' or p.service), exit = 2, final = true,
    hint = one.is_stopped and 'to start the miner, rerun the command that created it'
      or 'running services: ' .. table.concat(definitions.names(one.list), ', '),
  }
end
local list = order.with_dependents(one.list, p.service)

-- The operator takes back what `kubectl rollout restart` writes, and so restarts all a second time. So pods are
-- deleted, by their names: a new one never is.
local pods = step('list pods', function()
  local found = {}
  for _, its in ipairs(list) do
    for _, pod in ipairs(one.place:list { 'pods', selector = 'app=' .. its.kubernetes.deployment }) do
      found[#found + 1] = { name = pod.metadata.name, service = its.name }
    end
  end
  return found
end)
each('restart', list, { key = 'name', timeout = '1h', on_replay = 'repeat' }, function(its)
  for _, pod in ipairs(pods) do
    if pod.service == its.name then
      one.place:delete('pod/' .. pod.name)
    end
  end
  miner.bring_up(one, { its }, p.patience)
end)
