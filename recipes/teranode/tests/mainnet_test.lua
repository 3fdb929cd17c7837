-- A node for production: how far it is, and in the end where miners find it.
local fs = require 'fs'
local miners = require 'miners_for_tests'
local process = require 'process'
local snapshot = require 'snapshot'
local teranode = require 'for_tests'
local test = require 'test'

local STORE = 'postgres://teranode:correct-horse@database.example.com:5432/teranode'

local function options(played, more)
  local params = { queue = 'kafka.example.com:9092' }
  for name, value in pairs(more or {}) do
    params[name] = value
  end
  return {
    calls = played.calls, params = params, files = teranode.templates(),
    env = { BLOCKCHAIN_STORE = STORE, UTXOSTORE = STORE, MINER_WALLET_PRIVATE_KEYS = 'L56TgyTpDdvL3W24SMoALYotib' },
  }
end

test('a node says how far it is, and then where miners find it, through crashes', function()
  -- As versions since 0.16: RUNNING is refused while the chain is far behind.
  local world = { blocks = 117000, goal = 938000, targets = { catchingblocks = 'CATCHINGBLOCKS' } }
  local played = miners.cluster { world = world }
  local run = test.run('../mainnet.lua', options(played))
  test.equal({ run.status, run.outputs.syncing }, { 'ok', 'height 117000 of 938000' })
  local objects = played.objects()
  test.equal(objects['mainnet/configmap/teranode-config'].data.SETTINGS_CONTEXT, 'operator.mainnet')
  test.equal(objects['mainnet/deployment.apps/block-persister'], nil)
  assert(objects['mainnet/deployment.apps/legacy'], 'the chain comes from nodes of the older software')

  world.blocks, world.states.mainnet = 938000, 'RUNNING'
  local again = test.run('../mainnet.lua', {
    after = run, params = options(played).params,
    may_differ = { 'steps.check sync progress.result.words' }, -- since when
  })
  test.equal({ again.status, again.outputs.address }, { 'ok', 'http://rpc.mainnet.svc.cluster.local:9292' })
end)

test('stores that pods do not reach end the run before the node is made', function()
  local played = miners.cluster { broken = { 'postgres:17' } }
  local run = test.run('../mainnet.lua', options(played))
  test.equal({ run.status, run.error.path }, { 'failed', 'check store and queue connectivity' })
  test.equal(played.objects()['mainnet/cluster.teranode.bsvblockchain.org/mainnet'], nil)
end)

local HASH = ('0'):rep(24) .. ('ab'):rep(20)

test('a node begins with a snapshot before its services run, through crashes', function()
  local played = miners.cluster()
  local cluster, seen = played.calls[1], nil
  local apply = cluster['kubectl.apply']
  cluster['kubectl.apply'] = function(call)
    local object = (call.objects or {})[1] or {}
    if object.kind == 'Job' and object.metadata.name == 'teranode-seed' then
      test.equal(played.objects()['mainnet/deployment.apps/blockchain'], nil)
      seen = object.spec.template.spec.containers[1].env[1].valueFrom.secretKeyRef
    end
    return apply(call)
  end
  local given = options(played, { seed = 'https://ada:correct-horse@seeds.example.com/' .. HASH .. '.utxo-set' })
  local run = test.run('../mainnet.lua', given)
  test.equal({ run.status, run.steps.start.state }, { 'ok', 'ok' })
  test.equal(seen, { name = 'teranode-seed', key = 'url' })
  test.equal(played.objects()['mainnet/job.batch/teranode-seed'], nil)
  test.equal(played.objects()['mainnet/secret/teranode-seed'], nil)

  seen = nil
  test.equal({ test.run('../mainnet.lua', { after = run, params = given.params }).status, seen }, { 'ok' })
end)

test('services do not start on a part of a snapshot, whoever leaves the seed out', function()
  local played = miners.cluster { broken = { 'teranode:v9' } }
  local seed = 'https://seeds.example.com/938000/' .. HASH .. '.utxo-set'
  local run = test.run('../mainnet.lua', options(played, { image = 'teranode:v9', seed = seed }))
  test.equal({ run.status, run.error.path }, { 'failed', 'load the snapshot' })
  test.equal(run:cancel().status, 'cancelled')
  local other = test.run('../mainnet.lua', { after = run, params = options(played).params })
  test.equal(other.error.message, 'a snapshot was only partly loaded into the stores of mainnet')
  test.equal(played.objects()['mainnet/deployment.apps/blockchain'], nil)
end)

test('a snapshot is named by one of its files', function()
  local played = miners.cluster()
  local run = test.run('../mainnet.lua', options(played, { seed = 'https://seeds.example.com/938000/' }))
  test.equal({ run.exit, run.error.message }, { 2, 'the snapshot must be the URL of a HASH.utxo-set file' })
  test.equal(played.objects()['namespace/mainnet'], nil)
end)

