-- Runs git without a terminal, translates its errors, and keeps credentials out of them.
local client, handles = ...
local process = require 'process'
local joined = handles.joined

-- ssh and git ask a program instead of the terminal, and this one has no answer.
local QUIET = {
  GIT_TERMINAL_PROMPT = '0', SSH_ASKPASS = '/bin/false', SSH_ASKPASS_REQUIRE = 'force', GIT_EDITOR = 'true',
  LC_ALL = 'C.UTF-8',
}

local NO_WAY = 'check the network or VPN (to test it, run: git ls-remote URL); then runbook resume'
local NO_REPOSITORY = 'to check the address and your access, run: git ls-remote URL'
-- As handles.explained takes them; FOLDER is that of the repository, URL the remote's, LOCK and OWNED the paths
-- that git names.
local MEANINGS = {
  { 'dubious ownership', 'the repository belongs to another user',
    "run as the repository's owner, or trust the repository: git config --global --add safe.directory OWNED; "
      .. 'then runbook resume' },
  { 'not a git repository', 'the directory is not in a git repository',
    'set the repository\'s directory: folder = "…"' },
  { 'please tell me who you are', 'no author identity is configured',
    'set an identity: git config --global user.name "…"; git config --global user.email "…"; then runbook resume' },
  { 'hook declined', 'the remote rejected the push: the ref is protected, or a hook declined it',
    "see the remote's message above; you may need to push to a separate branch for review" },
  { '(already exists)', 'the tag already exists on the remote and points to a different commit',
    "a push does not move an existing tag. To see the remote's tags, run: git ls-remote --tags" },
  { 'would clobber existing tag', 'a tag has moved on the remote', 'to update the local tags, run: git -C FOLDER fetch '
    .. '--force --tags' },
  { '[rejected]', 'the remote has commits that are missing locally',
    'rebase onto the remote branch: git -C FOLDER pull --rebase; then runbook resume' },
  { 'does not match any', 'no such local branch or tag', 'to list the branches and tags, run: git -C FOLDER branch; '
    .. 'git -C FOLDER tag' },
  { 'did not match any', 'no such branch, tag, commit or file',
    'to list the changed files and the branches, run: git -C FOLDER status; git -C FOLDER branch --all' },
  { 'remote branch', 'the remote has no such branch or tag', "to list the remote's refs, run: git ls-remote URL" },
  { "couldn't find remote ref", 'this clone is configured to fetch a branch or tag that the remote does not have',
    "compare the clone's refspecs (git -C FOLDER config --get-all remote.origin.fetch) with the remote's refs (git "
      .. 'ls-remote URL)' },
  { 'not our ref', 'the remote does not have this commit', "to list the remote's branches and tags, run: git ls-remote "
    .. 'URL' },
  { 'untracked working tree file', 'the update would overwrite untracked files',
    'stash them: git -C FOLDER stash -u; then runbook resume' },
  { 'would be overwritten', 'local changes would be overwritten', 'stash the changes: git -C FOLDER stash; '
    .. 'then runbook resume' },
  { 'not possible to fast-forward', 'the local and remote branches have diverged',
    'rebase onto the remote branch: git -C FOLDER pull --rebase; then runbook resume' },
  { 'host key verification failed', 'host key verification failed',
    'connect once manually with ssh, and verify the host key' },
  { 'authentication failed', 'the remote rejected the credentials',
    'use a new token; then runbook resume --may-change NAME (NAME is the secret that holds the token)' },
  { 'could not read username', 'the remote requires credentials', 'password = secret("token", { env = "GIT_TOKEN" })' },
  { 'permission denied (publickey', 'the remote rejected the ssh key', 'to list the keys in your ssh agent, run: '
    .. 'ssh-add -l' },
  { 'could not resolve host', "cannot resolve the remote's host name",
    'correct the address (to test it, run: git ls-remote URL); then runbook resume', true },
  { 'failed to connect', 'the remote is unreachable', NO_WAY, true },
  { 'connection refused', 'the remote is unreachable', NO_WAY, true },
  { 'onnection timed out', 'the remote is unreachable', NO_WAY, true },
  { 'hung up unexpectedly', 'the connection to the remote was lost', 'runbook resume', true },
  { 'does not appear to be a git repo', 'no such remote, or no repository at its address',
    'to list the remotes, run: git -C FOLDER remote -v (to add one, run: git -C FOLDER remote add NAME ADDRESS)' },
  { "fatal: repository '", 'the repository does not exist, or access is denied', NO_REPOSITORY },
  { 'could not read from remote', 'the repository does not exist, or access is denied', NO_REPOSITORY },
  { ".lock': file exists", 'another git process is running in this repository, or has crashed',
    'if no git process is running, remove the lock file: rm LOCK; then runbook resume' },
}

