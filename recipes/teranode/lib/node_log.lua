-- Reads the logs of local nodes. Teranode logs all its settings at each start, including keys and passwords, so every
-- line that a recipe shows or records must come from here.

local process = require 'process'
local secrets = require 'secrets'

local node_log = {}

-- Enough to reach past the settings that a restarted process has logged.
local SEARCHED_LINES = 1000

-- The wallet key is removed first, because runbook prints a notice if it finds a derived secret in a result.
local READ = [["$@" 2>&1 | sed 's/\(miner_wallet_private_keys[^=]*=\).*/\1(left out)/']]

--- @class teranode.ProcessState
--- @field runs boolean
--- @field supervised? boolean
--- @field restarting? boolean it has exited, and will be started again
--- @field exit_id? string|integer differs for each exit

--- @class teranode.Way a library that runs nodes: containers, processes or units
--- @field logs fun(one: teranode.Node, name: string, lines: integer): string[]
--- @field look fun(one: teranode.Node): table<string, teranode.ProcessState>

--- @type table<string, string[]> by node directory
local secret_values = {}

local function redact(one, line)
  if not secret_values[one.folder] then
    secret_values[one.folder] = secrets.values(one)
  end
  for _, value in ipairs(secret_values[one.folder] or {}) do
    line = line:gsub(value:gsub('%p', '%%%0'), '(left out)')
  end
  return secrets.clean(line)
end

--- Runs a command that prints a log, for a way's `logs`. Unlike compose.run and systemd.logs, it does not copy the
--- lines to the step's log.
--- @param ... string the command
--- @return string[]
function node_log.from_command(...)
  return process.run({ reads = true, quiet = true, decode = 'lines', 'sh', '-c', READ, 'sh', ... }).value
end

--- Returns the last lines of a process's log, without secrets. Call it inside a step.
--- @param way teranode.Way
--- @param one teranode.Node
--- @param name string the process
--- @param count integer
--- @return string[]
function node_log.tail(way, one, name, count)
  local lines = way.logs(one, name, count)
  for index, line in ipairs(lines) do
    lines[index] = redact(one, line)
  end
  return lines
end

local function is_error(line)
  if line:find('Invalid bootstrap address none', 1, true) then -- intended; see lib/settings.lua
    return false
  end
  return line:find '| ERROR |' or line:find '| FATAL |' or line:find '^panic: '
end

--- Puts the message first, without its source location and error codes, because a wait shows only 200 characters.
local function compact(line)
  local time, message = line:match '(%S+) | %u+ *|[^|]*|[^|]*| (.*)$'
  if not time then
    return line
  end
  return ('%s (%s)'):format(message:gsub('[%u_]+ %(%d+%): ', ''), time)
end

--- Returns a sentence with a process's last error or, if there is none, its last log line. Call it inside a step.
--- @param way teranode.Way
--- @param one teranode.Node
--- @param name string the process
--- @return string? sentence nil if the log is empty
--- @return boolean? is_error
function node_log.summary(way, one, name)
  local lines = way.logs(one, name, SEARCHED_LINES)
  for index = #lines, 1, -1 do
    if is_error(lines[index]) then
      return 'Last error: ' .. compact(redact(one, lines[index])), true
    end
  end
  if #lines > 0 then
    return 'Last log line: ' .. compact(redact(one, lines[#lines]))
  end
end

--- Returns a function for the polls of one wait. It adds a process's restarts and last error to the reason why the
--- process is not ready.
--- @param way teranode.Way
--- @param one teranode.Node
--- @param name string the process
--- @return fun(reason: string): string
function node_log.explainer(way, one, name)
  local exits, previous = 0, {}
  return function(reason)
    local state = way.look(one)[name]
    if state.restarting and (not previous.restarting or state.exit_id ~= previous.exit_id) then
      exits = exits + 1
    end
    previous = state
    if state.restarting then
      reason = 'it has exited'
    end
    if exits > 1 then -- a single exit may be a restart for new settings
      reason = reason .. ', and it keeps restarting'
    end
    return ('%s. %s'):format(reason, node_log.summary(way, one, name) or 'Its log is empty')
  end
end

return node_log
