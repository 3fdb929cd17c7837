-- purge and fresh: a cluster is removed once somebody has seen what is lost with it.
local test = require 'test'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

local GATE = 'remove the cluster'

--- A namespace whose contracts are deployed and whose pods are gone.
local function removal_test(name, work)
  crib.test(name, function(at)
    local answers, pods = pods_of.new { namespaces = { 'crib-a' } }
    at.calls = answers
    at.env.DEVSPACE_NAMESPACE = 'crib-a'
    pods_of.settings(at.env)
    at:run '01_deploy_contracts'
    work(at, pods)
  end)
end

--- Begins to remove the cluster.
local function begin(at, recipe, params, exit)
  local all = { context = 'x', new_namespace = 'crib-b' }
  for name, value in pairs(params or {}) do
    all[name] = value
  end
  return at:run(recipe, all, exit or 10)
end

local function approve(at, run)
  at.answers = { [run.steps[GATE] and GATE or 'purge/' .. GATE] = true }
  return at:resume(run)
end

removal_test('purge shows what is lost, waits for somebody to agree, and makes the next namespace', function(at, pods)
  local run = begin(at, 'purge')
  local lost = run.steps['read remaining balances'].result
  test.equal(lost.balances[at.keys[2].EthAddress], '0.05 ether')
  assert(lost.unknown[1]:find 'no chainlink node crib pods found in crib%-a')
  test.equal(crib.count(run, 'devspace.purge'), 0)
  test.equal(crib.count(approve(at, run), 'devspace.purge'), 1)
  local left = pods.cluster.state()
  assert(left['namespace/crib-b'] and not left['namespace/crib-a'])
end)

removal_test('nothing is removed where somebody says no', function(at, pods)
  local run = begin(at, 'purge')
  at.answers = { [GATE] = false }
  crib.says(at:resume(run, {}, 1), GATE .. ' was denied')
  test.equal(crib.count(run, 'devspace.purge'), 0)
  assert(pods.cluster.state()['namespace/crib-a'])
end)

removal_test('the nodes send their coins back first, where somebody says so', function(at)
  local receiver, settings = '0x00000000000000000000000000000000000000AA', {}
  for position, node in ipairs(at.keys) do
    settings[position] = { balance = '0.05 ether' }
    at:set_balance(node.EthAddress, '0.05 ether')
  end
  at:use_nodes(at.keys, settings)
  local sent = 0
  at.calls['chainlink.transfer'] = function(call)
    test.equal(call.to, receiver)
    assert(call.value > bigint '0.04 ether' and call.value < bigint '0.05 ether')
    at:set_balance(call.from, '0.001 ether')
    sent = sent + 1
    return { from = call.from, to = call.to, value = call.value }
  end
  local run = begin(at, 'purge', { node_list = 'nodes.txt' })
  at.answers = { [GATE] = true }
  test.equal({ crib.count(at:resume(run, { return_to = receiver }), 'devspace.purge'), sent }, { 1, 5 })
  test.equal(run.outputs.lost[at.keys[2].EthAddress], '0.001 ether')
end)

removal_test('a node that cannot read its balance is not skipped by the refund', function(at)
  at.calls['chainlink.eth_keys'] = function()
    return { { address = at.keys[2].EthAddress } }
  end
  at.calls['chainlink.transfer'] = test.failure('RB3401', 'no live nodes available')
  local run = begin(at, 'purge', { node_list = 'nodes.txt', return_to = crib.OTHER })
  at.answers = { [GATE] = true }
  test.equal(crib.count(at:resume(run, {}, 1), 'devspace.purge'), 0)
end)

removal_test('with the wrong chain_id the funds cannot be returned, so nothing is removed', function(at)
  local run = begin(at, 'purge', { node_list = 'nodes.txt', chain_id = 1337, return_to = crib.OTHER })
  at.answers = { [GATE] = true }
  crib.says(at:resume(run, {}, 1), 'rpc_url serves chain 31337, but chain_id is 1337')
  test.equal(crib.count(run, 'devspace.purge'), 0)
end)

removal_test('a chain that was stopped does not keep a cluster from being removed', function(at)
  at.calls.eth = test.failure('RB0701', 'the chain was stopped')
  local run = begin(at, 'purge')
  assert(run.steps['read remaining balances'].result.unknown[2]:find '^the chain: ')
  approve(at, run)
end)

removal_test('the new namespace is another one, with a name that it can have', function(at)
  local run = begin(at, 'purge', { new_namespace = 'crib-a' }, 2)
  crib.says(run, 'crib-a cannot also be the new namespace')
  crib.says(at:resume(run, { new_namespace = 'Crib_B' }, 2), 'Crib_B is not a valid namespace name')
  at:resume(run, { new_namespace = 'crib-b' }, 10)
end)

removal_test('fresh deploys in the new namespace, for new contracts', function(at, pods)
  local run = approve(at, begin(at, 'fresh', { at = '2130-01-31T12:00:00Z' }))
  test.equal(run.outputs.nodes, { 'https://crib-b-node-1.example.test' })
  test.equal(pods.deploys[1].clean, true)
  at:run('01_deploy_contracts', { namespace = 'crib-b' })
  test.equal(at:sent(), crib.FIRST_RUN + 4) -- the transmitters have funds
end)

removal_test('fresh removes nothing before it is sure that the new cluster can be deployed', function(at, pods)
  local run = begin(at, 'fresh', { at = '2020-01-31T12:00:00Z' }, 2)
  crib.says(run, '2020-01-31T12:00:00Z is in the past')
  at:resume(run, { at = '2130-01-31T12:00:00Z' }, 10)
  run = begin(at, 'fresh', { ttl = '3days' }, 2)
  crib.says(run, 'runbook resume -p ttl=7d')
  at:resume(run, { ttl = '3d' }, 10)
  -- A colleague's cluster.
  pods.cluster['kubectl.create_namespace'] { context = 'x', name = 'crib-c' }
  pods.cluster['kubectl.apply'] { context = 'x', namespace = 'crib-c', objects = pods_of.node('node-1', 'crib-c') }
  run = begin(at, 'fresh', { new_namespace = 'crib-c' }, 2)
  crib.says(run, 'a cluster is already running in the namespace crib-c')
  test.equal(crib.count(at:resume(run, { new_namespace = 'crib-b' }, 10), 'devspace.purge'), 0)
end)
