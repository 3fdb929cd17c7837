-- What a person does to an environment that runs: upgrade, roll back, restart, scale.
local miners = require 'miners_for_tests'
local test = require 'test'

local NEW = 'teranode:v2'

--- An environment of two miners.
local function environment(broken)
  return miners.cluster { miners = { 'miner1', 'miner2' }, broken = broken }
end

--- The image of a service of each miner.
local function images(played)
  local found = {}
  for index = 1, 2 do
    local deployment = played.objects()[('miner%d/deployment.apps/rpc'):format(index)]
    found[index] = deployment.spec.template.spec.containers[1].image
  end
  return found
end

test('miners are upgraded one after another, and go back, through crashes', function()
  local played = environment()
  local upgraded = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW } })
  test.equal({ upgraded.status, images(played) }, { 'ok', { NEW, NEW } })
  local back = test.run('../roll_back.lua', { after = upgraded, params = { miners = { 'miner2' } } })
  test.equal({ back.status, images(played) }, { 'ok', { NEW, 'teranode:v1' } })
end)

test('an upgrade that does not get healthy stops at the first miner, and is taken back', function()
  local played = environment { NEW }
  local before = played.objects()
  local upgraded = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW } })
  test.equal({ upgraded.status, images(played) }, { 'cancelled', { 'teranode:v1', 'teranode:v1' } })
  local expected = '^miner1 rolled back to teranode:v1; miner2 left unchanged: .*cannot pull image'
  assert(upgraded.error.message:find(expected), upgraded.error.message)
  for name, object in pairs(played.objects()) do
    if name:find '^miner2/' then
      test.equal(object, before[name])
    end
  end
end)

test('versions with other rules for blocks come to all miners at once, and go back together', function()
  for _, together in ipairs { false, true } do
    local played = environment()
    played.world.alone = setmetatable({}, {
      __index = function(_, name) -- the new version takes no block of the old one
        local deployment = played.objects()[name .. '/deployment.apps/rpc']
        return deployment.spec.template.spec.containers[1].image == NEW
      end,
    })
    local params = { image = NEW, together = together, patience = '9s' }
    test.run('../upgrade.lua', { calls = played.calls, params = params })
    local image = together and NEW or 'teranode:v1'
    test.equal(images(played), { image, image })
  end
  local played = environment { NEW }
  local upgraded = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW, together = true } })
  test.equal(images(played), { 'teranode:v1', 'teranode:v1' })
  assert(upgraded.error.message:find '^miner1, miner2 rolled back to teranode:v1: ', upgraded.error.message)
end)

test('while the cluster does not answer nobody is taken back, and resume goes on', function()
  local played = environment()
  local cluster = played.calls[1]
  local patch, is_away = cluster['kubectl.patch'], true
  cluster['kubectl.patch'] = function(call)
    return is_away and test.failure('RB3101', 'the cluster could not be reached') or patch(call)
  end
  local run = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW } })
  test.equal({ run.status, run.error.code, images(played) }, { 'failed', 'RB3101', { 'teranode:v1', 'teranode:v1' } })
  is_away = false
  test.equal({ run:resume().status, images(played) }, { 'ok', { NEW, NEW } })
end)

test('a node for production is upgraded only when it is named, and one that is stopped stays so', function()
  local played = miners.cluster { miners = { 'miner1', 'production' }, network = { production = 'mainnet' } }
  played.change('miner1', { enabled = false })
  test.equal(test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW } }).status, 'ok')
  local objects = played.objects()
  test.equal(objects['miner1/cluster.teranode.bsvblockchain.org/miner1'].spec.image, NEW)
  test.equal(objects['miner1/deployment.apps/rpc'], nil)
  test.equal(objects['production/deployment.apps/rpc'].spec.template.spec.containers[1].image, 'teranode:v1')
  local named = { image = NEW, miners = { 'production' } }
  test.equal(test.run('../upgrade.lua', { calls = played.calls, params = named }).status, 'ok')
  test.equal(played.objects()['production/deployment.apps/rpc'].spec.template.spec.containers[1].image, NEW)
end)

