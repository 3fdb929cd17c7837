-- A new environment: its edits, what must be there before the merge, and what goes wrong.
local plutus = require 'for_tests'
local secrets = require 'secrets'
local test = require 'test'

--- What `adhoc_environment` is tested with, and the repositories behind it.
local function world(options, repositories)
  options = options or {}
  local github = plutus.github(repositories or { ['plutus-ops'] = plutus.ops() }, options.github)
  local nomad, vault = plutus.nomad(options.nomad), plutus.vault()
  return {
    params = {
      environment = 'erin-test', ops = '../plutus-ops', nomad = 'http://nomad.test', vault = 'http://vault.test',
      github_token = 'correct horse token', description = 'Erin\'s "own" ${place}',
    },
    answers = {
      ['approve the push'] = true,
      ['make the secret erin-test github'] = { ID = 'client id of erin', KEY = 'correct horse battery' },
    },
    calls = { github, nomad, vault, plutus.cue(github, options.errors), ['http.get'] = { status = 200 } },
  }, github, nomad, vault
end

local function main(github)
  return github.state().remotes['plutus-ops'].main
end

test('a new environment is merged and deployed, through crashes', function()
  local options, github, nomad, vault = world()
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.outputs, { play = 'https://play-erin-test.test' })
  local files = main(github)
  assert(files['deploy.cue']:find([[
	"pioneers": {
		vars: #revs: revisions["pioneers"]
		jobs: #jobs & {#namespace: "pioneers"}
	} // the last one

	"erin-test": {
		vars: {
			#revs: revisions["erinTest"]
			#says: "}, \(nobody["{"])"
		}
		jobs: #jobs & {
			#namespace: "erin-test"
			#portBase: 1831
		}
	}
}
]], 1, true), files['deploy.cue'])
  assert(files['revisions/combined.cue']:find([[
	"github.com/example/plutus-ops/pkg/revisions/pioneers:pioneers"
	"github.com/example/plutus-ops/pkg/revisions/erinTest:erinTest"
)

"production": production
"staging": staging
"pioneers": pioneers
"erinTest": erinTest
]], 1, true), files['revisions/combined.cue'])
  assert(files['clusters/plutus/playground/default.nix']:find([[
    pioneers.description = "Pioneers";

    erin-test.description = "Erin's \"own\" \${place}";
  };
]], 1, true), files['clusters/plutus/playground/default.nix'])
  test.equal(files['revisions/erinTest/marlowe.cue'],
    ('package erinTest\n\nmarlowe: "%s"\n'):format(plutus.commit 'stagingmarlowe'))
  test.equal(nomad.state().running, { ['erin-test'] = { play = true } })
  test.equal(nomad.state().spaces['erin-test'], true)
  test.equal(vault.state()['kv/nomad-cluster/erin-test/github'].ID ~= nil, true)
end)

test('a checkout may be typed with a slash behind it, as shells complete it', function()
  local options, github = world()
  options.params.ops = '../plutus-ops/'
  test.equal(test.run('../adhoc_environment.lua', options).status, 'ok')
  assert(main(github)['revisions/erinTest/marlowe.cue'])
end)

test('typed again it changes nothing, and a second environment gets the next ports', function()
  local options, github = world()
  local run = test.run('../adhoc_environment.lua', options)
  local before = main(github)
  local again = test.run('../adhoc_environment.lua', { after = run, params = options.params })
  test.equal({ again.status, again.steps['push the branch'] }, { 'ok' })
  test.equal(main(github), before)
  options.params.environment = 'ada'
  options.answers['make the secret ada github'] = { ID = 'client id of ada', KEY = 'correct horse battery' }
  test.run('../adhoc_environment.lua', { after = run, params = options.params, answers = options.answers })
  assert(main(github)['deploy.cue']:find('#namespace: "ada"\n\t\t\t#portBase: 1842\n', 1, true))
end)

test('a name whose folder belongs to another environment is refused, and the revisions of that one stay', function()
  local options, github = world()
  local files = main(github)
  files['deploy.cue'] = files['deploy.cue']:gsub('pioneers', 'erin2')
  files['revisions/erin2/marlowe.cue'] = files['revisions/pioneers/marlowe.cue']
  options.params.environment, options.params.revisions = 'erin-2', { marlowe = 'feature/erin' }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal({ run.status, run.error.message },
    { 'cancelled', 'deploy.cue:29: erin2 already uses the directory revisions/erin2: "erin2": {' })
end)

