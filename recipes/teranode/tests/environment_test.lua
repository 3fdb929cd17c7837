-- The testing environment: three miners, stage by stage; what is there stays.
local fs = require 'fs'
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
  local run = test.run('../environment.lua', { calls = played.calls })
  test.equal({ run.status, run.outputs.miners }, { 'ok', 'miner1, miner2, miner3' })
  test.equal({ deployments(played, 'miner3'), played.world.blocks }, { 10, 1 })
end)

test('a miner more leaves the others as they are, through crashes', function()
  local played = miners.cluster { miners = { 'elsewhere' } }
  local function deploy(count)
    return test.run('../environment.lua', {
      calls = played.calls, params = { miners = count, services = miners.FEW },
      -- Random keys are generated again if the run is killed before it has stored them.
      may_differ = { 'world.1.miner1/secret/teranode.data', 'world.1.miner2/secret/teranode.data' },
    })
  end
  deploy(1)
  local before = played.objects()
  test.equal(deploy(2).status, 'ok')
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
  local run = test.run('../environment.lua', { calls = played.calls, params = { image = 'teranode:v2' } })
  test.equal(run.error.message, 'miner1 runs teranode:v1, which is not the requested image')
  assert(run.error.hint:find('upgrade -p image=teranode:v2', 1, true), run.error.hint)
end)

test('unspent outputs are in aerospike where somebody says so, and stay there', function()
  local played = miners.cluster()
  local params = { miners = 1, services = miners.FEW, utxo_store = 'aerospike' }
  local run = test.run('../environment.lua', { calls = played.calls, params = params })
  test.equal({ run.status, played.releases['miner1/dependencies'].values.aerospike }, { 'ok', { enabled = true } })
  params.utxo_store = 'postgres'
  local other = test.run('../environment.lua', { after = run, params = params })
  test.equal(other.error.message, 'miner1 already uses aerospike as its UTXO store')
end)

--- Returns the options of the first call with this name.
local function first_call(run, name)
  for _, call in ipairs(run.calls) do
    if call.name == name then
      return call.options
    end
  end
end

test("the operator's chart is installed without the deleted proxy image", function()
  local params = { miners = 1, services = { 'blockchain' } }
  local run = test.run('../environment.lua', { calls = miners.cluster().calls, params = params })
  local chart = first_call(run, 'helm.upgrade').chart
  test.equal(fs.read(('%s/%s/templates/deployment.yaml'):format(run.folder, chart)),
    'image: registry.k8s.io/kubebuilder/kube-rbac-proxy:v0.15.0')
  run = test.run('../environment.lua',
    { calls = miners.cluster({ proxy = 'quay.io/proxy:v1' }).calls, params = params })
  test.equal(first_call(run, 'helm.upgrade').chart, 'oci://ghcr.io/bsv-blockchain/helm/teranode-operator')
end)

test('an added service is deployed with its settings, and scale, restart and upgrade find it', function()
  local played = miners.cluster()
  local params = { miners = 1, services = { 'blockchain', 'blockassembly', 'validator' } }
  local file = 'settings: { logLevel: DEBUG }\nservices: { validator: { settings: { validator_kafkaWorkers: 4 } } }'
  local files = { ['teranode.yaml'] = file }
  local run = test.run('../environment.lua', { calls = played.calls, params = params, files = files })
  local function validator()
    local spec = played.objects()['miner1/deployment.apps/validator'].spec
    return { spec.replicas, spec.template.spec.containers[1].image, spec.template.spec.containers[1].env }
  end
  test.equal({ run.status, played.objects()['miner1/configmap/teranode-config'].data.logLevel }, { 'ok', 'DEBUG' })
  test.equal(validator()[3], { { name = 'validator_kafkaWorkers', value = '4' } })

  fs.write(run.folder .. '/teranode.yaml', 'services: { validator: { settings: { logLevel: WARN } } }')
  test.equal(test.run('../environment.lua', { after = run, params = params }).exit, 12) -- logLevel has changed
  fs.remove(run.folder .. '/teranode.yaml')
  test.equal(test.run('../scale.lua', { after = run, params = { service = 'validator', pods = 2 } }).status, 'ok')
  local restarted = test.run('../restart.lua', { after = run, params = { miner = 'miner1', service = 'validator' } })
  test.equal(restarted.steps['restart/validator'].state, 'ok')
  local upgraded = test.run('../upgrade.lua', { after = run, params = { image = 'teranode:v2' } })
  test.equal(upgraded.steps['miner1/change the image/miner1/validator'].state, 'ok')
  local marker = { name = 'RUNBOOK_SERVICE_SETTINGS', value = 'logLevel' }
  test.equal(validator(), { 2, 'teranode:v2', { { name = 'logLevel', value = 'WARN' }, marker } })
end)

