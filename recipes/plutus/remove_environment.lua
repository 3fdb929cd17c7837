-- Removes an ad hoc environment: first its jobs, then its entries in plutus-ops, then its namespace. In any other order
-- the namespace could not be deleted.
--
--   runbook run recipes/plutus/remove_environment -p environment=erin

local branches = require 'branches'
local checkout = require 'checkout'
local core = require 'core'
local environments = require 'environments'
local fs = require 'fs'
local git = require 'git'
local jobs = require 'jobs'
local leftovers = require 'leftovers'
local parameters = require 'parameters'
local secrets = require 'secrets'
local sharing = require 'sharing'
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

local before = step('inspect the environment', { timeout = '10m' }, function()
  local deploy = checkout.read(branch.folder, 'deploy.cue')
  local all = environments.of(deploy)
  if not all[p.environment] then
    local names = {}
    for index, entry in ipairs(all) do
      names[index] = entry.name
    end
    return { jobs = {}, available = names }
  end
  local folder -- the revisions directory to delete; a shared one stays
  if not sharing.others(deploy, p.environment)[1] then
    folder = all[p.environment].revisions
  end
  local all_jobs = jobs.rendered(branch.folder, tools, {
    hint = 'fix the reported problem and push the fix; then start a new run', final = true,
  })
  local others = {}
  for name, its_jobs in pairs(all_jobs) do
    if name ~= p.environment then
      for path in pairs(secrets.of(its_jobs)) do
        others[path] = true
      end
    end
  end
  return { jobs = all_jobs[p.environment], revisions = folder, secrets_of_others = others }
end)
-- Not an error: an earlier run may have removed the entry, and left jobs or the namespace behind.
if before.available then
  local note = ('deploy.cue has no environment %s; available: %s'):format(
    p.environment, table.concat(before.available, ', '))
  log(note)
  output { note = note }
end

local edit = step('edit the files', { timeout = '10m', on_replay = 'repeat' }, function()
  local tree, folder = branch.folder, before.revisions
  local files = {
    environments.remove(checkout.read(tree, 'deploy.cue'), p.environment),
    environments.unlist(checkout.cluster(tree), p.environment),
  }
  if folder then
    files[#files + 1] = environments.separate(checkout.read(tree, 'revisions/combined.cue'), folder)
  end
  checkout.write(tree, files)
  if folder then
    fs.remove(('%s/revisions/%s'):format(tree, folder), { recursive = true })
  end
  if not before.available then
    jobs.rendered(tree, tools, {
      hint = ('nothing was stopped. Remove the other references to %s, and push the change; then start a new run')
        :format(p.environment),
      final = true,
    })
  end
  return branches.diff(branch)
end)

--- The jobs that nomad has in the namespace.
local function list_jobs()
  return cluster:run({ 'GET', '/v1/jobs', query = { namespace = p.environment } }).value
end

local function running()
  local names = {}
  for _, job in ipairs(list_jobs()) do
    names[#names + 1] = job.ID
  end
  return names
end

local function stop(name)
  return cluster:stop_job { name, namespace = p.environment, purge = true }
end

local found = step('list running jobs', function()
  if edit ~= '' then -- a rejected push must fail the run before any job is stopped
    git.run {
      'push', '--dry-run', '--no-verify', '--quiet', 'origin', '+HEAD:refs/heads/' .. branch.name,
      folder = branch.folder, reads = true, password = p.github_token,
    }
  end
  return running()
end)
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
  timeout = '1h', retry = { attempts = 5, on = { 'RB3611' } }, on_replay = 'repeat',
}, function()
  local restarted = {}
  for _, job in ipairs(list_jobs()) do -- the index gives each registration of a job its own step
    restarted[('%s at index %d'):format(job.ID, job.CreateIndex)] = job.ID
  end
  each('stop', restarted, stop)
  return core.delete_namespace(cluster, p.environment)
end)
core.deploy(p, cluster, branch, not is_gone, 'delete the namespace ' .. p.environment)
if not is_gone then
  wait_until('wait for the namespace to be deleted', {
    timeout = '15m',
    why = function()
      return 'core-1 deletes the namespace after it is deployed, unless the namespace has jobs. For details, run on '
        .. 'core-1: journalctl -u nomad-namespaces'
    end,
  }, function()
    for _, namespace in ipairs(cluster:run({ 'GET', '/v1/namespaces' }).value) do
      if namespace.Name == p.environment then
        return false
      end
    end
    return true
  end)
end
if before.available then
  leftovers.report_unknown_secrets(p)
elseif p.vault then
  secrets.forget(p, before.jobs, before.secrets_of_others or {})
else
  leftovers.report_unreachable_secrets(before.jobs, before.secrets_of_others or {})
end
