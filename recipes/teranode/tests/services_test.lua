-- The table of the services: what is wrong in it is named before anything starts, and the order that follows from it.
local cluster = require 'cluster'
local compose_file = require 'compose_file'
local folder = require 'folder'
local order = require 'order'
local services = require 'services'
local test = require 'test'

local function names(list)
  local found = {}
  for index, one in ipairs(list) do
    found[index] = one.name
  end
  return table.concat(found, ' ')
end

--- A service that only the test knows.
local function service(name, needs, ports)
  return { name = name, flag = name, needs = needs, ports = ports or {} }
end

local function refusal(...)
  local is_fine, problem = pcall(...)
  assert(not is_fine, 'it is not refused')
  return problem.message
end

test('a node has eleven services, and legacy besides on public networks', function()
  test.equal(#services.choose(nil, 'regtest'), 11)
  for _, network in ipairs { 'mainnet', 'testnet', 'teratestnet' } do
    test.equal(names(services.choose(nil, network)), names(services.choose(nil, 'regtest')) .. ' legacy')
  end
end)

test('people choose services by name, in any order', function()
  local chosen = services.choose({ 'rpc', 'blockassembly', 'blockchain' }, 'regtest')
  test.equal(names(chosen), 'blockchain blockassembly rpc')
  test.equal(refusal(services.choose, { 'blockchian' }, 'regtest'), 'there is no service "blockchian"')
  test.equal(refusal(services.choose, { 'asset' }, 'regtest'),
    'asset needs blockchain, which is not among the selected services')
end)

test('a cycle, a port used twice, a name used twice and an unknown need are named', function()
  test.equal(refusal(services.check, { service('a', { 'b' }), service('b', { 'c' }), service('c', { 'b' }) }),
    'dependency cycle between services: b needs c needs b')
  test.equal(refusal(services.check, { service('a', {}, { grpc = 1 }), service('b', {}, { http = 1 }) }),
    'port 1 is used twice: by a (grpc), and by b (http)')
  test.equal(refusal(services.check, { service('a', {}, { http = 8000 }) }),
    'port 8000 is used twice: by the endpoint for health, and by a (http)')
  test.equal(refusal(services.check, { service('a', {}), service('a', {}) }), 'the service "a" is listed twice')
  test.equal(refusal(services.check, { service('a', { 'postgers' }) }),
    'a needs postgers, which is not among the selected services')
end)

test('blockchain starts alone, then the state machine leaves IDLE', function()
  local stages = order.stages(services.choose(nil, 'mainnet'))
  test.equal({ names(stages[1].services), stages[1].leaves_idle }, { 'blockchain', true })
  for index = 2, #stages do
    test.equal(stages[index].leaves_idle, nil)
  end
  local started = {}
  for _, stage in ipairs(stages) do
    for _, one in ipairs(stage.services) do
      for _, need in ipairs(one.needs) do
        assert(started[need] or services.DEPENDENCIES[need], one.name .. ' starts before ' .. need)
      end
    end
    for _, one in ipairs(stage.services) do
      started[one.name] = true
    end
  end
end)

test('what needs a service is restarted with it', function()
  local list = services.choose(nil, 'regtest')
  test.equal(names(order.with_dependents(list, 'blockvalidation')),
    'blockvalidation propagation blockpersister peer utxopersister')
  test.equal(#order.with_dependents(list, 'blockchain'), 11)
end)

test('one entry more is a service of processes, containers and pods', function()
  local its = service('faucet', { 'blockchain' }, { http = 8097 })
  its.says, its.addresses = 'gives coins away', { faucet_httpListenAddress = '127.0.0.1:{http}' }
  its.kubernetes = { spec = 'faucet', deployment = 'faucet' }
  -- Other tests run whenever this one waits for a module, so no module is called while the list is changed.
  table.insert(services.all, its)
  local chosen = services.choose(nil, 'regtest')
  local node = folder.describe({ folder = 'teranode', network = 'regtest', nodes = 1 }, chosen, 'program')[1]
  local spec = cluster.manifest('miner1', { image = 'i', storage_class = 'nfs', storage = '1Gi', secrets = {} }).spec
  services.all[#services.all] = nil
  -- It finds the template through the link `templates` in this directory.
  local text = compose_file.text({ project = 'p', network = 'regtest', image = 'i' }, { {
    name = 'n', folder = '', prefix = '', services = { its }, ports = { faucet = {} }, starts = {},
  } })
  test.equal({ node.health.faucet, node.processes.teranode[12] }, { 'http://127.0.0.1:8000', 'faucet' })
  assert(text:find('\n  faucet:\n    <<: *n\n    command: [-all=0, -faucet=1]\n', 1, true), text)
  test.equal({ spec.faucet.enabled, cluster.enabling({ its }).spec.faucet }, { false, { enabled = true } })
end)