test('a merged branch that stays is not taken up again, whatever GitHub made of its commits', function()
  local options, github = world { github = { keeps = true } }
  local run = test.run('../adhoc_environment.lua', options)
  local path = 'revisions/erinTest/marlowe.cue'
  local pushed = ('package erinTest\n\nmarlowe: "%s"\n'):format(plutus.commit 'a later push')
  main(github)[path] = pushed
  local again = test.run('../adhoc_environment.lua', { after = run, params = options.params })
  test.equal({ again.status, main(github)[path] }, { 'ok', pushed })
end)

test('other revisions of an environment that is there are deployed once they are merged', function()
  local options, github = world()
  local run = test.run('../adhoc_environment.lua', options)
  options.params.revisions = { marlowe = 'feature/erin' }
  run = test.run('../adhoc_environment.lua', { after = run, params = options.params, answers = options.answers })
  test.equal({ run.status, main(github)['revisions/erinTest/marlowe.cue'] },
    { 'ok', ('package erinTest\n\nmarlowe: "%s"\n'):format(plutus.commit 'feature/erin') })
end)

test('a job that somebody has deployed since is not taken back, unless it is the same', function()
  local told = { fails = 'erin-test' }
  local options = world { nomad = told }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.status, 'failed')
  told.fails, told.changed = nil, true
  run = run:resume()
  test.equal(run.steps['deploy/play'].error.hint:gsub('cancel %x+%-[%l-]+', 'cancel ID'),
    'review the other change; then cancel this run with `runbook cancel ID`, and start a new run, which will '
      .. 'include the later merges')
  local other, _, nomad
  other, _, nomad = world {
    nomad = { changed = true },
    github = {
      merged = function()
        nomad.state().running['erin-test'] = { play = true } -- by the workflow that the merge begins
      end,
    },
  }
  test.equal(test.run('../adhoc_environment.lua', other).status, 'ok')
end)

test('a namespace that core-1 has deleted before the merge is made again', function()
  local options, _, nomad
  options, _, nomad = world {
    github = {
      merged = function()
        nomad.state().spaces['erin-test'] = nil
      end,
    },
  }
  test.equal({ test.run('../adhoc_environment.lua', options).status, nomad.state().spaces['erin-test'] },
    { 'ok', true })
end)

test('ports that were taken twice are corrected in what was merged, and the run goes on', function()
  local options, github = world {
    github = {
      merged = function(files)
        files['deploy.cue'] = files['deploy.cue']:gsub('1831', '1820')
      end,
    },
  }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.message, 'port 1820 of play is already used by play of production: see #portBase in deploy.cue')
  main(github)['deploy.cue'] = main(github)['deploy.cue']:gsub('(erin%-test"\n[^\n]*)1820', '%11831')
  test.equal(run:resume().status, 'ok')
end)

test('only values that vault lacks are asked for, and all others stay', function()
  local options, _, _, vault = world()
  local path = 'kv/nomad-cluster/erin-test/github'
  vault['vault.put'] { path = path, data = { KEY = 'correct horse battery', theirs = 'of another job' } }
  options.answers['make the secret erin-test github'] = { ID = 'client id of erin' }
  test.equal(test.run('../adhoc_environment.lua', options).status, 'ok')
  test.equal({ vault.state()[path].theirs, vault.state()[path].ID ~= nil }, { 'of another job', true })
  local function job(field)
    local text = '{{with secret "kv/a"}}{{.Data.data.' .. field .. '}}{{end}}'
    return { Job = { TaskGroups = { { Tasks = { { Templates = { { EmbeddedTmpl = text } } } } } } } }
  end
  test.equal(secrets.of({ job 'ID', job 'KEY' })['kv/a'].fields, { ID = true, KEY = true })
end)

