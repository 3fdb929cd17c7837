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

--- Asserts that a run has failed with this problem in edition 3, or has only warned of it.
local function assert_reported(run, edition, problem)
  test.equal(run.status == 'ok', edition < 3)
  assert_contains(edition < 3 and table.concat(run.log, '\n') or run.error.message, problem)
end

--- Runs a recipe for local nodes. It fails after its health checks, and the cause is then removed.
local function fail_after_start(recipe, mock, edition)
  local options, respond = teranode.options(mock, { patience = '2s' }), mock['jsonrpc.call']
  options.edition, options.files['teranode.yaml'] = edition, 'settings: { logLevel: INFO }'
  if recipe == 'binary' then
    options.params.from = 'program'
    for _, name in ipairs { 'teranode.run', 'teranode-cli', 'settings.conf' } do
      options.files['program/' .. name] = ''
    end
  end
  mock['jsonrpc.call'] = test.failure('RB0711', RPC_ERROR.message)
  local run = test.run(('../%s.lua'):format(recipe), options)
  test.equal(run.error.path, 'see the height')
  mock['jsonrpc.call'] = respond
  return run
end

for _, edition in ipairs { 1, 3 } do
  test(('edition %d reports a local service that has failed since its health check'):format(edition), function()
    for recipe, mock in pairs { binary = machine, single_node = teranode.docker } do
      local told = {}
      local run = fail_after_start(recipe, mock(told), edition)
      told.unwell = { ['8000'] = 'down', ['8002'] = 'down' }
      run = run:resume()
      assert_reported(run, edition, 'is no longer ready')
      if edition == 3 then
        told.unwell = nil
        test.equal(run:resume().status, 'ok')
      end
    end
  end)

  test(('edition %d reports a deployment that was deleted after its start'):format(edition), function()
    local played = miners.cluster { world = { rpc_error = RPC_ERROR } }
    local params = { miners = 1, services = { 'blockchain', 'blockassembly', 'rpc' }, patience = '20s' }
    local run = test.run('../environment.lua', { calls = played.calls, params = params, edition = edition })
    test.equal(run.error.path, 'see the height')
    played.world.rpc_error = nil
    played.calls[1]['kubectl.delete'] { object = 'deployment/block-assembly', namespace = 'miner1', context = 'test' }
    run = run:resume()
    assert_reported(run, edition, 'the deployment block-assembly of miner1 no longer exists')
    if edition == 3 then
      test.equal(test.run('../environment.lua', { after = run:cancel(), params = params }).status, 'ok')
    end
  end)

  test(('edition %d reports a miner that was reverted during an upgrade'):format(edition), function()
    local played = miners.cluster { miners = { 'miner1', 'miner2' } }
    local patch = played.calls[1]['kubectl.patch']
    played.calls[1]['kubectl.patch'] = function(call)
      if call.namespace == 'miner2' then
        played.change('miner1', { image = 'teranode:v1' })
      end
      return patch(call)
    end
    local params = { image = 'teranode:v2', patience = '20s' }
    local run = test.run('../upgrade.lua', { calls = played.calls, params = params, edition = edition })
    assert_reported(run, edition, 'of miner1 no longer runs teranode:v2')
  end)

  test(('edition %d reports a miner that was replaced before the approval of its removal'):format(edition), function()
    local played, name = miners.cluster { miners = { 'miner1' } }, cluster.KIND .. '/miner1'
    local options = { calls = played.calls, params = { miner = 'miner1' }, edition = edition }
    local run = test.run('../remove_miner.lua', options)
    local object = cluster.manifest('miner1', { image = 'teranode:v2', secrets = {} })
    played.calls[1]['kubectl.delete'] { object = name, namespace = 'miner1', context = 'test' }
    played.calls[1]['kubectl.apply'] { objects = { object }, namespace = 'miner1', context = 'test' }
    assert_reported(run:resume { answers = { ['remove miner1'] = true } }, edition, 'was deleted and created again')
    test.equal(played.objects()['miner1/' .. name] ~= nil, edition == 3)
  end)
end

test('a corrected overrides file stops a resume in edition 3', function()
  local run = fail_after_start('single_node', teranode.docker(), 3)
  fs.write(run.folder .. '/teranode.yaml', 'settings: { logLevel: DEBUG }')
  run = run:resume()
  test.equal({ run.exit, run.conflicts[1].kind }, { 11, 'changed_input' })
end)

test('a process that was started before a correction of local.env gets a warning', function()
  local run = fail_after_start('binary', machine(), 3)
  fs.write(run.folder .. '/teranode/regtest/local.env', "logLevel='DEBUG'\n")
  run = run:resume()
  test.equal(run.status, 'ok')
  assert_contains(table.concat(run.log), 'warning: the settings or the program of regtest have changed')
end)

test('onboard applies a corrected local.env without a stop', function()
  local docker = teranode.docker()
  local options, up = teranode.options(docker), docker['compose.up']
  options.edition = 3
  options.answers = { ['go on with too little'] = true, ['what shall your next block say'] = { text = '/ada/' } }
  docker['compose.up'] = test.in_order(up, test.failure('RB0901', 'a container has exited'), up)
  local run = test.run('../onboard.lua', options)
  test.equal(run.error.path, 'start the containers with the new setting')
  local path = run.folder .. '/teranode/single-regtest/local.env'
  fs.write(path, fs.read(path) .. "corrected='true'\n")
  test.equal({ run:resume().status, docker.state().settings:match 'corrected' }, { 'ok', 'corrected' })
end)
