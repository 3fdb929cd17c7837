-- The testing environment: three miners, stage by stage; what is there stays.
local miners = require 'miners_for_tests'
local test = require 'test'

--- How many deployments a namespace has.
local function deployments(played, namespace)
  local count = 0
  for key in pairs(played.objects()) do
    count = count + (key:find('^' .. namespace .. '/deployment.apps/') and 1 or 0)
  end
  return count
end

test('three miners come up, and share a block', function()
  local played = miners.cluster()
  local run = test.run('environment.lua', { calls = played.calls })
  test.equal({ run.status, run.outputs.miners }, { 'ok', 'miner1, miner2, miner3' })
  test.equal({ deployments(played, 'miner3'), played.world.blocks }, { 11, 1 })
end)

test('a miner more leaves the others as they are, through crashes', function()
  local played = miners.cluster { miners = { 'miner1', 'elsewhere' } }
  local before = played.objects()
  local run = test.run('environment.lua', { calls = played.calls, params = { miners = 2, services = miners.FEW } })
  test.equal(run.status, 'ok')
  test.equal(deployments(played, 'miner2'), #miners.FEW)
  for name, object in pairs(played.objects()) do
    if name:find '^miner1/deployment' then
      test.equal(object, before[name])
    end
  end
  local watched = played.releases['teranode-operator/teranode-operator'].values.deployment.env.watch_namespace
  test.equal(watched, 'elsewhere,miner1,miner2')
end)

test('another version is no matter of this recipe', function()
  local played = miners.cluster { miners = { 'miner1' } }
  local run = test.run('environment.lua', { calls = played.calls, params = { image = 'teranode:v2' } })
  test.equal(run.error.message, 'miner1 runs teranode:v1, which is not the requested image')
  assert(run.error.hint:find('upgrade -p image=teranode:v2', 1, true), run.error.hint)
end)

test('unspent outputs are in aerospike where somebody says so, and stay there', function()
  local played = miners.cluster()
  local params = { miners = 1, services = miners.FEW, utxo_store = 'aerospike' }
  local run = test.run('environment.lua', { calls = played.calls, params = params })
  test.equal({ run.status, played.releases['miner1/dependencies'].values.aerospike }, { 'ok', { enabled = true } })
  params.utxo_store = 'postgres'
  local other = test.run('environment.lua', { after = run, params = params })
  test.equal(other.error.message, 'miner1 already uses aerospike as its UTXO store')
end)
