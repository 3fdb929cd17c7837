-- What keeps nodes from each other is named: a Service, its port, or a network policy.
local test = require 'test'
local reachability = require 'reachability'

local function node(name)
  return { name = name, host = 'app-' .. name, labels = { app = 'app', instance = name } }
end

local function service(name, ...)
  local ports = {}
  for index, port in ipairs { ... } do
    ports[index] = { port = port }
  end
  return { metadata = { name = name }, spec = { ports = ports } }
end

local function policy(name, spec)
  spec.podSelector = spec.podSelector or {}
  return { metadata = { name = name }, spec = spec }
end

--- @param sentence string? the one problem that there is
local function check(sentence, services, ...)
  local found = reachability.problems {
    boot = node 'node1',
    others = { node 'node2', node 'node3' },
    port = 6690,
    services = services,
    policies = { ... },
    namespace_labels = { network = 'crib' },
  }
  assert(found[1] == sentence and found[2] == nil, table.concat(found, '; '))
end

test('a missing port and a network policy in the way are named', function()
  local services = { service('app-node1', 6688, 6690) }
  check(nil, services)
  check('the Service app-node1 does not exist, but the other nodes connect to it on port 6690', {})
  check('the Service app-node1 does not expose port 6690, which the other nodes connect to',
    { service('app-node1', 6688) })

  -- Policies: one that lets them through is enough, and those that are about other pods are not asked.
  local closed = policy('closed', { policyTypes = { 'Ingress' } })
  local no_way_in = 'the network policy %s blocks ingress from other nodes to node1 on port 6690'
  check(no_way_in:format 'closed', services, closed)
  check(nil, services, closed, policy('among us', {
    ingress = { { from = { { podSelector = { matchLabels = { app = 'app' } } } } } },
  }))
  check(no_way_in:format 'for the database', services, policy('for the database', {
    ingress = { { from = { { podSelector = { matchLabels = { app = 'db' } } } } } },
  }))
  check(nil, services, policy('of the database', { podSelector = { matchLabels = { app = 'db' } } }))
  check(no_way_in:format 'of the rest', services, policy('of the rest', {
    podSelector = { matchExpressions = { { key = 'database', operator = 'DoesNotExist' } } },
  }))
  check(no_way_in:format 'web', services, policy('web', { ingress = { { ports = { { port = 6688 } } } } }))
  check(nil, services, policy('range', { ingress = { { ports = { { port = 6688, endPort = 6691 } } } } }))
  check(no_way_in:format 'udp', services, policy('udp', {
    ingress = { { ports = { { port = 6690, protocol = 'UDP' } } } },
  }))
  check(nil, services, policy('crib', {
    ingress = { { from = { { namespaceSelector = {
      matchExpressions = { { key = 'network', operator = 'In', values = { 'crib' } } },
    } } } } },
  }))
  check('the network policy no way out blocks egress from node2 to port 6690', services, policy('no way out', {
    policyTypes = { 'Egress' },
    podSelector = { matchExpressions = { { key = 'instance', operator = 'NotIn', values = { 'node1' } } } },
  }))
end)
