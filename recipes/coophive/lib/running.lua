-- The programs and containers that outlive their run. A service belongs to the run that started it, so the project
-- state maps each name to that run. Call these functions inside a step.

local docker = require 'docker'
local docker_daemon = require 'docker_daemon'
local service = require 'service'
local state = require 'state'

local running = {}

local PREFIX = 'coophive/running/'

--- Returns the state entry of a program or container. `words` is the digest that was passed to running.start.
--- @param name string
--- @return { run: string, value: { log: string?, words: string?, container: string? } }?
function running.entry(name)
  local found = state.list(PREFIX)[PREFIX .. name]
  return found and next(found.value) and found or nil
end

--- Whether a program or container runs, or is about to be restarted.
--- @param name string
--- @return boolean
function running.is_alive(name)
  local entry = running.entry(name)
  if not entry then
    return false
  elseif not entry.value.container then
    local status = service.status { name = name, run = entry.run }
    return status.running or status.supervised
  end
  docker_daemon.check(PREFIX .. name)
  local filter = ('name=^%s$'):format(entry.value.container)
  return docker.command({ 'ps', '--quiet', '--filter', filter, reads = true }).text ~= ''
end

--- Stops a program or removes a container, if this project has started it.
--- Errors: RB1212: the program still runs; two with one key would use the same nonces
--- @param name string
function running.stop(name)
  local entry = running.entry(name)
  if not entry then
    return
  elseif entry.value.container then
    docker_daemon.check(PREFIX .. name)
    docker.remove { entry.value.container }
  else
    service.stop { name = name, run = entry.run }
    if running.is_alive(name) then
      fail {
        name .. ' did not stop', hint = ('runbook services stop %s %s; then runbook resume'):format(entry.run, name),
      }
    end
  end
  state.put(PREFIX .. name, {})
end

--- Starts a program in place of the one with that name, and waits until it is ready.
--- @param program table the options of service.start
--- @param hint? string is added to the error if the program does not start
--- @param digest? string identifies the program's version and settings
function running.start(program, hint, digest)
  local entry = running.entry(program.name)
  if entry and (entry.run ~= run_id() or entry.value.container) then
    running.stop(program.name)
  end
  local is_ready, started = pcall(service.start, program)
  if not is_ready then
    started.hint = hint and ('%s; %s'):format(started.hint, hint) or started.hint
    error(started, 0)
  end
  state.put(PREFIX .. program.name, { words = digest, log = started.log })
end

--- Starts a container, unless it runs with these options.
--- @param name string
--- @param container table the options of docker.up
function running.container(name, container)
  state.put(PREFIX .. name, { container = container.name }) -- a start that fails may leave a container behind
  docker.up(container)
end

return running