test('a port change is rejected before anything is created', function()
  local played = miners.cluster()
  local files = { ['teranode.yaml'] = 'services: { rpc: { ports: { http: 9393 } } }' }
  local run = test.run('../environment.lua', { calls = played.calls, files = files })
  test.equal({ run.exit, run.error.message, played.objects()['namespace/miner1'] },
    { 2, "teranode.yaml: cannot change the http port of rpc: Teranode's operator uses fixed ports" })
end)

local OPERATOR = 'teranode-operator/teranode-operator'

--- Returns a cluster with the operator and this many miners of one service, the run that created it and its parameters.
local function installed(count, options)
  local played, params = miners.cluster(options), { miners = count, services = { 'blockchain' } }
  return played, test.run('../environment.lua', { calls = played.calls, params = params }), params
end

--- Makes the next call with this name take effect, and then fail. `after` may change its result.
local function fail_once(fake, name, after)
  local original, has_failed = fake[name], false
  fake[name] = function(call)
    local result = original(call)
    if has_failed then
      return result
    end
    has_failed = true
    if after then
      after(result)
    end
    return test.failure('RB0612', name .. ' failed')
  end
end

local function fail_next_upgrade(played)
  fail_once(played.calls[2], 'helm.upgrade', function(release)
    release.status = 'failed'
  end)
end

test('a repair of the operator succeeds only when its rollout does', function()
  local played, run, params = installed(1, { broken = { 'mirror.test/proxy:typo' } })
  local labels = { app = 'operator' }
  local containers = { { name = 'proxy', image = miners.DELETED_PROXY } }
  played.calls[1]['kubectl.apply'] { context = 'test', namespace = 'teranode-operator', objects = { {
    apiVersion = 'apps/v1', kind = 'Deployment', metadata = { name = 'operator' },
    spec = {
      selector = { matchLabels = labels },
      template = { metadata = { labels = labels }, spec = { containers = containers } },
    },
  } } }
  params.operator_proxy = 'mirror.test/proxy:typo'
  run = test.run('../environment.lua', { after = run, params = params })
  test.equal(run.error.path, 'install or update the operator')
  run = run:resume()
  test.equal(run.status, 'failed')
  params.operator_proxy = 'mirror.test/proxy:v1'
  test.equal(run:resume({ params = params }).status, 'ok')
  local repaired = played.objects()['teranode-operator/deployment.apps/operator']
  test.equal(repaired.spec.template.spec.containers[1].image, params.operator_proxy)
end)

test('a resume after a failed upgrade keeps the installed version of the operator', function()
  local played, run, params = installed(1)
  played.releases[OPERATOR].chart, params.miners = 'teranode-operator-0.9.0', 2
  fail_next_upgrade(played)
  run = test.run('../environment.lua', { after = run, params = params })
  test.equal(run.status, 'failed')
  test.equal({ run:resume().status, played.releases[OPERATOR].chart }, { 'ok', 'teranode-operator-0.9.0' })
end)

test('remove_miner repeats a failed upgrade of the operator', function()
  local played, run = installed(2)
  fail_next_upgrade(played)
  run = test.run('../remove_miner.lua', {
    after = run, params = { miner = 'miner2' }, answers = { ['remove miner2'] = true },
  })
  test.equal(run.status, 'failed')
  test.equal({ run:resume().status, played.releases[OPERATOR].status }, { 'ok', 'deployed' })
end)

