-- Deploying again: the layers of overrides, the nodes' keys, outdated pods and stored settings.
local crib = require 'for_tests'
local layers = require 'override_layers'
local overrides = require 'overrides'
local pods_of = require 'pods_for_tests'
local test = require 'test'

local GATE = 'deploy the cluster/discard node keys'
local FILES = {
  ['two.yaml'] = overrides.late_pre { dons = { { prefix = 'wf-', size = 2 } } },
  ['one.yaml'] = overrides.late_pre { dons = { { prefix = 'wf-', size = 1 } } },
  ['mine.yaml'] = 'helm: { values: { prometheusMonitor: false } }',
  ['db.yaml'] = 'helm: { values: { db: { image: postgres-15 } } }',
  ['empty.yaml'] = 'helm:\n  values:\n',
  ['bare.yaml'] = 'chainlink: { nodes: {} }',
}

--- Returns a function that runs `deploy` and expects an exit code, the fake cluster, and the answers.
--- @param balance? string of each node; default: 0.05 ether
local function cluster(balance)
  local answers, pods = pods_of.new()
  answers['chainlink.eth_keys'] = function()
    return { { address = crib.OTHER, balance = bigint(balance or '0.05 ether') } }
  end
  local function deploy(params, exit, env)
    params.context, params.namespace, params.at = 'x', 'crib-a', '2130-01-31T12:00:00Z'
    env = env or pods_of.settings { KEYSTONE_ETH_HTTP_URL = 'http://chain.test' }
    local run = test.run('../deploy.lua', { calls = answers, params = params, files = FILES, env = env })
    assert(run.exit == (exit or 0), ('exit %d: %s'):format(run.exit, run.error and run.error.message))
    return run
  end
  return deploy, pods, answers
end

local function workload(pods, name)
  return pods.cluster.state()['crib-a/deployment.apps/app-' .. name]
end

test('generated values and the values of the user do not replace each other', function()
  local deploy, pods = cluster()
  deploy { overrides = 'one.yaml' }
  deploy { overrides = 'mine.yaml' }
  assert(workload(pods, '0-wf-bt-node1-db'))
  deploy { overrides = 'two.yaml' }
  deploy {}
  assert(workload(pods, '0-wf-node2-db') and pods.deploys[4].told:find 'prometheusMonitor: false')
  deploy { overrides = 'empty.yaml' }
  assert(workload(pods, '0-wf-node2-db') and not pods.deploys[5].told:find 'prometheusMonitor')
end)

test('removing a funded node requires approval', function()
  local deploy, pods = cluster()
  deploy { overrides = 'two.yaml' }
  local run = deploy({ overrides = 'one.yaml' }, 10)
  assert(workload(pods, '0-wf-node2-db'))
  test.equal(run:resume({ answers = { [GATE] = true } }).exit, 0)
  test.equal(workload(pods, '0-wf-node2-db'), nil)
end)

test('new database values require approval, until the file is corrected', function()
  local deploy, pods = cluster()
  deploy {}
  deploy({ overrides = 'two.yaml' }, 10) -- it replaces the default nodes
  local run = deploy({ overrides = 'db.yaml' }, 10)
  test.equal(#pods.deploys, 1)
  test.equal(run:resume({ files = { ['db.yaml'] = FILES['mine.yaml'] } }).exit, 0)
end)

test('nodes without funds need no approval, but unreachable nodes do', function()
  local deploy, _, answers = cluster '0'
  deploy {}
  deploy { overrides = 'db.yaml' }
  answers['chainlink.eth_keys'] = test.failure('RB3401', 'connection refused after 7 ms')
  local run = deploy({ overrides = 'mine.yaml' }, 10)
  answers['chainlink.eth_keys'] = test.failure('RB3401', 'connection refused after 8 ms')
  test.equal(run:resume({ calls = answers, answers = { [GATE] = true } }).exit, 0)
end)

test('the database values of an unfinished deployment are not dropped silently', function()
  local deploy, pods = cluster()
  pods.hook_fails = true
  deploy({ overrides = 'db.yaml' }, 1)
  pods.hook_fails = false
  deploy({}, 10)
  deploy { overrides = 'db.yaml' }
  deploy {}
end)

test('after an unfinished deployment, the next one restarts the nodes once, and no database', function()
  local deploy, pods = cluster()
  deploy {}
  pods.hook_fails = true
  deploy({ ws_url = 'ws://new.test' }, 1)
  pods.hook_fails = false
  for _ = 1, 2 do
    deploy { ws_url = 'ws://new.test' }
    test.equal({ workload(pods, 'node-1').restarts, workload(pods, 'node-1-db').restarts }, { 1 })
  end
end)

test('values that are corrected before a resume reach the pods of the first attempt', function()
  local deploy, pods = cluster()
  pods.hook_fails = true
  local run = deploy({ overrides = 'mine.yaml' }, 1)
  pods.hook_fails = false
  test.equal(run:resume({ files = { ['mine.yaml'] = FILES['empty.yaml'] } }).exit, 0)
  test.equal(workload(pods, 'node-1').restarts, 1)
end)

test('stored settings are defaults', function()
  local deploy, pods = cluster()
  deploy {}
  deploy({ ws_url = 'ws://new.test' }, 0, {})
  pods.deploys[1].env.KEYSTONE_ETH_WS_URL = 'ws://new.test'
  test.equal(pods.deploys[2].env, pods.deploys[1].env)
end)

test('a plain helm values file is rejected with the expected format', function()
  crib.says(cluster()({ overrides = 'bare.yaml' }, 2), 'helm: { values:')
end)

test('a clean deployment needs approval only if it destroys funded keys', function()
  local deploy = cluster()
  deploy { overrides = 'db.yaml' }
  test.equal(deploy({ clean = true }, 10):resume({ answers = { [GATE] = true } }).exit, 0)
  deploy { clean = true }
end)

test('merged scalars keep their spelling, and a second overridesToml is rejected', function()
  local function node(fields)
    return ('helm:\n  values:\n    chainlink:\n      nodes:\n        0-wf-node2:\n          %s\n')
      :format(table.concat(fields, '\n          '))
  end
  local generated = node { 'mode: 0755', 'debug: no', 'overridesToml: |', '  a = 1', '', '  b = 2' }
  local merged = layers.merged { generated = generated, user = node { 'umask: 0644', 'debug: yes', 'label: "on"' } }
  for _, line in ipairs { ' 0-wf-node2:\n', ' mode: 0755\n', ' umask: 0644\n', ' debug: yes\n', ' label: "on"\n' } do
    assert(merged:find(line, 1, true), merged)
  end
  test.equal(layers.values(merged).chainlink.nodes['0-wf-node2'].overridesToml, 'a = 1\n\nb = 2\n')
  local conflicting = { generated = generated, user = node { 'overridesToml: c' } }
  crib.refused('overridesToml for 0-wf-node2', layers.merged, conflicting)
end)
