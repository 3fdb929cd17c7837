-- Programs and containers that run on when the recipe that started them has ended. The project's state says what runs,
-- and which run has started it: so all recipes find them again, and `stop` ends them.

local crypto = require 'crypto'
local docker = require 'docker'
local docker_daemon = require 'docker_daemon'
local json = require 'json'
local process = require 'process'
local service = require 'service'
local state = require 'state'

local running = {}

local PREFIX = 'coophive/running/'

--- Returns the status of a program that this or another run has started.
local function status_of(run, name)
  return service.status { name = name, run = run }
end

--- Returns the state entry of a program or container. `created` is set once Docker has started the container.
--- @return { run: string, value: { log: string?, words: string?, container: string?, created: boolean? } }?
local function known(name)
  local found = state.list(PREFIX)[PREFIX .. name]
  return found and next(found.value) and found or nil
end

--- Removes a container. Docker is required only if it is known to have created the container.
local function remove_container(name, entry)
  local problem = docker_daemon.problem()
  if not problem then
    docker.remove { entry.container }
  elseif entry.created then
    problem.hint = ('make Docker available, then runbook resume. If Docker was uninstalled, first run: runbook state '
      .. 'remove %s'):format(PREFIX .. name)
    error(problem, 0)
  else
    log(('warning: Docker is not available, and there is no record that it started the container %s. If that container '
      .. 'exists, remove it with: docker rm --force %s'):format(entry.container, entry.container))
  end
end

--- Ends a program or container, for the body of a step.
--- Errors: RB1212: the program lives on; two with one key would spend each other's nonces
local function stop(name, one)
  if one.value.container then
    return remove_container(name, one.value)
  end
  service.stop { name = name, run = one.run }
  local status = status_of(one.run, name)
  if status.running or status.supervised then
    fail { name .. ' did not stop', hint = ('runbook services stop %s %s; then runbook resume'):format(one.run, name) }
  end
end

--- Ends what was started by this name, if anything was.
local function finish(name)
  local one = known(name)
  if one then
    stop(name, one)
    state.put(PREFIX .. name, {})
  end
end

--- Starts a program and waits until it is ready. A running program is restarted only if its file, arguments or
--- environment have changed, or if it is disconnected.
--- @param program table in the words of service.start
--- @param hint? string what helps if it does not get ready
--- @param provider? string a program to stop before this one starts, because it would send its old offer to a new
---   solver
function running.up(program, hint, provider)
  local health, ports, programs = require 'health', require 'ports', require 'programs' -- a container needs none
  step('start ' .. program.name, { timeout = '5m', on_replay = 'repeat' }, function()
    local before, step_id = known(program.name), uuid()
    if before and before.value.step_id == step_id then
      return -- an earlier attempt started it, and service.start would not be repeated after a stop
    end
    local version = programs.version(program[1]) or {}
    local words = crypto.sha256(json.encode { { unpack(program) }, program.env or {}, version.hash })
    local status = health.of_program(program.name)
    if status == 'disconnected' then
      log(('%s %s; restarting it'):format(program.name, health.cause(program.name)))
    end
    if before and before.value.words == words and status == 'running' then
      return log(program.name .. ' is already running')
    end
    if provider then
      finish(provider)
    end
    if before then
      stop(program.name, before) -- also one that is about to be started again
    end
    ports.check_free(program)
    local is_ready, started = pcall(service.start, program)
    if not is_ready then
      started.hint = hint or started.hint
      error(started, 0)
    end
    state.put(PREFIX .. program.name, { words = words, log = started.log, step_id = step_id })
  end)
end

--- Brings up a container, for the body of a step.
--- @param name string by which the others know it
--- @param container table in the words of docker.up
function running.container(name, container)
  docker_daemon.check()
  local before = known(name)
  if before and not before.value.container then
    stop(name, before)
  end
  if not (before and before.value.created) then
    state.put(PREFIX .. name, { container = container.name }) -- a start that fails may leave a container behind
  end
  docker.up(container)
  state.put(PREFIX .. name, { container = container.name, created = true })
end

--- How a program is, where its log is, and what it said last.
local function describe(name, one)
  if one.value.container then
    local problem = docker_daemon.problem()
    if problem then
      return 'unknown', 'docker logs ' .. one.value.container, problem.message
    end
    local found = docker.command {
      'container', 'inspect', '--format', '{{.State.Status}}', one.value.container, reads = true, check = false,
    }
    return found.text == 'running' and 'running' or 'exited', 'docker logs ' .. one.value.container, ''
  end
  local health = require 'health'
  local status = health.of_program(name)
  if status == 'disconnected' then
    return status, one.value.log, health.cause(name) .. '. To restart it, run: runbook run recipes/coophive/services'
  end
  local said = process.run {
    'sh', '-c', 'stat -c %Y "$0"; tail -n 1 "$0"', one.value.log, reads = true, quiet = true, check = false,
  }
  local at, words = said.text:match '^(%d*)\n?(.*)'
  if status == 'running' and words:find 'Reconnecting' and now() - tonumber(at) > 10 then
    words = 'reconnected to the solver after losing the connection' -- of which it says nothing
  end
  words = words:gsub('\27%[[%d;]*m', ''):gsub('="{.*', '') -- behind them may be a whole offer
  return status, one.value.log, words
end

--- What became of them, as a table for people.
--- @param names string[]
--- @return string
function running.look(names)
  return step('read service status', function()
    local lines = {}
    for _, name in ipairs(names) do
      local one = known(name)
      if one then
        local status, log_of_it, said = describe(name, one)
        lines[#lines + 1] = ('\n%-18s %-8s %s\n   %s'):format(name, status, log_of_it, said)
      else
        lines[#lines + 1] = ('\n%-18s is not started'):format(name)
      end
    end
    return table.concat(lines)
  end)
end

--- Ends all that run, the last first.
--- @param names string[] in the order in which they were started
function running.down(names)
  local reversed = {}
  for index = #names, 1, -1 do
    reversed[#reversed + 1] = names[index]
  end
  each('stop', reversed, { on_replay = 'repeat' }, finish)
end

return running
