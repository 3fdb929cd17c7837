-- Brings a clone to a branch, tag or commit of its remote, without discarding local work.
local clones, handles = ...
local fs = require 'fs'
local client, local_changes = require 'runbook.git.client', require 'runbook.git.local_changes'
local clone_flags = require 'runbook.git.clone_flags'
local joined = handles.joined

--- @class git.CloneOptions: git.Options
--- @field folder string
--- @field ref? string
--- @field flags? string[]

--- @class git.Clone
--- @field options git.CloneOptions
--- @field url string
--- @field is_ours boolean its local changes belong to this run, and are kept

--- Fails with RB0306. FOLDER in the hint becomes the clone's path.
--- @param clone git.Clone
--- @param message string
--- @param hint string
local function reject(clone, message, hint)
  handles.refuse('RB0306', message, (hint:gsub('FOLDER', { FOLDER = handles.shell_line { clone.options.folder } })))
end

--- @param clone git.Clone
--- @param ... string
local function change(clone, ...)
  client.run(clone.options, { idempotent = true, ... }, clone.url)
end

--- @param clone git.Clone
--- @param revision string
--- @return string? id nil if the clone does not have it
local function resolve(clone, revision)
  return client.query(clone.options, 'rev-parse', '--verify', revision)
end

--- Returns `name`, with a number appended if the clone already has such a branch.
--- @param clone git.Clone
--- @param name string
--- @return string
local function unused_branch(clone, name)
  local candidate, number = name, 1
  while resolve(clone, 'refs/heads/' .. candidate) do
    number = number + 1
    candidate = ('%s-%d'):format(name, number)
  end
  return candidate
end

--- @param clone git.Clone
--- @param ancestor string
--- @param descendant string
--- @return boolean
local function is_ancestor(clone, ancestor, descendant)
  return client.query(clone.options, 'merge-base', '--is-ancestor', ancestor, descendant) ~= nil
end

--- Fetches a ref or commit that the clone's own refspec does not cover. A shallow clone stays shallow.
--- @param clone git.Clone
--- @param refspec string
--- @param is_new boolean the clone has no history of it yet
local function fetch_one(clone, refspec, is_new)
  local call = { 'fetch', '--no-tags', idempotent = true }
  local depth = table.concat(clone.options.flags or {}, ' '):match '%-%-depth[ =](%d+)'
  if is_new and depth and client.query(clone.options, 'rev-parse', '--is-shallow-repository') == 'true' then
    joined(call, { '--depth', depth })
  end
  client.run(clone.options, joined(call, { 'origin', refspec }), clone.url)
end

--- Makes sure that the clone has `ref` as the remote has it.
--- @param clone git.Clone
--- @param ref string
--- @return 'branch'|'tag'|nil kind nil if the remote has no such branch or tag
local function fetch_ref(clone, ref)
  local branch, tag = 'refs/heads/' .. ref, 'refs/tags/' .. ref
  local refs = client.remote_refs(clone.options, 'origin', clone.url, { branch, tag })
  local kind, source, destination = 'tag', tag, tag
  if refs[branch] then
    kind, source, destination = 'branch', branch, 'refs/remotes/origin/' .. ref
  elseif not refs[tag] then
    return nil
  end
  local current = resolve(clone, destination)
  if current ~= refs[source] then
    fetch_one(clone, ('+%s:%s'):format(source, destination), current == nil)
  end
  return kind
end

--- Returns the remote's default branch; nil if the remote is empty.
--- @param clone git.Clone
--- @return string?
local function default_branch(clone)
  local call = { 'ls-remote', '--symref', 'origin', 'HEAD', reads = true, quiet = true }
  return client.run(clone.options, call, clone.url).stdout:match '^ref: refs/heads/(%S+)\tHEAD\n%x'
end

--- Returns the command that switches to a branch of the remote, for a hint. It also works in a single-branch clone.
--- @param clone git.Clone
--- @param branch string
--- @param is_new? boolean the clone will not have such a branch
--- @return string
local function switch_command(clone, branch, is_new)
  local command = { 'checkout', branch }
  if is_new or not resolve(clone, 'refs/heads/' .. branch) and fetch_ref(clone, branch) then
    command = { 'checkout', '-b', branch, 'origin/' .. branch }
  end
  return 'git -C FOLDER ' .. handles.shell_line(command)
end

