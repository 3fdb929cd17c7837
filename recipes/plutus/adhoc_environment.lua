-- Adds a personal environment to the Plutus cluster: opens a pull request for plutus-ops, deploys the jobs once it is
-- merged, and waits until every address responds.
--
--   runbook run recipes/plutus/adhoc_environment -p environment=erin -p description="Erin's test environment"

local branches = require 'branches'
local checkout = require 'checkout'
local core = require 'core'
local environments = require 'environments'
local github = require 'github'
local http = require 'http'
local jobs = require 'jobs'
local json = require 'json'
local parameters = require 'parameters'
local process = require 'process'
local secrets = require 'secrets'
local sharing = require 'sharing'
local source = require 'source'

local p = recipe {
  name = 'plutus/adhoc_environment',
  summary = 'Add an environment to plutus-ops, and deploy it',
  params = parameters.of({
    'ops', 'github', 'github_token', 'nomad', 'nomad_token', 'vault', 'vault_token', 'core',
  }, {
    environment = param.string { help = 'name of the environment, used in its host names, such as erin or erin-test' },
    variant = param.enum { 'marlowe', 'plutus', default = 'marlowe', help = 'application to run in the environment' },
    description = param.string { default = '', help = 'description of the namespace: its owner and purpose' },
    revisions = param.json {
      default = {}, help = 'revisions to deploy, as {"marlowe": "BRANCH, TAG OR COMMIT"}; repositories that are not '
        .. 'listed use the revisions of the staging environment',
    },
  }),
  needs = { git = '*' },
  lock = function(p)
    return 'plutus/' .. p.environment
  end,
}

if not p.environment:find '^%l[%l%d-]*$' or p.environment:find '%-$' or #p.environment > 30 then
  fail {
    ('%s is not a valid environment name: the name becomes part of host names'):format(p.environment),
    hint = 'use at most 30 lowercase letters, digits and hyphens: -p environment=erin-test', final = true,
  }
end
--- A folder is a package of cue, whose names have no dash: erin-test is erinTest there.
local folder = p.environment:gsub('%-+(.)', string.upper)
local like = p.variant == 'plutus' and 'plutus-staging' or 'staging'
local description = p.description ~= '' and p.description or ("%s's test environment"):format(p.environment)

local branch = branches.open(p, p.ops, 'environment/' .. p.environment)
local tree = branch.folder
local tools = jobs.tools(tree)

--- Fails if the environment exists, and revisions/FOLDER is not the directory that it alone uses.
local function require_own_revisions(deploy)
  local entry = environments.of(deploy)[p.environment]
  if not entry or not entry.revisions then
    return
  end
  local others = sharing.others(deploy, p.environment)
  local problem
  if others[1] then
    problem = ('%s shares revisions/%s with %s'):format(p.environment, entry.revisions, table.concat(others, ', '))
  elseif entry.revisions ~= folder then
    problem = ('%s uses revisions/%s instead of revisions/%s'):format(p.environment, entry.revisions, folder)
  end
  if problem then
    fail {
      problem .. ', so this recipe cannot change its revisions', final = true,
      hint = ('runbook run plutus/update_revisions -p ops=%s -p environment=%s -p revisions=%s'):format(
        process.quote(p.ops), p.environment, process.quote(json.encode(p.revisions))),
    }
  end
end

