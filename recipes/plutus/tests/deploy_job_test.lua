-- Jobs of an environment: shown, approved and run; and all of them, for CI.
local fs = require 'fs'
local plutus = require 'for_tests'
local test = require 'test'

--- What both recipes are tested with, on a checkout as it is.
local function world(nomad_options)
  local files = {}
  for path, text in pairs(plutus.ops()) do
    files['ops/' .. path] = text
  end
  local nomad = plutus.nomad(nomad_options)
  return {
    files = files, params = { ops = 'ops', nomad = 'http://nomad.test:4646' }, answers = { approve = true },
    calls = { nomad, plutus.cue(), ['git.run'] = { text = '' } },
  }, nomad
end

local function deploy(nomad_options, params)
  local options, nomad = world(nomad_options)
  options.params.environment = 'staging'
  for name, value in pairs(params or {}) do
    options.params[name] = value
  end
  return test.run('../deploy_job.lua', options), nomad
end

test('a job is planned, approved and run, through crashes', function()
  local run, nomad = deploy()
  test.equal(run.outputs, { versions = { play = 1 } })
  test.equal(nomad.state().running, { staging = { play = true } })
end)

test('a change of somebody else is noticed, and the message says how to go on', function()
  local said = deploy({ changed = true }).error.message
  assert(said:find("review the other change; then runbook resume --rerun 'plan/play' --rerun approve", 1, true), said)
end)

test('cue is looked for in each session: the dev shell that has it may be gone from the store', function()
  local options = world()
  options.params.environment, options.answers = 'staging', {}
  local run = test.run('../deploy_job.lua', options):resume { answers = { approve = true } }
  local looks = 0
  for _, call in ipairs(run.calls) do
    local line = call.name == 'process.run' and table.concat(call.options.argv, ' ') or ''
    looks = looks + (line:find 'cue version' and 1 or 0)
  end
  test.equal({ run.status, looks }, { 'ok', 2 })
end)

test('an environment or a job that is not there is answered with those that are', function()
  test.equal(deploy(nil, { environment = 'stage' }).error.hint, 'available: pioneers, production, staging')
  local run = deploy(nil, { job = 'plya' })
  test.equal({ run.status, run.error.message }, { 'cancelled', 'there is no job plya' })
end)

test('one job that fails keeps no other from its deployment, and the run says which', function()
  local options, nomad = world { fails = 'production' }
  local run = test.run('../redeploy_changed.lua', options)
  test.equal(run.status, 'cancelled') -- the next commit begins anew
  assert(run.error.message:find('play of production', 1, true), run.error.message)
  test.equal(nomad.state().running, { staging = { play = true }, pioneers = { play = true } })
  options = world { fails = 'production' }
  options.calls['git.run'] = { text = 'flake.nix', code = 0 }
  options.calls['nix.eval'] = test.failure('RB0612', 'nix eval: no such attribute')
  run = test.run('../redeploy_changed.lua', options)
  test.equal(run.outputs.for_a_person, 'nix eval: no such attribute')
  assert(run.error.message:find('play of production', 1, true), run.error.message)
end)

test('every failed job is listed, also if there are more than ten', function()
  local options, nomad = world()
  for index = 1, 13 do
    options.files['ops/deploy.cue'] = options.files['ops/deploy.cue'] .. ('#namespaces: {e%d: {}}\n'):format(index)
  end
  nomad['nomad.run_job'] = test.failure('RB3608', 'job play is not running')
  local message = test.run('../redeploy_changed.lua', options).error.message
  test.equal(message:match '[^\n]+', '16 of the jobs failed:')
  test.equal(select(2, message:gsub('\n  deploy/play of %w+: RB3608 job play is not running', '')), 16)
end)

test('the hint for an invalid job does not suggest a resume, which would submit the same job', function()
  local options, nomad = world()
  options.params.environment = 'staging'
  nomad['nomad.plan'] = test.failure('RB3605', 'the job is invalid')
  test.equal(test.run('../deploy_job.lua', options).error.hint:gsub('cancel %x+%-[%l-]+', 'cancel ID'),
    'fix the job in plutus-ops; then cancel this run with `runbook cancel ID`, and start a new run')
end)

