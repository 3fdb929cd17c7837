-- `stop` and `clean` while programs that the project did not start are on the stack's ports.
local coophive = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local CLOSED = test.failure('RB0701', 'connection refused')
local RECORD = 'coophive/hardhat/deployments/geth/CoopHiveToken.json'

--- Runs a recipe in a project that has started nothing, with these responses from the two ports.
local function run_with(recipe, chain, solver)
  return test.run(('../%s.lua'):format(recipe), {
    files = { [RECORD] = '{}' },
    params = recipe == 'clean' and { coophive = 'coophive' } or nil,
    answers = recipe == 'clean' and { ['remove the chain'] = true } or nil,
    calls = { ['eth.block'] = CLOSED, ['jsonrpc.call'] = chain, ['http.get'] = solver },
  })
end

test("stop fails if another project's stack responds", function()
  local run = run_with('stop', 'Geth/v1', { body = '[]\n' })
  test.equal({ run.status, run.exit }, { 'cancelled', 12 })
  assert(run.error.message:find '^a chain .*:8545; a solver .*:8080')
  run = run_with('stop', CLOSED, { body = '[]\n' })
  test.equal({ run.status, run.exit, run.error.message },
    { 'cancelled', 12, 'a solver that this project did not start still responds at http://127.0.0.1:8080' })
end)

test('clean keeps the records of a chain that responds or hangs', function()
  for _, chain in ipairs { 'Geth/v1', test.failure('RB0702', 'timed out') } do
    local run = run_with('clean', chain, CLOSED)
    test.equal({ run.status, run.exit, fs.exists(run.folder .. '/' .. RECORD) }, { 'cancelled', 12, true })
  end
end)

test('closed ports and unrelated web servers are ignored', function()
  for _, server in ipairs { CLOSED, { status = 404 }, { body = '<html>' } } do
    local run = run_with('clean', CLOSED, server)
    test.equal({ run.status, fs.exists(run.folder .. '/' .. RECORD) }, { 'ok', false })
  end
end)

test('a chain that was booted with node=running may keep running', function()
  local boot = test.run('../boot.lua', coophive.boot(coophive.chain()))
  test.equal(test.run('../stop.lua', { after = boot, calls = { ['http.get'] = CLOSED } }).status, 'ok')
end)