--- @param clone git.Clone
--- @param branch string
--- @param previous_tip? string of the remote's branch before the fetch
local function check_out_branch(clone, branch, previous_tip)
  local ours, theirs = 'refs/heads/' .. branch, 'refs/remotes/origin/' .. branch
  if not resolve(clone, ours) then -- --track would fail in a single-branch clone
    change(clone, 'config', ('branch.%s.remote'):format(branch), 'origin')
    change(clone, 'config', ('branch.%s.merge'):format(branch), ours)
    change(clone, 'checkout', '--quiet', '--no-track', '-B', branch, theirs, '--')
  elseif is_ancestor(clone, ours, theirs) then
    change(clone, 'checkout', '--quiet', branch, '--')
    change(clone, 'merge', '--quiet', '--ff-only', theirs)
  elseif not local_changes.has_commits(clone.options, branch, previous_tip) then -- the remote was rewound
    change(clone, 'checkout', '--quiet', '--no-track', '-B', branch, theirs, '--')
  elseif clone.is_ours then
    change(clone, 'checkout', '--quiet', branch, '--')
  else
    reject(clone, ('%s has commits on %s that the remote does not have'):format(clone.options.folder, branch),
      ('push them, or rename the branch: git -C FOLDER branch --move %s%s; then runbook resume'):format(
        handles.shell_line { branch, unused_branch(clone, branch .. '-local') },
        clone.options.ref and '' or ' && ' .. switch_command(clone, branch, true)))
  end
end

--- @param clone git.Clone
--- @param revision string
local function check_out_detached(clone, revision)
  local has_our_commits = clone.is_ours and local_changes.has_detached_commits(clone.options)
  if not (has_our_commits and is_ancestor(clone, revision, 'HEAD')) then
    change(clone, 'checkout', '--quiet', '--detach', revision, '--')
  end
end

