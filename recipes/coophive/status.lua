-- Shows each program of the local stack with its state, log file and last log line. Read-only.
--
--   runbook run recipes/coophive/status

local docker_daemon = require 'docker_daemon'
local health = require 'health'
local node = require 'node'
local process = require 'process'
local programs = require 'programs'
local running = require 'running'

recipe {
  name = 'coophive/status',
  summary = 'Show the state and last log line of each program',
}

--- Returns a program's state, the place of its log, and its last log line.
local function describe(name, entry)
  if entry.container then
    local logs, problem = 'docker logs ' .. entry.container, docker_daemon.problem()
    if problem then
      return 'unknown', logs, problem.message
    end
    return running.is_alive(name) and 'running' or 'exited', logs, ''
  end
  local status = health.of_program(name)
  if status == 'disconnected' then
    return status, entry.log, health.cause(name) .. '. To restart it, run: runbook run recipes/coophive/services'
  end
  local result = process.run {
    'sh', '-c', 'stat -c %Y "$0"; tail -n 1 "$0"', entry.log, reads = true, quiet = true, check = false,
  }
  local time, line = result.text:match '^(%d*)\n?(.*)'
  if status == 'running' and line:find 'Reconnecting' and now() - tonumber(time) > 10 then
    line = 'reconnected to the solver after losing the connection' -- the program does not log that
  end
  line = line:gsub('\27%[[%d;]*m', ''):gsub('="{.*', '') -- the line may contain a whole offer
  return status, entry.log, line
end

local text = step('read service status', function()
  local lines = {}
  for index, name in ipairs { node.NAME, 'faucet', unpack(programs.NAMES) } do
    local entry = running.entry(name)
    lines[index] = entry and ('\n%-18s %-8s %s\n   %s'):format(name, describe(name, entry.value))
      or ('\n%-18s is not started'):format(name)
  end
  return table.concat(lines)
end)
output { programs = text }
