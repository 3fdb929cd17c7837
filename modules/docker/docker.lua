--- Manages containers and images with the docker CLI.
--- Program: docker --version (apt-get install docker.io; https://docs.docker.com/engine/install/)
--- Check daemon: docker -c={context} version --format {{.Server.Version}} (systemctl start docker; docker context ls)
--- @class docker
local M, handles = ...
M.probe = {}
M.preview = {}
local crypto, fs, json = require 'crypto', require 'fs', require 'json'
local client, containers = require 'runbook.docker.client', require 'runbook.docker.containers'
local flags, recovery = require 'runbook.docker.flags', require 'runbook.docker.recovery'
local mounts, replacement = require 'runbook.docker.mounts', require 'runbook.docker.replacement'
local joined, refuse = handles.joined, handles.refuse

--- @class docker.Options
--- @field context? string Docker context (see `docker context ls`); default: the current context
--- @field logins? table registry credentials: { ["ghcr.io"] = { user = "ada", password = token } }
--- @field timeout? duration timeout for each command

--- @class docker.Words: docker.Options
--- @field [integer] string the image, then the command and its arguments
--- @field name? string container name
--- @field env? table environment variables of the container; the values never appear in a command line
--- @field ports? string[] ports to publish: { "127.0.0.1:8080:80" }
--- @field volumes? string[] volumes to mount: { "data:/var/lib/data", "/srv/site:/site:ro" }
--- @field network? string network to connect the container to: "shop"
--- @field flags? string[] extra arguments for docker run: { "--init", "--memory", "1g" }

local FLAGS = {
  name = '--name', network = '--network', ports = '--publish', restart = '--restart', volumes = '--volume',
}

--- What stands behind `docker run`, and the variables that docker needs for it.
local function words_of(options)
  if not options[1] or options[1]:find '^%-' then
    refuse('RB0308',
      options[1] and ('docker: "%s" is not an image name'):format(options[1]) or 'docker: no image is specified',
      'put the image first: { "alpine:3", "ls", flags = { "--init" } }')
  end
  local words, env, count = {}, {}, 0
  for option, flag in pairs(FLAGS) do
    for _, value in ipairs(type(options[option]) == 'table' and options[option] or { options[option] }) do
      joined(words, { flag, value })
    end
  end
  for name, value in pairs(options.env or {}) do
    count = count + 1
    env['RUNBOOK_VARIABLE_' .. count] = name .. '=' .. tostring(value)
  end
  return joined(words, count > 0 and { '--env-file', '/dev/fd/9' }, options.flags, options), env
end

--- @class docker.run.Options: docker.Words, command.BasicOptions
--- @field stdin? string standard input of the command
--- @field check? boolean if false, a non-zero exit status is returned in the result instead of raising an error

--- @class docker.Output
--- @field code integer exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without its trailing newline
--- @field value any stdout, parsed as specified by the decode option
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"

-- With these nothing would be left to tell what became of the command.
local NOT_ONCE = { ['--rm'] = true, ['--detach'] = true, ['-d'] = true }

--- Abandons the step of a dry run if docker would pull the image.
--- @param options docker.run.Options
local function require_local_image(options)
  local call = { 'image', 'inspect', '--format', '{{.Id}}', options[1], reads = true, quiet = true, check = false }
  local found = client.run(options, call)
  if found.code ~= 0 and found.stderr:lower():find 'no such image' then
    refuse('RB1230', ('needs the image %s, which a dry run does not pull'):format(options[1]))
  end
end

--- Runs a command in a new container, waits for it to exit, and removes the container.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param options docker.run.Options
--- @return docker.Output
function M.run(options)
  local words, env = words_of(options)
  local stream_flags = flags.for_streams(options)
  local function run(call)
    return client.logged_in(options, function(login)
      local more = joined({ 'run' }, stream_flags, call)
      return client.run(options, joined(handles.over(handles.over(call, more), {
        stdin = options.stdin, stdin_file = options.stdin_file, stdout_file = options.stdout_file,
        env = handles.over(env, login), quiet = options.quiet,
      }), words))
    end)
  end
  if options.reads and situation().dry_run then
    require_local_image(options)
  end
  if options.reads or options.idempotent then
    local mark = 'runbook.call=' .. uuid 'docker.run'
    containers.remove(options, containers.find(options, 'label=' .. mark)) -- an attempt that was cut off runs on there
    return run {
      '--rm', '--label', mark, reads = options.reads, idempotent = options.idempotent, check = options.check,
    }
  end
  for _, flag in ipairs(options.flags or {}) do
    if NOT_ONCE[flag] then
      refuse('RB0306', ('docker.run does not accept %s: it waits for the container and then removes it'):format(flag),
        'remove the flag; for a long-running container, use docker.up')
    end
  end
  local id = uuid()
  local mark = 'runbook.call=' .. id
  -- The call is settled before the step runs again, so a container of an earlier attempt is no longer evidence.
  containers.remove(options, containers.find(options, 'label=' .. mark), '--volumes')
  local cidfile = #flags.values(options.flags, '--cidfile') == 0 and fs.temp() .. '/container-id' or nil
  local identity = { words, env, options.stdin or '', options.context or '' }
  if options.stdin_file or options.stdout_file then
    joined(identity, { options.stdin_file or '', options.stdout_file or '' })
  end
  -- The container must outlive an interrupted client. Recent clients then ignore SIGINT, hence the short grace period.
  local ended, result = pcall(run, joined({
    '--label', mark, '--sig-proxy=false', grace = '1s', as = 'docker.run', intent = {
      identity = identity, id = id, image = options[1],
      check = options.check, context = options.context, daemon = containers.daemon(options), built_in = true,
      cidfile = cidfile, outlives_client = true,
    },
  }, cidfile and { '--cidfile', cidfile }))
  containers.remove(options, containers.find(options, 'label=' .. mark), '--volumes')
  if not ended then
    error(result, 0)
  end
  return result
end

--- Evidence: remote
function M.probe.run(call)
  return recovery.probe(call)
end

--- @class docker.up.Options: docker.Words
--- @field restart? string restart policy, such as "always" or "on-failure:3"; default: no restart
--- @field replace? boolean if a container of this name exists with different options or another image, replace it
--- @field pull? boolean pull the image first

--- @class docker.Container
--- @field id string
--- @field name string
--- @field image string image ID

--- Returns the arguments, variables and labels of the container of docker.up, and how an existing one differs.
--- @param options docker.up.Options
--- @return table { words, env, hash, env_files, difference }
local function wanted_container(options)
  if not options.name then
    refuse('RB0308', 'docker.up: the name is missing', 'set the container name: name = "web"')
  end
  local words, env = words_of(options)
  local made_of = json.encode { words, {} }
  for _, variable in pairs(env) do
    made_of = made_of .. variable
  end
  local hash = crypto.sha256(made_of)
  local env_files = flags.env_files(options.flags)
  local function difference(one)
    local newest = client.run(options, {
      'image', 'inspect', '--format', '{{.Id}}', options[1], reads = true, quiet = true, check = false,
    })
    if one.labels['runbook.words'] ~= hash or newest.code == 0 and newest.text ~= one.image
      or not flags.has_env_files(options, one, env_files) then
      return 'different options or a different image'
    end
    local changed = containers.changed_variables(options, one.id, flags.inherited_variables(options.flags, env_files))
    return changed ~= '' and 'a different value of ' .. changed or nil
  end
  return { words = words, env = env, hash = hash, env_files = env_files, difference = difference }
end

--- Returns whether an existing container must be replaced. Fails if it must, but the call does not allow that.
--- @param options docker.up.Options
--- @param wanted table of wanted_container
--- @param existing table as containers.inspect returns it
--- @return boolean
local function needs_replacement(options, wanted, existing)
  local difference = wanted.difference(existing)
  if difference and not options.replace then
    refuse('RB0905', ('container %s already exists with %s'):format(existing.name, difference),
      'set replace = true to replace the container')
  end
  return difference ~= nil
end

--- Starts a long-running container and waits until it is healthy. An existing container with the same options, env
--- files and image is reused, and restarted if a file that it mounts was replaced.
--- Effect: idempotent
--- Errors: RB0901 · RB0612 · RB0611 · RB0613 · RB0306
--- @param options docker.up.Options
--- @return docker.Container
function M.up(options)
  local wanted = wanted_container(options)
  client.logged_in(options, function(login)
    if options.pull then
      client.run(options, { 'pull', options[1], env = login, idempotent = true })
    end
    local function create()
      client.run(options, joined({
        'run', '--detach', '--label', 'runbook.words=' .. wanted.hash, env = handles.over(wanted.env, login),
        idempotent = true,
      }, wanted.env_files and { '--label', wanted.env_files.label }, wanted.words))
    end
    local there = containers.inspect(options, containers.named(options, options.name))[1]
    if not there then
      create()
    elseif needs_replacement(options, wanted, there) then
      replacement.replace(options, there.id, login, create)
    elseif not mounts.refresh(options, there) then
      client.run(options, { 'start', there.id, idempotent = true })
    end
  end)
  local list = containers.wait(options, containers.named(options, options.name))
  containers.refuse_ill(options, list, false)
  return { id = list[1].id, name = list[1].name, image = list[1].image }
end

function M.preview.up(options)
  local wanted, fields = wanted_container(options), { name = options.name }
  local there = containers.inspect(options, containers.named(options, options.name))[1]
  if not there then
    return { changes = true, note = 'creates the container', fields = fields }
  elseif options.pull and there.labels['runbook.words'] == wanted.hash then
    return { unknown = 'a dry run does not pull the image, which may have changed', fields = fields }
  elseif needs_replacement(options, wanted, there) then
    local note = 'replaces the container, whose options or image differ'
    return { changes = true, note = note, replaces = { 'container ' .. options.name }, fields = fields }
  end
  local result, ailment = { id = there.id, name = there.name, image = there.image }, containers.ailment(there)
  if not there.state.Running then
    return { changes = true, note = 'starts the stopped container', result = result }
  elseif mounts.replaced_source(options, there) then
    return { changes = true, note = 'restarts the container, whose mounted file was replaced', result = result }
  elseif ailment then
    return { unknown = ('the container is up to date, but its state is "%s" and it is not healthy'):format(
      there.state.Status), fields = result }
  end
  return { changes = false, result = result }
end

--- @class docker.build.Options: docker.Options
--- @field tag string image name and tag: "site:1.4"
--- @field file? path path of the Dockerfile; default: Dockerfile in the build context
--- @field args? table build arguments; they can be read from the image, so do not use them for secrets
--- @field secrets? table build secrets by ID, such as { npm = token }; use with RUN --mount=type=secret,id=npm
--- @field flags? string[] extra arguments for docker build: { "--target", "release" }

--- Builds an image.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613
--- Input: folder
--- Input: file
--- @param folder path build context directory
--- @param options docker.build.Options
--- @return string ID of the image
function M.build(folder, options)
  local words, env = { 'build', '--tag', options.tag, idempotent = true }, {}
  for name, value in pairs(options.args or {}) do
    -- docker reads the value from a variable, since it may hold a secret. A variable of this name may mean something to
    -- docker itself: then the value stands in the command line, unless it is a secret.
    local is_dockers = name:find '^DOCKER_' or name:find '^BUILD[KX]' or name:lower():find '_proxy$' or name == 'PATH'
      or name == 'HOME'
    local in_env = not is_dockers or tostring(value):find 'rbsecret%-%x'
    joined(words, { '--build-arg', in_env and name or ('%s=%s'):format(name, tostring(value)) })
    env[name] = in_env and tostring(value) or nil
  end
  for name, value in pairs(options.secrets or {}) do
    joined(words, { '--secret', ('id=%s,env=RUNBOOK_SECRET_%s'):format(name, name) })
    env['RUNBOOK_SECRET_' .. name], env.DOCKER_BUILDKIT = value, '1'
  end
  joined(words, options.file and { '--file', options.file }, options.flags, { folder })
  client.logged_in(options, function(login)
    words.env = handles.over(env, login)
    return client.run(options, words)
  end)
  return client.run(options, {
    'image', 'inspect', '--format', '{{.Id}}', options.tag, reads = true, quiet = true,
  }).text
end

--- @class docker.remove.Options: docker.Options
--- @field [integer] string container names

--- Stops containers gracefully and removes them. Containers that do not exist are ignored, and volumes are kept.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613
--- @param options docker.remove.Options
function M.remove(options)
  for _, name in ipairs(options) do
    containers.remove(options, containers.named(options, name))
  end
end

function M.preview.remove(options)
  local existing = {}
  for _, name in ipairs(options) do
    if #containers.named(options, name) > 0 then
      existing[#existing + 1] = name
    end
  end
  if #existing == 0 then
    return { changes = false }
  end
  return { changes = true, note = 'removes ' .. table.concat(existing, ', ') }
end

--- @class docker.command.Options: docker.Options, command.Options
--- @field [integer] string the command and its arguments
--- @field env? table environment variables for the docker CLI

--- Runs any other docker command.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param options docker.command.Options
--- @return docker.Output
function M.command(options)
  return client.logged_in(options, function(login)
    local call = handles.over(options, { env = handles.over(options.env or {}, login) })
    call.context, call.logins, call.remote = nil, nil, true
    return client.run(options, call)
  end)
end

--- @class docker.EngineOptions: docker.Options
--- @field context? string Docker context (see `docker context ls`); default: the current context
--- @field engine? string name of the handle and its target; default: "engine", then "engine 2" …

--- A handle for a Docker daemon. Every function of the module is available as a method.
--- @class docker.Engine
--- @field name string
local Engine = handles.class(M, 'context')

--- Returns a handle for a Docker daemon and records the daemon as a target of the run. A resume against a different
--- daemon is rejected.
--- Errors: RB1209 the target has changed
--- ```lua
--- local docker = require 'docker'
--- local engine = docker.engine { context = 'staging' }
--- step('migrate', function() return engine:run { 'shop/api:1.4', './migrate', 'up' } end)
--- ```
--- @param options? docker.EngineOptions
--- @return docker.Engine
function M.engine(options)
  return handles.targeted(Engine, 'engine', options, containers.daemon)
end

return M
