-- `upgrade` and `roll_back` after other runs of these recipes.
local cluster = require 'cluster'
local miners = require 'miners_for_tests'
local test = require 'test'

local NAMES = { 'miner1', 'miner2' }

--- Runs a recipe, and returns its exit code and the miners' versions, such as '0 v2 v1'.
local function run(played, name, params)
  local found = { test.run(('../%s.lua'):format(name), { calls = played.calls, params = params }).exit }
  for _, miner in ipairs(NAMES) do
    local image = played.objects()[miner .. '/deployment.apps/rpc'].spec.template.spec.containers[1].image
    table.insert(found, image:match ':(.*)')
  end
  return table.concat(found, ' ')
end

local function upgrade(played, version, name)
  return run(played, 'upgrade', { image = 'teranode:' .. version, miners = name and { name } })
end

test('an upgrade in two runs is rolled back as one, and a repeat changes nothing', function()
  local played = miners.cluster { miners = NAMES }
  test.equal({ upgrade(played, 'v2', 'miner1'), upgrade(played, 'v2') }, { '0 v2 v1', '0 v2 v2' })
  test.equal(run(played, 'roll_back'), '0 v1 v1')
  test.equal(run(played, 'roll_back'), '0 v1 v1')
  test.equal(run(played, 'roll_back', { miners = NAMES }), '0 v1 v1')
end)

test('only the last upgrade among the selected miners is rolled back', function()
  local played = miners.cluster { miners = NAMES }
  upgrade(played, 'v2')
  upgrade(played, 'v3', 'miner1')
  test.equal(run(played, 'roll_back'), '0 v2 v2')
  test.equal(run(played, 'roll_back'), '0 v2 v2')
  test.equal(run(played, 'roll_back', { miners = { 'miner2' } }), '0 v2 v1')
end)

test('an upgrade that has rolled itself back leaves nothing to do', function()
  local played = miners.cluster { miners = NAMES, broken = { 'teranode:v3' } }
  upgrade(played, 'v2')
  test.equal({ upgrade(played, 'v3'), run(played, 'roll_back') }, { '1 v2 v2', '0 v2 v2' })
end)

--- Returns miners that an earlier release has upgraded. `versions` has the previous and present version of each.
local function upgraded_earlier(versions)
  return miners.cluster {
    miners = NAMES,
    edit = function(object)
      local previous, present = unpack(versions[object.metadata.name])
      object.metadata.annotations = { [cluster.PREVIOUS] = 'teranode:' .. previous }
      object.spec.image = 'teranode:' .. present
    end,
  }
end

test("an earlier release's last upgrade is rolled back once, unless the order is unknown", function()
  local played = upgraded_earlier { miner1 = { 'v2', 'v3' }, miner2 = { 'v1', 'v2' } }
  test.equal({ run(played, 'roll_back'), run(played, 'roll_back') }, { '0 v2 v2', '0 v2 v2' })
  played = upgraded_earlier { miner1 = { 'v1', 'v2' }, miner2 = { 'v2', 'v1' } }
  test.equal(run(played, 'roll_back'), '2 v2 v1')
  test.equal(run(played, 'roll_back', { miners = { 'miner1' } }), '0 v1 v1')
end)

test('an upgrade finishes the rollout that a cancelled one began, or fails', function()
  for version, expected in pairs { v2 = '0 v2 v1', broken = '1 v1 v1' } do
    local played = miners.cluster { miners = NAMES, broken = { 'teranode:broken' } }
    played.change('miner1', { image = 'teranode:' .. version })
    test.equal(upgrade(played, version, 'miner1'), expected)
  end
end)

test('a resumed upgrade rolls back to the image that a colleague has installed since', function()
  for version, exit in pairs { v3 = 0, broken = 1 } do
    local played = miners.cluster { miners = NAMES, broken = { 'teranode:broken' } }
    played.calls['kubectl.patch'] = test.failure('RB3102', 'the credentials have expired')
    local failed = test.run('../upgrade.lua', { calls = played.calls, params = { image = 'teranode:' .. version } })
    played.calls['kubectl.patch'] = nil
    test.equal({ failed.status, upgrade(played, 'v2') }, { 'failed', '0 v2 v2' })
    test.equal(failed:resume({ calls = played.calls }).exit, exit)
    assert(exit == 0 or failed.error.message:find '^miner1 rolled back to teranode:v2')
    test.equal(run(played, 'roll_back', { miners = { 'miner1' } }), exit == 0 and '0 v2 v3' or '0 v2 v2')
  end
end)