test('values that somebody else puts into vault at the same time stay', function()
  local options, _, _, vault = world()
  local get, path = vault['vault.get'], 'kv/nomad-cluster/erin-test/github'
  vault['vault.get'] = function(call)
    local found = get(call)
    if call.step:find '^put the secret' and not found then
      vault['vault.put'] { path = path, data = { ID = 'theirs' } }
    end
    return found
  end
  test.equal(test.run('../adhoc_environment.lua', options).status, 'ok')
  test.equal({ vault.state()[path].ID, vault.state()[path].KEY ~= nil }, { 'theirs', true })
end)

test('the secret and the namespace are there before the merge, which begins a deployment', function()
  local run = test.run('../adhoc_environment.lua', (world()))
  local order = {}
  for _, call in ipairs(run.calls) do
    order[#order + 1] = ({ ['vault.put'] = 'secret', ['nomad.run_job'] = 'job' })[call.name]
      or call.step == 'create the namespace' and call.options.method == 'PUT' and 'namespace'
      or call.step == 'open the pull request' and call.options.method == 'POST' and 'pull request' or nil
  end
  test.equal(order, { 'namespace', 'secret', 'pull request', 'job' })
end)

test('where the token may make no namespace, a person deploys core-1 after the merge', function()
  local options, github, nomad = world { nomad = { denied = true } }
  options.answers['deploy core-1 manually'] = false
  local run = test.run('../adhoc_environment.lua', options)
  test.equal({ run.error.code, run.error.path }, { 'RB1218', 'deploy core-1 manually' })
  test.equal(main(github)['revisions/erinTest/marlowe.cue'] ~= nil, true)
  test.equal(nomad.state().running, {})
end)

--- Has the recipe deploy core-1, which runs `system`.
local function with_core(options)
  local core = { system = '/store/old', status = 4 }
  options.params.core = 'root@core-1'
  options.calls['nix.build'] = '/store/new'
  options.calls['ssh.run'] = function(call)
    local words = call.list
    core.system = words[2] == 'switch' and '/store/new' or core.system
    if words[1] == 'readlink' then
      return { text = core.system }
    elseif words[2] == 'dry-activate' then
      return { stdout = 'would restart nomad.service', code = 4 }
    elseif words[2] == 'switch' then
      return { code = core.status }
    end
    test.equal(words[1], 'nix-env')
    return {}
  end
  return core
end

test('core-1 is deployed when somebody has seen what that restarts and deletes', function()
  local options, _, nomad = world()
  nomad['nomad.run'] { method = 'PUT', path = '/v1/namespace/nobody' }
  local core = with_core(options)
  local run = test.run('../adhoc_environment.lua', options)
  test.equal({ run.status, run.steps['deploy core-1'].state }, { 'waiting', 'waiting' })
  test.equal(run.steps['build core-1'].result.deletes, { 'nobody' })
  for _, call in ipairs(run.calls) do
    local line = call.name == 'process.run' and table.concat(call.options.argv, ' ') or ''
    assert(not line:find '^nix ' or line:find('nix-command flakes copy', 1, true), line)
  end
  run = run:resume { answers = { ['deploy core-1'] = true } }
  test.equal({ run.status, run.error.path, core.system }, { 'failed', 'switch core-1', '/store/new' })
  test.equal(run:resume().status, 'failed')
  core.status = 0
  test.equal(run:resume().status, 'ok')
end)

test('what somebody else has brought to core-1 before the answer is not taken back', function()
  local options = world()
  local core = with_core(options)
  local run = test.run('../adhoc_environment.lua', options)
  core.system = '/store/theirs'
  run = run:resume { answers = { ['deploy core-1'] = true } }
  test.equal({ run.error.message, core.system },
    { 'another user has deployed core-1 since your deployment was approved', '/store/theirs' })
end)

test('without a token for GitHub a person opens the pull request', function()
  local options = world()
  options.params.github_token = nil
  options.answers['approve the push'] = false
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.code, 'RB1218')
end)

test('without a token and with an old git nobody knows whether a branch is merged, and it is not taken up', function()
  local options, github = world()
  options.params.github_token = nil
  github.state().remotes['plutus-ops']['environment/erin-test'] = plutus.ops()
  local git = github['git.run']
  github['git.run'] = function(call)
    return call.list[1] == 'merge-tree' and { code = 129, text = '' } or git(call)
  end
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.message, 'this version of git cannot determine whether environment/erin-test is already merged')
  test.equal(run:resume({ params = { github_token = 'correct horse token' } }).status, 'ok')
