-- Jobs that contracts order, and those that fail.
local test = require 'test'
local coophive = require 'for_tests'

local ON_CHAIN = { coophive = 'coophive', on_chain = true, inputs = { Message = 'moo' } }

--- A booted chain.
local function booted(chain)
  local run = test.run('../boot.lua', coophive.boot(chain))
  test.equal(run.status, 'ok')
  return run
end

--- Plays the solver.
--- @param result? table of each deal
--- @param look? fun(): table[] the deals; none if absent
local function solver(result, look)
  return function(call)
    local value = call.url:find '/result$' and result or call.url:find '/deals$' and (look and look() or {})
    return { status = 200, value = value or { { id = 'offer' } } }
  end
end

--- Orders a job on the chain, and returns the run and the number of its transactions.
--- @param params table<string, any> parameters in addition to those of ON_CHAIN
--- @param result? table the solver's result
local function order(params, result)
  local chain = coophive.chain()
  local boot = booted(chain)
  coophive.ask_deposit(chain)
  params.coophive, params.on_chain = 'coophive', true
  local calls = {
    ['http.get'] = solver(result or { error = '' }),
    ['process.run'] = function(call)
      return { stdout = call.argv[4]:match 'QmDeal/std%a+$' or coophive.unknown(call.argv) }
    end,
  }
  local run = test.run('../run_job.lua', { after = boot, params = params, calls = calls })
  return run, coophive.sent(chain, coophive.JOB_CREATOR) or 0
end

test('a job is ordered on the chain once, through crashes', function()
  local run, sent = order {}
  test.equal({ run.outputs.job, run.outputs.result, run.outputs.stdout }, { '7', 'Qmmoo', 'QmDeal/stdout' })
  test.equal({ run.status, sent }, { 'ok', 2 }) -- it approves the deposit, and orders
end)

test('a failed on-chain job fails the run', function()
  local run = order({ inputs = { Message = 'no image' } }, { error = 'error copying results: exit status 1' })
  test.equal(run.error.message, 'the job failed: error copying results: exit status 1')
  assert(run.error.hint:find 'Got bacalhau job ID', run.error.hint)
end)

test('input that an on-chain job would lose is rejected', function()
  for _, params in ipairs {
    { inputs = { Message = '1+1=2' } }, { module = 'cowsay:v0.1.2' }, { inputs = { Message = 'moo', Eyes = 'xx' } },
  } do
    local run, sent = order(params)
    test.equal({ run.exit, sent }, { 2, 0 })
  end
end)

test('where the job creator has never run nothing is ordered', function()
  local chain = coophive.chain()
  local run = test.run('../run_job.lua', {
    after = booted(chain), params = ON_CHAIN, calls = { ['http.get'] = solver() },
  })
  test.equal({ run.status, run.error.hint, coophive.sent(chain) },
    { 'cancelled', 'runbook run recipes/coophive/services, then run this recipe again', coophive.FIRST_BOOT })
end)

--- Runs a job that fails in the end.
--- @param says string[] what its program says
--- @param answer function what the solver answers
--- @param start? fun(call: table) what happens when it is ordered
--- @param inputs? any
local function job(says, answer, start, inputs)
  return test.run('../run_job.lua', {
    after = booted(coophive.chain()), params = { coophive = 'coophive', inputs = inputs },
    calls = {
      ['service.start'] = function(call)
        if start then
          start(call)
        end
        return { name = 'job', pid = 7, log = 'job.log' }
      end,
      ['service.stop'] = {}, ['service.logs'] = says, ['http.get'] = answer, ['process.run'] = coophive.build_command,
      ['service.status'] = { running = false },
    },
  })
end

local COMPLETED = { 'job completed', 'cat /tmp/coophive/data/downloaded-files/Qm1/stdout', 'ended with 0' }

test('inputs arrive as they were typed', function()
  local words
  job(COMPLETED, solver { error = 'no' }, function(call)
    words = table.concat(call.argv, ' ')
  end, { Seed = 123456789012345, Sizes = { 1, 2 }, Text = 'a "b"', URL = 'x?a=b,c' })
  test.equal(words:match 'cowsay:v0.0.1 (.*)',
    '-i Seed=123456789012345 -i Sizes=[1,2] -i "Text=a ""b""",= -i "URL=x?a=b,c"')
  for _, wrong in ipairs { '"moo"', { 'moo' } } do
    local run = job(COMPLETED, solver(), nil, wrong)
    test.equal({ run.exit, run.error.message }, { 2, 'inputs must be a JSON object' })
  end
end)

