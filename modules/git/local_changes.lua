-- Finds the changes in a clone that did not come from its remote, and decides whether the current run made them.
local local_changes = ...
local fs = require 'fs'
local client = require 'runbook.git.client'

-- In the clone's configuration: the start time of the last run that created the clone or found it unchanged.
local CLAIM = 'runbook.run'
-- Likewise: the ref option of the last git.clone, or an empty string.
local SELECTED_REF = 'runbook.ref'

--- Returns the start time of this run in milliseconds. git reads it, so that a recipe need not allow another program.
--- @param options git.Options
--- @return string
local function run_start(options)
  return client.run(options, {
    '--config-env=runbook.start=RUNBOOK_RUN_STARTED', 'config', 'runbook.start', reads = true, quiet = true,
  }).text
end

--- Records that the clone has no local changes now, so that all later ones belong to this run.
--- @param options git.CloneOptions
function local_changes.claim(options)
  client.run(options, { 'config', SELECTED_REF, options.ref or '', idempotent = true })
  client.run(options, { 'config', CLAIM, run_start(options), idempotent = true })
end

--- Returns whether the last git.clone has selected a ref, so that the clone's branch is not a local change.
--- @param options git.Options
--- @return boolean
function local_changes.has_selected_ref(options)
  return (client.query(options, 'config', '--local', SELECTED_REF) or '') ~= ''
end

--- Returns whether the local changes belong to this run. Must be called before fetching.
--- @param options git.Options
--- @param git_dir string
--- @return boolean
function local_changes.are_of_this_run(options, git_dir)
  local start, claim = run_start(options), client.query(options, 'config', '--local', CLAIM)
  if claim then
    return claim == start
  end
  -- A plain git command or an earlier version of runbook may have cloned or fetched it during this run.
  local is_ours = false
  for _, name in ipairs { 'config', 'FETCH_HEAD' } do
    local file = fs.stat(git_dir .. '/' .. name)
    is_ours = is_ours or file ~= nil and file.modified * 1000 >= tonumber(start)
  end
  client.run(options, { 'config', CLAIM, is_ours and start or 'none', idempotent = true })
  return is_ours
end

--- Returns the first tracked file that was changed; nil if there is none. Submodules do not count.
--- @param options git.Options
--- @return string?
function local_changes.file(options)
  return client.run(options, {
    'status', '--porcelain', '--untracked-files=no', '--ignore-submodules=all', reads = true, quiet = true,
  }).stdout:match '^...([^\n]+)'
end

-- A submodule that is merely at another commit of its remote is outdated, not changed.
local PRINT_IF_CHANGED = [[
changes=$(git status --porcelain --untracked-files=no --ignore-submodules=all)
[ "$(git rev-parse HEAD)" = "$sha1" ] || changes=$changes$(git rev-list -1 HEAD --not --remotes --tags)
[ -z "$changes" ] || printf '%s\n' "$displaypath"]]

--- Returns the first submodule with changed files or commits of its own; nil if there is none.
--- @param options git.Options
--- @return string?
function local_changes.submodule(options)
  if not fs.exists(options.folder .. '/.gitmodules') then
    return nil
  end
  return client.run(options, {
    'submodule', 'foreach', '--quiet', '--recursive', PRINT_IF_CHANGED, reads = true, quiet = true,
  }).stdout:match '[^\n]+'
end

--- Returns whether HEAD is detached at a commit that was made here, and that no branch or tag keeps.
--- @param options git.Options
--- @return boolean
function local_changes.has_detached_commits(options)
  local unreachable = client.query(options, 'rev-list', '-1', 'HEAD', '--not', '--branches', '--remotes', '--tags')
  if (unreachable or '') == '' then
    return false
  end
  -- A commit that was only checked out is unreachable too, once its tag has moved.
  local action = (client.query(options, 'reflog', '-1', '--format=%gs', 'HEAD') or ''):match '^%a+'
  return action ~= 'checkout' and action ~= 'clone'
end

--- Returns whether a branch has commits that the remote's branch of that name neither has nor ever had.
--- @param options git.Options
--- @param branch string
--- @param previous_tip? string of the remote's branch before the fetch, in case there is no reflog
--- @return boolean
function local_changes.has_commits(options, branch, previous_tip)
  local theirs = 'refs/remotes/origin/' .. branch
  local tips = client.run(options, {
    'rev-list', '--walk-reflogs', theirs, '--', reads = true, quiet = true, decode = 'lines',
  }).value
  -- The tip at the time of the clone has no entry: it is the previous value of the oldest one.
  tips[#tips + 1] = client.query(options, 'rev-parse', '--verify', ('%s@{%d}'):format(theirs, #tips))
  tips[#tips + 1] = previous_tip
  tips[#tips + 1] = theirs
  return client.run(options, {
    'rev-list', '-1', 'refs/heads/' .. branch, '--stdin', stdin = '^' .. table.concat(tips, '\n^') .. '\n',
    reads = true, quiet = true,
  }).text ~= ''
end

return local_changes
