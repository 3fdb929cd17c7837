-- The programs: in their order, found again by the next run, started anew on another chain.
local eth = require 'eth'
local test = require 'test'
local coophive = require 'for_tests'

--- Mocks the programs, their files, logs and APIs.
--- @param hashes? table<string, string> the output of sha256sum, by program
--- @param errors? table<string, string> the time of the last listener error, by log file
local function supervisor(hashes, errors)
  local fake = coophive.supervisor()
  fake['process.run'] = function(call)
    assert(call.argv[1] ~= 'runbook', 'runbook may not be on PATH')
    if call.argv[1] == 'bash' and call.argv[3]:find 'error starting listeners' then
      return { text = (errors or {})[call.argv[4]] or '' }
    elseif call.argv[4] == 'mediator.log' then
      return { text = '0\nReconnecting in 2 seconds...' }
    elseif call.argv[4] == 'solver.log' then
      return { text = '0\n\27[90m10:00\27[0m INF > SOL add resource offer="{ID: CreatedAt:17}"' }
    elseif call.argv[3]:find '^stat ' then
      return { text = '0' }
    elseif call.argv[3]:find '^sha256sum ' then
      return { stdout = (hashes or {})[call.argv[4]] or '' }
    end
    return coophive.build_command(call)
  end
  fake['http.get'] = function(call)
    local runs = fake.state().runs
    if not runs[call.url:find ':8080/' and 'solver' or 'bacalhau'] then
      return test.failure('RB0701', 'connection refused')
    end
    local provider = runs['resource-provider']
    return { value = { provider and { job_offer = { spec = { gpu = tonumber(provider.OFFER_GPU) } } } } }
  end
  return fake
end

--- Mocks a Docker that is running.
local function working()
  return { ['docker.command'] = { text = ' 172.17.0.0/16' } }
end

--- Boots a chain. Its job price is set only when `programs` starts the job creator.
local function booted(chain, programs)
  local run = test.run('../boot.lua', coophive.boot(chain))
  test.equal(run.status, 'ok')
  local start = programs['service.start']
  programs['service.start'] = function(call)
    if call.name == 'job-creator' then
      coophive.ask_deposit(chain)
    end
    return start(call)
  end
  return run
end

test('all programs are started in their order and stopped, through crashes', function()
  local programs, params = supervisor(), { coophive = 'coophive' }
  local calls = working()
  calls[1] = programs
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), calls[1]), params = params, calls = calls,
  })
  test.equal(run.status, 'ok')
  local order = { 'solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider' }
  test.equal(programs.state().order, order)
  local solver = programs.state().runs.solver
  test.equal({ solver.SERVER_URL, solver.WEB3_RPC_URL }, { 'http://172.17.0.1:8080', 'ws://127.0.0.1:8545' })
  params.coophive = 'coophive/' -- as a shell completes it
  test.equal(test.run('../services.lua', { after = run, params = params }).status, 'ok')
  test.equal(programs.state().order, order)
  params.restart = 'solver'
  test.equal(test.run('../services.lua', { after = run, params = params }).status, 'ok')
  order[6], order[7] = 'solver', 'resource-provider'
  test.equal(programs.state().order, order)
  local shown = test.run('../status.lua', { after = run }).outputs.programs
  test.equal(shown:match 'solver +(running.-)\nmediator', 'running  solver.log\n   10:00 INF > SOL add resource offer')
  test.equal(shown:match 'mediator.log\n +(.-)\n', 'reconnected to the solver after losing the connection')
  test.equal(test.run('../stop.lua', { after = run }).status, 'ok')
  test.equal(programs.state().runs, {})
end)

test('a program that was built anew is started anew', function()
  local hashes, params, calls = {}, { coophive = 'coophive' }, working()
  calls[1] = supervisor(hashes)
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), calls[1]), params = params, calls = calls,
  })
  hashes.bacalhau = 'ab12  /bin/bacalhau'
  test.equal(test.run('../services.lua', { after = run, params = params }).status, 'ok')
  local order = calls[1].state().order
  test.equal({ #order, order[6] }, { 6, 'bacalhau' })
  params.offer_gpu = true -- the solver has to forget the old offer
  test.equal(test.run('../services.lua', { after = run, params = params }).status, 'ok')
  order = calls[1].state().order
  test.equal({ #order, order[7], order[8] }, { 8, 'solver', 'resource-provider' })
end)

test('a program that does not end gets no second one beside it', function()
  local programs, params, calls = supervisor(), { coophive = 'coophive' }, working()
  calls[1] = programs
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), calls[1]), params = params, calls = calls,
  })
  local order = #programs.state().order
  programs['service.stop'] = function()
    return { stopped = false }
  end
  params.restart = 'mediator'
  local again = test.run('../services.lua', { after = run, params = params })
  test.equal({ again.error.message, #programs.state().order }, { 'mediator did not stop', order })
  programs['service.status'] = function()
    return { running = false, supervised = true } -- between two restarts
  end
  test.equal(again:resume().error.message, 'mediator did not stop')
end)

test('edited Go sources are built, and only the programs that use them are restarted', function()
  local hashes, params, calls = {}, { coophive = 'coophive' }, working()
  local programs = supervisor(hashes)
  calls[1] = programs
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), calls[1]), params = params, calls = calls,
  })
  local command = programs['process.run']
  programs['process.run'] = function(call)
    if call.argv[1] == 'go' then
      hashes[call.cwd .. '/bin/coophive'] = 'cd34  bin/coophive'
    end
    return command(call)
  end
  test.equal(test.run('../services.lua', { after = run, params = params }).status, 'ok')
  test.equal({ unpack(programs.state().order, 6) }, { 'solver', 'mediator', 'job-creator', 'resource-provider' })
