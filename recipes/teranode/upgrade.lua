-- Upgrades the miners of an environment, one at a time. A miner that does not become healthy is rolled back, and the
-- remaining miners are left unchanged.
--
--   runbook run recipes/teranode/upgrade -p image=ghcr.io/bsv-blockchain/teranode:v0.16.0

local miner = require 'miner'
local upgrading = require 'upgrading'

local p = recipe {
  name = 'teranode/upgrade',
  summary = 'Upgrade miners on Kubernetes to another version, one at a time',
  params = miner.parameters {
    image = param.string { help = 'image to upgrade to' },
    miners = param.list { required = false, help = 'names of the miners (default: the miners of the testing '
      .. 'environment)' },
    together = param.boolean {
      default = false, help = 'upgrade all miners at once; use this if the versions have different consensus rules',
    },
  },
  needs = { kubectl = '>=1.27' },
  lock = 'teranode/environment',
}

local all = miner.find(miner.home(p))
upgrading.run(all, miner.choose(all, p.miners), function()
  return p.image
end, p)
output { image = p.image }
