local test = require 'test'

--- Plays a host; `there` has the folders that were copied and the unit that runs.
local function host(there, health)
  return {
    ['ssh.copy_to'] = function(call)
      there[call.to] = true
      return call.to
    end,
    ['systemd.unit'] = function(call)
      there.runs = call.text:match 'ExecStart=(%S+)'
      return { name = call.name, active = true }
    end,
    ['ssh.run'] = health,
    ['systemd.logs'] = { 'cannot open the database' },
    state = function() return there end,
  }
end

local params = { host = 'web1', version = '2.1' }

test('the new version is copied, started and answers', function()
  local there = {}
  local run = test.run('24_ssh.lua', { params = params, calls = { host(there, { text = 'ok' }) } })
  test.equal(run.status, 'ok')
  test.equal(there, { ['/opt/shop/2.1'] = true, runs = '/opt/shop/2.1/serve' })
end)

test('of one that does not answer the log is shown, and a resume looks again', function()
  local there = {}
  local refused = test.failure('RB0612', 'on web1, curl exited with status 7')
  local run = test.run('24_ssh.lua', { params = params, calls = { host(there, refused) } })
  test.equal({ run.status, run.error.path }, { 'failed', 'it answers' })
  test.equal(run.log[#run.log], 'cannot open the database')
  test.equal(run:resume({ calls = { host(there, { text = 'ok' }) } }).status, 'ok')
end)