end)

test('redeploy deploys the contracts and restarts the programs on them, through crashes', function()
  local chain, programs, calls = coophive.chain(), supervisor(), working()
  calls[1] = programs
  local boot = booted(chain, programs)
  local run = test.run('../services.lua', { after = boot, params = { coophive = 'coophive' }, calls = calls })
  local nonce = coophive.sent(chain)
  local again = test.run('../services.lua', {
    after = run, params = { coophive = 'coophive', redeploy = true }, files = coophive.edited 'ExampleClient',
  })
  test.equal(again.status, 'ok')
  local controller = eth.create_address { from = coophive.ADMIN, nonce = nonce + 15 }
  for _, name in ipairs { 'solver', 'mediator', 'job-creator', 'resource-provider' } do
    test.equal(programs.state().runs[name].WEB3_CONTROLLER_ADDRESS, controller)
  end
end)

test('without contracts it says what to type', function()
  local run = test.run('../services.lua', {
    files = coophive.boot(coophive.chain()).files, params = { coophive = 'coophive' },
  })
  test.equal({ run.exit, run.error.message, run.error.hint },
    { 12, 'no contracts are deployed yet', 'runbook run recipes/coophive/boot, then run this recipe again' })
end)

test('programs that have lost the chain are reported and restarted, and no job is paid for', function()
  local chain, errors, params, calls = coophive.chain(), {}, { coophive = 'coophive' }, working()
  local programs = supervisor(nil, errors)
  local start = programs['service.start']
  programs['service.start'] = function(call)
    errors[call.name .. '.log'] = nil
    return start(call)
  end
  calls[1] = programs
  local run = test.run('../services.lua', { after = booted(chain, programs), params = params, calls = calls })
  errors['job-creator.log'] = '2026-01-01T10:05:00Z'
  errors['mediator.log'] = '2026-01-01T09:59:59Z' -- before its supervisor restarted it
  local shown = test.run('../status.lua', { after = run }).outputs.programs
  test.equal({ shown:match 'job%-creator +(%a+)', shown:match 'mediator +(%a+)' }, { 'disconnected', 'running' })
  local job = test.run('../run_job.lua', { after = run, params = { coophive = 'coophive', on_chain = true } })
  test.equal({ job.error.message, coophive.sent(chain, coophive.JOB_CREATOR) or 0 },
    { 'job-creator lost its connection to the chain, and does not reconnect', 0 })
  test.equal(test.run('../services.lua', { after = job, params = params }).status, 'ok')
  test.equal({ unpack(programs.state().order, 6) }, { 'job-creator' })
end)

test('a program that loses the chain after its start fails the run', function()
  local calls = working()
  calls[1] = supervisor(nil, { ['solver.log'] = '2026-01-01T10:00:00Z' })
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), calls[1]), params = { coophive = 'coophive' }, calls = calls,
  })
  test.equal({ run.status, run.error.path }, { 'cancelled', 'check service health' })
end)

test('a bacalhau that started without Docker is restarted', function()
  local programs, params, calls = supervisor(), { coophive = 'coophive' }, working()
  local found_docker
  local start = programs['service.start']
  programs['service.start'] = function(call)
    found_docker = found_docker or call.name == 'bacalhau'
    return start(call)
  end
  calls[1] = programs
  calls['http.get'] = function(call)
    if call.url:find '/node_info$' then
      return { status = 200, body = coophive.node_info(found_docker) }
    end
    return programs['http.get'](call)
  end
  local run = test.run('../services.lua', {
    after = booted(coophive.chain(), programs), params = params, calls = calls,
  })
  found_docker = false -- its supervisor restarted it while Docker was down
  run = test.run('../run_job.lua', { after = run, params = params })
  test.equal(run.error.message, 'bacalhau could not reach Docker when it started, and does not try again')
  run = test.run('../services.lua', { after = run, params = params })
  test.equal({ run.status, unpack(programs.state().order, 6) }, { 'ok', 'bacalhau' })
end)

--- Returns the options of `services` on a booted chain, and the fake programs.
local function on_booted_chain()
  local programs, calls = supervisor(), working()
  calls[1] = programs
  return { after = booted(coophive.chain(), programs), params = { coophive = 'coophive' }, calls = calls }, programs
end

test('nothing is started without Docker', function()
  local options, programs = on_booted_chain()
  options.calls['docker.command'] = test.failure('RB0612', 'the Docker daemon is not reachable')
  local run = test.run('../services.lua', options)
  test.equal({ run.status, programs.state().order }, { 'failed', {} })
end)

test('an offer that contradicts offer_gpu fails the run', function()
  local options = on_booted_chain()
  options.after = test.run('../services.lua', options)
  options.calls = { ['http.get'] = { value = { { job_offer = { spec = { gpu = 1 } } } } } }
  test.equal(test.run('../services.lua', options).error.message, 'the solver still has an earlier offer with a GPU')
end)

test('a program that is removed between two sessions is reported', function()
  local options, programs = on_booted_chain()
  local respond = programs['http.get']
  programs['http.get'] = function(call)
    return call.url:find 'resource_offers' and { value = {} } or respond(call)
  end
  local run = test.run('../services.lua', options)
  programs['http.get'], programs.state().runs.mediator = respond, nil
  test.equal(run:resume().error.message, 'mediator has exited')
end)
