-- Changes between two sessions of a run: corrected files, and services that were stopped, reverted or replaced.
local cluster = require 'cluster'
local fs = require 'fs'
local machine = require 'processes_for_tests'
local miners = require 'miners_for_tests'
local teranode = require 'for_tests'
local test = require 'test'

local RPC_ERROR = { code = -1, message = 'out of service' }

local function assert_contains(text, part)
  assert(text:find(part, 1, true), text)
end

local function assert_failed(run, problem)
  assert(run.status ~= 'ok')
  assert_contains(run.error.message, problem)
end

--- Runs a recipe for local nodes. It fails after its health checks, and the cause is then removed.
local function fail_after_start(recipe, mock, lacks_overrides)
  local options, respond = teranode.options(mock, { patience = '2s' }), mock['jsonrpc.call']
  options.files['teranode.yaml'] = not lacks_overrides and 'settings: { logLevel: INFO }' or nil
  if recipe == 'binary' then
    options.params.from = 'program'
    for _, name in ipairs { 'teranode.run', 'teranode-cli', 'settings.conf' } do
      options.files['program/' .. name] = ''
    end
  end
  mock['jsonrpc.call'] = test.failure('RB0711', RPC_ERROR.message)
  local run = test.run(('../%s.lua'):format(recipe), options)
  test.equal(run.error.path, 'read the block height')
  mock['jsonrpc.call'] = respond
  return run
end

test('a run fails for a local service that has failed since its health check', function()
  for recipe, mock in pairs { binary = machine, single_node = teranode.docker } do
    local told = {}
    local run = fail_after_start(recipe, mock(told))
    told.unwell = { ['8000'] = 'down', ['8002'] = 'down' }
    run = run:resume()
    assert_failed(run, 'is no longer ready')
    told.unwell = nil
    test.equal(run:resume().status, 'ok')
  end
end)

test('a run fails for a deployment that was deleted after its start', function()
  local played = miners.cluster { world = { rpc_error = RPC_ERROR } }
  local params = { miners = 1, services = { 'blockchain', 'blockassembly', 'rpc' }, patience = '20s' }
  local run = test.run('../environment.lua', { calls = played.calls, params = params })
  test.equal(run.error.path, 'read the block height')
  played.world.rpc_error = nil
  played.calls[1]['kubectl.delete'] { object = 'deployment/block-assembly', namespace = 'miner1', context = 'test' }
  run = run:resume()
  assert_failed(run, 'the deployment block-assembly of miner1 no longer exists')
  test.equal(test.run('../environment.lua', { after = run:cancel(), params = params }).status, 'ok')
end)

test('a run fails for a miner that was reverted during an upgrade', function()
  local played = miners.cluster { miners = { 'miner1', 'miner2' } }
  local patch = played.calls[1]['kubectl.patch']
  played.calls[1]['kubectl.patch'] = function(call)
    if call.namespace == 'miner2' then
      played.change('miner1', { image = 'teranode:v1' })
    end
    return patch(call)
  end
  local params = { image = 'teranode:v2', patience = '20s' }
  local run = test.run('../upgrade.lua', { calls = played.calls, params = params })
  assert_failed(run, 'of miner1 no longer runs teranode:v2')
end)

--- Starts an upgrade of two miners that fails after it has changed the first one's image. The cause is then removed.
local function fail_during_upgrade()
  local played = miners.cluster { miners = { 'miner1', 'miner2' } }
  local mock = played.calls[1]
  local patch, list = mock['kubectl.patch'], mock['kubectl.list']
  mock['kubectl.patch'] = function(call)
    mock['kubectl.list'] = call.patch.spec and test.failure('RB3102', 'the API server is unreachable') or list
    return patch(call)
  end
  local run = test.run('../upgrade.lua', { calls = played.calls, params = { image = 'teranode:v2', patience = '20s' } })
  mock['kubectl.patch'], mock['kubectl.list'] = patch, list
  return run, played
end

local function images(played)
  local objects = played.objects()
  return {
    objects[('miner1/%s/miner1'):format(cluster.KIND)].spec.image,
    objects[('miner2/%s/miner2'):format(cluster.KIND)].spec.image,
  }