--- @param clone git.Clone
--- @param ref string neither a branch nor a tag of the remote
local function check_out_commit(clone, ref)
  local refs_hint = "To list the remote's refs, run: git ls-remote " .. client.without_credentials(clone.url)
  if not ref:find '^%x+$' then
    reject(clone, 'the remote has no branch or tag ' .. ref, 'correct the ref option. ' .. refs_hint)
  end
  local id = resolve(clone, ref .. '^{object}') or '' -- of a local tag, if there is one named like 20240101
  if id:sub(1, #ref) ~= ref:lower() then
    if #ref < 40 then
      reject(clone, ('the remote has no branch or tag %s, and the clone has no such commit'):format(ref),
        'a shallow clone needs the full commit ID. ' .. refs_hint)
    end
    fetch_one(clone, ref, true)
  end
  check_out_detached(clone, ref)
end

--- Returns whether a local branch follows the remote's branch of the same name.
--- @param options git.Options
--- @param branch string
--- @return boolean
local function came_from_remote(options, branch)
  return client.query(options, 'config', ('branch.%s.remote'):format(branch)) == 'origin'
    and client.query(options, 'config', ('branch.%s.merge'):format(branch)) == 'refs/heads/' .. branch
    and client.head(options) ~= nil
end

--- Returns the remote's default branch, and fails if the clone is not on it. A clone without a commit is on no branch.
--- @param clone git.Clone
--- @return string? branch the current one if the remote has no default branch
local function require_default_branch(clone)
  local branch, current = default_branch(clone), client.branch(clone.options)
  if branch and branch ~= current and client.head(clone.options) then
    reject(clone, ("%s is on %s, but the remote's default branch is %s"):format(
      clone.options.folder, current and 'the branch ' .. current or 'no branch', branch),
      ('switch to it: %s; then runbook resume\nor select a branch, tag or commit with the ref option')
        :format(switch_command(clone, branch)))
  end
  return branch or current
end

--- Checks out `ref` as the remote has it; without one, the default branch. If the run itself has switched to another
--- branch, the clone stays there.
--- @param clone git.Clone
--- @param previous_tip? string of the remote's branch before the fetch
local function check_out(clone, previous_tip)
  local options = clone.options
  local current = client.branch(options)
  local ref = options.ref
  if not ref and clone.is_ours and not local_changes.has_selected_ref(options) then
    ref = current
  elseif not ref then
    ref = require_default_branch(clone)
  end
  local kind = ref and fetch_ref(clone, ref)
  if ref and kind == 'branch' then
    check_out_branch(clone, ref, previous_tip)
  elseif options.ref and kind == 'tag' then
    check_out_detached(clone, 'refs/tags/' .. ref)
  elseif ref and came_from_remote(options, ref) then
    reject(clone, ('the branch %s no longer exists on the remote'):format(ref),
      ('select another branch with ref = "…". To list the remote\'s refs, run: git ls-remote '
        .. '%s'):format(client.without_credentials(clone.url)))
  elseif options.ref and not (clone.is_ours and ref == current) then
    check_out_commit(clone, options.ref)
  end
end

--- Brings the submodules that are in use to the commits that HEAD names.
--- @param clone git.Clone
local function update_submodules(clone)
  if not fs.exists(clone.options.folder .. '/.gitmodules') then
    return
  end
  local initializes = client.query(clone.options, 'config', 'submodule.active') ~= nil
  for _, flag in ipairs(clone.options.flags or {}) do
    initializes = initializes or flag == '--recurse-submodules' or flag == '--recursive'
  end
  local call = { 'submodule', 'update', '--recursive', idempotent = true }
  client.run(clone.options, joined(call, initializes and { '--init' }), clone.url)
end

--- Rejects changed files, and commits that a checkout would orphan.
--- @param clone git.Clone
--- @param submodule? string one that has local changes
local function reject_local_changes(clone, submodule)
  local folder, file = clone.options.folder, local_changes.file(clone.options)
  if file then
    reject(clone, ('%s has uncommitted changes from before this run: %s'):format(folder, file),
      'stash them: git -C FOLDER stash; then runbook resume')
  elseif submodule then
    reject(clone, ('the submodule %s of %s has local changes or commits'):format(submodule, folder),
      ('push or stash the changes (to see them, run: git -C %s status); then runbook resume'):format(
        handles.shell_line { folder .. '/' .. submodule }))
  elseif local_changes.has_detached_commits(clone.options) then
    local branch = not clone.options.ref and default_branch(clone)
    reject(clone, ('%s has commits that are not on any branch'):format(folder),
      ('keep them on a new branch: git -C FOLDER branch %s%s; then runbook resume'):format(
        unused_branch(clone, 'saved'), branch and ' && ' .. switch_command(clone, branch) or ''))
  end
end

--- Removes the parts of a URL that do not affect which repository it names.
--- @param url string
--- @return string
local function normalized_url(url)
  return (client.without_credentials(url):gsub('^file:///', '/'):gsub('/+$', ''):gsub('/%.git$', ''))
end

--- Rejects a clone of another repository.
--- @param clone git.Clone
local function check_origin(clone)
  local origin = client.query(clone.options, 'config', 'remote.origin.url')
  if not origin or normalized_url(origin) ~= normalized_url(clone.url) then
    local url = client.without_credentials(clone.url)
    local command = handles.shell_line { 'remote', origin and 'set-url' or 'add', 'origin', url }
    reject(clone,
      ('%s is a clone of %s, not of %s'):format(
        clone.options.folder, client.without_credentials(origin or 'nothing'), url),
      ('if it is the same repository: git -C FOLDER %s; then runbook resume\n'):format(command)
        .. 'otherwise remove the directory, or clone into a different one')
  elseif origin ~= clone.url then
    client.mask_configured_credentials(clone.options)
  end
end

--- Completes a clone that git has just made: checks out a ref of hex digits, which git clone was not given.
--- @param options git.CloneOptions
--- @param url string
function clones.complete(options, url)
  local clone = { options = options, url = url, is_ours = false }
  local branch = client.branch(options)
  if options.ref and options.ref:find '^%x+$' then
    if #options.ref >= 40 then
      check_out_commit(clone, options.ref)
    else
      check_out(clone)
    end
    update_submodules(clone)
  elseif branch and resolve(clone, 'refs/remotes/origin/' .. branch) then
    change(clone, 'checkout', '--quiet', branch, '--') -- creates the files after --no-checkout
  elseif options.ref then
    check_out_detached(clone, options.ref)
  end
  local_changes.claim(options)
end

--- Brings an existing clone to the remote's state. Local changes of this run are kept, and older ones are rejected.
--- @param options git.CloneOptions
--- @param url string
function clones.update(options, url)
  local clone = { options = options, url = url, is_ours = false }
  local git_dir = client.run(options, { 'rev-parse', '--absolute-git-dir', reads = true, quiet = true }).text
  check_origin(clone)
  clone.is_ours = local_changes.are_of_this_run(options, git_dir)
  local changed_submodule = local_changes.submodule(options)
  if not clone.is_ours then
    reject_local_changes(clone, changed_submodule)
  end
  local previous_head, ref = client.head(options), options.ref or client.branch(options)
  local previous_tip = ref and resolve(clone, 'refs/remotes/origin/' .. ref)
  if clone.is_ours or clone_flags.has(options.flags, '--no-tags') then
    change(clone, 'fetch', '--prune', 'origin') -- a tag that this run has made must not be replaced
  else
    change(clone, 'fetch', '--prune', '--tags', '--force', 'origin')
  end
  check_out(clone, previous_tip)
  if not clone.is_ours or not changed_submodule and client.head(options) ~= previous_head then
    update_submodules(clone)
  end
  local_changes.claim(options)
end

return clones
