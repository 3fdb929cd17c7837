-- On a real chain, with ten nodes.
local eth = require 'eth'
local test = require 'test'
local crib = require 'for_tests'

local REGISTRY = '05_capabilities_registry'
local BOTH = 6 -- transactions: contract, capabilities, operator, nodes, two DONs

local function registry_test(name, work)
  crib.test(name, function(at)
    at:use_nodes(crib.two_dons())
    --- Runs it with what it takes to deploy a registry.
    local function tell(params, exit)
      params.registry_bytecode_file = crib.BYTECODE .. '/CapabilitiesRegistry.bin'
      return at:run(REGISTRY, params, exit)
    end
    work(at, tell)
  end)
end

local function dons_on_chain(at)
  return bigint(eth.call { 'getNextDONId() returns (uint32)', to = crib.created(0), url = at.url }):to_number() - 1
end

registry_test('the registry is deployed and told of two DONs, and a second run sends nothing', function(at, tell)
  crib.says(at:run(REGISTRY, { registry = crib.created(0) }, 12), 'this chain has no contract there')
  local first = tell {}
  test.equal(first.outputs, {
    registry = crib.created(0), operator_id = 1, transactions = BOTH - 1,
    dons = { workflow = 1, ['streams-trigger'] = 2 },
  })
  test.equal({ at:sent(), dons_on_chain(at) }, { BOTH, 2 })
  crib.says(at:run(REGISTRY), 'nothing to do')
  at:move()
  at:run(REGISTRY, { registry = crib.created(0) })
  test.equal(at:sent(), BOTH)
end)

registry_test('only what the registry lacks is sent, and nothing over what it holds otherwise', function(at, tell)
  local don = crib.workflow_don(5)
  tell { dons = { don } }
  test.equal({ at:sent(), dons_on_chain(at) }, { 5, 1 })
  -- A DON more: the operator is known by its account and name, and the capability is there.
  local prices = crib.workflow_don(5)
  prices.name, prices.accepts_workflows = 'prices', false
  at:move()
  tell { dons = { don, prices }, registry = crib.created(0) }
  test.equal({ at:sent(), dons_on_chain(at) }, { 7, 2 })
  don.accepts_workflows = false
  crib.says(tell({ dons = { don } }, 12), 'entry for DON workflow (id 1) does not match', 'fresh_registry=true')
  test.equal(at:sent(), 7)
  crib.says(tell({ dons = { crib.workflow_don(6) } }, 1), 'NodePartOfWorkflowDON')
  don.capabilities[1].id = 'other@1.0.0'
  crib.says(tell({ dons = { don } }, 12), 'the registry lists an unexpected set of capabilities for node2')
  test.equal(dons_on_chain(at), 2)
end)

registry_test('what is wrong with the DONs is said before anything is sent', function(at, tell)
  at:use_nodes(crib.read 'PublicKeys.json')
  crib.says(tell({}, 2), 'not enough nodes to populate all DONs: required 10, got 5')
  crib.says(tell({ dons = require('data').array {} }, 2), 'the dons parameter is empty')
  local don = crib.workflow_don(4)
  don.name, don.capabilities = 'a', { { id = 'x@1', type = 'oracle' } }
  crib.says(tell({ dons = { don } }, 2),
    'DON a: f must be at least 1, and the DON needs 3f + 1 nodes in addition to the bootstrap node; '
      .. 'DON a: the type of x@1 must be trigger')
  don.capabilities = require('data').array {}
  crib.says(tell({ dons = { don } }, 2), 'DON a: capabilities is required')
  test.equal(at:sent(), 0)
end)
