local test = require 'test'

--- Plays a workspace in which a server is to be made; `made` has the plans that were applied.
local function workspace(made)
  return {
    ['terraform.plan'] = { id = 'plan-1', changes = { { action = 'create', address = 'aws_instance.web' } } },
    ['terraform.apply'] = function(call)
      made[#made + 1] = call.plan
      return { plan = call.plan, add = 1 }
    end,
    ['terraform.output'] = { address = '192.0.2.7' },
    state = function() return made end,
  }
end

local yes = { ['approve infrastructure'] = true }

test('nothing is applied before somebody approves', function()
  local made = {}
  local run = test.run('22_terraform.lua', { calls = { workspace(made) } })
  test.equal({ run.status, run.exit, #made }, { 'waiting', 10, 0 })
  test.equal(run:resume({ answers = yes }).outputs, { address = '192.0.2.7' })
  test.equal(made, { 'plan-1' })
end)

test('where somebody says no, nothing is applied', function()
  local made = {}
  local run = test.run('22_terraform.lua', {
    calls = { workspace(made) }, answers = { ['approve infrastructure'] = false },
  })
  test.equal({ run.status, run.error.code, #made }, { 'failed', 'RB1218', 0 })
end)

test('what a provider refuses is done by a resume, without asking again', function()
  local made = {}
  local refused = test.failure('RB3508', '0 of 1 changes were made; the quota is used up')
  local run = test.run('22_terraform.lua', {
    calls = { workspace(made), ['terraform.apply'] = refused }, answers = yes,
  })
  test.equal({ run.status, run.error.code }, { 'failed', 'RB3508' })
  test.equal(run:resume({ calls = { workspace(made) }, answers = {} }).status, 'ok')
  test.equal(made, { 'plan-1' })
end)

test('a first run may create the state', function()
  local function plan(call)
    return call.create and { id = 'plan-1', empty = true } or test.failure('RB3503', 'there is no state yet')
  end
  local run = test.run('22_terraform.lua', { calls = { workspace {}, ['terraform.plan'] = plan } })
  test.equal(run.error.code, 'RB3503')
  test.equal(run:resume({ params = { create = true } }).status, 'ok')
end)