local UNUSABLE_REPOSITORY = { { 'dubious ownership' }, { 'not a git repository' } }

--- Removes the user name and password from every HTTP URL in a string.
--- @param text string
--- @return string
function client.without_credentials(text)
  return (text:gsub('(https?://)[^/%s]*@', '%1'))
end

--- Translates the error of a command, and removes credentials from all of its parts.
--- @param failure table
--- @param options git.Options
--- @param call table
--- @param url? string
--- @return table
local function explained(failure, options, call, url)
  local problem = handles.explained(failure, 'git ' .. call[1], MEANINGS, call.reads or call.idempotent)
  local detail = problem.detail or {}
  local output = table.concat(detail.lines or {}, '\n')
  local lock = output:match "nable to create '([^\n]+%.lock)'"
  local owned = output:match "dubious ownership in repository at '([^\n]+)'"
  if problem ~= failure then
    problem.hint = problem.hint:gsub('%u+', {
      FOLDER = handles.shell_line { options.folder or '.' }, URL = client.without_credentials(url or 'ADDRESS'),
      LOCK = lock and handles.shell_line { lock }, OWNED = owned and handles.shell_line { owned },
    })
  elseif problem.code == 'RB0616' and table.concat(call, ' '):find '://[^/%s]*rbsecret%-%x[^/%s]*@' then
    problem.message = ('git %s: the URL contains credentials, which would be visible in the process list'):format(
      call[1])
    problem.hint = 'remove them from the URL, and pass user = "…", password = secret("token", { env = "GIT_TOKEN" })'
  end
  problem.message = client.without_credentials(problem.message)
  detail.command = detail.command and client.without_credentials(detail.command)
  for index, line in ipairs(detail.lines or {}) do
    detail.lines[index] = client.without_credentials(line)
  end
  return problem
end

-- The password is in the memory of git's own credential-cache, for one call: in no command line and no file, nor among
-- the variables, which the hooks of the repository would see. No helper of the user is asked.
local WITH_PASSWORD = [[
folder=$(mktemp -d) host=%s count=${GIT_CONFIG_COUNT:-0}
trap 'git credential-cache --socket="$folder/socket" exit; rm -rf "$folder"' EXIT
export -n GIT_PASSWORD GIT_USER
export "GIT_CONFIG_KEY_$count=credential.$host.username" "GIT_CONFIG_VALUE_$count=$GIT_USER"
export GIT_CONFIG_COUNT=$((count + 1))
with=(-c "credential.$host.helper="
  -c "credential.$host.helper=cache --timeout=3600 --socket='$folder/socket'")
printf 'url=%%s\nusername=%%s\npassword=%%s\n\n' "$host" "$GIT_USER" "$GIT_PASSWORD" |
  git "${with[@]}" credential approve
git "${with[@]}" %s]]