test('a resume still knows that new settings need a restart', function()
  local played, run, params = installed(1)
  fail_once(played.calls[1], 'kubectl.apply')
  run = test.run('../environment.lua', {
    after = run, params = params, files = { ['teranode.yaml'] = 'settings: { logLevel: DEBUG }' },
  })
  test.equal(run.steps['write the settings/miner1'].state, 'failed')
  test.equal(run:resume().error.path, 'check for pending restarts')
end)

test('a miner announces its own address, and never has an empty list of bootstrap peers', function()
  for count, expected in ipairs { '^none$', '^/dns4/peer%.miner2%.svc%.cluster%.local/tcp/9905/p2p/%w+$' } do
    local settings = installed(count).objects()['miner1/configmap/teranode-config'].data
    assert(settings.p2p_bootstrap_peers:find(expected), settings.p2p_bootstrap_peers)
    test.equal(settings.p2p_advertise_addresses, '/dns4/peer.miner1.svc.cluster.local/tcp/9905')
  end
end)

test('a rerun generates a block only if it changes a deployment', function()
  local played, params = miners.cluster(), { miners = 1, services = { 'blockchain', 'blockassembly', 'rpc' } }
  local run = test.run('../environment.lua', { calls = played.calls, params = params })
  test.equal({ test.run('../environment.lua', { after = run, params = params }).status, played.world.blocks },
    { 'ok', 1 })
  params.miners = 2
  test.equal({ test.run('../environment.lua', { after = run, params = params }).status, played.world.blocks },
    { 'ok', 2 })
end)

test('every run fails until the pods have restarted with the new settings', function()
  local _, run, params = installed(1)
  local function exit_code()
    local files = { ['teranode.yaml'] = 'settings: { logLevel: DEBUG }' }
    return test.run('../environment.lua', { after = run, params = params, files = files }).exit
  end
  test.equal({ exit_code(), exit_code() }, { 12, 12 })
  test.run('../restart.lua', { after = run, params = { miner = 'miner1', service = 'blockchain' } })
  test.equal(exit_code(), 0)
end)

test('another disk for an existing miner is rejected', function()
  local _, run = installed(1)
  local function exit_code(name, value)
    local params = { miners = 1, services = { 'blockchain' }, [name] = value }
    return test.run('../environment.lua', { after = run, params = params }).exit
  end
  test.equal({ exit_code('storage', '20Gi'), exit_code('storage_class', 'other'), exit_code('storage', '10Gi') },
    { 2, 2, 0 })
end)

test('after a cancelled run, a miner gets the UTXO store that its Secret names', function()
  local played, params = miners.cluster(), { miners = 1, services = { 'blockchain' }, utxo_store = 'aerospike' }
  local helm = played.calls[2]
  local upgrade = helm['helm.upgrade']
  helm['helm.upgrade'] = function(call)
    local fails = call.release == 'dependencies' and params.utxo_store == 'aerospike'
    return fails and test.failure('RB0612', 'helm failed') or upgrade(call)
  end
  local run = test.run('../environment.lua', { calls = played.calls, params = params }):cancel()
  params.utxo_store = 'postgres'
  local other = test.run('../environment.lua', { after = run, params = params })
  test.equal({ other.exit, other.steps['create namespaces'] }, { 2 })
  params.utxo_store = nil
  test.equal(test.run('../environment.lua', { after = run, params = params }).status, 'ok')
  test.equal(played.releases['miner1/dependencies'].values.aerospike, { enabled = true })
end)

test('a local operator chart is upgraded if its manifests have changed, even at the same version', function()
  local played = miners.cluster()
  local function revision_after(changed)
    played.calls['helm.diff'] = { changed = changed }
    test.equal(test.run('../environment.lua', {
      calls = played.calls, params = { miners = 1, services = miners.FEW, operator = 'chart' },
      files = { ['chart/Chart.yaml'] = 'name: teranode-operator' },
    }).error, nil)
    return played.releases[OPERATOR].revision
  end
  test.equal({ revision_after(false), revision_after(false), revision_after(true) }, { 1, 1, 2 })
end)
