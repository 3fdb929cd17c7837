-- Nodes as processes of this machine. runbook's own supervisor starts again what has ended, and they run on when the
-- recipe has ended. The project's state says which run has started each: so the next run finds them.

local folder = require 'folder'
local node = require 'node'
local process = require 'process'
local service = require 'service'
local state = require 'state'

local processes = {}

local PREFIX = 'teranode/processes/'

-- How long a process may take to shut down before it gets the next signal. utxopersister needs up to a minute.
local GRACE = '2m'

local function full_name(one, name)
  return one.name .. '.' .. name
end

--- What was started by this name: the run that it belongs to, and the settings that it has.
--- @return { folder: string, run: string, stamp: string }?
local function known(one, name)
  local key = PREFIX .. full_name(one, name)
  local found = state.list(key)[key]
  if not found or not found.value.folder then
    return nil
  elseif found.value.folder ~= one.folder then
    fail {
      ('%s is already running from %s'):format(full_name(one, name), found.value.folder), final = true,
      hint = ('to stop it, run: runbook run recipes/teranode/stop -p '
        .. 'folder=%s'):format(found.value.folder:match '^(.*)/'),
    }
  end
  return { folder = one.folder, run = found.value.run or found.run, stamp = found.value.stamp }
end

--- Returns a process's status, as service.status does. `record` is the result of `known`.
local function status_of(one, name, record)
  if not record then
    return { running = false, supervised = false }
  end
  return service.status { full_name(one, name), run = record.run }
end

--- Returns whether a process runs with its present settings and program, for the body of a step.
--- @param one teranode.Node
--- @param name string
--- @return boolean
function processes.runs(one, name)
  local before = known(one, name)
  if not before or before.stamp ~= folder.stamp(one, name) then
    return false
  end
  return status_of(one, name, before).running
end

--- Ends a process, which the supervisor then restarts. A process that does not exit within the grace period is killed.
local function terminate(pid)
  local function signal(name)
    return process.run {
      'sh', '-c', 'kill -s "$0" "$1"; while kill -0 "$1" 2>/dev/null; do sleep 0.1; done', name, tostring(pid),
      idempotent = true, quiet = true, check = false, timeout = GRACE,
    }
  end
  local has_exited, problem = pcall(signal, 'TERM')
  if has_exited then
    return
  elseif problem.code ~= 'RB0613' then
    error(problem, 0)
  end
  log(('it did not exit within %s; killing it'):format(GRACE))
  signal 'KILL'
end

--- Starts a process unless it is supervised, and restarts it if its settings or program changed. Call it inside a step.
--- @param one teranode.Node
--- @param name string
function processes.start(one, name)
  local before, key, stamp = known(one, name), PREFIX .. full_name(one, name), folder.stamp(one, name)
  local status = status_of(one, name, before)
  if not before or not status.supervised then
    state.put(key, { folder = one.folder, stamp = stamp })
    service.start {
      one.folder .. '/start/' .. name, name = full_name(one, name), restart = 'always', grace = GRACE,
    }
  elseif before.stamp ~= stamp then
    log 'restarting: the settings or the program changed'
    if status.running then -- otherwise the supervisor is about to start it, with the changed files
      terminate(status.pid)
    end
    before.stamp = stamp
    state.put(key, before)
  else
    log 'already running'
  end
end

--- Returns the state of each process. `supervised` is also true between two restarts. Call it inside a step.
--- @param one teranode.Node
--- @return table<string, teranode.ProcessState>
function processes.look(one)
  local found = {}
  for _, name in ipairs(node.processes(one)) do
    local status = status_of(one, name, known(one, name))
    found[name] = {
      runs = status.running, supervised = status.supervised, restarting = status.supervised and not status.running,
      exit_id = status.since,
    }
  end
  return found
end

--- Returns the last lines of a process, for the body of a step; none if it was not started.
--- @param one teranode.Node
--- @param name string
--- @param lines integer
--- @return string[]
function processes.logs(one, name, lines)
  local before = known(one, name)
  if not before then
    return {}
  end
  return service.logs { full_name(one, name), run = before.run, lines = lines }
end

--- Stops all processes of a node in parallel. Call it inside a step.
--- @param one teranode.Node
function processes.stop(one)
  local names = node.processes(one)
  each('stop processes', names, { jobs = #names, keep_going = true }, function(name)
    local before = known(one, name)
    if before then
      service.stop { full_name(one, name), run = before.run, grace = GRACE }
    end
    state.put(PREFIX .. full_name(one, name), {})
  end)
end

--- Says what a node has on disk, for the body of a step.
--- @param one teranode.Node
--- @return string
function processes.keeps(one)
  return process.run({ 'du', '-sh', one.folder, reads = true, quiet = true }).text:match '%S+' .. ' in ' .. one.folder
end

--- There is nothing besides the node's folder.
function processes.remove()
end

return processes
