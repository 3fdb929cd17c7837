--- Clones, commits and pushes with the installed git. Never prompts for input.
--- Program: git --version (apt-get install git, or dnf install git)
--- Check remote: git ls-remote -- {remote} HEAD (git ls-remote {remote})
--- @class git
local M, handles = ...
M.probe = {}
local fs, process = require 'fs', require 'process'
local client, clones = require 'runbook.git.client', require 'runbook.git.clones'
local clone_flags, pushes = require 'runbook.git.clone_flags', require 'runbook.git.pushes'
local staging = require 'runbook.git.staging'
local joined = handles.joined
local git, look = client.run, client.query

--- @class git.Login
--- @field password? secret password or token for an HTTPS remote
--- @field user? string user name to send with the password; many servers accept any name if the password is a token
--- @field env? table additional environment variables
--- @field timeout? duration timeout for each command

--- @class git.Options: git.Login
--- @field folder? path directory of the repository; default: the project root

--- @class git.Commit
--- @field commit string full commit ID

local function head(options)
  return { commit = client.head(options) }
end

local function refuse(message, hint)
  handles.refuse('RB0306', message, hint)
end

--- @class git.clone.Options: git.Login
--- @field ref? string branch, tag or commit; default: the remote's default branch
--- @field flags? string[] extra arguments for git clone: { '--depth', '1' }

--- Clones a repository atomically, or updates an existing clone. Local changes are never discarded: the call fails
--- if the clone has local commits or modified files from before this run. Without `ref`, it also fails if the clone is
--- not on the remote's default branch.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613 · RB0306 · RB0616
--- @param url url repository URL, user@host:path, or a local directory
--- @param folder path destination directory
--- @param options? git.clone.Options
--- @return git.Commit
function M.clone(url, folder, options)
  local ref = options.ref
  if ref and ref:find '^-' then
    refuse(('git.clone: "%s" is not a valid branch, tag or commit'):format(ref))
  end
  folder = folder:gsub('(.)/+$', '%1') -- as shells complete it: the attempt stands beside it, not in it
  if not url:find '^/' and not url:find ':' then -- a folder of the project: git notes down its whole path
    url = process.run({ 'realpath', '--', url, reads = true }).text
  end
  local there = handles.over(options, { folder = folder, ref = clone_flags.selected_ref(options) })
  if fs.exists(folder .. '/.git') then
    clones.update(there, url)
    return head(there)
  elseif fs.exists(folder) and #fs.list(folder) > 0 then
    refuse(folder .. ' is not empty and is not a git clone', 'remove the directory, or clone into a different one')
  end
  local part = handles.over(options, { folder = ('%s.runbook-%s'):format(folder, uuid('git.clone'):sub(1, 8)) })
  fs.remove(part.folder, { recursive = true }) -- what an attempt that was cut off has left
  local branch = ref and not ref:find '^%x+$' and { '--branch', ref } -- hex digits may be a commit
  git(options, joined({ 'clone', idempotent = true }, options.flags, branch, { '--', url, part.folder }), url)
  clones.complete(part, url)
  process.run { 'mv', '-T', part.folder, folder, idempotent = true }
  return head(there)
end

--- The oldest commit in a range whose message contains the mark; nil if there is none.
local function marked_commit(options, mark, range)
  return (look(options, 'log', '--format=%H', '--fixed-strings', '--grep', mark, range) or ''):match '%x+$'
end

--- @class git.commit.Options: git.Options
--- @field files? string[] files and directories to stage, in addition to changes already staged; default: tracked
---   files, and new files that the run has written with fs. Any other untracked file is then an error

--- Commits the changes in the working tree. If there are none, returns the current commit. Fails if the commit would
--- add a secret to a file, unless `files` names that file.
--- Effect: once
--- Role: convergent
--- Errors: RB0612 · RB0611 · RB0613 · RB0614 · RB0306 an untracked file or a secret · RB0804
--- @param message string commit message
--- @param options? git.commit.Options
--- @return git.Commit
function M.commit(message, options)
  if handles.holds_secret(message) then
    refuse('git.commit would publish a secret in its message', 'remove the secret from the message')
  end
  staging.stage(options)
  local mark = 'Runbook-Call: ' .. uuid 'git'
  -- In the text that git reads: with `commit --trailer` git commits although we are killed before it has the text.
  local text = git(options, {
    'interpret-trailers', '--no-divider', '--trailer', mark, stdin = message .. '\n', reads = true, quiet = true,
  })
  local made = git(options, {
    'commit', '--file', '-', stdin = text.stdout, as = 'git.commit', intent = {
      -- With the content: what was corrected since is another commit, though its message is the same.
      identity = { message, options.folder or '', look(options, 'write-tree') or '' }, head = head(options).commit,
      mark = mark, built_in = true,
    },
  })
  if not made or not made.stdout then -- marked as done by a person
    return { commit = marked_commit(options, mark, 'HEAD') or client.head(options) }
  end
  return { commit = look(options, 'rev-parse', made.stdout:match '%[.- (%x+)%] ') }
end

-- Others may have committed since, in the same words: ours has the mark.
function M.probe.commit(call)
  local options, before = { folder = call.arguments.cwd }, call.intent.head
  local since = before and before .. '..HEAD' or 'HEAD'
  local commit = marked_commit(options, call.intent.mark, since)
  if commit then
    return outcome.done { code = 0, stderr = '', stdout = ('[HEAD %s] was made'):format(commit) }
  end
  local newest = head(options).commit
  -- The index of another checkout is clean whether or not there was anything to commit.
  if newest and not call.elsewhere and look(options, 'diff', '--cached', '--quiet') then
    return outcome.done { code = 0, stderr = '', stdout = ('[HEAD %s] nothing has changed'):format(newest) }
  end
  return outcome.not_done()
end

--- @class git.push.Options: git.Options
--- @field [integer] string branches, tags and refspecs ("HEAD:main"); default: the branch that is checked out
--- @field remote? string remote to push to; default: "origin", but the call fails if git would choose another

--- Pushes branches and tags. An interrupted push that has arrived succeeds, even if others have pushed since.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613 · RB0308 git would not choose origin
--- @param options? git.push.Options
--- @return git.Commit
function M.push(options)
  local remote, refs = options.remote or 'origin', { unpack(options) }
  refs[1] = refs[1] or client.branch(options) or refuse('git.push: no branch is checked out', 'git.push { "main" }')
  if not options.remote then
    pushes.require_origin(options, refs)
  end
  local first = pushes.parse(refs[1])
  pushes.push(options, remote, client.push_url(options, remote), refs)
  return { commit = look(options, 'rev-parse', '--verify', first.source .. '^{commit}') }
end

--- @class git.run.Options: git.Options, command.Options
--- @field [integer] string git subcommand and its arguments

--- @class git.Output
--- @field code integer exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without the trailing newline
--- @field value any stdout parsed in the format given by the decode option
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"
--- @field ms integer duration in milliseconds

-- Commands that print the URLs of remotes as they are configured.
local PRINTS_URLS = { config = true, ['ls-remote'] = true, remote = true, submodule = true }

--- Runs any other git command.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param options git.run.Options
--- @return git.Output
function M.run(options)
  local call = handles.over(options)
  for _, own in ipairs { 'folder', 'password', 'user', 'env' } do
    call[own] = nil
  end
  for _, argument in ipairs(call) do
    if PRINTS_URLS[argument] then
      client.mask_configured_credentials(options)
      break
    end
  end
  return git(options, call, options.password and client.push_url(options, 'origin'))
end

return M