test('a service is restarted with what depends on it, once', function()
  local played = environment()
  local deleted = {}
  local cluster = played.calls[1]
  local delete = cluster['kubectl.delete']
  cluster['kubectl.delete'] = function(call)
    deleted[#deleted + 1] = call.object:match '^pod/(%l+%-?%l*)%-%x+%-'
    return delete(call)
  end
  local run = test.run('../restart.lua', {
    calls = played.calls, params = { miner = 'miner2', service = 'blockassembly' },
  })
  test.equal(run.status, 'ok')
  test.equal(deleted, { 'block-assembly', 'propagation', 'rpc' })
end)

test('only a service whose pods know nothing of each other gets more of them', function()
  local played = environment()
  local params = { service = 'propagation', pods = 3, miners = { 'miner1' } }
  test.equal(test.run('../scale.lua', { calls = played.calls, params = params }).status, 'ok')
  test.equal(played.objects()['miner1/deployment.apps/propagation'].spec.replicas, 3)
  params.service = 'blockassembly'
  test.equal(test.run('../scale.lua', { calls = played.calls, params = params }).exit, 2)
  params.service, params.miners = 'asset', { 'miner9' }
  local run = test.run('../scale.lua', { calls = played.calls, params = params })
  test.equal(run.error.hint, 'available: miner1, miner2')
end)

test('a miner is removed only when somebody says so', function()
  for _, is_agreed in ipairs { false, true } do
    local played = environment()
    test.run('../remove_miner.lua', {
      calls = played.calls, params = { miner = 'miner2' }, answers = { ['remove miner2'] = is_agreed },
    })
    test.equal(played.objects()['miner2/cluster.teranode.bsvblockchain.org/miner2'] == nil, is_agreed)
    assert(played.objects()['miner1/deployment.apps/rpc'])
  end
end)

test('what cannot be done says what can', function()
  local played = environment()
  local back = test.run('../roll_back.lua', { calls = played.calls })
  test.equal({ back.status, back.log }, { 'ok', { 'nothing to do: no miner has a previous version' } })
  local missing = test.run('../restart.lua', { after = back, params = { miner = 'miner1', service = 'asset' } })
  test.equal({ missing.error.message, missing.error.hint },
    { 'miner1 is not running asset', 'running services: blockchain, blockvalidation, blockassembly, propagation, rpc' })
  played.change('miner1', { enabled = false })
  local stopped = test.run('../restart.lua', { after = back, params = { miner = 'miner1', service = 'rpc' } })
  test.equal(stopped.error.hint, 'to start the miner, rerun the command that created it')
end)

--- A set that contains `name` once miner1 runs the new image.
local function after_upgrade(played, name)
  return setmetatable({}, {
    __index = function(_, asked)
      return asked == name and images(played)[1] == NEW
    end,
  })
end

test('a miner that does not respond stops the upgrade after `patience`, and nothing is rolled back', function()
  local played = environment()
  played.world.down = after_upgrade(played, 'miner2')
  local run = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW, patience = '7s' } })
  test.equal({ run.status, images(played) }, { 'failed', { NEW, 'teranode:v1' } })
  local expected = '^cannot compare the chain of miner1, because miner2 is not responding. Nothing was rolled back'
  assert(run.error.message:find(expected), run.error.message)
  local waited = run.steps['miner1/miner2 has the same chain'].error.message
  assert(waited:find '7%.?0?s', waited)
  run = run:resume()
  test.equal({ run.status, images(played) }, { 'failed', { NEW, 'teranode:v1' } })
  played.world.down = nil
  test.equal({ run:resume().status, images(played) }, { 'ok', { NEW, NEW } })
end)

test('an upgraded miner whose health page returns an HTTP error is not healthy', function()
  local played = environment()
  played.world.health = { code = 8, stdout = '{"status":"200"}' }
  local run = test.run('../upgrade.lua', { calls = played.calls, params = { image = NEW, patience = '5s' } })
  test.equal(images(played), { 'teranode:v1', 'teranode:v1' })
  assert(run.error.message:find('blockchain: an HTTP error status', 1, true), run.error.message)
end)

test('an upgraded production node fails the run, without a rollback, while it stays behind its peers', function()
  for goal, status in pairs { [100] = 'ok', [105] = 'failed' } do
    local played = miners.cluster {
      miners = { 'production' }, network = { production = 'mainnet' }, world = { blocks = 100, goal = goal },
    }
    local params = { image = NEW, miners = { 'production' }, patience = '30s' }
    local run = test.run('../upgrade.lua', { calls = played.calls, params = params })
    local container = played.objects()['production/deployment.apps/rpc'].spec.template.spec.containers[1]
    test.equal({ run.status, container.image }, { status, NEW })
    if status == 'failed' then
      assert(run.error.message:find 'at height 100 of', run.error.message)
      played.world.goal = 100
      test.equal(run:resume().status, 'ok')
    end
  end
end)
