-- What has failed is restarted in order, one server at a time; after three rounds a person is asked.
local bitte = require 'for_tests'
local test = require 'test'

local IPS = { ['core-1'] = '198.51.0.10', ['core-2'] = '198.51.1.10', ['core-3'] = '198.51.2.10' }

--- Three servers, of which these services fail so often.
local function run(failures, more)
  local machines = bitte.machines(failures, IPS)
  local options = {
    params = { cluster = 'infra-production', machines = IPS }, calls = { machines, more }, answers = {},
  }
  return test.run('../troubleshoot.lua', options), machines.state().restarted, options
end

test('nothing is restarted where all runs', function()
  local ended, restarted = run {}
  test.equal({ ended.status, restarted, ended.log }, { 'ok', {}, {} })
end)

test('running services without a consul leader fail the run', function()
  local machines = bitte.machines({}, IPS)
  local function leaderless(call)
    return call.list[1] == 'curl' and { text = '""' } or machines['ssh.run'](call)
  end
  local ended = test.run('../troubleshoot.lua', {
    params = { cluster = 'infra-production', machines = IPS }, calls = { machines, ['ssh.run'] = leaderless },
  })
  test.equal(ended.exit, 1)
  assert(ended.error.message:find 'consul has no leader')
end)

test('what has failed is restarted in the order of its needs, through crashes', function()
  local ended, restarted = run {
    ['nomad 198.51.0.10'] = 1, ['consul 198.51.1.10'] = 2, ['vault 198.51.2.10'] = 1, ['vault 198.51.0.10'] = 1,
  }
  test.equal(ended.status, 'ok')
  test.equal(restarted, {
    'consul 198.51.1.10', 'vault 198.51.0.10', 'vault 198.51.2.10', 'nomad 198.51.0.10', 'consul 198.51.1.10',
  })
end)

test('what is stopped, and nothing is about to start, is started at once', function()
  local ended, restarted = run { ['nomad 198.51.2.10'] = 'stopped', ['vault 198.51.2.10'] = 'stopped' }
  test.equal({ ended.status, restarted }, { 'ok', { 'vault 198.51.2.10', 'nomad 198.51.2.10' } })
end)

test('what fails three times is shown to a person', function()
  local ended, restarted, options = run { ['vault 198.51.0.10'] = 9 }
  test.equal({ ended.status, #restarted }, { 'waiting', 3 })
  options.answers['repair the services manually'] = true
  test.equal(ended:resume(options).error.message, 'the services are still not running')
end)

test('machines of which none is a server are refused', function()
  local options = { params = { cluster = 'infra-production', machines = { monitoring = '198.51.0.20' } } }
  local ended = test.run('../troubleshoot.lua', options)
  test.equal({ ended.status, ended.exit, ended.calls }, { 'cancelled', 2, {} })
end)