end

test('an upgrade that stopped while it waited for a miner resumes without a question', function()
  local run, played = fail_during_upgrade()
  test.equal({ run.status, images(played) }, { 'failed', { 'teranode:v2', 'teranode:v1' } })
  test.equal({ run:resume().status, images(played) }, { 'ok', { 'teranode:v2', 'teranode:v2' } })
end)

test('a resumed upgrade keeps an image that was set manually, and a new run replaces it', function()
  for _, image in ipairs { 'teranode:hotfix', 'teranode:v1' } do
    local run, played = fail_during_upgrade()
    played.change('miner1', { image = image })
    run = run:resume()
    test.equal({ run.exit, run.error.message, images(played) }, {
      12, ('the image of miner1 was changed to %s after this run had set it to teranode:v2'):format(image),
      { image, 'teranode:v1' },
    })
    run = test.run('../upgrade.lua', { after = run, params = { image = 'teranode:v2' } })
    test.equal({ run.status, images(played) }, { 'ok', { 'teranode:v2', 'teranode:v2' } })
  end
end)

test('a run fails for a miner that was replaced before the approval of its removal', function()
  local played, name = miners.cluster { miners = { 'miner1' } }, cluster.KIND .. '/miner1'
  local options = { calls = played.calls, params = { miner = 'miner1' } }
  local run = test.run('../remove_miner.lua', options)
  local object = cluster.manifest('miner1', { image = 'teranode:v2', secrets = {} })
  played.calls[1]['kubectl.delete'] { object = name, namespace = 'miner1', context = 'test' }
  played.calls[1]['kubectl.apply'] { objects = { object }, namespace = 'miner1', context = 'test' }
  assert_failed(run:resume { answers = { ['remove miner1'] = true } }, 'was deleted and created again')
  assert(played.objects()['miner1/' .. name])
end)

test('a corrected overrides file stops a resume', function()
  local run = fail_after_start('single_node', teranode.docker())
  fs.write(run.folder .. '/teranode.yaml', 'settings: { logLevel: DEBUG }')
  run = run:resume()
  test.equal({ run.exit, run.conflicts[1].kind }, { 11, 'changed_input' })
end)

test('a new overrides file stops a resume', function()
  local run = fail_after_start('binary', machine(), true)
  fs.write(run.folder .. '/teranode.yaml', 'settings: { logLevel: DEBUG }')
  run = run:resume()
  test.equal(run.exit, 11)
  assert_contains(run.error.message, 'teranode.yaml')
end)

test('a local.env that is corrected after the containers have started stops a resume', function()
  local run = fail_after_start('single_node', teranode.docker())
  fs.write(run.folder .. '/teranode/single-regtest/local.env', "logLevel='DEBUG'\n")
  run = run:resume()
  test.equal({ run.exit, run.error.path }, { 11, 'start the containers' })
end)

test('a process with an outdated local.env fails the run, and a new run restarts it', function()
  local run = fail_after_start('binary', machine())
  fs.write(run.folder .. '/teranode/regtest/local.env', "logLevel='DEBUG'\n")
  run = run:resume()
  assert_failed(run, 'the settings or the program of regtest have changed')
  test.equal(test.run('../binary.lua', { after = run, params = { from = 'program' } }).status, 'ok')
end)

test('onboard asks about a corrected local.env, and the containers get it', function()
  local docker = teranode.docker()
  local options, up = teranode.options(docker), docker['compose.up']
  options.answers = { ['approve insufficient resources'] = true, ['choose the coinbase text'] = { text = '/ada/' } }
  docker['compose.up'] = test.in_order(up, test.failure('RB0901', 'a container has exited'), up)
  local run = test.run('../onboard.lua', options)
  test.equal(run.error.path, 'start the containers with the new setting')
  local path = run.folder .. '/teranode/single-regtest/local.env'
  fs.write(path, fs.read(path) .. "corrected='true'\n")
  run = run:resume()
  test.equal({ run.exit, run.error.path }, { 11, 'update local.env' })
  run = run:resume { reuse = 'update local.env' }
  test.equal({ run.status, docker.state().settings:match 'corrected' }, { 'ok', 'corrected' })
end)
