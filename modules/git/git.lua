--- Repositories, by the git that is installed. It never asks: whoever could answer is not there.
--- Program: git --version (apt-get install git)
--- Check remote: git ls-remote -- {remote} HEAD (git ls-remote {remote})
--- @class git
local M, handles = ...
M.probe = {}
local fs, process = require 'fs', require 'process'
local client, clones = require 'runbook.git.client', require 'runbook.git.clones'
local pushes = require 'runbook.git.pushes'
local joined = handles.joined
local git, look = client.run, client.query

--- @class git.Login
--- @field password? secret password or token for a remote that is reached by https
--- @field user? string whose password that is; many servers take any name with a token
--- @field env? table variables added to the environment
--- @field timeout? duration of each command

--- @class git.Options: git.Login
--- @field folder? path of the repository; the project's own if absent

--- @class git.Commit
--- @field commit string its full name

local function head(options)
  return { commit = client.head(options) }
end

local function refuse(message, hint)
  handles.refuse('RB0306', message, hint)
end

--- @class git.clone.Options: git.Login
--- @field ref? string branch, tag or commit; the remote's own choice if absent
--- @field flags? string[] more words for git clone: { '--depth', '1' }

--- Makes a folder a clone of a repository, whole or not at all; one that is there is brought up to date. It is rejected
--- if it has commits or changed files from before this run: they are never discarded.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613 · RB0306 · RB0616
--- @param url url also user@host:path, or a folder
--- @param folder path where it will be
--- @param options? git.clone.Options
--- @return git.Commit
function M.clone(url, folder, options)
  local ref = options.ref
  if ref and ref:find '^-' then
    refuse(('git.clone: "%s" is no branch, tag or commit'):format(ref))
  end
  folder = folder:gsub('(.)/+$', '%1') -- as shells complete it: the attempt stands beside it, not in it
  if not url:find '^/' and not url:find ':' then -- a folder of the project: git notes down its whole path
    url = process.run({ 'realpath', '--', url, reads = true }).text
  end
  local there = handles.over(options, { folder = folder })
  if fs.exists(folder .. '/.git') then
    clones.update(there, url)
    return head(there)
  elseif fs.exists(folder) and #fs.list(folder) > 0 then
    refuse(folder .. ' has files, and is no clone', 'remove it, or name another folder')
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
--- @field files? string[] what has changed in these files and folders, and what is staged already; all if absent

--- Commits what has changed. Where nothing has, the newest commit is the result.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param message string what the history says of it
--- @param options? git.commit.Options
--- @return git.Commit
function M.commit(message, options)
  git(options, joined({ 'add', '--all', '--', idempotent = true }, options.files or { '.' }))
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
  if newest and look(options, 'diff', '--cached', '--quiet') then
    return outcome.done { code = 0, stderr = '', stdout = ('[HEAD %s] nothing has changed'):format(newest) }
  end
  return outcome.not_done()
end

--- @class git.push.Options: git.Options
--- @field [integer] string branches, tags and refspecs ("HEAD:main"); default: the branch that is checked out
--- @field remote? string "origin" if absent

--- Pushes branches and tags. What has arrived is not pushed again, also if others have pushed since.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613
--- @param options? git.push.Options
--- @return git.Commit
function M.push(options)
  local remote, refs = options.remote or 'origin', { unpack(options) }
  refs[1] = refs[1] or client.branch(options) or refuse('git.push: no branch is checked out', 'git.push { "main" }')
  local url, first = client.push_url(options, remote), pushes.parse(refs[1])
  local is_pushed, problem = pcall(git, options, joined({ 'push', '--', remote, idempotent = true }, refs), url)
  if not is_pushed then
    local is_known, has_it = pcall(pushes.have_arrived, options, remote, url, refs)
    if not is_known or not has_it then
      problem.hint = (problem.hint or ''):gsub('%-%-rebase', function(pull)
        return ('%s %s %s'):format(pull, client.without_credentials(remote), first.destination or first.source)
      end)
      error(problem, 0)
    end
  end
  return { commit = look(options, 'rev-parse', '--verify', first.source .. '^{commit}') }
end

--- @class git.run.Options: git.Options
--- @field [integer] string the command and its arguments
--- @field reads? boolean it only looks: may run again at any time
--- @field idempotent? boolean to run it again is the same as once
--- @field check? boolean false: a status other than 0 is a result, not an error
--- @field decode? 'json'|'yaml'|'lines' what it prints; the result's value
--- @field stdin? string what it reads from standard input
--- @field keep? any name of a secret that holds all that it prints

--- @class git.Output
--- @field code integer its exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without its last line end
--- @field value any what decode made of stdout
--- @field ms integer how long it took

-- Commands that print the URLs of remotes as they are configured.
local PRINTS_URLS = { config = true, ['ls-remote'] = true, remote = true, submodule = true }

--- Runs any other command of git.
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
