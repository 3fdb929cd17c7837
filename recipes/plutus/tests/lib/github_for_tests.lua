-- For the tests of these recipes alone: repositories, and GitHub before them.

local crypto = require 'crypto'
local fs = require 'fs'
local plutus_files = require 'files_for_tests'

local commit, copy = plutus_files.commit, plutus_files.copy

--- Whether a git command is one whose output and effect the fake does not model.
local function is_silent_command(words)
  local line = table.concat(words, ' ')
  return line == 'add --all' or line:find '^worktree remove ' or line:find '^merge%-tree '
    or line:find '^rev%-parse %S+%^{tree}$' or line:find '^push %-%-dry%-run '
end

--- Plays repositories: git's remotes, and GitHub's API before them. Whoever asks for a pull request gets it merged with
--- the third look at it, as one new commit; its branch is deleted.
--- @param repositories table<string, table<string, string>> files of the main branch, by folder of the checkout
--- @param options? { protected: string?, rival: fun(files: table)?, unbuilt: boolean?, closed: boolean?,
--- keeps: boolean?, merged: fun(files: table)?, secrets: boolean? } why only a pull request may change main; who writes
--- at the same time; merged branches stay; what else happens at a merge; whether workflows have their secret
return function(repositories, options)
  options = options or {}
  local remotes, pulls, looks = {}, {}, 0
  for name, files in pairs(repositories) do
    remotes[name] = { main = files }
  end
  local known = {} -- the remote's branches that a checkout has heard of
  local trees = {} -- which repository a working tree is of, and what was staged in it
  local function files_in(folder)
    local found = {}
    for _, pattern in ipairs { '**/*', '.github/**/*' } do
      for _, path in ipairs(fs.glob(pattern, { root = folder })) do
        found[path] = fs.stat(folder .. '/' .. path).type == 'file' and fs.read(folder .. '/' .. path) or nil
      end
    end
    return found
  end
  local function diff(before, after)
    local lines = {}
    for path, text in pairs(after) do
      if text ~= before[path] then
        lines[#lines + 1] = ('+ %s\n%s'):format(path, text)
      end
    end
    for path in pairs(before) do
      if not after[path] then
        lines[#lines + 1] = '- ' .. path
      end
    end
    table.sort(lines)
    return table.concat(lines, '\n')
  end
  local function merge(branches, pull)
    looks = looks + 1
    if pull and not pull.merged and looks >= 3 and not options.closed then
      branches.main, pull.merged = copy(branches[pull.head]), true
      branches[pull.head] = options.keeps and branches[pull.head] or nil
      if options.merged then
        options.merged(branches.main)
      end
    end
  end
  local function has(words, wanted)
    return (' ' .. table.concat(words, ' ') .. ' '):find(' ' .. wanted .. ' ', 1, true) ~= nil
  end
  local function git(call)
    local words, folder = call.list, call.folder
    local name = trees[folder] or folder:match '([^/]+)/*$'
    local branches = remotes[name]
    if words[1] == 'ls-remote' then
      return { text = 'ref: refs/heads/main\tHEAD' }
    elseif words[1] == 'fetch' then
      merge(branches, pulls[name])
      known[name] = has(words, '--prune') and {} or known[name] or {}
      for branch in pairs(branches) do
        known[name][branch] = true
      end
    elseif words[1] == 'rev-parse' and words[2] == '--verify' then
      local branch = words[#words]:match 'origin/(.+)$'
      return { code = known[name][branch] and 0 or 1, text = branch }
    elseif words[1] == 'rev-parse' and words[3] == '--git-path' then
      return { text = folder .. '.lock' }
    elseif words[1] == 'worktree' and words[2] == 'list' then
      return { text = 'worktree ' .. folder }
    elseif words[1] == 'ls-tree' then
      return { text = branches[words[3]][words[5]] and 'blob' or '' }
    elseif words[1] == 'merge-base' then
      return { text = branches[words[2]] == branches[words[3]] and words[3] or 'main' }
    elseif words[1] == 'worktree' and words[2] == 'add' or words[1] == 'checkout' then
      local tree = words[1] == 'checkout' and folder or words[#words - 1]
      fs.remove(tree, { recursive = true })
      for path, text in pairs(branches[words[#words]]) do
        fs.write(tree .. '/' .. path, text, { parents = true })
      end
      trees[tree] = name
    elseif words[1] == 'diff' then
      return { text = diff(branches.main, files_in(folder)) }
    elseif words[1] == 'remote' then
      return { text = 'git@github.com:example/' .. name .. '.git' }
    elseif words[1] == 'push' and not has(words, '--dry-run') then
      branches[words[4]:match 'refs/heads/(.+)$'] = files_in(folder)
    elseif not is_silent_command(words) then
      error('no mock for the command: git ' .. table.concat(words, ' '))
    end
    return {}
  end
  local function api(call)
    local name, path = call.url:match '/repos/example/([^/]+)/?(.*)$'
    local branches, pull = remotes[name], pulls[name]
    local function answer(status, value)
      return { status = status, value = value }
    end
    if path == '' then
      return answer(200, { full_name = 'example/' .. name, default_branch = 'main' })
    elseif path:find '^contents/' then
      local branch, file = (call.query or call.json).ref or call.json.branch, path:sub(10)
      local text = branches[branch][file]
      if call.method == 'GET' then
        local content = text and crypto.base64_encode(text):gsub(('.'):rep(60), '%0\n')
        return text and answer(200, { content = content, sha = commit(text) }) or answer(404, {})
      elseif options.protected and branch == 'main' then
        return answer(409, { message = options.protected })
      elseif options.rival then
        options.rival(branches[branch])
        options.rival = nil
      end
      text = branches[branch][file]
      if call.json.sha ~= commit(text) then
        return answer(409, { message = file .. ' does not match ' .. commit(text) })
      end
      branches[branch][file] = crypto.base64_decode(call.json.content)
      return answer(200, { commit = { sha = commit(call.json.message) } })
    elseif path:find '/status$' then
      return answer(200, { -- GitHub shows the first statuses alone, and `state` is that of all
        statuses = { { context = 'hydra', state = 'success' } }, state = options.unbuilt and 'pending' or 'success',
      })
    elseif path:find '/check%-runs' then
      return answer(200, { check_runs = {} })
    elseif path:find '^commits/' then
      return path:find 'nowhere' and answer(422, {}) or answer(200, { sha = commit(path:sub(9)) })
    elseif path:find '^actions/' then
      return answer(path:find '/secrets/' and options.secrets == false and 404 or 200, { secrets = {} })
    elseif path == 'git/refs' then
      local branch = call.json.ref:match 'heads/(.+)$'
      local is_new = not branches[branch]
      branches[branch] = branches[branch] or copy(branches.main)
      return answer(is_new and 201 or 422, {})
    elseif call.method == 'DELETE' and path:find '^git/refs/' then
      branches[path:match 'heads/(.+)$'] = nil
      return answer(204)
    elseif path:find '^git/ref/' then
      return answer(200, { object = { sha = 'main' } })
    elseif path == 'pulls' and call.method == 'GET' then
      return answer(200, { pull and not pull.merged and pull.state == 'open' and pull or nil })
    elseif path == 'pulls' then
      pulls[name] = {
        number = 7, html_url = ('https://github.com/example/%s/pull/7'):format(name), head = call.json.head,
        title = call.json.title, state = 'open',
      }
      looks = 0
      return answer(201, pulls[name])
    end
    local reads_pull = call.method == 'GET' and path:find '^pulls/[^/]+$'
    assert(reads_pull, ('no mock for the request: %s %s'):format(call.method, path))
    if not pull then
      return answer(404, { message = 'Not Found' })
    end
    pull.state = options.closed and 'closed' or 'open'
    return answer(200, pull)
  end
  --- What it holds on a branch, whose name is its commit here.
  local function show(call)
    if call.argv[1] == 'git' then
      assert(call.argv[2] == 'show', 'no mock for the command: ' .. table.concat(call.argv, ' '))
      local branch, path = call.argv[3]:match '^([^:]+):(.+)$'
      return { stdout = remotes[trees[call.cwd] or call.cwd:match '([^/]+)/*$'][branch][path] }
    end
  end
  return {
    ['git.run'] = git,
    ['git.commit'] = { commit = commit 'ours' },
    ['http.request'] = api,
    show = show,
    state = function()
      return { remotes = remotes, pulls = pulls }
    end,
  }
end
