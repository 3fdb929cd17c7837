-- Whether a deployed cluster can work at all: its nodes see the chain that its contracts are on, and reach each other.

local data = require 'data'
local kubernetes_nodes = require 'kubernetes_nodes'
local nodes = require 'nodes'
local reachability = require 'reachability'

local connections = {}

local function refuse(problems, hint)
  if #problems > 0 then
    fail { table.concat(problems, '; '), hint = hint }
  end
end

--- What a node has by its own account, on the chain that it uses.
local function problem_of(chain, node, chain_id)
  for _, key in ipairs(nodes.api(node):eth_keys { chain_id = chain_id }) do
    local balance = chain:balance(key.address)
    if data.is_null(key.balance) or key.balance == nil then
      return ('%s cannot reach its chain'):format(node.name)
    elseif bigint(key.balance) == 0 and balance > 0 then
      return ('%s uses a different chain than rpc_url: the node reports a zero balance for %s, but rpc_url reports %s '
        .. 'ether')
        :format(node.name, key.address, balance:format 'ether')
    end
  end
end

--- Waits in a step until all nodes see their funds: on another chain than this one they never do.
--- @param options table chain_id, timeout
function connections.check_chain(chain, list, options)
  local function problems()
    local found = {}
    for _, node in ipairs(list) do
      found[#found + 1] = problem_of(chain, node, options.chain_id)
    end
    return found
  end
  wait_until('wait for the nodes to use this chain', {
    timeout = options.timeout,
    every = '2s',
    why = function()
      return table.concat(problems(), '; ')
    end,
  }, function()
    return #problems() == 0
  end)
end

local function of_nodes(list)
  local described = {}
  for index, node in ipairs(list) do
    described[index] = { name = node.name, host = node.host, labels = node.workload.labels }
  end
  return described
end

--- Refuses what keeps nodes from each other, in a step. All of a DON meet at its bootstrap node; several DONs at that
--- of the first. The hint repeats the group `pods` of up, which deploys the chart.
--- @param options table namespace, p2p_port, capabilities_port; dons = how many nodes each has, if there are several
function connections.check_ports(cluster, options)
  step('check peer connectivity', function()
    local list = of_nodes(kubernetes_nodes.find(cluster, options.namespace))
    local common = {
      services = cluster:list { 'services' },
      policies = cluster:list { 'networkpolicies' },
      namespace_labels = cluster:get('namespace/' .. options.namespace).metadata.labels,
    }
    local problems, first = {}, 1
    local function look(boot, others, port)
      for _, problem in ipairs(reachability.problems {
        boot = boot, others = others, port = port,
        services = common.services, policies = common.policies, namespace_labels = common.namespace_labels,
      }) do
        problems[#problems + 1] = problem
      end
    end
    for _, don in ipairs(options.dons or { { size = #list, bootstrap = 1 } }) do
      local members = { unpack(list, first, first + don.size - 1) }
      look(table.remove(members, don.bootstrap), members, options.p2p_port)
      first = first + don.size
    end
    if options.dons then
      local all = { unpack(list) }
      look(table.remove(all, options.dons[1].bootstrap), all, options.capabilities_port)
    end
    refuse(problems, 'fix the helm chart or the cluster, then run: runbook resume --rerun pods')
  end)
end

return connections
