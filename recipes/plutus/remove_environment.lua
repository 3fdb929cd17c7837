-- Removes an ad hoc environment: first its jobs, then its entries in plutus-ops, then its namespace. In any other order
-- the namespace could not be deleted.
--
--   runbook run recipes/plutus/remove_environment -p environment=erin

local branches = require 'branches'
local checkout = require 'checkout'
local core = require 'core'
local environments = require 'environments'
local fs = require 'fs'
local jobs = require 'jobs'
local parameters = require 'parameters'
local secrets = require 'secrets'
local source = require 'source'

local p = recipe {
  name = 'plutus/remove_environment',
  summary = 'Stop an environment, and remove it from plutus-ops',
  params = parameters.of({
    'ops', 'environment', 'github', 'github_token', 'nomad', 'nomad_token', 'vault', 'vault_token', 'core',
  }),
  lock = function(p)
    return 'plutus/' .. p.environment
  end,
}

-- To nomad "" is the namespace default, where jobs of nobody's environment run, and * are all.
if p.environment == 'default' or not p.environment:find '^[%w_-]+$' then
  fail { ('"%s" is not an environment'):format(p.environment), hint = 'the environments are listed in '
    .. 'deploy.cue', final = true }
end

local cluster = jobs.cluster(p)
local branch = branches.open(p, p.ops, 'remove/' .. p.environment)
local tools = jobs.tools(branch.folder)

local before = step('read what it has', { timeout = '10m' }, function()
  local all = environments.of(checkout.read(branch.folder, 'deploy.cue'))
  local entry = all[p.environment]
  if not entry then
    return { jobs = {} }
  end
  local folder = entry.revisions
  for _, other in ipairs(all) do
    folder = (other.name == p.environment or other.revisions ~= entry.revisions) and folder or nil
  end
  local all_jobs = jobs.rendered(branch.folder, tools, {
    hint = 'fix the reported problem and push the fix; then start a new run', final = true,
  })
  local others = {}
  for name, jobs_of_it in pairs(all_jobs) do
    for path in pairs(name ~= p.environment and secrets.of(jobs_of_it) or {}) do
      others[path] = true
    end
  end
  return { jobs = all_jobs[p.environment], revisions = folder, secrets_of_others = others }
end)

local edit = step('edit the files', function()
  local tree, folder = branch.folder, before.revisions -- nil where another environment has the same
  local files = {
    environments.remove(checkout.read(tree, 'deploy.cue'), p.environment),
    environments.unlist(checkout.cluster(tree), p.environment),
    folder and environments.separate(checkout.read(tree, 'revisions/combined.cue'), folder),
  }
  checkout.write(tree, files)
  if folder then
    fs.remove(('%s/revisions/%s'):format(tree, folder), { recursive = true })
  end
  return branches.diff(branch)
end)

--- The jobs that nomad has in the namespace.
local function running()
  local names = {}
  for _, job in ipairs(cluster:run({ 'GET', '/v1/jobs', query = { namespace = p.environment } }).value) do
    names[#names + 1] = job.ID
  end
  return names
end

local function stop(name)
  return cluster:stop_job { name, namespace = p.environment, purge = true }
end

local found = step('look for its jobs', running)
if edit ~= '' or found[1] then
  branches.approve(edit, ('Remove %s? Its jobs are stopped at once. The revisions stay in the history of git.'):format(
    p.environment), { jobs = found })
end
each('stop', found, { jobs = 4 }, stop)
if edit ~= '' then
  local pull = branches.publish(p, branch, 'Remove environment ' .. p.environment, 'Its jobs are stopped.')
  branches.wait(p, branch, pull, function(read)
    return not environments.of(source.of('deploy.cue', read 'deploy.cue', 'cue'))[p.environment]
      and not checkout.lists(branch.folder, read, p.environment)
  end)
end
-- A workflow of plutus-ops that began before the merge starts again what was stopped. Then nomad refuses, and the next
-- attempt looks anew.
local is_gone = step('delete the namespace', {
  timeout = '1h', retry = { attempts = 5, on = { 'RB3611' } },
}, function()
  for _, name in ipairs(running()) do
    stop(name)
  end
  return core.delete_namespace(cluster, p.environment)
end)
core.deploy(p, cluster, branch, not is_gone, 'delete the namespace ' .. p.environment)
secrets.forget(p, before.jobs, before.secrets_of_others or {})
