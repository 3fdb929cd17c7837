-- Nodes as processes of this machine. runbook's own supervisor starts again what has ended, and they run on when the
-- recipe has ended. The project's state says which run has started each: so the next run finds them.

local folder = require 'folder'
local node = require 'node'
local process = require 'process'
local service = require 'service'
local state = require 'state'

local processes = {}

local PREFIX = 'teranode/processes/'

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

--- The services of a run, by their full names: where each logs, and its pid if it lives. Fails if nobody can tell.
--- @return table<string, { pid: string?, log: string }>
local function services_of(run)
  local found = {}
  local said = process.run { 'runbook', 'services', run, reads = true, quiet = true, check = false }
  if said.code ~= 0 and said.code ~= 2 then -- 2: the run was removed, and all that it had started
    fail { ('cannot list the services started by run %s: %s'):format(run, said.stderr), transient = true }
  end
  for name, status, log_file in said.stdout:gmatch '([^%s]+) +([^\n]*)  log ([^\n]+)' do
    found[name] = { pid = status:match '^running +pid (%d+)', log = log_file }
  end
  return found
end

local FINISH = [[
run=$0 pids= code=0
for name; do runbook services stop "$run" "$name" & pids="$pids $!"; done
for pid in $pids; do wait "$pid" || code=1; done
exit $code]]

--- Returns whether a process runs with its present settings and program, for the body of a step.
--- @param one teranode.Node
--- @param name string
--- @return boolean
function processes.runs(one, name)
  local before = known(one, name)
  if not before or before.stamp ~= folder.stamp(one, name) then
    return false
  end
  local its = services_of(before.run)[full_name(one, name)]
  return its ~= nil and its.pid ~= nil
end

--- Starts a process unless it runs, for the body of a step. With other settings, or another program, it begins anew.
--- @param one teranode.Node
--- @param name string
function processes.start(one, name)
  local before, key, stamp = known(one, name), PREFIX .. full_name(one, name), folder.stamp(one, name)
  local its = before and services_of(before.run)[full_name(one, name)]
  if not its or not its.pid then
    state.put(key, { folder = one.folder, stamp = stamp })
    service.start {
      one.folder .. '/start/' .. name, name = full_name(one, name), restart = 'always', grace = '1m',
    }
  elseif before.stamp ~= stamp then
    log 'restarting: the settings or the program changed'
    process.run { -- the supervisor starts again what has ended
      'sh', '-c', 'kill "$0"; while kill -0 "$0" 2>/dev/null; do sleep 0.1; done', its.pid, idempotent = true,
      quiet = true, check = false, timeout = '2m',
    }
    before.stamp = stamp
    state.put(key, before)
  else
    log 'already running'
  end
end

--- Returns what has become of each process, for the body of a step.
--- @param one teranode.Node
--- @return table<string, { runs: boolean }>
function processes.look(one)
  local found, by_run = {}, {}
  for _, name in ipairs(node.processes(one)) do
    local before = known(one, name)
    if before then
      by_run[before.run] = by_run[before.run] or services_of(before.run)
    end
    local its = before and by_run[before.run][full_name(one, name)]
    found[name] = { runs = its ~= nil and its.pid ~= nil }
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
  local its = before and services_of(before.run)[full_name(one, name)]
  return its and process.run({
    'tail', '-n', tostring(lines), its.log, reads = true, quiet = true, check = false, decode = 'lines',
  }).value or {}
end

--- Ends all processes at once, for the body of a step. Fails if one does not end.
--- @param one teranode.Node
function processes.stop(one)
  local by_run, runs = {}, {}
  for _, name in ipairs(node.processes(one)) do
    local run = (known(one, name) or {}).run
    if run and not by_run[run] then
      by_run[run], runs[#runs + 1] = services_of(run), run
    end
  end
  for _, run in ipairs(runs) do
    local call = { 'sh', '-c', FINISH, run, idempotent = true }
    for _, name in ipairs(node.processes(one)) do
      call[#call + 1] = by_run[run][full_name(one, name)] and full_name(one, name)
    end
    process.run(call)
  end
  for _, name in ipairs(node.processes(one)) do
    state.put(PREFIX .. full_name(one, name), {})
  end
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
