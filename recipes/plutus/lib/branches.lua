-- Edits of a checkout, on a branch and in a working tree of their own: the checkout itself stays as it is, also what is
-- half done in it. They are pushed, and become a pull request where there is a token for GitHub.

local fs = require 'fs'
local git = require 'git'
local github = require 'github'
local process = require 'process'

local branches = {}

--- @class plutus.Branch
--- @field name string
--- @field base string into which it is merged
--- @field checkout string
--- @field folder string its working tree
--- @field from string the commit at which it has left the base
--- @field repository string "owner/name"
--- @field replaces? string an old commit of the remote's branch, which is merged or given up

local function run(branch, words)
  words.folder = branch.folder or branch.checkout
  return git.run(words)
end

--- Gets what the remote has now, and the newest commit of a branch there; nil if there is no such branch.
local function newest(branch, name)
  run(branch, { 'fetch', '--quiet', '--prune', 'origin', reads = true, password = branch.password })
  local found = run(branch, {
    'rev-parse', '--verify', '--quiet', 'refs/remotes/origin/' .. name, reads = true, check = false,
  })
  return found.code == 0 and found.text or nil
end

--- What a file holds in a commit; nil if there is none. It is not shown in the step's log.
local function read_in(folder, commit, path)
  local entry = git.run { 'ls-tree', '--full-tree', commit, '--', path, reads = true, folder = folder }
  if entry.text == '' then
    return nil
  end
  return process.run({ 'git', 'show', commit .. ':' .. path, cwd = folder, reads = true, quiet = true }).stdout
end

--- A git that was killed leaves its lock. Nobody else works in this tree, and what an earlier session ran has ended.
local function unlock(branch)
  for _, lock in ipairs { 'index.lock', 'HEAD.lock' } do
    fs.remove(run(branch, { 'rev-parse', '--path-format=absolute', '--git-path', lock, reads = true }).text)
  end
end

