-- Runs the program docker, and says in our words what it could not do.
local client, handles = ...
local fs, json, process = require 'fs', require 'json', require 'process'
local joined = handles.joined

local NO_PLUGIN = 'docker has no such command, or its plugin is not installed'
local INSTALL_COMPOSE = 'run: apt-get install docker-compose-plugin (see https://docs.docker.com/compose/install/)'
local INSTALL_PLUGIN = 'to list the commands, run: docker --help; to install compose, ' .. INSTALL_COMPOSE

-- As handles.explained takes them.
client.MEANINGS = {
  { 'cannot connect to the docker daemon', 'the Docker daemon is not reachable',
    'to start the daemon, run: systemctl start docker; to check the context, run: docker context ls', true },
  { 'failed to connect to the docker api', 'the Docker daemon is not reachable',
    'to start the daemon, run: systemctl start docker; to check the context, run: docker context ls', true },
  { 'embedded struct field info', 'the Docker daemon is not reachable',
    'to start the daemon, run: systemctl start docker; to check the context, run: docker context ls', true },
  { 'permission denied while trying to connect', 'this user has no permission to access the Docker daemon',
    'sudo usermod -aG docker $USER; then log in again' },
  { 'is not a docker command', NO_PLUGIN, INSTALL_PLUGIN },
  { 'docker: unknown command', NO_PLUGIN, INSTALL_PLUGIN },
  { 'port is already allocated', 'the port is already in use', 'to see which container uses the port, run: docker ps' },
  { 'address already in use', 'the port is already in use', 'to see which process uses the port, run: ss -ltnp' },
  { 'unauthorized', 'the registry rejected the credentials', 'logins = { ["ghcr.io"] = { user = …, password = … } }' },
  { 'no basic auth', 'the registry requires credentials', 'logins = { ["ghcr.io"] = { user = …, password = … } }' },
  { 'access denied', 'the image does not exist, or access to it is denied',
    'for a private image, set logins = …; to list the local images, run: docker image ls' },
  { 'manifest unknown', 'the registry has no such tag for this image', 'to list the local images, run: docker image '
    .. 'ls' },
  { 'no such image', 'there is no such image', 'to list the local images, run: docker image ls' },
  { 'unable to find image', 'the image was not found locally and cannot be pulled',
    'check the image name; to list the local images, run: docker image ls' },
  { 'is already in use by container', 'the container name is already in use',
    'remove the existing container with docker.remove' },
  { 'client version', 'the client and daemon API versions are incompatible',
    'upgrade the client or the daemon, whichever is older; to compare them, run: docker version' },
  { '/v2/": ', 'the image was not found locally, and its registry is not reachable',
    'to list the local images, run: docker image ls', true },
  { 'daemon: network', 'there is no such network', 'to list the networks, run: docker network ls; to create one, call '
    .. 'docker.command { "network", "create", … }' },
  { 'no such container', 'there is no such container', 'to list the containers, run: docker ps --all' },
  { 'unable to resolve docker endpoint', 'there is no such context', 'docker context ls' },
  { 'executable file not found', 'the executable was not found in the image',
    'check the command given after the image name' },
  { 'dockerfile: no such file', 'there is no Dockerfile in this directory',
    'set file = "…" to use a different Dockerfile' },
  { 'unable to prepare context: path', 'the build context directory does not exist',
    'paths are relative to the project root' },
  { 'no configuration file provided', 'there is no compose.yaml in this directory', 'set the folder or files option' },
  { 'compose.yaml: ', 'the Compose file is invalid', 'correct the reported error in the Compose file' },
  { 'buildx component is missing', 'build secrets require BuildKit, and the buildx plugin is not installed',
    'run: apt-get install docker-buildx-plugin (see https://docs.docker.com/build/install-buildx/)' },
  { 'no space left on device', 'the Docker daemon has run out of disk space', 'to see the disk usage, run: docker '
    .. 'system df' },
}

-- The same for compose. Said by a build or by a container, such words would mean something else.
local MEANINGS_OF_COMPOSE = joined({}, client.MEANINGS, {
  { 'unknown flag: --project-name', 'the compose plugin is not installed', INSTALL_COMPOSE },
  -- docker 20.10 prints its whole usage text after that message, so only the end of the text is among the last lines.
  { "run 'docker command --help'", 'the compose plugin is not installed', INSTALL_COMPOSE },
  { 'no such service', 'the Compose files do not define this service',
    'to list the services, run: docker compose config --services' },
  { 'is missing a value', 'a variable that the Compose files require has no value',
    'set the reported variable with env = { NAME = … }' },
  { 'services.', 'the Compose file is invalid', 'correct the reported error in the Compose file' },
})

