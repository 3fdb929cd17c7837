-- Pushes that deploy by themselves: what is edited, where, and what is left for a person.
local plutus = require 'for_tests'
local test = require 'test'

--- What `autodeploy` is tested with.
local function world(branch, rule, options)
  local github = plutus.github({
    ['plutus-ops'] = plutus.ops(), ['marlowe-cardano'] = plutus.upstream(rule),
  }, options)
  return {
    params = {
      environment = 'pioneers', branch = branch, upstream = { '../marlowe-cardano' }, ops = '../plutus-ops',
      github_token = 'correct horse token',
    },
    answers = { ['marlowe-cardano/approve the push'] = true, ['deploy these commits'] = true },
    calls = { github, plutus.cue(github), ['process.sh'] = test.real }, -- what bash makes of a name
  }, github
end

local function edited(github)
  local its = github.state().remotes['marlowe-cardano']['autodeploy/pioneers']
  return its['.github/workflows/deploy.yml'], its['scripts/deploy-bitte']
end

test('a branch is connected, and what it has is deployed, through crashes', function()
  local options, github = world 'feature/Pioneers2'
  options.params.upstream = { '../marlowe-cardano/' } -- as shells complete it
  github.state().remotes['marlowe-cardano']['feature/Pioneers2'] = plutus.upstream()
  local run = test.run('../autodeploy.lua', options)
  test.equal(run.outputs, {
    deployed = { 'marlowe' }, left_to_do = {
      ['marlowe-cardano'] = {
        'merge https://github.com/example/marlowe-cardano/pull/7',
        'then merge the change into feature/Pioneers2: git merge origin/main; git push',
      },
    },
  })
  local workflow, script = edited(github)
  assert(workflow:find('      - sprint-*\n      - feature/Pioneers2\n', 1, true), workflow)
  assert(script:find('    [feature-pioneers]=pioneers\n)', 1, true), script)
  local revision = github.state().remotes['plutus-ops'].main['revisions/pioneers/marlowe.cue']
  test.equal(revision, ('package pioneers\n\nmarlowe: "%s"\n'):format(plutus.commit 'feature/Pioneers2'))
end)

test('an old branch is named as one that lacks the workflow, and deployed only by an answer', function()
  local options, github = world('old', nil, { secrets = false })
  local remotes = github.state().remotes
  remotes['marlowe-cardano'].old = {}
  options.answers['deploy these commits'] = nil
  local run = test.run('../autodeploy.lua', options)
  test.equal({ run.status, run.steps['deploy these commits'].state }, { 'waiting', 'waiting' })
  test.equal(remotes['plutus-ops'].main, plutus.ops())
  run = run:resume { answers = { ['deploy these commits'] = true } }
  test.equal(run.outputs.left_to_do['marlowe-cardano'], {
    'merge https://github.com/example/marlowe-cardano/pull/7',
    'then merge the change into old: git merge origin/main; git push',
    'gh secret set PLUTUS_OPS_GITHUB_TOKEN --repo example/marlowe-cardano, '
      .. 'with a token that has write access to plutus-ops',
  })
end)

test('tags that are a date are connected where the script has one name for them', function()
  local options, github = world('vYYYY-MM-DD', 'ref="${ref/v[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]/vYYYY-MM-DD}"')
  test.equal(test.run('../autodeploy.lua', options).status, 'ok')
  local _, script = edited(github)
  assert(script:find('    [vYYYY-MM-DD]=pioneers\n)', 1, true), script)
  local run = test.run('../autodeploy.lua', (world('vYYYY-MM-DD', '')))
  assert(run.error.message:find '^scripts/deploy%-bitte:6: one ref_env_mapping entry cannot match all',
    run.error.message)
  test.equal({ run.status, run.error.hint:match '[^;]+$' }, { 'cancelled', ' then start a new run' })
end)

test('a branch whose name means another one to the script is refused', function()
  local run = test.run('../autodeploy.lua', (world 'sprint-12'))
  assert(run.error.message:find('lookup key, sprint-, is already mapped to sprint', 1, true), run.error.message)
  run = test.run('../autodeploy.lua', (world '2022'))
  assert(run.error.message:find('the lookup key for "2022" is empty', 1, true), run.error.message)
end)

test('a branch is connected to a shared directory only after approval', function()
  local options, github = world 'deploy-pioneers'
  local remotes = github.state().remotes
  local files = remotes['plutus-ops'].main
  files['deploy.cue'] = files['deploy.cue']:gsub('revisions%["pioneers"%]', 'revisions["staging"]')
  local run = test.run('../autodeploy.lua', options)
  test.equal(run.steps['change the shared revisions'].state, 'waiting')
  test.equal(remotes['marlowe-cardano'], { main = plutus.upstream() })
  options.answers['change the shared revisions'] = true
  test.equal(run:resume({ answers = options.answers }).status, 'ok')
  local _, script = edited(github)
  assert(script:find('[deploy-pioneers]=staging', 1, true), script)
end)

test('a repository of which the environment has no revision is rejected before anything is pushed', function()
  local options, github = world 'deploy-pioneers'
  local remotes = github.state().remotes
  remotes['plutus-ops'].main['revisions/pioneers/marlowe.cue'] = nil
  local run = test.run('../autodeploy.lua', options)
  test.equal({ run.status, run.error.message }, {
    'cancelled',
    'pioneers does not run example/marlowe-cardano: example/plutus-ops has no revisions/pioneers/marlowe.cue on main',
  })
  test.equal(remotes['marlowe-cardano'], { main = plutus.upstream() })
end)
