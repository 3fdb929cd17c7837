-- Changes the commits that an environment runs. plutus-ops deploys them automatically once it has the change.
--
--   runbook run recipes/plutus/update_revisions -p environment=erin -p revisions='{"marlowe": "feature/erin"}'

local environments = require 'environments'
local git = require 'git'
local github = require 'github'
local parameters = require 'parameters'
local revisions = require 'revisions'
local sharing = require 'sharing'
local source = require 'source'

local p = recipe {
  name = 'plutus/update_revisions',
  summary = 'Choose which commits run in an environment',
  params = parameters.of({ 'ops', 'environment', 'github', 'github_token' }, {
    revisions = param.json { help = 'revisions to deploy, as {"marlowe": "BRANCH, TAG OR COMMIT", "marloweWebsite": '
      .. '…}' },
  }),
}

local at = step('read deploy.cue', function()
  local repository = github.repository(git.run({ 'remote', 'get-url', 'origin', folder = p.ops, reads = true }).text)
  local base = github.base(p, repository)
  local deploy = source.of('deploy.cue', github.read(p, repository, 'deploy.cue', base), 'cue')
  local folder, repositories = environments.find(deploy, p.environment).revisions, {}
  for key in pairs(p.revisions) do
    repositories[key] = environments.repository(deploy, key)
  end
  return {
    repository = repository, base = base, folder = folder, repositories = repositories,
    shared_with = sharing.others(deploy, p.environment),
  }
end)

local found = each('resolve revisions', p.revisions, function(ref, key)
  return github.commit(p, at.repositories[key], ref)
end)

output(revisions.update(p, at.repository, at.base, at.folder, found, true, at.shared_with))