local commits = step('find the revisions', function()
  local deploy = checkout.read(tree, 'deploy.cue')
  local model = environments.find(deploy, like)
  local own, theirs = checkout.revisions(tree, folder), checkout.revisions(tree, model.revisions)
  if next(p.revisions) then
    require_own_revisions(deploy)
  end
  local found = {}
  for key in pairs(p.revisions) do
    if not theirs[key] then
      local keys = {}
      for available in pairs(theirs) do
        keys[#keys + 1] = available
      end
      fail {
        ('%s has no revision %s'):format(like, key), hint = 'available: ' .. table.concat(keys, ', '), final = true,
      }
    end
  end
  for key, file in pairs(theirs) do
    if p.revisions[key] then
      found[key] = github.commit(p, environments.repository(deploy, key), p.revisions[key])
    else
      found[key] = { commit = environments.revision(own[key] or file, key), built = true }
    end
  end
  return found
end)

local edit = step('edit the files', { on_replay = 'repeat' }, function()
  local deploy, combined = checkout.read(tree, 'deploy.cue'), checkout.read(tree, 'revisions/combined.cue')
  local cluster, own = checkout.cluster(tree), checkout.revisions(tree, folder)
  local files = {
    environments.add(deploy, like, { name = p.environment, revisions = folder, label = p.environment }),
    environments.combine(combined, environments.find(deploy, like).revisions, folder),
    environments.list(cluster, p.environment, description),
  }
  for key, found in pairs(commits) do
    if own[key] then
      files[#files + 1] = environments.revise(own[key], key, found.commit)
    else
      local path = ('revisions/%s/%s.cue'):format(folder, key)
      files[#files + 1] = source.of(path, ('package %s\n\n%s: "%s"\n'):format(folder, key, found.commit), 'cue')
    end
  end
  checkout.write(tree, files)
  return branches.diff(branch)
end)

--- What the jobs of the environment are, once the checkout is valid and no port is taken twice. What was merged can be
--- corrected there, and is looked at anew; the edits of this run cannot.
local function check(title, is_merged)
  local remedy = {
    hint = 'fix the reported problem and push the fix; then ' .. (is_merged and 'runbook resume' or 'start a new run'),
    final = not is_merged,
  }
  return step(title, { timeout = '10m', on_replay = 'repeat' }, function()
    if is_merged then
      branches.take(p, branch)
    end
    local all = jobs.rendered(tree, tools, remedy)
    local own, taken = all[p.environment], {}
    for name in pairs(all[like]) do
      if not own[name] then
        fail { ('the environment %s is missing the job %s, which exists in the environment '
          .. '%s'):format(p.environment, name, like), final = true }
      end
    end
    for environment, others in pairs(all) do
      for name, job in pairs(environment ~= p.environment and others or {}) do
        for _, port in ipairs(jobs.ports(job)) do
          taken[port] = ('%s of %s'):format(name, environment)
        end
      end
    end
    for name, job in pairs(own) do
      for _, port in ipairs(jobs.ports(job)) do
        if taken[port] then
          fail {
            ('port %d of %s is already used by %s: see #portBase in deploy.cue'):format(port, name, taken[port]),
            hint = remedy.hint, final = remedy.final,
          }
        end
      end
    end
    return own
  end)
end
local rendered = check 'validate the rendered jobs'

-- Merging begins a deployment of everything: until the namespace and the secret are there, it fails for all
-- environments.
local pull
if edit ~= '' then
  local unbuilt = {}
  for key, found in pairs(commits) do
    if not found.built then
      unbuilt[key] = found.checks
    end
  end
  local shown = next(unbuilt) and unbuilt or nil
  branches.approve(edit, next(unbuilt)
    and 'Push these edits? Some revisions are not built yet: the first deployment takes an hour, and may fail.'
    or 'Push these edits, and ask for their merge?', shown)
end
local cluster = jobs.cluster(p)
local function make_namespace()
  return core.make_namespace(cluster, p.environment, description)
end
local has_namespace = step('create the namespace', { on_replay = 'repeat' }, make_namespace)
secrets.provide(p, rendered)
if edit ~= '' then
  local title = 'Add environment ' .. p.environment
  pull = branches.publish(p, branch, title, has_namespace and description or description
    .. '\n\nThe namespace is not there yet: after the merge, deploy core-1, and run the failed workflow again.')
  branches.wait(p, branch, pull, function(read)
    for key in pairs(p.revisions) do -- a push may have changed all others since
      if not (read(('revisions/%s/%s.cue'):format(folder, key)) or ''):find(commits[key].commit, 1, true) then
        return false
      end
    end
    return environments.of(source.of('deploy.cue', read 'deploy.cue', 'cue'))[p.environment] ~= nil
      and checkout.lists(tree, read, p.environment)
  end)
  rendered = check('validate the merged jobs', true)
  -- core-1 deletes what its list lacks, and may have been deployed before the merge.
  has_namespace = step('ensure the namespace exists', { on_replay = 'repeat' }, make_namespace)
end
core.deploy(p, cluster, branch, not has_namespace, 'create the namespace ' .. p.environment)
core.wait(cluster, p.environment)

-- A resume keeps the rendered jobs. Until the first one is deployed, it is enough to render the merged files again.
local start_over = ('cancel this run with `runbook cancel %s`, and start a new run, which will include the later '
  .. 'merges'):format(run_id())
local render_again = start_over
if edit ~= '' then
  render_again = "runbook resume --rerun 'validate the merged jobs'"
end
local indexes = each('plan jobs', rendered, function(job)
  return jobs.plan(cluster, job, 'push the fix; then ' .. render_again).index
end)
each('deploy', rendered, { jobs = 4, keep_going = true, on_replay = 'repeat' }, function(job, name)
  -- The merge also triggers a workflow that deploys the same jobs. The index keeps this run from replacing a newer one.
  local index
  if jobs.plan(cluster, job).changed then
    index = indexes[name]
  end
  return jobs.run(cluster, job, index, start_over, 'push the fix; then ' .. start_over)
end)
local addresses = {}
for name, job in pairs(rendered) do
  for _, address in ipairs(jobs.addresses(job)) do
    addresses[name] = addresses[name] or address.url
    wait_until(address.url:match '[^/]+$' .. ' answers', { timeout = '10m' }, function()
      local is_healthy, problem = pcall(http.get, address.url .. address.health, { follow_redirects = true })
      if is_healthy then
        return true
      elseif problem.code ~= 'RB0704' or problem.detail.status >= 500 then
        error(problem, 0)
      end
      return http.get(address.url, { follow_redirects = true }).status == 200 -- the health check is not public
    end)
  end
end

output(addresses)