-- Gives docker the variables of a container as a file, for some would mean something to docker itself. It has one a
-- line: those of several lines are taken from docker's own.
local WITH_VARIABLES = [[lines=; for one in "${!RUNBOOK_VARIABLE_@}"; do line=${!one}; unset "$one"; ]]
  .. [[case $line in *$'\n'*) export "$line" || exit; line=${line%%=*} ;; esac; lines+=$line$'\n'; done; ]]
  .. [[exec 9< <(printf %s "$lines"); exec "$@"]]

-- docker prefers DOCKER_AUTH_CONFIG to credential helpers. This renames its entries for the registries of `logins` and
-- keeps the others. A shell does it, so that the credentials never become an argument of a recorded call.
local OVERRIDE_AUTH_CONFIG = [[for registry in $RUNBOOK_OVERRIDDEN; do from=\"$registry\" to=\"$registry.invalid\"; ]]
  .. [[DOCKER_AUTH_CONFIG=${DOCKER_AUTH_CONFIG//"$from"/"$to"}; done; ]]

--- The start of the command line: docker itself, or a shell that prepares its environment.
local function launcher(env)
  local script = env.RUNBOOK_VARIABLE_1 and WITH_VARIABLES
  if env.RUNBOOK_OVERRIDDEN then
    script = OVERRIDE_AUTH_CONFIG .. (script or 'exec "$@"')
  end
  if script then
    return { 'bash', '-c', script, 'bash', 'docker' }
  end
  return { 'docker' }
end

--- Runs docker in the words of process.run, and returns what that does. Fails in our words where they are known.
--- @param options docker.Options
--- @param call table
--- @return table
function client.run(options, call)
  local env = handles.over({}, call.env)
  if options.context then
    env.DOCKER_CONTEXT, env.DOCKER_HOST = options.context, false
  end
  local given = handles.over(handles.over({ timeout = options.timeout }, call), { env = env })
  local ended, result = pcall(process.run, handles.over(given, joined(launcher(env), call)))
  if ended then
    return result
  end
  local detail = result.detail or {}
  result.message = result.message:gsub('^bash %-c .- bash docker ', 'docker ')
  detail.command = detail.command and detail.command:gsub('^bash %-c .- bash docker ', 'docker ')
  local meanings = call[1] == 'compose' and MEANINGS_OF_COMPOSE or client.MEANINGS
  error(handles.explained(result, 'docker ' .. call[1], meanings, call.reads or call.idempotent), 0)
end

-- Whom docker asks for a login. The answer comes from a variable: it stands in no file that a killed run could leave.
local HELPER = [[#!/bin/sh
IFS= read -r wanted
printf '%s\n' "$RUNBOOK_LOGINS" | sed 's/[\\"]/\\&/g' | while IFS='	' read -r registry user password; do
  [ "$registry" != "$wanted" ] ||
    printf '{"ServerURL":"%s","Username":"%s","Secret":"%s"}\n' "$registry" "$user" "$password"
done
]]

--- Calls fn with the variables by which docker finds the logins, and returns what fn does. The logins are in a
--- configuration of this call alone, with the user's contexts and plug-ins.
--- @param options docker.Options
--- @param fn fun(variables: table): any
--- @return any
function client.logged_in(options, fn)
  if not options.logins then
    return fn {}
  end
  local folder = fs.temp()
  local own, path, auth_config = unpack(process.run({
    'sh', '-c', 'echo "${DOCKER_CONFIG:-$HOME/.docker}"; echo "$PATH"; echo "${DOCKER_AUTH_CONFIG:+set}"', reads = true,
    quiet = true, decode = 'lines',
  }).value)
  local config = fs.exists(own .. '/config.json') and json.decode(fs.read(own .. '/config.json')) or {}
  config.auths, config.credHelpers = nil, handles.over({}, config.credHelpers)
  local logins, registries = {}, {}
  for registry, login in pairs(options.logins) do
    registry = registry == 'docker.io' and 'https://index.docker.io/v1/' or registry
    config.credHelpers[registry] = 'runbook'
    registries[#registries + 1] = registry
    logins[#logins + 1] = table.concat({ registry, login.user, login.password }, '\t')
  end
  fs.write(folder .. '/config.json', json.encode(config))
  fs.write(folder .. '/docker-credential-runbook', HELPER, { mode = '0700' })
  local link = { 'ln', '-s', own .. '/contexts', own .. '/cli-plugins', folder, idempotent = true }
  if situation().dry_run then -- it must execute, and changes only the temporary directory
    link.idempotent, link.reads = nil, true
  end
  process.run(link)
  local ended, result = pcall(fn, {
    DOCKER_CONFIG = folder, PATH = folder .. ':' .. path, RUNBOOK_LOGINS = table.concat(logins, '\n'),
    RUNBOOK_OVERRIDDEN = auth_config == 'set' and table.concat(registries, ' ') or nil,
  })
  fs.remove(folder, { recursive = true })
  if not ended then
    error(result, 0)
  end
  return result
end

return client
