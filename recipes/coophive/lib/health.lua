-- Whether running programs can still process jobs. Call these functions inside a step.
-- A program is "disconnected" if it keeps running, but works again only after a restart:
-- - When the chain's node restarts, a CoopHive program logs an error, and receives no more events.
-- - bacalhau looks for Docker only once. If it finds none, it rejects every job.

local docker_daemon = require 'docker_daemon'
local http = require 'http'
local process = require 'process'
local programs = require 'programs'
local running = require 'running'
local service = require 'service'
local systemd = require 'systemd'

local health = {}

local BACALHAU_PORT = 1234

-- Reads a log, and prints the UTC time of its last listener error. The pattern is anchored, because the log also
-- contains the inputs of other people's jobs.
local LAST_ERROR = [=[LC_ALL=C sed -nE 's/\x1b\[[0-9;]*m//g; s/^([^ ]+) ERR [^>]+ > error starting listeners:.*/\1/p' |
  tail -n 1 | date -u -f - +%FT%TZ]=]
local IN_FILE = 'set -o pipefail; cat -- "$0" | ' .. LAST_ERROR
local IN_JOURNAL = 'set -o pipefail; journalctl --quiet --output=cat "_SYSTEMD_INVOCATION_ID=$0" | ' .. LAST_ERROR

--- Returns why a program is disconnected. The text follows the program's name in messages.
--- @param name string
--- @return string
function health.cause(name)
  if name == 'bacalhau' then
    return 'could not reach Docker when it started, and does not try again'
  end
  return 'lost its connection to the chain, and does not reconnect'
end

--- Whether bacalhau reports that it cannot run containers. One that does not respond may still be starting.
--- @param host? ssh.Host default: this machine
--- @return boolean
local function lacks_docker(host)
  local responds, body = pcall(function()
    if host then
      return require('loopback').get(host, BACALHAU_PORT, '/node_info')
    end
    return http.get { url = ('http://127.0.0.1:%d/node_info'):format(BACALHAU_PORT), timeout = '10s' }.body
  end)
  local engines = responds and body:match '"ExecutionEngines":(%b[])'
  if not engines then
    return false
  end
  return not engines:find '"Docker"'
end

--- Returns the state of a program that running.start has started on this machine.
--- @param name string
--- @return 'running'|'disconnected'|'exited'
function health.of_program(name)
  local entry = running.entry(name)
  if not entry or not entry.value.log then
    return 'exited'
  end
  local status = service.status { name = name, run = entry.run }
  if not status.running then
    return 'exited'
  end
  if name == 'bacalhau' then -- while Docker is down, a restart would not help
    local needs_restart = lacks_docker() and not docker_daemon.problem()
    return needs_restart and 'disconnected' or 'running'
  end
  -- The log continues across automatic restarts. Its times have no fractions of a second.
  local time = process.run({ 'bash', '-c', IN_FILE, entry.value.log, reads = true, quiet = true }).text
  if time ~= '' and time >= status.since:sub(1, #'2026-01-01T00:00:00') then
    return 'disconnected'
  end
  return 'running'
end

--- Returns a message if a program on this machine is disconnected.
--- @return string?
function health.disconnection()
  for _, name in ipairs(programs.NAMES) do
    if health.of_program(name) == 'disconnected' then
      return ('%s %s'):format(name, health.cause(name))
    end
  end
  return nil
end

--- Returns systemd's state of a unit, such as 'active', or else 'disconnected'.
--- @param host ssh.Host
--- @param name string
--- @return string
function health.of_unit(host, name)
  local status = systemd.status(name, { host = host })
  if not status.active then
    return status.state
  end
  local is_disconnected
  if name == 'bacalhau' then
    is_disconnected = lacks_docker(host)
  else
    is_disconnected = host:run({ 'bash', '-c', IN_JOURNAL, status.invocation, reads = true }).text ~= ''
  end
  return is_disconnected and 'disconnected' or status.state
end

--- Fails unless a unit is active and connected.
--- @param host ssh.Host
--- @param name string
function health.check_unit(host, name)
  local found = health.of_unit(host, name)
  if found ~= 'active' then
    fail {
      ('%s on %s %s'):format(name, host.name, found == 'disconnected' and health.cause(name) or 'is ' .. found),
      hint = 'runbook run recipes/coophive/units -p action=start; then runbook resume ' .. run_id(),
    }
  end
end

--- Fails unless Docker responds on a host. Without it, bacalhau starts normally and fails every job.
--- @param host ssh.Host
function health.check_docker(host)
  local result = host:run { 'docker', 'info', reads = true, check = false, timeout = '1m' }
  if result.code ~= 0 then
    fail {
      ('jobs need Docker on %s: %s'):format(host.name, result.stderr:match '[^\n]*'),
      hint = 'install and start Docker on that host; then runbook resume', exit = 40,
    }
  end
end

return health