end)

test('revisions that are not there, or not built, are noticed before anything is pushed', function()
  local options = world()
  options.params.revisions = { marlowe = 'nowhere' }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.message, 'example/marlowe-cardano has no commit nowhere')
  options = world { github = { unbuilt = true } }
  options.params.revisions = { marlowe = 'feature/erin' }
  options.answers['approve the push'] = nil
  run = test.run('../adhoc_environment.lua', options)
  test.equal(run.status, 'waiting')
end)

test('what cue complains about is said, and nothing is pushed', function()
  local options, github = world { errors = { ['"erin-test"'] = 'rendered.erin-test: conflicting values' } }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.message, 'cue vet: rendered.erin-test: conflicting values')
  test.equal(run.status, 'cancelled') -- nobody can correct its working tree
  test.equal(main(github)['revisions/erinTest/marlowe.cue'], nil)
end)

test('a merge is waited for also where the environment lacks nothing but its place in the list', function()
  local files = plutus.ops()
  local path = 'clusters/plutus/playground/default.nix'
  files[path] = files[path]:gsub('\n *pioneers[^\n]*', '')
  local options, github = world({ github = { closed = true } }, { ['plutus-ops'] = files })
  options.params.environment = 'pioneers'
  options.answers['make the secret pioneers github'] = options.answers['make the secret erin-test github']
  local run = test.run('../adhoc_environment.lua', options)
  test.equal({ run.error and run.error.message, main(github)[path] },
    { 'https://github.com/example/plutus-ops/pull/7 was closed without being merged', files[path] })
end)

test('a pull request that somebody closes ends the wait, and a new run opens another one', function()
  local told = { closed = true }
  local options, github, nomad = world { github = told }
  local run = test.run('../adhoc_environment.lua', options)
  test.equal(run.error.message, 'https://github.com/example/plutus-ops/pull/7 was closed without being merged')
  test.equal(nomad.state().running, {})
  run:cancel()
  told.closed = false
  run = test.run('../adhoc_environment.lua', { after = run, params = options.params, answers = options.answers })
  test.equal({ run.status, main(github)['revisions/erinTest/marlowe.cue'] ~= nil }, { 'ok', true })
end)

test('a name that can be no host is refused', function()
  local options = world()
  options.params.environment = 'Erin_2'
  test.equal(test.run('../adhoc_environment.lua', options).error.message,
    'Erin_2 is not a valid environment name: the name becomes part of host names')
end)

test('revisions are not changed for an environment that uses the directory of another, or shares its own', function()
  for name, problem in pairs {
    pioneers = 'pioneers shares revisions/staging with staging',
    staging = 'staging shares revisions/staging with pioneers',
    production = 'production uses revisions/live instead of revisions/production',
  } do
    local files = plutus.ops()
    files['deploy.cue'] = files['deploy.cue']:gsub('%["pioneers"%]', '["staging"]'):gsub('%["production"%]', '["live"]')
    local options = world(nil, { ['plutus-ops'] = files })
    options.params.environment, options.params.revisions = name, { marlowe = 'main' }
    local run = test.run('../adhoc_environment.lua', options)
    test.equal(run.error.message, problem .. ', so this recipe cannot change its revisions')
  end
end)

test('a line that cannot be edited ends the run, so the hint does not suggest a resume', function()
  local options, github = world()
  main(github)['deploy.cue'] = main(github)['deploy.cue']:gsub('1787', '1776 + 11')
  local run = test.run('../adhoc_environment.lua', options)
  test.equal({ run.status, run.error.hint:match '[^;]+$' }, { 'cancelled', ' then start a new run' })
end)

test('the home page replaces a health check that is not public, but not one that fails', function()
  for status, expected in pairs { [404] = 'ok', [503] = 'failed' } do
    local options = world()
    options.calls['http.get'] = function(call)
      return { status = call.url:find '/health$' and status or 200 }
    end
    test.equal(test.run('../adhoc_environment.lua', options).status, expected)
  end
end)
