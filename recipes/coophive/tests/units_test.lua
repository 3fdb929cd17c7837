-- The health of deployed programs, in `production` and `units`.
local coophive = require 'for_tests'
local fixtures = require 'production_for_tests'
local test = require 'test'

--- Returns the options of `production`, the fake hosts and the chain.
--- @param deals? string the solver's response to every request for deals
local function prepare(deals)
  local responses = {}
  for index = 1, 100 do
    responses[index] = deals
  end
  local chain, machines = coophive.chain(), coophive.hosts(responses)
  fixtures.fund(chain)
  return fixtures.options(chain, machines), machines, chain
end

test('programs that have lost the chain are restarted, without waiting for jobs that cannot finish', function()
  local options, machines = prepare '[{"id":"Qm1","state":1}]'
  local run = test.run('../production.lua', options)
  machines.state().disconnected['vm1:solver'] = true
  assert(test.run('../units.lua', { after = run }).outputs.units:find 'solver +disconnected on vm1')
  run = test.run('../production.lua', { after = run, params = options.params })
  test.equal({ run.status, unpack(machines.state().started, 6) }, { 'ok', 'solver on vm1' })
  machines.state().disconnected['vm1:solver'] = true
  run = test.run('../units.lua', { after = run, params = { action = 'start' } })
  test.equal({ run.status, unpack(machines.state().started, 7) }, { 'ok', 'solver on vm1' })
  test.equal(#machines.state().jobs > 90, true)
end)

test('a program that loses the chain during the deployment fails the last check', function()
  local options, machines = prepare()
  options.calls['systemd.logs'] = function()
    machines.state().disconnected['vm1:mediator'] = #machines.state().started == 5
    return {}
  end
  local run = test.run('../production.lua', options)
  test.equal(run.error.message, 'mediator on vm1 lost its connection to the chain, and does not reconnect')
  test.equal(test.run('../units.lua', { after = run, params = { action = 'start' } }).status, 'ok')
  test.equal(run:resume().status, 'ok')
end)

test('a result that its client never accepts delays a restart by 30 seconds', function()
  local options, machines = prepare '[{"id":"Qm1","state":2}]'
  local run = test.run('../production.lua', options)
  run = test.run('../units.lua', { after = run, params = { action = 'stop', unit = 'mediator' } })
  test.equal({ run.status, 100 - #machines.state().jobs }, { 'ok', 5 }) -- four polls, and one check before the stop
  assert(run.outputs.units:find 'mediator +inactive on vm1, ', run.outputs.units)
end)

test("nothing is paid if the provider's host has no Docker", function()
  local options, machines, chain = prepare()
  options.calls['ssh.run'] = function(call)
    if call.host == 'vm2' and call.list[1] == 'docker' then
      return { code = 1, stderr = 'Cannot connect to the Docker daemon\n' }
    end
    return machines['ssh.run'](call)
  end
  local run = test.run('../production.lua', options)
  test.equal({ run.exit, run.error.message, coophive.sent(chain) or 0 },
    { 40, 'jobs need Docker on vm2: Cannot connect to the Docker daemon', 0 })
end)

test('an offer that a past job has used does not show that the provider works', function()
  local options = prepare()
  options.calls['http.get'] = function(call)
    return { status = 200, value = call.url:find 'active=true' and {} or { { id = 'offer', state = 3 } } }
  end
  test.equal(test.run('../production.lua', options).error.path, 'wait for a resource offer')
end)

test('a bacalhau that started without Docker is reported and restarted', function()
  local options, machines = prepare()
  local run = test.run('../production.lua', options)
  machines.state().disconnected['vm2:bacalhau'] = true
  local shown = test.run('../units.lua', { after = run }).outputs.units
  assert(shown:find 'bacalhau +disconnected on vm2.*could not reach Docker when it started', shown)
  run = test.run('../production.lua', { after = run, params = options.params })
  test.equal({ run.status, unpack(machines.state().started, 6) }, { 'ok', 'bacalhau on vm2' })
end)

test('an outdated provider is stopped before a stopped solver starts', function()
  local options = prepare()
  local run = test.run('../production.lua', options)
  run = test.run('../units.lua', { after = run, params = { action = 'stop', unit = 'solver' } })
  options.params.offer_gpu = true
  run = test.run('../production.lua', { after = run, params = options.params })
  test.equal({ run.status, run.steps['see whether an old resource-provider runs on vm2'].result }, { 'ok', false })
end)

test('a proxy that breaks after its check fails the last step', function()
  local options = prepare()
  local respond = options.calls['http.get']
  options.calls['http.get'] = function(call)
    return call.step == 'check service health' and { status = 502 } or respond(call)
  end
  assert(test.run('../production.lua', options).error.message:find 'no longer responds at its public URL')
end)

test('a unit that was removed counts as stopped', function()
  local options, machines = prepare()
  local run = test.run('../production.lua', options)
  machines.state().units['vm1:mediator'] = nil
  test.equal(test.run('../units.lua', { after = run, params = { action = 'stop', unit = 'mediator' } }).status, 'ok')
end)
