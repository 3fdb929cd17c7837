-- Undoes the last upgrade, one miner at a time. A second run changes nothing.
--
--   runbook run recipes/teranode/roll_back

local miner = require 'miner'
local upgrade_history = require 'upgrade_history'
local upgrading = require 'upgrading'

local p = recipe {
  name = 'teranode/roll_back',
  summary = 'Roll miners on Kubernetes back to their previous version',
  params = miner.parameters {
    miners = param.list { required = false, help = 'names of the miners (default: the miners of the testing '
      .. 'environment)' },
    together = param.boolean {
      default = false, help = 'roll back all miners at once; use this if the versions have different consensus rules',
    },
  },
  needs = { kubectl = '>=1.27' },
  lock = 'teranode/environment',
}

local all = miner.find(miner.home(p))
local selected = miner.choose(all, p.miners)
for _, one in ipairs(selected) do
  if p.miners and not one.previous and not one.upgrade then
    fail { one.name .. ' has no previous version', exit = 2, final = true }
  end
end
local last, changed = upgrade_history.last(selected)
if not last then
  return log 'nothing to do: no miner has a previous version'
end
if #changed < #selected then
  log(('the last upgrade, to %s, changed %d of these %d miners. The others keep their image'):format(last.image,
    #changed, #selected))
end
upgrading.run(all, changed, function(one)
  return one.image == last.image and one.previous or one.image
end, p, last)
