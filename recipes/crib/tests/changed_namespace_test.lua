-- Time passes, or others change the namespace, between the steps of a run.
local fs = require 'fs'
local pods_of = require 'pods_for_tests'
local test = require 'test'
local time = require 'time'

local SOON, LATER, LATER_LABEL = '2130-01-01T12:00:00Z', '2130-01-31T12:00:00Z', '2130-01-31T120000Z'
local LABEL = 'cleanup.kyverno.io/ttl'
local FILES = { ['old.yaml'] = 'helm: { values: { name: old } }', ['new.yaml'] = 'helm: { values: { name: new } }' }

--- Returns a function that runs a recipe in a new project, the fake cluster, and the mocks.
local function cluster()
  local calls, pods = pods_of.new()
  calls.eth = test.failure('RB0701', 'the chain is stopped')
  return function(recipe, params, env)
    params.context, params.namespace = 'x', 'crib-a'
    return test.run(('../%s.lua'):format(recipe), {
      calls = calls, params = params, files = FILES,
      answers = recipe == 'purge' and { ['remove the cluster'] = true } or nil,
      env = env or pods_of.settings { KEYSTONE_ETH_HTTP_URL = 'http://chain.test' },
    })
  end, pods, calls
end

local function failed_deploy(run, pods, params, env)
  pods.hook_fails = true
  local failed = run('deploy', params, env)
  pods.hook_fails = false
  test.equal(failed.error.code, 'RB3202')
  return failed
end

local function label(pods)
  return pods.cluster.state()['namespace/crib-a'].metadata.labels[LABEL]
end

test('an expiry that is extended before a resume is kept', function()
  local run, pods = cluster()
  run('deploy', { at = SOON })
  local failed = failed_deploy(run, pods, {})
  run('ttl', { at = LATER })
  test.equal(failed:resume().outputs.lives_until, LATER_LABEL)
  test.equal({ label(pods), pods.deploys[3].env.NS_TTL }, { LATER_LABEL, LATER_LABEL })
end)

test('an expiry that is extended while the pipeline runs is kept', function()
  local run, pods, calls = cluster()
  run('deploy', { at = SOON })
  calls['devspace.deploy'] = function(call)
    local labels = { [LABEL] = LATER_LABEL }
    pods.cluster['kubectl.label'] { context = 'x', object = 'namespace/crib-a', labels = labels, overwrite = true }
    return calls[1]['devspace.deploy'](call)
  end
  test.equal({ run('deploy', {}).exit, label(pods) }, { 0, LATER_LABEL })
end)

for _, call in ipairs { 'devspace.deploy', 'kubectl.label' } do
  test(('a resume long after a failure of %s sets no past expiry'):format(call), function()
    local run, pods, calls = cluster()
    calls[call] = test.failure('RB3102', 'the credentials have expired')
    local failed = run('deploy', { ttl = '2h' })
    calls[call] = nil
    fs.write(failed.folder .. '/wait.lua', "sleep('wait', '2d')")
    local waited = test.run(failed.folder .. '/wait.lua', { after = failed })
    test.equal(failed:resume({ calls = calls }).exit, 0)
    local resumed_at = time.format(waited.at / 1000, '%Y-%m-%dT%H%M%SZ')
    assert(label(pods) > resumed_at, label(pods))
    test.equal(pods.deploys[1].env.NS_TTL > resumed_at, call == 'devspace.deploy')
  end)
end

test('a resume deploys the overrides and settings that a colleague has stored since', function()
  for _, first in ipairs { { overrides = 'old.yaml' }, {} } do
    local run, pods = cluster()
    run('deploy', first)
    local failed = failed_deploy(run, pods, { chart = 'oci://example.test/mine' }, {})
    run('deploy', { overrides = 'new.yaml', ws_url = 'ws://new.test' })
    test.equal(failed:resume().exit, 0)
    local last = pods.deploys[4]
    test.equal({ last.told, last.env.KEYSTONE_ETH_WS_URL, last.env.CHAINLINK_CLUSTER_HELM_CHART_URI },
      { FILES['new.yaml'], 'ws://new.test', 'oci://example.test/mine' })
  end
end)

test('a namespace that is gone counts as purged', function()
  for _, return_to in ipairs { false, '0x00000000000000000000000000000000000000AA' } do
    local run, pods = cluster()
    local purged = run('purge', { new_namespace = 'crib-b', return_to = return_to or nil })
    test.equal(purged.error, nil)
    assert(pods.cluster.state()['namespace/crib-b'])
    test.equal(table.concat(purged.log):find 'cannot return' ~= nil, return_to ~= false)
  end
end)

test('an expiry that is extended after the pipeline has finished causes no conflict', function()
  local run, pods, calls = cluster()
  run('deploy', { at = SOON })
  calls['kubectl.annotate'] = test.failure('RB3102', 'the credentials have expired')
  local failed = run('deploy', {})
  calls['kubectl.annotate'] = nil
  run('ttl', { at = LATER })
  test.equal(failed:resume({ calls = calls }).error, nil)
  test.equal({ label(pods), #pods.deploys }, { LATER_LABEL, 2 })
end)
