-- An environment that goes: in which order, and what stays.
local plutus = require 'for_tests'
local test = require 'test'

--- What `remove_environment` is tested with: the environment pioneers, with a job that runs and a secret.
local function world(nomad_options)
  local github, vault = plutus.github { ['plutus-ops'] = plutus.ops() }, plutus.vault()
  local nomad = plutus.nomad(nomad_options)
  nomad['nomad.run'] { method = 'PUT', path = '/v1/namespace/pioneers' }
  nomad['nomad.run_job'] { job = { Job = { ID = 'play', Namespace = 'pioneers' } } }
  vault['vault.put'] { path = 'kv/nomad-cluster/pioneers/github', data = { ID = 'x' } }
  return {
    params = {
      environment = 'pioneers', ops = '../plutus-ops', nomad = 'http://nomad.test', vault = 'http://vault.test',
      github_token = 'correct horse token',
    },
    answers = {
      ['approve the push'] = true, ['what becomes of the secret pioneers github'] = { delete = true },
    },
    calls = { github, nomad, vault, plutus.cue(github) },
  }, github, nomad, vault
end

test('jobs are stopped, then the files change, then the namespace goes, through crashes', function()
  local options, github, nomad, vault = world()
  local run = test.run('../remove_environment.lua', options)
  test.equal(run.status, 'ok')
  local files, before = github.state().remotes['plutus-ops'].main, plutus.ops()
  test.equal(files['deploy.cue'], (before['deploy.cue']:gsub('\n\t"pioneers": .-// the last one\n', '')))
  test.equal(files['revisions/combined.cue'], (before['revisions/combined.cue']:gsub('[^\n]*pioneers[^\n]*\n', '')))
  test.equal(files['revisions/pioneers/marlowe.cue'], nil)
  test.equal({ nomad.state(), vault.state() },
    { { spaces = { default = true, staging = true }, running = { pioneers = {} } }, {} })
  local order = {}
  for _, call in ipairs(run.calls) do
    local pushes = call.name == 'git.run' and call.options.list[1] == 'push' and not call.options.reads
    order[#order + 1] = call.name == 'nomad.stop_job' and 'stop' or pushes and 'push'
      or call.options.method == 'DELETE' and 'delete' or nil
  end
  test.equal(order, { 'stop', 'push', 'delete' })
end)

test('jobs are stopped each time that a workflow starts them again, and the namespace is deleted', function()
  local options, _, nomad = world { restarts = { 'play', 'play', 'web' } }
  local run = test.run('../remove_environment.lua', options)
  test.equal({ run.status, nomad.state().spaces.pioneers }, { 'ok' })
  local stopped = 0
  for _, call in ipairs(run.calls) do
    stopped = stopped + (call.name == 'nomad.stop_job' and 1 or 0)
  end
  test.equal(stopped, 4)
end)

test('revisions that another environment uses stay', function()
  local options, github = world()
  local files = github.state().remotes['plutus-ops'].main
  files['deploy.cue'] = files['deploy.cue']:gsub('revisions%["production"%]', 'revisions["pioneers"]')
  test.equal(test.run('../remove_environment.lua', options).status, 'ok')
  local after = github.state().remotes['plutus-ops'].main
  test.equal(after['revisions/combined.cue'], files['revisions/combined.cue'])
  assert(after['revisions/pioneers/marlowe.cue'])
end)

test('a secret that jobs of other environments read, too, is not offered for deletion', function()
  local options, github, _, vault = world()
  vault['vault.put'] { path = 'kv/nomad-cluster/all/mail', data = { KEY = 'x' } }
  local cue = plutus.cue(github)
  local run_program = cue['process.run']
  cue['process.run'] = function(call)
    local answer = run_program(call)
    for _, jobs in pairs(answer.value or {}) do
      local templates = jobs.play.Job.TaskGroups[1].Tasks[1].Templates
      templates[2] = { EmbeddedTmpl = '{{with secret "kv/nomad-cluster/all/mail"}}{{.Data.data.KEY}}{{end}}' }
    end
    return answer
  end
  options.calls[4], options.answers['what becomes of the secret all mail'] = cue, { delete = true }
  test.equal(test.run('../remove_environment.lua', options).status, 'ok')
  test.equal(vault.state(), { ['kv/nomad-cluster/all/mail'] = { KEY = 'x' } })
end)

test('what nomad takes for other namespaces is no environment', function()
  for _, name in ipairs { '', '*', 'default' } do
    local options, _, nomad = world()
    options.params.environment = name
    nomad['nomad.run_job'] { job = { Job = { ID = 'proxy', Namespace = name } } }
    local run = test.run('../remove_environment.lua', options)
    test.equal({ run.status, run.error and run.error.message },
      { 'cancelled', ('"%s" is not an environment'):format(name) })
  end
end)

test('a mistyped name removes nothing, and the run lists the environments', function()
  local options, _, nomad = world()
  options.params.environment = 'pioners'
  local run = test.run('../remove_environment.lua', options)
  local note = 'deploy.cue has no environment pioners; available: production, staging, pioneers'
  test.equal({ run.exit, run.outputs, run.log }, { 0, { note = note }, { note } })
  test.equal(nomad.state().running, { pioneers = { play = true } })
end)

test('a namespace that core-1 should delete is checked', function()
  local permissions = {}
  local options, _, nomad = world(permissions)
  permissions.denied, options.answers['deploy core-1 manually'] = true, true
  local run = test.run('../remove_environment.lua', options)
  test.equal({ run.status, run.error.path }, { 'failed', 'wait for the namespace to be deleted' })
  nomad.state().spaces.pioneers = nil
  test.equal(run:resume().status, 'ok')
end)

test('no job is stopped if the branch cannot be pushed', function()
  local options, github, nomad = world()
  local git = github['git.run']
  github['git.run'] = function(call)
    return call.list[1] == 'push' and test.failure('RB0612', 'Permission denied') or git(call)
  end
  local run = test.run('../remove_environment.lua', options)
  test.equal({ run.status, nomad.state().running }, { 'failed', { pioneers = { play = true } } })
end)

test('no job is stopped if the checkout is invalid without the environment', function()
  local options, _, nomad = world()
  local cue = options.calls[4]
  local run_program = cue['process.run']
  cue['process.run'] = function(call)
    local answer = run_program(call)
    if call.argv[2] == 'vet' and not answer.value.pioneers then
      return { code = 1, stderr = 'undefined field: pioneers' }
    end
    return answer
  end
  local run = test.run('../remove_environment.lua', options)
  test.equal({ run.status, nomad.state().running }, { 'cancelled', { pioneers = { play = true } } })
end)

test("secrets that stay are reported: without Vault's address, and after an earlier run's merge", function()
  local options, _, _, vault = world()
  local function expect(command)
    local run = test.run('../remove_environment.lua', options)
    test.equal({ run.status, table.concat(run.log, '\n'):match 'run: (vault [^\n]*)' }, { 'ok', command })
  end
  local path = 'kv/nomad-cluster/pioneers/github'
  options.params.vault = nil
  expect('vault kv delete ' .. path)
  expect 'vault kv list kv/nomad-cluster/pioneers/'
  options.params.vault = 'http://vault.test'
  expect('vault kv delete ' .. path)
  assert(vault.state()[path])
end)