test('the hint of the nomad module stays if the type of a job has changed', function()
  local options, nomad = world()
  options.params.environment = 'staging'
  nomad['nomad.plan'] = test.failure('RB3605', 'the type cannot be changed',
    { hint = 'remove the job', detail = { said = 'cannot update job from type "service" to "batch"' } })
  test.equal(test.run('../deploy_job.lua', options).error.hint, 'remove the job')
end)

--- Runs deploy_job with a current cue on PATH. `complaint` is its error from `cue vet`, and `shell` is the dev shell.
local function with_current_cue(complaint, shell)
  local options = world()
  local cue = plutus.cue()['process.run']
  options.params.environment = 'staging'
  options.calls['nix.shell'] = shell or test.failure('RB0611', 'nix is not installed')
  options.calls['process.run'] = function(call)
    if call.argv[1] == 'sh' then
      return { stdout = 'cue version v0.16.1\n\ndep example.com/library v0.4.2\n' }
    elseif complaint and not (call.env or {}).PATH then
      return { code = 1, stderr = complaint }
    end
    return cue(call)
  end
  return test.run('../deploy_job.lua', options)
end

test('a current cue is used if it accepts the checkout, and the dev shell if it does not', function()
  local old_module = "no language version declared in module.cue; run 'cue mod fix'"
  test.equal(with_current_cue().status, 'ok')
  test.equal(with_current_cue(old_module, { PATH = '/shell/bin' }).status, 'ok')
  local run = with_current_cue(old_module)
  test.equal({ run.exit, run.error.message:match '%((.*)%)' }, { 40, old_module })
  test.equal(run:cancel().status, 'cancelled')
  run = with_current_cue 'conflicting values'
  test.equal({ run.error.path, run.error.message }, { 'render', 'cue vet: conflicting values' })
end)

test('jobs that the checkout does not define are reported, and keep running', function()
  local options, nomad = world()
  local running = nomad.state().running
  running.staging, running.removed, running.default = { old = true }, { play = true }, { proxy = true }
  local function reported(recipe)
    local run, found = test.run(recipe, options), {}
    test.equal({ run.status, running.staging.old }, { 'ok', true })
    for _, line in ipairs(run.log) do
      found[#found + 1] = line:match 'nomad job stop %-namespace=(.*)' or line:match 'cannot check'
    end
    return found
  end
  test.equal(reported '../redeploy_changed.lua', { 'removed play', 'staging old' })
  options.params.environment = 'staging'
  test.equal(reported '../deploy_job.lua', { 'staging old' })
  nomad['nomad.run'] = test.failure('RB3603', 'permission denied')
  test.equal(reported '../deploy_job.lua', { 'cannot check' })
end)

test('a job that is corrected before the approval fails the run, and other edits do not', function()
  for _, case in ipairs {
    { port = '1787', status = 'failed' },
    { port = '1820', status = 'ok' }, -- of another environment
  } do
    local options, nomad = world()
    options.params.environment, options.answers = 'staging', {}
    local run, original = test.run('../deploy_job.lua', options), options.files['ops/deploy.cue']
    assert(original:find(case.port))
    fs.write(run.folder .. '/ops/deploy.cue', (original:gsub(case.port, '1999')))
    run = run:resume { answers = { approve = true } }
    test.equal({ run.status, nomad.state().running.staging ~= nil }, { case.status, case.status == 'ok' })
    if run.status == 'failed' then
      assert(run.error.message:find 'the jobs in the checkout have changed', run.error.message)
      fs.write(run.folder .. '/ops/deploy.cue', original)
      test.equal(run:resume().status, 'ok')
    end
  end
end)

test('cue has a time limit, although it runs outside a step', function()
  local limits = {}
  for _, call in ipairs(deploy().calls) do
    if call.name == 'process.run' and call.options.argv[1] == 'cue' then
      limits[call.options.argv[2]] = call.options.timeout ~= nil
    end
  end
  test.equal(limits, { vet = true, export = true })
end)
