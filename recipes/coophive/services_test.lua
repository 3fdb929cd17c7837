-- The programs: in their order, found again by the next run, started anew on another chain.
local test = require 'test'
local coophive = require 'for_tests'

--- Plays the programs, and the command by which runs find those of others.
--- @param hashes? table<string, string> of the programs' files
local function supervisor(hashes)
  local runs, order = {}, {}
  local function command(call)
    if call.argv[4] == 'mediator.log' then
      return { text = '0\nReconnecting in 2 seconds...' }
    elseif call.argv[4] == 'solver.log' then
      return { text = '0\n\27[90m10:00\27[0m INF > SOL add resource offer="{ID: CreatedAt:17}"' }
    elseif call.argv[1] ~= 'runbook' then
      return { stdout = (hashes or {})[call.argv[4]] or '' }
    elseif call.argv[3] == 'stop' then
      runs[call.argv[5]] = nil
      return {}
    end
    local lines = {}
    for name in pairs(runs) do
      lines[#lines + 1] = name .. '  running  pid 7'
    end
    return { stdout = table.concat(lines, '\n') }
  end
  return {
    ['service.start'] = function(call)
      runs[call.name] = call.env
      order[#order + 1] = call.name
      return { name = call.name, pid = 7, log = call.name .. '.log' }
    end,
    ['service.status'] = { running = true, pid = 7, since = 0 },
    ['service.logs'] = {},
    ['service.wait'] = 1,
    ['process.run'] = command,
    state = function()
      return { runs = runs, order = order }
    end,
  }
end

--- Solver and contract answer as they do when all programs work.
local function working()
  return {
    ['http.get'] = { status = 200, value = { { id = 'offer' } } },
    ['docker.command'] = { text = ' 172.17.0.0/16' },
  }
end

--- A booted chain on which the job creator has said what a job costs.
local function booted(chain)
  local run = test.run('boot.lua', coophive.boot(chain))
  test.equal(run.status, 'ok')
  coophive.ask_deposit(chain)
  return run
end

test('all programs are started in their order and stopped, through crashes', function()
  local programs, params = supervisor(), { coophive = 'coophive' }
  local calls = working()
  calls[1] = programs
  local run = test.run('services.lua', { after = booted(coophive.chain()), params = params, calls = calls })
  test.equal(run.status, 'ok')
  local order = { 'solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider' }
  test.equal(programs.state().order, order)
  local solver = programs.state().runs.solver
  test.equal({ solver.SERVER_URL, solver.WEB3_RPC_URL }, { 'http://172.17.0.1:8080', 'ws://127.0.0.1:8545' })
  params.coophive = 'coophive/' -- as a shell completes it
  test.equal(test.run('services.lua', { after = run, params = params }).status, 'ok')
  test.equal(programs.state().order, order)
  params.restart = 'solver'
  test.equal(test.run('services.lua', { after = run, params = params }).status, 'ok')
  order[#order + 1] = 'solver'
  test.equal(programs.state().order, order)
  local shown = test.run('status.lua', { after = run }).outputs.programs
  test.equal(shown:match 'solver +(running.-)\nmediator', 'running  solver.log\n   10:00 INF > SOL add resource offer')
  test.equal(shown:match 'mediator.log\n +(.-)\n', 'reconnected to the solver after losing the connection')
  test.equal(test.run('stop.lua', { after = run }).status, 'ok')
  test.equal(programs.state().runs, {})
end)

test('a program that was built anew is started anew', function()
  local hashes, params, calls = {}, { coophive = 'coophive' }, working()
  calls[1] = supervisor(hashes)
  local run = test.run('services.lua', { after = booted(coophive.chain()), params = params, calls = calls })
  hashes.bacalhau = 'ab12  /bin/bacalhau'
  test.equal(test.run('services.lua', { after = run, params = params }).status, 'ok')
  local order = calls[1].state().order
  test.equal({ #order, order[6] }, { 6, 'bacalhau' })
  params.offer_gpu = true -- the solver has to forget the old offer
  test.equal(test.run('services.lua', { after = run, params = params }).status, 'ok')
  order = calls[1].state().order
  test.equal({ #order, order[7], order[8] }, { 8, 'solver', 'resource-provider' })
end)

test('a program that does not end gets no second one beside it', function()
  local programs, params, calls = supervisor(), { coophive = 'coophive' }, working()
  calls[1] = programs
  local run = test.run('services.lua', { after = booted(coophive.chain()), params = params, calls = calls })
  local command, order = programs['process.run'], #programs.state().order
  programs['process.run'] = function(call)
    return call.argv[3] == 'stop' and { code = 1 } or command(call)
  end
  params.restart = 'mediator'
  local again = test.run('services.lua', { after = run, params = params })
  test.equal({ again.error.message, #programs.state().order }, { 'mediator did not stop', order })
end)

test('without contracts it says what to type', function()
  local run = test.run('services.lua', {
    files = coophive.boot(coophive.chain()).files, params = { coophive = 'coophive' },
    calls = { ['process.sh'] = test.real },
  })
  test.equal({ run.exit, run.error.message, run.error.hint },
    { 12, 'no contracts are deployed yet', 'runbook run recipes/coophive/boot, then run this recipe again' })
end)
