-- The test API with called recipes and tolerated failures. It also runs with --crash and with --plan.
local test = require 'test'

--- Returns a fake that counts the successful calls of each command. The commands in `broken` fail.
local function commands(broken)
  local counts = {}
  return {
    ['process.run'] = function(call)
      local command = table.concat(call.argv, ' ')
      if broken[command] then
        return { code = 1 }
      end
      counts[command] = (counts[command] or 0) + 1
    end,
    state = function() return counts end,
  }
end

local MAY_ASK = { 'hosts', 'finally' }

test('a recipe that calls itself is rejected', function()
  local run = test.run('computed.lua', { params = { child = 'computed' } })
  test.equal({ run.error.code, run.exit }, { 'RB0208', 3 })
end)

test('retry_failed applies to one resume, and keeps the finished calls of a child', function()
  local broken = { ['upgrade b'] = true }
  local fake = commands(broken)
  local run = test.run('fleet.lua', { calls = { fake }, may_ask = MAY_ASK, limit = '!c' })
  test.equal(run.error.code, 'RB1223')
  test.equal(run:resume({ retry_failed = true }).error.code, 'RB1223')
  broken['upgrade b'] = nil
  test.equal(run:resume().error.code, 'RB1223')
  test.equal(fake.state(), { ['drain a'] = 1, ['upgrade a'] = 1, ['drain b'] = 1 })
  test.equal(run:resume({ retry_failed = true }).status, 'ok')
  test.equal(fake.state(), {
    ['drain a'] = 1, ['upgrade a'] = 1, ['release a'] = 1, ['drain b'] = 1, ['upgrade b'] = 1, ['release b'] = 1,
  })
end)

test('a limit is rejected if no loop has the option', function()
  local ok, problem = pcall(test.run, 'host.lua', { params = { host = 'a' }, limit = 'a' })
  assert(not ok and tostring(problem):find('--limit does not apply', 1, true), problem)
end)

test('a new run cannot retry failed items', function()
  local ok, problem = pcall(test.run, 'fleet.lua', { retry_failed = true })
  assert(not ok and tostring(problem):find('run:resume { retry_failed = true }', 1, true), problem)
end)