test('the seeder gets a snapshot only when it is whole, and is believed only when it says that it is done', function()
  local place = fs.temp()
  local files = { ['utxo-headers'] = 'headers', ['utxo-set'] = 'coins' }
  for kind, text in pairs(files) do
    fs.write(('%s/web/%s.%s'):format(place, HASH, kind), text, { parents = true })
  end
  for name, text in pairs {
    wget = [[
read -r url
[ -e "${url##*/}" ] || cp "$WEB/${url##*/}" . # as --continue does with a file that has its full length
echo "URL:$url"]],
    ['teranode-cli'] = [[
echo "$6 $(cat "$3/$5.utxo-headers" "$3/$5.utxo-set")" >>"$WEB/said"
if [ "$6" = -skipUTXOs ]; then
  echo 'INFO | Finished processing headers'
elif [ -e "$WEB/stopped" ]; then
  echo 'INFO | Finished processing UTXOs'
else
  touch "$WEB/stopped" # and the status is 0
fi]],
  } do
    fs.write(('%s/bin/%s'):format(place, name), '#!/bin/sh\n' .. text .. '\n', { mode = '0755', parents = true })
  end
  process.sh { 'for file in *; do sha256sum "$file" >"$file.sha256"; done', cwd = place .. '/web', idempotent = true }
  fs.write(('%s/data/seed/%s.utxo-set'):format(place, HASH), 'c0ins', { parents = true })
  local url = 'https://ada:correct-horse@seeds.example.com/' .. HASH .. '.utxo-set'
  local function fill()
    local pod = process.run {
      'bash', '-euc', (snapshot.FILL:gsub('/data', place .. '/data')), check = false, idempotent = true,
      env = { URL = url, WEB = place .. '/web', PATH = ('%s/bin:%s'):format(place, env 'PATH') },
    }
    assert(not pod.stdout:find 'correct%-horse', pod.stdout)
    return pod.code
  end
  test.equal({ fill(), fs.exists(place .. '/web/said') }, { 1, false })
  test.equal({ fill(), fs.exists(place .. '/data/seed') }, { 1, true })
  test.equal(fill(), 0)
  test.equal(fs.read(place .. '/web/said'),
    '-skipUTXOs headerscoins\n-skipHeaders headerscoins\n-skipHeaders headerscoins\n')
  test.equal(fs.exists(place .. '/data/seed'), false)
end)

test('a node that archives keeps doing so, and the hints name the node and its cluster', function()
  local played = miners.cluster()
  local run = test.run('../mainnet.lua', options(played, { archive = true, context = 'production' }))
  assert(played.objects()['mainnet/deployment.apps/utxo-persister'])
  local function again(params)
    params.context = 'production'
    return test.run('../mainnet.lua', { after = run, params = options(played, params).params })
  end
  test.equal(#again({}).steps['inspect the cluster'].result.config.services, 12)
  test.equal(again({ archive = false }).error.message,
    'mainnet runs the archive services, and this recipe does not stop services')
  test.equal(again({ image = 'teranode:v2' }).error.hint, 'to change the image: runbook run recipes/teranode/upgrade '
    .. '-p image=teranode:v2 -p miners=mainnet -p context=production')
end)

test("an unreachable store does not replace a running node's, and a resume uses the corrected one", function()
  local played = miners.cluster()
  local given = options(played)
  local run = test.run('../mainnet.lua', given)
  test.equal(played.objects()['mainnet/configmap/teranode-config'].data.kafka_validatortxsConfig, '')
  local cluster = played.calls[1]
  local wait = cluster['kubectl.wait']
  cluster['kubectl.wait'] = function(call)
    return given.env.UTXOSTORE ~= STORE and test.failure('RB3110', 'the job failed') or wait(call)
  end
  given.env.UTXOSTORE = STORE .. '-typo'
  run = test.run('../mainnet.lua', { after = run, params = given.params, env = given.env })
  test.equal({ run.status, run.steps['create secrets'] }, { 'failed' })
  given.env.UTXOSTORE = STORE
  test.equal({ run:resume({ env = given.env }).status, played.objects()['mainnet/secret/teranode-check'] }, { 'ok' })
end)

test('a public node keeps the addresses that a later run omits, until it is made listen-only', function()
  local played = miners.cluster()
  local url = 'https://node.test/api/v1'
  local run = test.run('../mainnet.lua', options(played, { public_url = url, public_address = '/dns4/a' }))
  local function again(params)
    run = test.run('../mainnet.lua', { after = run, params = options(played, params).params })
    if run.exit == 12 then
      run = test.run('../restart.lua', { after = run, params = { miner = 'mainnet', service = 'blockchain' } })
    end
    test.equal(run.status, 'ok')
    local data = played.objects()['mainnet/configmap/teranode-config'].data
    return { data.listen_mode, data.asset_httpPublicAddress, data.p2p_advertise_addresses }
  end
  test.equal(again {}, { 'full', url, '/dns4/a' })
  test.equal(again { public_address = '/dns4/b' }, { 'full', url, '/dns4/b' })
  test.equal(again({ settings = { listen_mode = 'listen_only' } })[1], 'listen_only')
  run = test.run('../mainnet.lua', { after = run, params = options(played, { public_url = url }).params })
  test.equal({ run.exit, run.error.path }, { 2, 'inspect the cluster' })
end)

test('a run fails until the node has restarted with another queue', function()
  local given = options(miners.cluster())
  local run = test.run('../mainnet.lua', given)
  given.params.queue = 'other.example.com:9092'
  run = test.run('../mainnet.lua', { after = run, params = given.params, env = given.env })
  test.equal({ run.exit, run.error.path }, { 12, 'check for pending restarts' })
end)
