-- Which node runs the local chain, also on machines without Docker.
local test = require 'test'
local coophive = require 'for_tests'

local CHECKOUT = { coophive = 'coophive' }
local APPROVED = { ['remove the chain'] = true }
local CLOSED = test.failure('RB0701', 'connection refused')

--- A fake Docker. While `is_up` is false, every call fails.
local function docker(is_up)
  local fake = { is_up = is_up }
  local containers = {}
  local function when_up(mock)
    return function(call)
      return fake.is_up and mock(call) or test.failure('RB0612', 'the Docker daemon is not reachable')
    end
  end
  fake.containers = containers
  fake.calls = {
    ['docker.command'] = when_up(function(call)
      if (call.list or call.argv)[1] == 'ps' then
        return { text = next(containers) or '' }
      end
      return { text = '172.17.0.1 172.17.0.0/16' }
    end),
    ['docker.up'] = when_up(function(call)
      containers[call.name] = call.ports
      return { name = call.name }
    end),
    ['docker.remove'] = when_up(function(call)
      containers[call.list[1]] = nil
      return {}
    end),
  }
  return fake
end

--- Returns the options of a boot with this node, and the fake supervisor.
local function boot_with(node, daemon)
  local options, supervisor = coophive.boot(coophive.chain()), coophive.supervisor()
  options.params.node = node
  options.calls['process.run'] = {}
  options.calls[2], options.calls[3] = supervisor, daemon.calls
  local respond = options.calls['jsonrpc.call']
  options.calls['jsonrpc.call'] = function(call)
    return (supervisor.state().runs.chain or next(daemon.containers)) and respond(call) or CLOSED
  end
  options.calls['http.get'] = CLOSED
  return options, supervisor
end

test('after a boot without Docker, anvil runs, and stop and clean need no Docker', function()
  local options, supervisor = boot_with('docker', docker(false))
  local run = test.run('../boot.lua', options)
  assert(run.error.hint:find('runbook resume -p node=anvil', 1, true), run.error.hint)
  run = test.run('../boot.lua', { after = run:cancel(), params = { coophive = 'coophive', node = 'anvil' } })
  test.equal({ run.status, supervisor.state().order }, { 'ok', { 'chain' } })
  test.equal(test.run('../stop.lua', { after = run }).status, 'ok')
  local clean = test.run('../clean.lua', { after = run, params = CHECKOUT, answers = APPROVED })
  test.equal({ clean.status, supervisor.state().runs }, { 'ok', {} })
end)

test('boot does not replace a running chain with another node', function()
  for first, second in pairs { anvil = 'docker', docker = 'anvil', geth = 'anvil' } do
    local daemon = docker(true)
    local options, supervisor = boot_with(first, daemon)
    local run = test.run('../boot.lua', options)
    options.params.node = second
    local again = test.run('../boot.lua', { after = run, params = options.params })
    test.equal({ again.exit, again.error.message }, { 12, 'the chain is already running with node=' .. first })
    test.equal(supervisor.state().runs.chain ~= nil, first ~= 'docker')
    test.equal(daemon.containers['coophive-geth'] ~= nil, first == 'docker')
  end
end)

test('an undo stops the container only if that run has started it', function()
  local daemon = docker(true)
  local run = test.run('../boot.lua', (boot_with('docker', daemon)))
  test.run('../boot.lua', { after = run, params = CHECKOUT }):undo()
  assert(daemon.containers['coophive-geth'])
  test.equal({ run:undo().status, daemon.containers }, { 'undone', {} })
end)

test('a boot that is resumed after Docker was started publishes the chain on the bridge', function()
  local daemon = docker(false)
  local run = test.run('../boot.lua', (boot_with('docker', daemon)))
  daemon.is_up = true
  test.equal(run:resume().status, 'ok')
  test.equal(daemon.containers['coophive-geth'][3], '172.17.0.1:8545:8545')
end)

test('a container that Docker has started is not forgotten while Docker is down', function()
  local daemon = docker(true)
  local run = test.run('../boot.lua', (boot_with('docker', daemon)))
  daemon.is_up = false
  assert(test.run('../status.lua', { after = run }).outputs.programs:find 'chain +unknown')
  local stop = test.run('../stop.lua', { after = run })
  assert(stop.error.hint:find('runbook state remove coophive/running/chain', 1, true), stop.error.hint)
  daemon.is_up = true
  test.equal({ stop:resume().status, daemon.containers }, { 'ok', {} })
end)

test('a wrong chain_id can be corrected on resume', function()
  local options = coophive.boot(coophive.chain())
  options.params.chain_id = 5
  local run = test.run('../boot.lua', options)
  test.equal(run.error.code, 'RB1016')
  test.equal(run:resume({ params = { chain_id = 1337 } }).status, 'ok')
end)

test('a hint to boot again names the node of the last boot', function()
  local run = test.run('../boot.lua', (boot_with('anvil', docker(false))))
  local balances = test.run('../balances.lua', { after = run, params = CHECKOUT, calls = { ['eth.code'] = '0x' } })
  assert(balances.error.hint:find '^runbook run recipes/coophive/boot .*%-p node=anvil', balances.error.hint)
end)

test('stop checks the URL of the last boot', function()
  local options = boot_with('anvil', docker(false))
  options.params.rpc_url = 'http://127.0.0.1:9545'
  local stop = test.run('../stop.lua', {
    after = test.run('../boot.lua', options), calls = { ['jsonrpc.call'] = 'anvil/v1' },
  })
  assert(stop.error.message:find 'still responds at http://127.0.0.1:9545$', stop.error.message)
end)
