-- Restarts failed services on the servers in dependency order, one at a time. A service that fails three times is
-- reported to the operator. This recipe can run while bootstrap waits for the servers.
--
--   runbook run recipes/bitte/troubleshoot -p cluster=infra-production

local machines = require 'machines'
local parameters = require 'parameters'
local services = require 'services'
local state = require 'state'

local p = recipe {
  name = 'bitte/troubleshoot',
  summary = 'Restart failed services on the servers, in order and one at a time',
  params = parameters.of({ 'cluster' }, {
    folder = param.path { default = 'infra-ops', help = "directory of the cluster's repository, including secrets/" },
    machines = param.json {
      required = false,
      help = 'IP address of each machine, such as {"core-1": "192.0.2.1"} (default: the machines that the bootstrap '
        .. 'recipe created)',
    },
  }),
  needs = { ssh = '>=8.4' },
  lock = function(p) return 'bitte/troubleshoot/' .. p.cluster end,
}

local NAMED = [[start a new run with -p 'machines={"core-1": "192.0.2.1"}'. ]]
  .. 'To find the IP addresses, run: aws ec2 describe-instances'

local addresses = p.machines or step('find the machines', function()
  return state.get(('bitte/%s/machines'):format(p.cluster)) or fail {
    ('no machines of the cluster %s are recorded in this '
      .. 'project'):format(p.cluster), hint = NAMED, exit = 12, final = true,
  }
end)
local servers = machines.servers(machines.at({ name = p.cluster, folder = p.folder }, addresses))

if not servers[1] then
  fail {
    'none of these machines is a server: servers are named core-1, core-2 …', hint = NAMED, exit = 2, final = true,
  }
end

local ROUNDS = 3
for round = 1, ROUNDS + 1 do
  local failed = services.failed(('wait for service check %d'):format(round), servers)
  if not failed[1] then
    break
  elseif round <= ROUNDS then
    group('round ' .. round, function()
      services.restart(failed, servers)
    end)
  else
    manual('repair the services manually', { text = services.told(failed, servers) })
    if services.failed('wait for the repaired services', servers)[1] then
      fail { 'the services are still not running', hint = 'run the same command to try again', final = true }
    end
  end
end
