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

--- Fails the test, because a mock received a command that it does not implement.
--- @param words string[]
function M.unknown(words)
  error('the mock does not implement: ' .. table.concat(words, ' '))
end

--- Responds to a read-only JSON-RPC call, like a node at this height that has one peer.
--- @param call { method: string, params: any[] }
--- @param height integer
--- @return any
function M.rpc(call, height)
  if call.method == 'getmininginfo' then
    return { blocks = height }
  elseif call.method == 'getblockhash' and call.params[1] <= height then
    return 'of ' .. call.params[1]
  elseif call.method == 'getblockhash' then
    return test.failure('RB0711', 'block not found at height')
  elseif call.method == 'getbestblockhash' then
    return 'of 0' -- Teranode caches this response
  elseif call.method == 'getpeerinfo' then
    return { { currentheight = height } }
  end
  return M.unknown { call.method }
end

--- The settings of a single node. Compose recreates the containers when they change.
local function settings_of(folder)
  local path = folder .. '/local.env'
  return fs.exists(path) and fs.read(path) or ''
end

--- Mocks docker and the nodes in its containers.
--- @param told? { unwell: table<string, string>?, log: string? } health errors by port, and the log of every service
--- @return table calls its `state()` has the running services by project, the height, and the text of each block
function M.docker(told)
  told = told or {}
  local state = { up = {}, loaded = {}, height = 0, says = {}, starts = 0 }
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
      local settings = settings_of(call.folder)
      if not state.up[call.project] or settings ~= state.settings then
        state.starts = state.starts + 1
      end
      state.up[call.project], state.settings = services_of(call.folder), settings
      local text = settings:match "coinbase_arbitrary_text='([^']*)'" or '/teranode/'
      state.text = text:match '/.-/' or text .. 'Yd_5,Hf' -- without slashes, the random bytes after it are shown too
      return status(call)
    end,
    ['compose.run'] = function(call)
      if call.list[1] == 'stop' or call.list[1] == 'rm' then
        state.up[call.project] = rest_of(state.up[call.project], call.list) or nil
      elseif call.list[1] == 'logs' then
        return { stdout = ('the last line of %s\n'):format(call.list[#call.list]), stderr = '' }
      elseif call.list[1] ~= 'pull' then
        M.unknown(call.list)
      end
      return { text = '', stdout = '', stderr = '' }
    end,
    ['compose.down'] = function(call)
      return fs.exists(call.folder) and {} or test.failure('RB0612', 'there is no folder ' .. call.folder)
    end,
    ['docker.command'] = function(call)
      local command = table.concat(call.list, ' ', 1, 2)
      if command == 'load --input' then
        state.loaded[#state.loaded + 1] = call.list[3]:match '[^/]+$'
      elseif command == 'container inspect' then
        return { text = 'start ' .. state.starts }
      elseif command ~= 'volume ls' and command ~= 'rm --force' then
        M.unknown(call.list)
      end
      return { stdout = '', stderr = '', text = '', value = {} }
    end,
    ['process.run'] = function(call)
      local words = table.concat(call.argv, ' ')
      if words == 'pwd' then
        return { stdout = call.folder }
      elseif words:find '^docker info ' then
        return { stdout = 'mock daemon' }
      elseif words:find 'teranode%-cli getfsmstate$' then
        return { stdout = 'Current state: RUNNING' }
      elseif words:find 'teranode%-cli setfsmstate %-%-fsmstate idle$' then
        return { stdout = 'FSM state set to: IDLE' }
      elseif words:find 'teranode%.run %-%-version$' then
        return { stdout = 'v0.14.4' }
      elseif words:find ' docker compose .* logs ' then
        return { stdout = told.log or ('the last line of %s\n'):format(call.argv[#call.argv]) }
      end
      return M.unknown(call.argv)
    end,
    ['process.sh'] = test.real,
    ['http.get'] = function(call)
      if call.url:find '/lastblocks$' then
        local blocks = {}
        for height = state.height, 1, -1 do
          blocks[#blocks + 1] = { height = height, hash = 'of ' .. height, miner = state.says[height] }
        end
        return { status = 200, value = blocks }
      elseif not call.url:find '/health/readiness$' then
        M.unknown { call.url }
      end
      local reason = (told.unwell or {})[call.url:match ':(%d+)/']
      local code = reason and 503 or 200
      return { status = code, value = ('{"status":"%s","message":"%s"}'):format(code, reason or 'OK') }
    end,
    ['jsonrpc.call'] = function(call)
      if call.method ~= 'generate' then
        return M.rpc(call, state.height)
      end
      state.height = state.height + 1
      state.says[state.height] = state.text
      return { 'of ' .. state.height }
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
    local path = ('%s/templates/%s'):format(recipe_folder():match '^(.*)/tests$' or '.', name)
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
