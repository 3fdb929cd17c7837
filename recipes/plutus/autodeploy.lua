-- Sets up automatic deployment to an environment for pushes to a branch of marlowe-cardano, marlowe-website …
--
--   runbook run recipes/plutus/autodeploy -p environment=erin -p branch=deploy-erin -p upstream=../marlowe-cardano

local branches = require 'branches'
local checkout = require 'checkout'
local environments = require 'environments'
local fs = require 'fs'
local git = require 'git'
local github = require 'github'
local parameters = require 'parameters'
local revisions = require 'revisions'
local sharing = require 'sharing'
local source = require 'source'
local upstream = require 'upstream'

local p = recipe {
  name = 'plutus/autodeploy',
  summary = 'Set up automatic deployment of a branch to an environment',
  params = parameters.of({ 'ops', 'environment', 'github', 'github_token' }, {
    branch = param.string { help = 'branch to deploy; to deploy every date tag instead, pass the literal text '
      .. 'vYYYY-MM-DD' },
    upstream = param.list { of = 'path', help = 'local checkouts of the source repositories whose pushes trigger a '
      .. 'deployment' },
  }),
}
local is_tag = p.branch == upstream.DATES

local ops = step('read plutus-ops', function()
  local repository = github.repository(git.run({ 'remote', 'get-url', 'origin', folder = p.ops, reads = true }).text)
  local base = github.base(p, repository)
  local deploy = source.of('deploy.cue', github.read(p, repository, 'deploy.cue', base), 'cue')
  return {
    repository = repository, base = base, folder = environments.find(deploy, p.environment).revisions,
    shared_with = sharing.others(deploy, p.environment),
  }
end)
sharing.approve(ops.folder, ops.shared_with)

--- Fails unless the environment has a revision of the repository: the deploy script cannot create that file.
local function require_revision(repository, key)
  local path = ('revisions/%s/%s.cue'):format(ops.folder, key)
  if not github.read(p, ops.repository, path, ops.base) then
    fail {
      ('%s does not run %s: %s has no %s on %s'):format(p.environment, repository, ops.repository, path, ops.base),
      hint = 'start a new run with another environment, or without this repository in -p upstream', final = true,
    }
  end
end

--- The workflow and the script, with the branch in them.
--- @param read fun(path: string): string
--- @return plutus.Source[], string the key of their repository in revisions/
local function edited(read)
  local workflow = source.of(upstream.WORKFLOW, read(upstream.WORKFLOW))
  local script = source.of(upstream.SCRIPT, read(upstream.SCRIPT))
  return { upstream.run_for(workflow, p.branch), upstream.map(script, upstream.key(script, p.branch), ops.folder) },
    upstream.name(script)
end

--- Connects one repository, and returns its key, and what is left for a person.
local function connect(path)
  local branch = branches.open(p, path, 'autodeploy/' .. p.environment)
  local edit = step('edit the workflow and script', { on_replay = 'repeat' }, function()
    local files, key = edited(function(file)
      return fs.read(branch.folder .. '/' .. file)
    end)
    require_revision(branch.repository, key)
    checkout.write(branch.folder, files)
    return { diff = branches.diff(branch), key = key }
  end)
  local left = {}
  if edit.diff ~= '' then
    branches.approve(edit.diff, 'Push these edits, and ask for their merge?')
    local title = ('Deploy %s to %s'):format(p.branch, p.environment)
    left[1] = 'merge ' .. branches.publish(p, branch, title, 'By way of plutus-ops.').url
  end
  local pushed = step('inspect the branch', function()
    local has_secret = github.has_secret(p, branch.repository, upstream.SECRET)
    local commit = not is_tag and branches.newest(p, path, p.branch)
    local lacks = commit and branches.changes(path, commit, edited)
    return { has_secret = has_secret, exists = commit ~= nil, lacks = lacks }
  end)
  if pushed.lacks then -- GitHub runs the workflow that the pushed branch has
    left[#left + 1] = ('then merge the change into %s: git merge origin/%s; git push'):format(p.branch, branch.base)
  end
  if pushed.has_secret == false then
    left[#left + 1] = ('gh secret set %s --repo %s, with a token that has write access to plutus-ops'):format(
      upstream.SECRET, branch.repository)
  end
  return { key = edit.key, repository = branch.repository, exists = pushed.exists, left = left }
end

local commits, left = {}, {}
for _, path in ipairs(p.upstream) do
  local name = path:match '([^/]+)/*$'
  group(name, function()
    local one = connect(path)
    if one.exists and not is_tag then
      commits[one.key] = step('find the latest commit', function()
        return github.commit(p, one.repository, p.branch)
      end)
    end
    if one.left[1] then
      left[name] = one.left
    end
  end)
end
-- Commits that were pushed before the workflow knew the branch have not been deployed.
local updated = {}
if next(commits) then
  updated = revisions.update(p, ops.repository, ops.base, ops.folder, commits, false)
end

output { left_to_do = left, deployed = updated.changed, pull_request = updated.pull_request }
