-- Jobs of a cluster in each of their shapes, and a new one from a template.
local fs = require 'fs'
local test = require 'test'

local web = 'job "web" {\n}\n'

local function read_template()
  return fs.read(recipe_folder() .. '/../templates/service.nomad.hcl')
end

--- What `jobs` is tested with: a repository with a job file, one of cue and one of nix.
local function world(params)
  params.folder, params.nomad = 'ops', 'http://nomad.test:4646'
  local asked = {}
  return {
    params = params, answers = { approve = true },
    files = { ['ops/jobs/web.nomad.hcl'] = web, ['ops/cue.mod/module.cue'] = '', ['ops/flake.nix'] = '' },
    calls = {
      ['process.run'] = function(call)
        local rendered = { staging = { play = { Job = { ID = 'play' } } } }
        assert(call.argv[1] == 'cue' or call.argv[1] == 'docker', 'unknown command ' .. call.argv[1])
        return call.argv[1] == 'cue' and { value = rendered } or {}
      end,
      ['nix.eval'] = function(call)
        return call.attribute == 'nomadJobs' and { 'api' } or { ['web:2'] = 'docker.test/dev/web:2' }
      end,
      ['nix.build'] = function(call)
        return '/store/' .. call.attribute
      end,
      ['nomad.plan'] = function(call)
        asked[#asked + 1] = call
        return { index = 7, changed = true, text = '+ job' }
      end,
      ['nomad.run_job'] = function(call)
        return { version = 3, status = 'healthy', id = call.file or call.job.Job.ID }
      end,
    },
  }, asked
end

local function last(run, name)
  local found
  for _, call in ipairs(run.calls) do
    found = call.name == name and call.options or found
  end
  return found
end

test('without a name it says which jobs there are', function()
  test.equal(test.run('../jobs.lua', (world {})).outputs, { jobs = { 'api', 'staging/play', 'web' } })
end)

test('the jobs of cue may be larger than the result of a step', function()
  local options = world { job = 'staging/play' }
  options.calls['process.run'] = function()
    return { value = { staging = { play = { Job = { ID = 'play' } }, large = { Job = { ID = ('x'):rep(2 ^ 20) } } } } }
  end
  test.equal(test.run('../jobs.lua', options).error, nil)
end)

test('of two jobs with one name none is taken for the other', function()
  local options = world {}
  options.files['ops/jobs/staging/shop.hcl'], options.files['ops/jobs/production/shop.nomad'] = web, web
  test.equal(test.run('../jobs.lua', options).outputs.jobs,
    { 'api', 'production/shop', 'staging/play', 'staging/shop', 'web' })
end)

test('a job runs as it was approved, whatever it is written in, through crashes', function()
  local run = test.run('../jobs.lua', (world { job = 'web' }))
  test.equal(run.outputs, { version = 3, status = 'healthy' })
  test.equal(last(run, 'nomad.run_job').check_index, 7)
  run = test.run('../jobs.lua', (world { job = 'staging/play' }))
  test.equal(last(run, 'nomad.run_job').job, { Job = { ID = 'play' } })
  run = test.run('../jobs.lua', (world { job = 'api' }))
  test.equal(last(run, 'nomad.run_job').file, '/store/nomadJobs.api.json')
  test.equal(last(run, 'process.run').argv, { 'docker', 'push', 'docker.test/dev/web:2' })
end)

test('a new job is written from a template, and one that is there is not', function()
  local values = { region = 'eu-central-1', port = 80, host = 'shop.test', image = 'shop:1' }
  local template = 'templates/service.nomad.hcl'
  local options = world { job = 'shop', template = template, values = values }
  options.files[template] = read_template()
  local run = test.run('../jobs.lua', options)
  test.equal(run.status, 'ok')
  local text = fs.read(run.folder .. '/ops/jobs/shop.nomad.hcl')
  assert(text:find('^# [^\n]*\njob "shop" {') and text:find('Host(`shop.test`)', 1, true), text)
  test.equal(test.run('../jobs.lua', { after = run, params = options.params, answers = options.answers }).status, 'ok')
  options = world { job = 'web', template = template, values = values }
  options.files[template] = read_template()
  run = test.run('../jobs.lua', options)
  test.equal(run.error.hint,
    ('edit %s/ops/jobs/web.nomad.hcl, then run the recipe without the template and values parameters')
      :format(run.folder))
  test.equal(fs.read(run.folder .. '/ops/jobs/web.nomad.hcl'), web)
end)

test('a name that leads out of the folder of jobs makes none', function()
  local options = world { job = '../shop', template = 'templates/service.nomad.hcl' }
  options.files[options.params.template] = read_template()
  local run = test.run('../jobs.lua', options)
  test.equal({ run.status, fs.exists(run.folder .. '/ops/shop.nomad.hcl') }, { 'cancelled', false })
end)

test('what has changed since it was approved is not run, here or on the cluster, and is asked about again', function()
  local options = world { job = 'web' }
  options.answers = {}
  local run = test.run('../jobs.lua', options)
  run = run:resume { answers = { approve = true }, files = { ['ops/jobs/web.nomad.hcl'] = web .. '# theirs\n' } }
  test.equal({ run.error.message, run.error.hint, last(run, 'nomad.run_job') }, {
    run.folder .. '/ops/jobs/web.nomad.hcl has changed since it was planned',
    'review the change; then runbook resume --rerun plan --rerun approve',
  })
  options = world { job = 'web' }
  options.calls['nomad.run_job'] = test.failure('RB3606', 'somebody else has changed job web')
  test.equal(test.run('../jobs.lua', options).error.hint, run.error.hint)
end)

test('the operator decides whether a completed batch job runs again', function()
  local options = world { job = 'web' }
  options.calls['nomad.run_job'] = function(call)
    return call.rerun == nil and test.failure('RB0308', 'job web has already completed') or { version = 4 }
  end
  local run = test.run('../jobs.lua', options)
  assert(run.error.hint:find('runbook resume -p rerun=true', 1, true), run.error.hint)
  run = run:resume { params = { rerun = true } }
  test.equal({ run.outputs.version, last(run, 'nomad.run_job').rerun }, { 4, true })
end)

test('a job that is not there is answered with those that are', function()
  test.equal(test.run('../jobs.lua', (world { job = 'wbe' })).error.hint,
    'available jobs: api, staging/play, web. To create a new job, add -p template=FILE')
end)

test('variables that are secrets reach nomad, and no journal', function()
  local options = world { job = 'web', variables = { image = 'web:2', token_ttl = '1h' } }
  options.params.secret_variables = '{"db": {"password": "battery-staple"}, "port": 5432}'
  options.calls['process.run'] = function(call)
    return call.argv[1] == 'cat' and { value = { db = { password = 'battery-staple' }, port = 5432 } } or { value = {} }
  end
  local run = test.run('../jobs.lua', options)
  local got = last(run, 'nomad.run_job').variables
  test.equal({ run.error, got.db.password:match '^%[secret ', got.port, got.image, got.token_ttl },
    { nil, '[secret ', 5432, 'web:2', '1h' })
end)

test('a secret has no place among the variables that the journal has as they are', function()
  for name, value in pairs {
    db_password = 'battery-staple', signing_key = 'battery-staple', db = { Token = 'battery-staple' },
    store = 'postgres://ada:staple@db/web',
  } do
    test.equal({ pcall(test.run, '../jobs.lua', (world { job = 'web', variables = { [name] = value } })) }, { false,
      ('the run did not begin: the value of %s in the variables parameter looks like a secret, '
        .. 'and would be readable in the journal')
        :format(name) })
  end
end)

--- Makes cue fail, except with the given PATH.
local function break_cue(options, working_path)
  local run_here = options.calls['process.run']
  options.calls['process.run'] = function(call)
    if call.argv[1] == 'cue' and not (working_path and (call.env or {}).PATH == working_path) then
      return { code = 1, stderr = 'import failed: cannot find package "example.com/ops/jobs"' }
    end
    return run_here(call)
  end
  options.calls['nix.shell'] = { PATH = '/dev-shell/bin' }
  return options
end

test('a failure of cue is no error if jobs are listed, or the job is in a file, in the flake or new', function()
  local listed = test.run('../jobs.lua', break_cue(world {}))
  test.equal(listed.outputs, { jobs = { 'api', 'web' } })
  assert(table.concat(listed.log, '\n'):find 'no job of cue is available, because cue failed: cue')
  local new = world {
    job = 'shop', template = 'templates/service.nomad.hcl',
    values = { region = 'eu-central-1', port = 80, host = 'shop.test', image = 'shop:1' },
  }
  new.files[new.params.template] = read_template()
  for _, options in ipairs { world { job = 'web' }, world { job = 'api' }, new } do
    test.equal(test.run('../jobs.lua', break_cue(options)).outputs, { version = 3, status = 'healthy' })
  end
end)

test('a failure of cue stops the run if the job is found nowhere else, and a resume tries again', function()
  local run = test.run('../jobs.lua', break_cue(world { job = 'staging/play' }))
  test.equal({ run.status, run.error.path }, { 'failed', 'list jobs' })
  assert(run.error.message:find 'has no job staging/play outside cue, and cue failed', run.error.message)
  assert(run.error.hint:find 'Other jobs: api, web%.', run.error.hint)
  test.equal(run:resume({ calls = world({}).calls }).status, 'ok')
end)

test('the cue of the dev shell is used if the one on PATH fails', function()
  local run = test.run('../jobs.lua', break_cue(world { job = 'staging/play' }, '/dev-shell/bin'))
  test.equal(last(run, 'nomad.run_job').job, { Job = { ID = 'play' } })
end)

test('an unavailable dev shell does not hide the failure of cue', function()
  local options = break_cue(world { job = 'staging/play' })
  options.calls['nix.shell'] = test.failure('RB0612', 'the flake has no dev shell')
  local run = test.run('../jobs.lua', options)
  assert(run.error.message:find 'cue failed: cue', run.error.message)
  assert(table.concat(run.log, '\n'):find 'the dev shell is unavailable.*the flake has no dev shell')
end)

test('the hint for a rejected job of cue or nix renders it again', function()
  for call, flags in pairs {
    ['nomad.plan'] = '--rerun render', ['nomad.run_job'] = '--rerun render --rerun plan --rerun approve',
  } do
    for job, is_rendered in pairs { ['staging/play'] = true, api = true, web = false } do
      local options = world { job = job }
      options.calls[call] = test.failure('RB0612', 'the job is invalid')
      local command = (test.run('../jobs.lua', options).error.hint or ''):match 'after an edit of the job, run: (.*)'
      test.equal({ job, command }, { job, is_rendered and 'runbook resume ' .. flags or nil })
    end
  end
end)
