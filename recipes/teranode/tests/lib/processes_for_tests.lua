-- For the tests of these recipes: a machine that runs nodes as processes.

local fs = require 'fs'
local teranode = require 'for_tests'
local test = require 'test'

-- The output of commands that do not change the mock's state, by pattern.
local OUTPUTS = {
  ['teranode%.run %-%-version'] = 'teranode version v0.14.4',
  ['^cat /proc/net/tcp '] = '',
  ['^du %-sh '] = '1M',
  ['^hostname %-I$'] = '192.0.2.1',
  [' journalctl '] = 'the last line',
  ['^make build%-teranode build%-teranode%-cli$'] = '',
  ['systemctl .* daemon%-reload'] = '',
}

--- Mocks the processes of nodes, their supervisor, and their responses.
--- @param told? table refuses: states that the state machine refuses; unwell: what a health page says, by its port
--- @return table calls
local function machine(told)
  told = told or {}
  local state = { started = {}, renewed = 0, alive = {}, machine = 'IDLE', height = 0 }
  local function command(call)
    local words = table.concat(call.argv, ' ')
    if call.argv[1]:find '/cli$' and not fs.exists(call.argv[1]) then
      return test.failure('RB0611', 'program not found: ' .. call.argv[1])
    elseif words:find 'kill' then
      state.renewed = state.renewed + 1
      return {}
    elseif words:find 'getfsmstate$' then
      return next(state.alive) and { stdout = 'Current state: ' .. state.machine } or { code = 1 }
    elseif words:find 'setfsmstate' then
      local wanted = words:match '%S+$'
      if (told.refuses or ''):find(wanted, 1, true) then
        return { code = 1, stderr = 'event refused in current state IDLE' }
      end
      state.machine = wanted:upper()
      return {}
    elseif words:find 'systemctl .*disable' then
      state.alive[call.argv[#call.argv]] = nil
      return {}
    elseif call.argv[1] == 'pwd' then
      return { stdout = call.folder }
    elseif call.argv[1] == 'realpath' then
      return { stdout = call.argv[2] }
    end
    for pattern, stdout in pairs(OUTPUTS) do
      if words:find(pattern) then
        return { stdout = stdout }
      end
    end
    return teranode.unknown(call.argv)
  end
  return {
    ['service.start'] = function(call)
      state.alive[call.name] = true
      state.started[#state.started + 1] = call.name
      return { name = call.name, pid = 7, log = 'its.log' }
    end,
    ['service.status'] = function(call)
      local is_supervised = state.alive[call.name] == true
      return { running = is_supervised and not state.is_between_restarts, supervised = is_supervised, pid = 7 }
    end,
    ['service.stop'] = function(call)
      state.alive[call.name] = nil
      return {}
    end,
    ['service.logs'] = { 'the last line' },
    ['process.run'] = command,
    ['process.sh'] = test.real,
    ['http.get'] = function(call)
      if not call.url:find '/health/readiness$' then
        teranode.unknown { call.url }
      end
      local reason = (told.unwell or {})[call.url:match ':(%d+)/']
      local page = '{"status":"503","services":[{"status":"503","service":"Asset","dependencies":['
        .. '{"resource":"UTXOStore","status":"503","error":"%s"}]}]}'
      return { status = 200, value = reason and page:format(reason) or '{"status":"200"}' }
    end,
    ['jsonrpc.call'] = function(call)
      if call.method == 'generate' then
        state.height = state.height + 1
        return { 'of ' .. state.height }
      end
      return teranode.rpc(call, state.height)
    end,
    state = function()
      return state
    end,
  }
end

return machine
