-- Whether Docker can be used on this machine.

local docker = require 'docker'

local docker_daemon = {}

--- Returns the error that prevents the use of Docker, or nil if the daemon responds. Call it inside a step.
--- @return { code: string, message: string, hint: string? }?
function docker_daemon.problem()
  local responds, problem = pcall(docker.command, { 'version', '--format', 'Docker {{.Server.Version}}', reads = true })
  if responds then
    return nil
  end
  return problem --[[@as { code: string, message: string, hint: string? }]]
end

--- Fails unless the daemon responds. Call it inside a step.
--- @param key? string the state key that records the container or volume for which Docker is needed
function docker_daemon.check(key)
  local problem = docker_daemon.problem()
  if not problem then
    return
  elseif key then
    problem.hint = 'make Docker available, then runbook resume. If Docker was uninstalled, first run: runbook state '
      .. 'remove ' .. key
  end
  error(problem, 0)
end

return docker_daemon
