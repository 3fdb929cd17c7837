-- Replaces the container of docker.up.
local replacement, handles = ...
local client, containers = require 'runbook.docker.client', require 'runbook.docker.containers'
local flags = require 'runbook.docker.flags'

--- Gets the image as docker run would, or fails.
--- @param options docker.up.Options
--- @param login table environment variables with the registry credentials
local function require_image(options, login)
  local policy = table.remove(flags.values(options.flags, '--pull'))
  local found = client.run(options, {
    'image', 'inspect', '--format', '{{.Id}}', options[1], reads = true, quiet = true, check = policy == 'never',
  })
  if found.code ~= 0 or policy == 'always' then
    local platform = table.remove(flags.values(options.flags, '--platform'))
    local call = { 'pull', options[1], env = login, idempotent = true }
    client.run(options, handles.joined(call, platform and { '--platform', platform }))
  end
end

--- Warns about the anonymous volumes of a container that its replacement does not mount.
--- @param options docker.up.Options
--- @param id string
local function report_anonymous_volumes(options, id)
  local mounts = client.run(options, {
    'container', 'inspect', '--format', '{{json .Mounts}}', id, reads = true, quiet = true, decode = 'json',
  }).value
  local arguments, unused = table.concat(handles.joined({}, options.volumes, options.flags), ' '), {}
  for _, mount in ipairs(mounts or {}) do
    local is_anonymous = mount.Type == 'volume' and #mount.Name == 64 and mount.Name:find '^%x+$'
    if is_anonymous and not arguments:find(mount.Name, 1, true) then
      unused[#unused + 1] = ('"%s:%s"'):format(mount.Name, mount.Destination)
    end
  end
  if unused[1] then
    handles.warn('anonymous volume', ('the new container %s starts without the data in the anonymous volumes of the '
      .. 'previous one; to use that data, add %s to the volumes option'):format(
      options.name, table.concat(unused, ', ')))
  end
end

--- Removes a container once the new image is available, and then calls `create`.
--- @param options docker.up.Options
--- @param id string of the existing container
--- @param login table environment variables with the registry credentials
--- @param create fun()
function replacement.replace(options, id, login, create)
  require_image(options, login)
  report_anonymous_volumes(options, id)
  containers.remove(options, { id })
  --- @type boolean, any
  local is_created, problem = pcall(create)
  if not is_created then
    problem.message = ('%s (the previous container %s was already removed)'):format(problem.message, options.name)
    error(problem, 0)
  end
end

return replacement