test('a second job is ordered when the first has ended', function()
  local looks, ordered = 0, nil
  local function deals()
    looks = looks + 1
    return { { id = 'Qm0', state = math.min(looks, 3) } } -- agreed, submitted, accepted
  end
  job(COMPLETED, solver({ error = 'no' }, deals), function()
    ordered = looks
  end)
  test.equal(ordered, 3)
end)

test('a deal to which nobody agrees is named, and nothing is ordered', function()
  local function deals()
    return { { id = 'Qm0', state = 0 } }
  end
  local run = job(COMPLETED, solver(nil, deals), function()
    error 'it was ordered'
  end)
  test.equal({ run.status, run.error.message },
    { 'failed', 'the deal Qm0 is stuck: it never reached the agreed state, and it is blocking its resource provider' })
end)

test('a job that has failed is a failure, although its program says that it is completed', function()
  test.equal(job(COMPLETED, solver { error = 'no such image' }).error.message, 'the job failed: no such image')
end)

test('of a result as much is kept as a run can hold', function()
  local run = test.run('../run_job.lua', {
    after = booted(coophive.chain()), params = { coophive = 'coophive' },
    calls = {
      ['service.start'] = { name = 'job', pid = 7, log = 'job.log' }, ['service.stop'] = {},
      ['service.logs'] = COMPLETED, ['http.get'] = solver { error = '' },
      ['process.run'] = function(call)
        return { stdout = table.concat(call.argv, ' ') }
      end,
    },
  })
  test.equal(run.outputs.stdout, 'head -c 10000 /tmp/coophive/data/downloaded-files/Qm1/stdout')
  test.equal(run.steps['build coophive'].state, 'ok')
end)

test('where the program does not run, its last words are said, without its settings', function()
  local said = 'error loading module: reference not found opts={Module:{Name:} Inputs:map[Message:it ended with 0]}'
  local run = job({ said, 'ended with 1' }, solver())
  test.equal(run.error.message, 'the job did not run: error loading module: reference not found')
  test.equal(run.error.hint,
    'check the module name. For example, cowsay:v0.0.1 refers to the tag v0.0.1 of '
      .. 'github.com/coophive/coophive-module-cowsay')
end)

test('a program that ends without a result is not waited for', function()
  test.equal(job({ 'Usage: coophive run', 'ended with 0' }, solver()).error.message,
    'the job did not run: Usage: coophive run')
end)

test('a job that the solver has forgotten is a failure, and is not waited for', function()
  local run = job({ 'Deal agreed. Running job...', 'Reconnecting in 2 seconds...' }, function(call)
    local is_old = call.url:find 'job_offers' or call.url:find '/deals$'
    return { status = 200, value = is_old and {} or { { id = 'offer' } } }
  end)
  test.equal({ run.status, run.error.message },
    { 'cancelled', 'the solver restarted and lost the job, which will never finish' })
end)

test('a solver that is not registered with the contracts needs services', function()
  local run = job({ 'no solver found for address: 0x3C44', 'ended with 1' }, solver())
  assert(run.error.hint:find 'recipes/coophive/services', run.error.hint)
end)

test('a job whose client is stopped is not waited for', function()
  local run = job({ 'Deal agreed. Running job...' }, solver())
  test.equal({ run.status, run.error.message },
    { 'cancelled', "the job's client was stopped before it received the result" })
end)

test('a resume does not pay contracts that were replaced in the meantime', function()
  local chain = coophive.chain()
  local boot = booted(chain)
  coophive.ask_deposit(chain)
  local run = test.run('../run_job.lua', {
    after = boot, params = ON_CHAIN, calls = { ['http.get'] = { status = 502 } },
  })
  test.run('../boot.lua', { after = run, params = { coophive = 'coophive', node = 'running', redeploy = true } })
  run = run:resume { calls = { chain, ['http.get'] = solver() } }
  test.equal({ run.status, run.exit, coophive.sent(chain, coophive.JOB_CREATOR) or 0 }, { 'cancelled', 12, 0 })
end)