--- Takes the working trees of this run away, also those of attempts that were killed.
local function close(branch)
  local files = branch.folder:match '^(.*/)[^/]+/[^/]+/*$'
  local here = { checkout = branch.checkout }
  for path in run(here, { 'worktree', 'list', '--porcelain', reads = true }).text:gmatch 'worktree ([^\n]+)' do
    if path:sub(1, #files) == files then -- twice: also one that is half made
      run(here, { 'worktree', 'remove', '--force', '--force', path, idempotent = true, check = false })
    end
  end
end

--- Whether a branch of the remote still waits for its merge. GitHub knows, also if it made another commit of it. Where
--- there is no token, git says what a merge would change.
local function is_open(p, branch, own, onto)
  if p.github_token then
    return github.open_pull(p, branch.repository, branch.name, branch.base) ~= nil
  end
  local merged = run(branch, { 'merge-tree', '--write-tree', onto, own, reads = true, check = false })
  if merged.code > 1 then
    fail {
      ('this version of git cannot determine whether %s is already merged'):format(branch.name),
      hint = 'install git 2.38, or resume with a GitHub token: GITHUB_TOKEN=… runbook resume',
    }
  end
  return merged.code ~= 1 and merged.text ~= run(branch, { 'rev-parse', onto .. '^{tree}', reads = true }).text
end

--- Opens a branch: that of the remote where it waits for its merge, else a new one on what the remote has now.
--- @param p table parameter github_token
--- @param checkout string
--- @param name string
--- @param base? string the remote's own choice if absent
--- @return plutus.Branch
function branches.open(p, checkout, name, base)
  local branch = step('check out a branch', { timeout = '30m', on_replay = 'repeat' }, function()
    local opened = { name = name, base = base, checkout = checkout, password = p.github_token }
    local remote = run(opened, { 'ls-remote', '--symref', 'origin', 'HEAD', reads = true, password = p.github_token })
    opened.base = base or remote.text:match 'refs/heads/(%S+)'
    local onto = newest(opened, opened.base)
    if not onto then
      fail { ('the remote has no branch %s'):format(opened.base), final = true }
    end
    opened.repository = github.repository(run(opened, { 'remote', 'get-url', 'origin', reads = true }).text)
    local own = newest(opened, name)
    local begin = own and is_open(p, opened, own, onto) and own or onto
    opened.from = run(opened, { 'merge-base', onto, begin, reads = true }).text
    opened.replaces = own ~= begin and own or nil
    local folder = fs.temp() .. '/' .. checkout:match '([^/]+)/*$'
    -- Two --force flags replace the registration of an earlier attempt's worktree, even a locked one.
    run(opened, { 'worktree', 'add', '--quiet', '--force', '--force', '--detach', folder, begin, idempotent = true })
    opened.folder, opened.password = folder, nil
    return opened
  end)
  finally(function()
    step('remove the worktrees', { on_replay = 'repeat' }, function()
      close(branch)
    end)
  end)
  return branch
end

--- The newest commit of a branch of the remote, for the body of a step; nil if there is no such branch.
--- @param p table parameter github_token
--- @param checkout string
--- @param name string
--- @return string?
function branches.newest(p, checkout, name)
  return newest({ checkout = checkout, password = p.github_token }, name)
end

--- Whether an edit changes anything in a commit, or cannot be made there, for the body of a step.
--- @param checkout string
--- @param commit string
--- @param edited fun(read: fun(path: string): string): plutus.Source[] a file that is not there is '' to it
--- @return boolean
function branches.changes(checkout, commit, edited)
  local function read(path)
    return read_in(checkout, commit, path) or ''
  end
  local is_edited, files = pcall(edited, read)
  if not is_edited then
    return files.code == 'RB1212' or error(files, 0)
  end
  for _, file in ipairs(files) do
    if file.text ~= read(file.path) then
      return true
    end
  end
  return false
end

--- What the branch changes, as a diff, for the body of a step; '' if the base has all of it.
--- @param branch plutus.Branch
--- @return string
function branches.diff(branch)
  unlock(branch)
  run(branch, { 'add', '--all', idempotent = true })
  return run(branch, { 'diff', '--cached', '--no-color', '--no-ext-diff', branch.from, reads = true }).text
end

--- Asks a person whether edits may be published.
--- @param diff string of branches.diff
--- @param question string
--- @param show? table more that the answer is about
function branches.approve(diff, question, show)
  gate('approve the push', { text = ('%s\n\n%s'):format(question, diff), show = show })
end

--- Commits and pushes what has changed, and opens the pull request.
--- @param p table parameters github, github_token
--- @param branch plutus.Branch
--- @param title string
--- @param body string
--- @return table { url, number }: without a token only where a person opens the pull request
function branches.publish(p, branch, title, body)
  step('push the branch', function()
    unlock(branch)
    git.commit(title .. '\n\n' .. body, { folder = branch.folder })
    local words = { 'push', '--quiet', 'origin', 'HEAD:refs/heads/' .. branch.name }
    if branch.replaces then
      words[#words + 1] = ('--force-with-lease=refs/heads/%s:%s'):format(branch.name, branch.replaces)
    end
    words.idempotent, words.password = true, p.github_token
    run(branch, words)
  end)
  return step('open the pull request', { on_replay = 'repeat' }, function()
    if not p.github_token then
      local page = 'https://github.com/%s/compare/%s...%s?expand=1'
      return { url = page:format(branch.repository, branch.base, branch.name) }
    end
    return github.pull_request(p, branch.repository, {
      title = title, body = body, head = branch.name, base = branch.base,
    })
  end)
end

--- Takes what the base has now into the working tree, for the body of a step.
--- @param p table parameter github_token
--- @param branch plutus.Branch
function branches.take(p, branch)
  local now = newest({ folder = branch.folder, password = p.github_token }, branch.base)
  unlock(branch)
  run(branch, { 'checkout', '--quiet', '--force', '--detach', now, idempotent = true })
end

--- Waits until the pull request is merged, or the base has what it brings, however that got there.
--- @param p table parameters github, github_token
--- @param branch plutus.Branch
--- @param pull table of branches.publish
--- @param is_there fun(read: fun(path: string): string?): boolean whether the base's files say so
function branches.wait(p, branch, pull, is_there)
  wait_until('wait for the merge', {
    timeout = '30d',
    every = '30s',
    why = function()
      return 'waiting for the merge of ' .. pull.url
    end,
  }, function()
    local onto = newest({ folder = branch.folder, password = p.github_token }, branch.base)
    local function read(path)
      return read_in(branch.folder, onto, path)
    end
    local state = pull.number and github.state(p, branch.repository, pull.number)
    if state == 'merged' or is_there(read) then
      return true
    elseif state == 'closed' then
      fail { ('%s was closed without being merged'):format(pull.url), hint = 'reopen the pull request; then runbook '
        .. 'resume' }
    end
  end)
end

return branches
