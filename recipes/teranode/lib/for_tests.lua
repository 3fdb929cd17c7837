-- For the tests of these recipes alone: a docker that runs whatever a compose file has, and nodes in it that follow the
-- first.

local fs = require 'fs'
local test = require 'test'

local M = {}

--- The services of a compose file, but for one that ends.
local function services_of(folder)
  local names = {}
  for name in fs.read(folder .. '/compose.yaml'):gmatch '\n  ([%w-]+):\n    <<' do
    if not name:find 'leave%-idle$' then
      names[#names + 1] = name
    end
  end
  return names
end

--- Returns the services that go on when compose stops or removes some. Without names it means all.
local function rest_of(services, words)
  local is_named, rest = {}, {}
  for index = 2, #words do
    is_named[words[index]] = words[index]:sub(1, 1) ~= '-' or nil
  end
  for _, name in ipairs(next(is_named) and services or {}) do
    rest[#rest + 1] = not is_named[name] and name or nil
  end
  return rest[1] and rest
end

--- @param told? table unwell: what a health page says, by its port
--- @return table of calls, whose `state()` has projects, height and what the newest block says
function M.docker(told)
  told = told or {}
  local state = { up = {}, loaded = {}, height = 0, says = {} }
  local function status(call)
    local found = {}
    for index, name in ipairs(state.up[call.project] or {}) do
      found[index] = { service = name, container = name .. '-1', state = 'running' }
    end
    return found
  end
  return {
    ['compose.status'] = status,
    ['compose.up'] = function(call)
      state.up[call.project] = services_of(call.folder)
      local local_settings = fs.exists(call.folder .. '/local.env') and fs.read(call.folder .. '/local.env') or ''
      state.text = local_settings:match "coinbase_arbitrary_text='([^']*)'" or '/teranode/'
      return status(call)
    end,
    ['compose.run'] = function(call)
      if call.list[1] == 'stop' or call.list[1] == 'rm' then
        state.up[call.project] = rest_of(state.up[call.project], call.list) or nil
      end
      local last = call.list[1] == 'logs' and ('the last line of %s\n'):format(call.list[#call.list]) or ''
      return { text = '', stdout = last, stderr = '' }
    end,
    ['compose.down'] = function(call)
      return fs.exists(call.folder) and {} or test.failure('RB0612', 'there is no folder ' .. call.folder)
    end,
    ['docker.command'] = function(call)
      if call.list[1] == 'load' then
        state.loaded[#state.loaded + 1] = call.list[3]:match '[^/]+$'
      end
      return { stdout = '', stderr = '', text = '', value = {} }
    end,
    ['process.run'] = function(call)
      local words = table.concat(call.argv, ' ')
      if words == 'pwd' then
        return { stdout = call.folder }
      end
      return { stdout = words:find 'getfsmstate$' and 'Current state: RUNNING' or '', text = 'v0.14.4', stderr = '' }
    end,
    ['process.sh'] = test.real,
    ['http.get'] = function(call)
      if call.url:find '/lastblocks$' then
        local blocks = {}
        for height = state.height, 1, -1 do
          blocks[#blocks + 1] = { height = height, hash = 'of ' .. height, miner = state.says[height] }
        end
        return { status = 200, value = blocks }
      end
      local reason = (told.unwell or {})[call.url:match ':(%d+)/']
      return { status = 200, value = ('{"status":"%s","message":"%s"}'):format(reason and 503 or 200, reason or 'OK') }
    end,
    ['jsonrpc.call'] = function(call)
      if call.method == 'generate' then
        state.height = state.height + 1
        state.says[state.height] = state.text
      end
      local answers = { getmininginfo = { blocks = state.height }, getbestblockhash = 'of ' .. state.height }
      return answers[call.method] or {}
    end,
    state = function()
      return state
    end,
  }
end

--- Returns the templates, for the `files` option of test.run.
--- @return table<string, string>
function M.templates()
  local files = {}
  for _, name in ipairs { 'compose.yaml', 'aerospike.conf', 'check_dependency.sh', 'find_secrets.awk' } do
    local path = ('%s/templates/%s'):format(recipe_folder(), name)
    files[path] = fs.read(path)
  end
  return files
end

--- What a recipe is tested with.
--- @param docker table of M.docker
--- @param params? table
function M.options(docker, params)
  return { params = params, files = M.templates(), calls = { docker } }
end

return M
