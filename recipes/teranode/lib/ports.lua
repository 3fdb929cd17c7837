-- The ports of this machine that processes are about to take.

local definitions = require 'definitions'
local process = require 'process'

local ports = {}

--- Returns who wants which port: { [8090] = 'asset (http)' }.
--- @param one teranode.Node of lib/folder.lua
--- @param name string of a process
local function wanted_by(one, name)
  local wanted = {}
  for use, port in pairs(one.ports[name]) do
    wanted[port] = ('%s (%s)'):format(name, use)
  end
  for _, its in ipairs(one.processes[name]) do
    for use, port in pairs(definitions.of(one, its).ports) do
      wanted[port + one.offset] = ('%s (%s)'):format(its, use)
    end
  end
  return wanted
end

--- Ends the run where something else listens on a port of these processes, for the body of a step.
--- @param stopped { node: teranode.Node, name: string }[] processes that do not run
function ports.refuse_taken(stopped)
  local is_taken = {}
  local sockets = process.run({
    'cat', '/proc/net/tcp', '/proc/net/tcp6', reads = true, quiet = true, check = false,
  }).stdout
  for port in sockets:gmatch ':(%x+) %x+:0000 0A' do -- 0A: it listens
    is_taken[tonumber(port, 16)] = true
  end
  for _, one in ipairs(stopped) do
    for port, who in pairs(wanted_by(one.node, one.name)) do
      if is_taken[port] then
        fail {
          ('%s of %s needs port %d, which is already in use'):format(who, one.node.name, port), exit = 40,
          hint = ("find the process with: ss -ltnp 'sport = :%d'. Stop it, then runbook resume. Alternatively, run "
            .. '`runbook cancel` and start a new run with -p ports=1000, which adds 1000 to every port'):format(port),
        }
      end
    end
  end
end

return ports
