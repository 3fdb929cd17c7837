-- Other commits for an environment, while others change the same file.
local plutus = require 'for_tests'
local test = require 'test'

--- What `update_revisions` is tested with.
local function world(options)
  local files = plutus.ops()
  files['revisions/staging/marlowe.cue'] = ('package staging // by hand\r\n\r\nmarlowe: "%s"\r\n'):format(
    plutus.commit 'old')
  local github = plutus.github({ ['plutus-ops'] = files }, options)
  return {
    params = {
      environment = 'staging', ops = '../plutus-ops', github_token = 'correct horse token',
      revisions = { marlowe = 'main' },
    },
    calls = { github },
  }, github
end

local function revision(github, branch)
  return github.state().remotes['plutus-ops'][branch or 'main']['revisions/staging/marlowe.cue']
end

local EXPECTED = 'package staging // by hand\r\n\r\nmarlowe: "' .. plutus.commit 'main' .. '"\r\n'

test('a file has the new commit and stays as it was written, through crashes', function()
  local options, github = world()
  local run = test.run('../update_revisions.lua', options)
  test.equal(run.outputs, { changed = { 'marlowe' } })
  test.equal(revision(github), EXPECTED)
end)

test('the log says that the deployment is not checked', function()
  local run = test.run('../update_revisions.lua', (world()))
  assert(table.concat(run.log):find 'their deployment is not checked')
end)

test('typed again it changes nothing', function()
  local options = world()
  local run = test.run('../update_revisions.lua', options)
  test.equal(test.run('../update_revisions.lua', { after = run, params = options.params }).outputs.changed, {})
end)

test('what somebody else has changed meanwhile stays', function()
  local options, github = world {
    rival = function(files)
      files['revisions/staging/marlowe.cue'] = '// theirs\n' .. files['revisions/staging/marlowe.cue']
    end,
  }
  test.equal(test.run('../update_revisions.lua', options).status, 'ok')
  test.equal(revision(github), '// theirs\n' .. EXPECTED)
end)

test('where the branch is protected, a pull request has the change', function()
  for _, why in ipairs { 'Changes must be made through a pull request.', 'Required check "hydra" is expected.' } do
    local options, github = world { protected = why }
    github.state().remotes['plutus-ops']['revisions/staging'] = { theirs = 'of a pull request that was merged' }
    local run = test.run('../update_revisions.lua', options)
    test.equal(run.outputs, { changed = { 'marlowe' }, pull_request = 'https://github.com/example/plutus-ops/pull/7' })
    test.equal(revision(github, 'revisions/staging'), EXPECTED)
  end
end)

test('a commit that is not built is asked about, and one that is not there refused', function()
  test.equal(test.run('../update_revisions.lua', (world { unbuilt = true })).status, 'waiting')
  local options = world()
  options.params.revisions = { marlowe = 'nowhere' }
  test.equal(test.run('../update_revisions.lua', options).error.message,
    'example/marlowe-cardano has no commit nowhere')
  options.params.revisions = { marlow = 'main' }
  test.equal(test.run('../update_revisions.lua', options).error.message, 'no job uses the revision marlow')
  for typed, shown in pairs { [1234567] = '1234567', [''] = '""', ['../pulls'] = '"../pulls"' } do
    options.params.revisions = { marlowe = typed }
    test.equal(test.run('../update_revisions.lua', options).error.message,
      shown .. ' is not a branch, tag or commit of example/marlowe-cardano')
  end
end)

test('a directory that another environment uses changes only after approval', function()
  local options, github = world()
  local files = github.state().remotes['plutus-ops'].main
  files['deploy.cue'] = files['deploy.cue']:gsub('revisions%["pioneers"%]', 'revisions["staging"]')
  local before = revision(github)
  options.params.environment = 'pioneers'
  local run = test.run('../update_revisions.lua', options)
  test.equal({ run.steps['change the shared revisions'].state, revision(github) }, { 'waiting', before })
  run = run:resume { answers = { ['change the shared revisions'] = true } }
  test.equal({ run.status, revision(github) }, { 'ok', EXPECTED })
  local again = test.run('../update_revisions.lua', { after = run, params = options.params })
  test.equal({ again.status, again.steps['change the shared revisions'] }, { 'ok' })
end)
