-- Stages the changes of a commit, and rejects those that the recipe may not have meant to publish.
local staging, handles = ...
local fs = require 'fs'
local client = require 'runbook.git.client'

local MOST_NAMED = 5

--- Returns a path of the repository's directory as fs takes it.
--- @param options git.Options
--- @param name string
--- @return string
local function local_path(options, name)
  if name:find '^/' then
    return name
  end
  return (options.folder or '.') .. '/' .. name
end

--- @param names string[]
--- @return string
local function listed(names)
  local text = table.concat(names, ', ', 1, math.min(#names, MOST_NAMED))
  if #names > MOST_NAMED then
    return ('%s and %d more'):format(text, #names - MOST_NAMED)
  end
  return text
end

--- Returns a git command for a hint.
--- @param options git.Options
--- @param ... string
--- @return string
local function command_line(options, ...)
  return handles.shell_line { 'git', '-C', options.folder or '.', ... }
end

--- Stages the tracked files, and the new ones that the run has written. Fails if there is another new file.
--- @param options git.Options
local function stage_own_changes(options)
  local untracked = client.run(options, {
    'ls-files', '--others', '--exclude-standard', '-z', reads = true, quiet = true,
  }).stdout
  local written, others = {}, {}
  for name in untracked:gmatch '[^%z]+' do
    table.insert(handles.was_written(local_path(options, name)) and written or others, name)
  end
  if others[1] then
    handles.refuse('RB0306',
      'git.commit found untracked files that the run has not written with fs: ' .. listed(others),
      ('to leave a file out, add it to .gitignore or move it; to commit one that has no credentials, stage it: %s; '
        .. 'then runbook resume\nor list what to commit in the files option')
        :format(command_line(options, 'add', '--', others[1])))
  end
  -- With the pathspec ".", git fails if no file is tracked yet.
  if client.query(options, 'diff', '--quiet', '--', '.') == nil then
    client.run(options, { 'add', '--update', '--', '.', idempotent = true })
  end
  if written[1] then
    client.run(options, {
      'add', '--pathspec-from-file=-', '--pathspec-file-nul', idempotent = true,
      stdin = ':(literal)' .. table.concat(written, '\0:(literal)'),
    })
  end
end

--- Returns the files to which a diff adds a secret.
--- @param diff string
--- @return string[] names relative to the top of the repository
local function files_gaining_secrets(diff)
  local names = {}
  -- A line of content starts with its indicator, so it cannot be mistaken for a header.
  for section in (diff:gsub('\ndiff %-%-git ', '\n\1\0') .. '\n\1\0'):gmatch '(.-)\n\1%z' do
    local name, hunks = section:match '\n%+%+%+ ([^\t\n]+)(.*)$'
    local added = {}
    for line in (hunks or ''):gmatch '\n%+([^\n]*)' do
      added[#added + 1] = line
    end
    if handles.holds_secret(table.concat(added, '\n')) then
      names[#names + 1] = name
    end
  end
  return names
end

--- Unstages each file that gains a secret, and fails, unless the files option names it. It searches the staged
--- content, which a filter such as git-crypt may have encrypted.
--- @param options git.commit.Options
local function reject_secrets(options)
  local call = {
    'diff', '--cached', '--text', '--unified=0', '--find-renames', '--diff-filter=d', '--no-prefix', '--no-color',
    '--no-relative', '--no-ext-diff', '--no-textconv', '--submodule=short', '--', ':/', reads = true, quiet = true,
  }
  for _, name in ipairs(options.files or {}) do
    if (fs.stat(local_path(options, name)) or {}).type == 'file' then
      call[#call + 1] = ':(exclude,literal)' .. name
    end
  end
  local env = handles.over(options.env or {}, { GIT_LITERAL_PATHSPECS = false })
  local diff = client.run(handles.over(options, { env = env }), call)
  -- Binary data is replaced, which leaves the secrets in it recognizable.
  if (diff.truncated or diff.replaced) and diff.stdout_state == 'truncated' then
    handles.refuse('RB0804', 'git.commit cannot search more than 64 MiB of staged changes for secrets',
      'name the large files in the files option')
  end
  local names = files_gaining_secrets(diff.stdout)
  if names[1] then
    -- Otherwise the operator's next commit would publish it.
    client.run(handles.over(options, { env = env }), {
      'reset', '--quiet', '--pathspec-from-file=-', '--pathspec-file-nul', idempotent = true,
      stdin = ':(top,literal)' .. table.concat(names, '\0:(top,literal)'),
    })
    handles.refuse('RB0306', 'git.commit would publish a secret in ' .. listed(names),
      'add the file to .gitignore, or remove the secret; then runbook resume\n'
        .. 'to commit it with the secret, name the file in the files option')
  end
end

--- Stages the changes for git.commit.
--- @param options git.commit.Options
function staging.stage(options)
  if options.files then
    client.run(options, handles.joined({ 'add', '--all', '--', idempotent = true }, options.files))
  else
    stage_own_changes(options)
  end
  if handles.holds_secret() then
    reject_secrets(options)
  end
end

return staging
