-- Nodes as units of systemd, which start with the machine: the machine's own units for root, else those of the user.

local folder = require 'folder'
local fs = require 'fs'
local node = require 'node'
local node_log = require 'node_log'
local process = require 'process'
local processes = require 'processes'
local systemd = require 'systemd'

local units = {}

local UNIT = [[
# %s of the Teranode node %s, made by runbook. Its files by time and size: %s
[Unit]
Description=Teranode %s: %s
After=network-online.target
Wants=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart="%s"
Restart=always
RestartSec=5
TimeoutStopSec=120
LimitNOFILE=65536

[Install]
WantedBy=%s
]]

local function unit_of(one, name)
  return ('teranode-%s-%s.service'):format(one.name, name)
end

local function place_of(one)
  return { user = one.is_user or nil }
end

local function text_of(one, name)
  -- In a unit, % and \ begin something else, and " ends the path.
  local program = ('%s/start/%s'):format(one.folder, name):gsub('[\\"]', '\\%0'):gsub('%%', '%%%%')
  return UNIT:format(name, one.name, folder.stamp(one, name), one.name, name, program,
    one.is_user and 'default.target' or 'multi-user.target')
end

--- Returns whether a process runs with its present settings and program, for the body of a step.
--- @param one teranode.Node
--- @param name string
--- @return boolean
function units.runs(one, name)
  local path = ('%s/%s'):format(one.units, unit_of(one, name))
  return systemd.status(unit_of(one, name), place_of(one)).active and fs.exists(path)
    and fs.read(path) == text_of(one, name)
end

--- Starts a process unless it runs, for the body of a step. With other settings, or another program, it begins anew.
--- @param one teranode.Node
--- @param name string
function units.start(one, name)
  systemd.unit(unit_of(one, name), text_of(one, name), place_of(one))
end

--- Returns what has become of each process, for the body of a step.
--- @param one teranode.Node
--- @return table<string, teranode.ProcessState>
function units.look(one)
  local found = {}
  for _, name in ipairs(node.processes(one)) do
    local status = systemd.status(unit_of(one, name), place_of(one))
    found[name] = { runs = status.active, restarting = status.sub == 'auto-restart', exit_id = status.restarts }
  end
  return found
end

--- Returns the last lines of a process's log, with secrets: read them through lib/node_log.lua.
--- @param one teranode.Node
--- @param name string
--- @param lines integer
--- @return string[]
function units.logs(one, name, lines)
  return node_log.from_command('journalctl', one.is_user and '--user' or '--system', '--unit=' .. unit_of(one, name),
    '--lines=' .. lines, '--output=short-iso', '--no-pager', '--quiet')
end

--- Ends all processes for the body of a step. They do not start with the machine either, until `binary` runs again.
--- @param one teranode.Node
function units.stop(one)
  local call = {
    'sh', '-c', [[
scope=$0 folder=$1 units=
shift
for unit; do [ ! -e "$folder/$unit" ] || units="$units $unit"; done
[ -z "$units" ] || exec systemctl "$scope" disable --now $units]],
    one.is_user and '--user' or '--system', one.units, idempotent = true,
  }
  for _, name in ipairs(node.processes(one)) do
    call[#call + 1] = unit_of(one, name)
  end
  process.run(call)
end

units.keeps = processes.keeps

--- Removes the units, for the body of a step.
--- @param one teranode.Node
function units.remove(one)
  local call = {
    'sh', '-c', 'rm -f -- "$@" && systemctl "$0" daemon-reload', one.is_user and '--user' or '--system',
    idempotent = true,
  }
  for _, name in ipairs(node.processes(one)) do
    call[#call + 1] = ('%s/%s'):format(one.units, unit_of(one, name))
  end
  process.run(call)
end

return units
