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
function docker_daemon.check()
  local problem = docker_daemon.problem()
  if problem then
    error(problem, 0)
  end
end

return docker_daemon
