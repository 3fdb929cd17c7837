-- Rolls miners back to their previous version, one at a time.
--
--   runbook run recipes/teranode/roll_back

local miner = require 'miner'
local upgrading = require 'upgrading'

local p = recipe {
  name = 'teranode/roll_back',
  summary = 'Roll miners on Kubernetes back to their previous version',
  on_replay = 'repeat',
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

local all, changed = miner.find(miner.home(p)), {}
for _, one in ipairs(miner.choose(all, p.miners)) do
  if one.previous then
    changed[#changed + 1] = one
  elseif p.miners then
    fail { one.name .. ' has no previous version', exit = 2, final = true }
  end
end
if #changed == 0 then
  return log 'nothing to do: no miner has a previous version'
end
upgrading.run(all, changed, function(one)
  return one.previous
end, p)
