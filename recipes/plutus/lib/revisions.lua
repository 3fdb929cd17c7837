-- Which commits run in an environment: a file for each repository, which pushes change by GitHub's API, and people too.

local environments = require 'environments'
local github = require 'github'
local sharing = require 'sharing'
local source = require 'source'

local revisions = {}

--- Writes the commits of an environment into plutus-ops, which deploys them: a step for each. Where its branch is
--- protected, a pull request has them.
--- @param p table parameters github, github_token
--- @param ops string repository "owner/name"
--- @param base string its branch
--- @param folder string of the environment in revisions/
--- @param found table<string, table> of github.commit by key
--- @param are_chosen boolean a person has named them, and is asked only where they are not built
--- @param shared_with? string[] other environments that use the directory; changing it then needs approval
--- @return table { changed, pull_request }: the keys that have another commit now
function revisions.update(p, ops, base, folder, found, are_chosen, shared_with)
  local function path_of(key)
    return ('revisions/%s/%s.cue'):format(folder, key)
  end
  local function write(key, branch)
    local path = path_of(key)
    github.change(p, ops, { path = path, branch = branch }, function(text)
      return environments.revise(source.of(path, text, 'cue'), key, found[key].commit).text,
        ('%s: Bump %s to %s'):format(folder, key, found[key].commit)
    end)
  end
  local changed = step('compare revisions', function()
    local keys = {}
    for key, one in pairs(found) do
      local path = path_of(key)
      local text = github.read(p, ops, path, base)
      if not text then
        fail { ('%s has no %s on %s'):format(ops, path, base), final = true }
      end
      if environments.revision(source.of(path, text, 'cue'), key) ~= one.commit then
        keys[#keys + 1] = key
      end
    end
    return keys
  end)
  if changed[1] then
    sharing.approve(folder, shared_with)
  end
  local shown, are_built = {}, true
  for _, key in ipairs(changed) do
    shown[key], are_built = found[key], are_built and found[key].built
  end
  if changed[1] and not (are_chosen and are_built) then
    local text = ('Deploy these commits to %s?'):format(folder)
    if not are_built then
      text = ('Deploy these commits to %s? CI has not built all of them, so the cluster '
        .. 'must. That takes about an hour, and the deployment may time out.'):format(folder)
    end
    gate('deploy these commits', { text = text, show = shown })
  end
  local is_protected = false
  for _, one in pairs(each('update revisions', changed, { on_replay = 'repeat' }, function(key)
    local is_written, problem = pcall(write, key, base)
    if not is_written and not (problem.detail or {}).protected then
      error(problem, 0)
    end
    return is_written and 'written' or 'protected'
  end)) do
    is_protected = is_protected or one == 'protected'
  end
  if not is_protected then
    if changed[1] then
      log('The revisions are committed, but their deployment is not checked. To deploy them and wait until the jobs '
        .. 'are healthy, pull plutus-ops and run plutus/deploy_job')
    end
    return { changed = changed }
  end
  return step('open a pull request', { on_replay = 'repeat' }, function()
    local own = 'revisions/' .. folder
    github.branch(p, ops, own, base)
    for _, key in ipairs(changed) do
      write(key, own)
    end
    local pull = github.pull_request(p, ops, {
      title = 'Update the revisions of ' .. folder, head = own, base = base,
      body = ('%s does not take them directly.'):format(base),
    })
    return { changed = changed, pull_request = pull.url }
  end)
end

return revisions
