-- Settings and commands on Kubernetes, where the operator and Teranode have defects and defaults to avoid.
local definitions = require 'definitions'
local json = require 'json'
local miners = require 'miners_for_tests'
local test = require 'test'

local TOPIC = 'kafka_validatortxsConfig'
local WITH_VALIDATOR = { 'validator', unpack(miners.FEW) }

--- Runs `environment` for one miner with an overrides file.
local function deploy(played, file, services)
  return test.run('../environment.lua', {
    calls = played.calls, files = { ['teranode.yaml'] = file or '' },
    params = { miners = 1, services = services or miners.FEW, patience = '1m' },
    may_differ = { 'world.1.miner1/secret/teranode.data' }, -- a kill may discard the random keys
  })
end

local function topic(played)
  return played.objects()['miner1/configmap/teranode-config'].data[TOPIC]
end

local function variables(played, name)
  return played.objects()['miner1/deployment.apps/' .. name].spec.template.spec.containers[1].env or {}
end

--- Asserts that a run has succeeded, and returns the kinds of the objects that it deleted.
local function deleted(run)
  -- The miners that a test declares have other settings than those that `environment` writes.
  assert(run.status == 'ok' or run.error.path == 'check for pending restarts', (run.error or {}).message)
  local kinds = {}
  for _, call in ipairs(run.calls) do
    if call.name == 'kubectl.delete' then
      kinds[call.options.object:match '^%l+'] = true
    end
  end
  return kinds
end

test('a new miner uses the Kafka topic only while it has a validator', function()
  local played = miners.cluster()
  test.equal({ deleted(deploy(played)), topic(played) }, { {}, '' })
  local run = deploy(played, 'services: { validator: {} }', WITH_VALIDATOR)
  test.equal({ deleted(run), topic(played) }, { {} })
  assert(table.concat(run.log):find 'restart %-p miner=miner1 %-p service=propagation')
  run = deploy(played)
  test.equal({ run.exit, run.error.path }, { 2, 'inspect the cluster' }) -- the validator is still running
  played.change('miner1', { validator = { enabled = false } })
  deploy(played)
  test.equal(topic(played), '')
end)

test('propagation is restarted once if it writes to a topic that nothing reads', function()
  local played = miners.cluster { miners = { 'miner1' } }
  test.equal({ deleted(deploy(played)), topic(played) }, { { pod = true }, '' })
  test.equal(deleted(deploy(played)), {})
end)

test('an upgrade turns the topic off without another restart', function()
  local played = miners.cluster { miners = { 'miner1' } }
  local run = test.run('../upgrade.lua', { calls = played.calls, params = { image = 'teranode:v2' } })
  test.equal({ deleted(run), topic(played) }, { {}, '' })
end)

test("a user's topic setting wins, unless no service would read the topic", function()
  local played, own = miners.cluster(), ('settings: { %s: "kafka://queue/own" }'):format(TOPIC)
  test.equal({ deploy(played, own).exit, played.objects()['namespace/miner1'] }, { 2 })
  deploy(played, own .. '\nservices: { validator: {} }', WITH_VALIDATOR)
  test.equal(topic(played), 'kafka://queue/own')
  deploy(played, ('settings: { %s: "" }\nservices: { validator: {} }'):format(TOPIC), WITH_VALIDATOR)
  test.equal(topic(played), '')
end)

test('settings of propagation are rejected before anything is created', function()
  local played = miners.cluster()
  local run = deploy(played, 'services: { propagation: { settings: { a: 1 } } }')
  test.equal({ run.exit, played.objects()['namespace/miner1'] }, { 2 })
end)

test("an earlier release's propagation settings are removed, and the service is recreated once", function()
  local played = miners.cluster {
    miners = { 'miner1' },
    edit = function(object)
      local stored = definitions.storable { definitions.default 'propagation' }
      stored[1].own_settings = { a = '1' }
      object.metadata.annotations = { ['runbook/services'] = json.encode(stored) }
      object.spec.propagation.spec.deploymentOverrides.env = { { name = 'a', value = '1' } }
    end,
  }
  test.equal({ deleted(deploy(played)).propagation, variables(played, 'propagation') }, { true, {} })
  test.equal(deleted(deploy(played)), {})
end)

test("a service's last setting is removed, also after an earlier release has failed to", function()
  local played, marker = miners.cluster(), { name = 'RUNBOOK_SERVICE_SETTINGS', value = 'none' }
  for _, has_failed in ipairs { false, true } do
    deploy(played, 'services: { rpc: { settings: { a: 1 } } }')
    if has_failed then
      played.change('miner1', json.decode '{"rpc": {"spec": {"deploymentOverrides": {"env": []}}}}')
    end
    assert(definitions.named(variables(played, 'rpc'), 'a'))
    test.equal({ deploy(played).status, variables(played, 'rpc') }, { 'ok', { marker } })
  end
end)

test('an error response is reported as such', function()
  local run = deploy(miners.cluster { world = { rpc_error = { code = -1, message = 'Command unimplemented' } } })
  test.equal(run.error.message, 'miner1 returned error -1 for getmininginfo: Command unimplemented')
  assert(not run.error.transient and run.error.hint:find 'logs deployment/rpc$', run.error.hint)
end)

test('a command that times out is repeated until `patience` ends', function()
  for remaining, status in pairs { [2] = 'ok', [99] = 'failed' } do
    local played = miners.cluster()
    local exec = played.calls[1]['kubectl.exec']
    played.calls[1]['kubectl.exec'] = function(call)
      if call.argv[1] == 'teranode-cli' and remaining > 0 then
        remaining = remaining - 1
        return test.failure('RB0613', 'teranode-cli timed out')
      end
      return exec(call)
    end
    local run = deploy(played)
    test.equal(run.status, status)
    assert(status == 'ok' or run.error.hint:find '^miner1 is slow or unhealthy')
  end
end)
