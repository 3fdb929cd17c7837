-- Sets the number of pods of a service through Teranode's operator, which would revert `kubectl scale`.
--
--   runbook run recipes/teranode/scale -p service=propagation -p pods=3

local cluster = require 'cluster'
local definitions = require 'definitions'
local miner = require 'miner'

local p = recipe {
  name = 'teranode/scale',
  summary = 'Set the number of pods of a service on Kubernetes',
  params = miner.parameters {
    service = param.string { help = 'service to scale: asset, propagation or validator. The other services must run '
      .. 'as a single pod, or blocks are lost' },
    pods = param.integer { min = 1, max = 100, help = 'number of pods' },
    miners = param.list { required = false, help = 'names of the miners (default: the miners of the testing '
      .. 'environment)' },
  },
  needs = { kubectl = '>=1.27' },
  lock = 'teranode/environment',
}

local chosen = miner.choose(miner.find(miner.home(p)), p.miners)
for _, one in ipairs(chosen) do
  local its = definitions.named(one.list, p.service)
  if not its then
    fail {
      ('%s is not running %s'):format(one.name, p.service), exit = 2, final = true,
      hint = 'running services: ' .. table.concat(definitions.names(one.list), ', '),
    }
  elseif p.pods > 1 and not its.kubernetes.scales then
    fail {
      ('%s is stateful: running a second pod would cause blocks to be lost'):format(its.name), exit = 2, final = true,
    }
  end
end
each('scale', chosen, { key = 'name', jobs = #chosen, timeout = '1h' }, function(one)
  local its = assert(definitions.named(one.list, p.service))
  one.place:patch {
    cluster.KIND .. '/' .. one.name, type = 'merge',
    patch = { spec = { [its.kubernetes.spec] = { spec = { deploymentOverrides = { replicas = p.pods } } } } },
  }
  if not one.is_stopped then
    miner.wait(one, { its }, p.patience)
  end
end)