--- Runs git in the words of process.run.
--- @param options git.Options
--- @param call table
--- @param url? string the remote that may ask for the password; no other host is given it
--- @return git.Output
function client.run(options, call, url)
  local given = { cwd = options.folder, env = handles.over(QUIET, options.env), timeout = options.timeout }
  if situation().dry_run then
    given.env.GIT_OPTIONAL_LOCKS = '0' -- otherwise git status rewrites the index
  end
  for option, value in pairs(call) do
    if type(option) == 'string' then
      given[option] = value
    end
  end
  local run, words, shown = process.run, { 'git', unpack(call) }, 'git ' .. handles.shell_line(call)
  local host = options.password and url and url:gsub('//[^/]*@', '//'):match '^https?://[^/]+'
  if url and host then
    if shown:find 'rbsecret%-%x' then -- a script would be given its value
      error(explained({
        code = 'RB0616', message = 'a git argument contains a secret',
        hint = 'pass credentials with the password and user options',
      }, options, call, url), 0)
    end
    given.env.GIT_USER = url:match '//([^/@:]+)[^/]*@' or options.user or 'git'
    given.env.GIT_PASSWORD = options.password
    run, words = process.sh, {
      WITH_PASSWORD:format(handles.shell_line { host }, handles.shell_line(call)),
    }
  end
  --- @type boolean, any
  local ended, result = pcall(run, joined(given, words))
  if ended then
    return result
  end
  if host and result.detail then
    result.message = result.message:gsub('^sh %[%[.-%]%]', function() return shown end):gsub(' in line %d+', '')
    result.detail.command = shown
  end
  error(explained(result, options, call, url), 0)
end

--- Runs a read-only command. Returns its output, or nil if git answers no with a non-zero status. Fails if git cannot
--- use the repository at all, which is not an answer.
--- @param options git.Options
--- @param ... string
--- @return string?
function client.query(options, ...)
  local call = { reads = true, check = false, quiet = true, ... }
  local result = client.run(options, call)
  if result.code ~= 0 and handles.meaning(result.stderr, UNUSABLE_REPOSITORY) then
    call.check = nil
    result = client.run(options, call)
  end
  if result.code ~= 0 then
    return nil
  end
  return result.text
end

--- Returns the push URL of a remote, or the argument itself if it is not the name of one.
--- @param options git.Options
--- @param remote string
--- @return string
function client.push_url(options, remote)
  local result = client.run(options, {
    'remote', 'get-url', '--push', remote, reads = true, check = false, quiet = true,
  })
  if result.code ~= 0 then
    return remote
  end
  return result.text
end

--- Returns the commit that is checked out; nil in an empty repository.
--- @param options git.Options
--- @return string?
function client.head(options)
  return client.query(options, 'rev-parse', '--verify', 'HEAD')
end

--- Returns the branch that is checked out; nil if HEAD is detached.
--- @param options git.Options
--- @return string?
function client.branch(options)
  return (client.query(options, 'symbolic-ref', 'HEAD') or ''):match '^refs/heads/(.+)'
end

--- Returns the object ids of a remote's refs, by full name. An annotated tag also has an entry "NAME^{}", its commit.
--- @param options git.Options
--- @param remote string
--- @param url string
--- @param names string[] full names
--- @return table<string, string>
function client.remote_refs(options, remote, url, names)
  local call = { 'ls-remote', '--', remote, reads = true, quiet = true }
  for _, name in ipairs(names) do
    joined(call, { name, name .. '^{}' })
  end
  local refs = {}
  for id, name in client.run(options, call, url).stdout:gmatch '(%x+)\t([^\n]+)' do
    refs[name] = id
  end
  return refs
end

-- A user name without a password is a token if it is at least this long.
local SHORTEST_TOKEN = 20

--- Makes the credentials in the URLs of git's configuration secrets of the run, so that they are masked in the output
--- of later commands. "user:password" is masked as a whole, since either part alone may be an ordinary word.
--- @param options git.Options
function client.mask_configured_credentials(options)
  local config = client.run(options, { 'config', '--list', reads = true, check = false, quiet = true }).stdout
  for credentials, rest in config:gmatch 'https?://([^/%s]+)@(%S*)' do
    local is_name = rest:find(credentials, 1, true) -- Azure DevOps: https://ORG@dev.azure.com/ORG/…
    local has_password = credentials:find ':.' and #credentials >= 8
    if (has_password or #credentials >= SHORTEST_TOKEN and not is_name) and not credentials:find 'rbsecret%-%x' then
      client.run(options, { 'stripspace', stdin = credentials, keep = 'git.remote', reads = true })
    end
  end
end

return client
