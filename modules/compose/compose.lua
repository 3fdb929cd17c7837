--- Manages Docker Compose projects with the docker compose plugin.
--- Program: docker compose version (apt-get install docker-compose-plugin; https://docs.docker.com/compose/install/)
--- Check daemon: docker -c={context} version --format {{.Server.Version}} (systemctl start docker; docker context ls)
--- @class compose
local M, handles = ...
local fs, process = require 'fs', require 'process'
local client, containers = require 'runbook.docker.client', require 'runbook.docker.containers'
local mounts = require 'runbook.docker.mounts'
local joined, refuse = handles.joined, handles.refuse

--- @class compose.Shared
--- @field folder? path Compose project directory; default: the root of the runbook project
--- @field files? string[] Compose files, relative to `folder`; later files take precedence; default: compose.yaml
--- @field profiles? string[] Compose profiles to enable
--- @field env? table environment variables for the Compose files; the values never appear in a command line
--- @field context? string Docker context (see `docker context ls`); default: the current context
--- @field logins? table registry credentials: { ["ghcr.io"] = { user = "ada", password = token } }
--- @field timeout? duration timeout for each command, and for the wait until the services are healthy

--- @class compose.Options: compose.Shared
--- @field project? string project name; required unless a project handle sets it

-- What compose says where a service is to blame that another one waits for.
local ILL = { { 'dependency failed to start' }, { "didn't complete successfully" } }

--- Runs compose in the words of process.run.
local function compose(options, call)
  -- With --project-name and no --file, `down` ignores the Compose files and works from the labels of the containers.
  local name_flag, name_variable = { '--project-name', options.project }, nil
  if options.loads_default_files then
    name_flag, name_variable = nil, { COMPOSE_PROJECT_NAME = options.project }
  end
  local words = joined({ 'compose' }, name_flag, { '--project-directory', options.folder })
  for flag, values in pairs { ['--file'] = options.files or {}, ['--profile'] = options.profiles or {} } do
    for _, value in ipairs(values) do
      joined(words, { flag, value })
    end
  end
  return client.logged_in(options, function(login)
    local env = handles.over(handles.over(options.env or {}, login), name_variable)
    local given = handles.over(call, { cwd = options.folder, env = env })
    return client.run(options, handles.over(given, joined(words, call)))
  end)
end

--- Whether two paths lead to one directory, for example through a symbolic link.
local function is_same_directory(first, second)
  if first == second or not first then
    return first == second
  end
  return process.run({ 'test', first, '-ef', second, reads = true, quiet = true, check = false }).code == 0
end

--- The containers of the project. Those of one of this name in another folder are not ours: refused.
local function containers_of(options)
  if not options.project then
    refuse('RB0308', 'no project name is specified', 'local shop = compose.project "shop"')
  end
  options.folder = options.folder or process.run({ 'pwd', reads = true, quiet = true }).text
  options.folder = options.folder:gsub('(.)/+$', '%1') -- as compose notes it down
  local list = containers.inspect(options, containers.find(options,
    'label=com.docker.compose.project=' .. options.project, 'label=com.docker.compose.oneoff=False'))
  for _, one in ipairs(list) do
    local folder = one.labels['com.docker.compose.project.working_dir']
    if not is_same_directory(folder, options.folder) then
      refuse('RB0905',
        ('a project named %s already exists in a different directory, %s'):format(options.project, folder),
        ('use a different name, or remove the existing project: docker compose -p %s down'):format(options.project))
    end
  end
  return list
end

--- The services as compose resolves them, by name; with `names`, those and their dependencies.
local function resolved_services(options, names)
  local call = joined({ 'config', '--format', 'json', reads = true, quiet = true, decode = 'json' }, names)
  return compose(options, call).value.services or {}
end

--- Returns a .env file or bind source that exists relative to `directory`, but not to the project directory.
local function missed_path(options, directory, names)
  if fs.exists(directory .. '/.env') and not fs.exists(options.folder .. '/.env') then
    return directory .. '/.env'
  end
  local files = {}
  for index, file in ipairs(options.files) do
    files[index] = file:find '^/' and file or options.folder .. '/' .. file
  end
  local is_valid, there = pcall(resolved_services, handles.over(options, { folder = directory, files = files }), names)
  if not is_valid then
    return nil -- the files are not written for that directory; if they are invalid everywhere, the command reports it
  end
  for name, service in pairs(resolved_services(options, names)) do
    for index, volume in ipairs(service.volumes or {}) do
      local other = there[name] and (there[name].volumes or {})[index]
      if volume.type == 'bind' and other and fs.exists(other.source) and not fs.exists(volume.source) then
        return other.source
      end
    end
  end
end

--- Checks a call that may start containers. Without `folder` relative paths start at the project's root, whereas
--- compose starts them in the first file's directory. Rejects a project that would miss its settings or data.
local function check_project(options, names)
  local directory = not options.folder and options.files and (options.files[1] or ''):match '^(.+)/[^/]+$'
  containers_of(options)
  if not directory then
    return
  end
  local absolute = directory:find '^/' and directory or options.folder .. '/' .. directory
  local missed = missed_path(options, absolute, names)
  if missed then
    refuse('RB0306',
      ('compose would not use %s: without the folder option, paths are relative to %s'):format(missed, options.folder),
      ('set folder = "%s" and make the paths in the files option relative to that directory, or set folder = "." to '
        .. 'keep the project root'):format(
        directory))
  end
end

--- @class compose.Service
--- @field service string
--- @field container string container name
--- @field state string "running", "exited", …
--- @field health? string "healthy", "unhealthy", "starting"; nil without a health check
--- @field exit? integer exit status, if the container has exited

local function status(options)
  local services = {}
  for index, one in ipairs(containers_of(options)) do
    services[index] = {
      service = one.labels['com.docker.compose.service'], container = one.name, state = one.state.Status,
      health = one.state.Health and one.state.Health.Status,
      exit = one.state.Status == 'exited' and one.state.ExitCode or nil,
    }
  end
  table.sort(services, function(a, b)
    return a.container < b.container
  end)
  return services
end

--- Returns the state, health and exit status of each service.
--- Effect: read
--- Errors: RB0612 · RB0611 · RB0905
--- @param options compose.Options
--- @return compose.Service[]
function M.status(options)
  return status(options)
end

--- @class compose.up.Options: compose.Options
--- @field services? string[] services to start, with their dependencies; default: all
--- @field build? boolean build the images first
--- @field orphans? boolean remove the containers of services that the Compose files no longer define
--- @field flags? string[] extra arguments for docker compose up

--- The set of services that `up` must leave healthy: the named ones and their required dependencies, or all.
local function wanted_services(options)
  local names, wanted = options.services or {}, {}
  local follows_dependencies = #names > 0
  for _, flag in ipairs(options.flags or {}) do
    if flag == '--no-deps' or flag == '--no-deps=true' then
      follows_dependencies = false
    end
  end
  if #names == 0 then
    names = compose(options, { 'config', '--services', reads = true, quiet = true, decode = 'lines' }).value
  end
  local services = follows_dependencies and resolved_services(options, names) or {}
  local function add(name)
    wanted[name] = true
    for other, dependency in pairs((services[name] or {}).depends_on or {}) do
      if dependency.required ~= false and not wanted[other] then
        add(other)
      end
    end
  end
  for _, name in ipairs(names) do
    add(name)
  end
  return wanted
end

--- Creates or updates the project's containers and waits until each service is healthy, is running, or has exited with
--- status 0. Each call reruns any service that has exited, such as a migration, and restarts any whose mounted file
--- was replaced.
--- Effect: idempotent
--- Errors: RB0901 · RB0612 · RB0611 · RB0613 · RB0905 · RB0306
--- Input: files
--- @param options compose.up.Options
--- @return compose.Service[]
function M.up(options)
  check_project(options, options.services)
  local wanted = wanted_services(options)
  local is_up, problem = pcall(compose, options, joined({ 'up', '--detach', idempotent = true },
    options.build and { '--build' }, options.orphans and { '--remove-orphans' }, options.flags, options.services))
  if not is_up and not handles.meaning((problem.detail or {}).lines or {}, ILL) then
    error(problem, 0)
  end
  local own = {}
  for _, one in ipairs(containers_of(options)) do
    -- What waits for others is never to blame.
    if wanted[one.labels['com.docker.compose.service']] and (is_up or one.state.Status ~= 'created') then
      own[#own + 1] = one.id
      mounts.refresh(options, one)
    end
  end
  containers.refuse_ill(options, is_up and containers.wait(options, own) or containers.inspect(options, own), true)
  return is_up and status(options) or error(problem, 0)
end

--- Returns the options with which `down` uses the files that Compose finds by itself, with all their profiles. If there
--- are none, `down` works from labels. Fails for invalid files, which `down` would silently ignore.
local function with_default_files(options)
  local resolved = handles.over(options, { profiles = { '*' } })
  local is_valid, problem = pcall(compose, resolved, {
    'config', '--services', reads = true, quiet = true, decode = 'lines',
  })
  if is_valid then
    return handles.over(resolved, { loads_default_files = true })
  elseif handles.meaning((problem.detail or {}).lines or {}, { { 'no configuration file provided' } }) then
    return options
  end
  error(problem, 0)
end

--- @class compose.down.Options: compose.Options
--- @field volumes? boolean also remove the volumes and their data, except external volumes
--- @field orphans? boolean remove the containers of services that the Compose files no longer define

--- Stops the project and removes its containers and networks, including those of other profiles.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613 · RB0905
--- @param options compose.down.Options
function M.down(options)
  containers_of(options)
  local has_files = #(options.files or {}) > 0
  if not has_files then
    options = with_default_files(options)
  end
  local call = joined({ 'down', idempotent = true },
    options.volumes and { '--volumes' }, options.orphans and { '--remove-orphans' })
  compose(options, call)
  if has_files and #containers_of(options) > 0 then -- given files, compose skips services of inactive profiles
    compose(handles.over(options, { profiles = { '*' } }), call)
  end
end

--- @class compose.run.Options: compose.Options, command.Options
--- @field [integer] string the command and its arguments

--- @class compose.Output
--- @field code integer exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without its trailing newline
--- @field value any stdout, parsed as specified by the decode option
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"
--- @field ms integer duration in milliseconds

local STARTS_CONTAINERS = { create = true, run = true, scale = true, up = true }

--- Runs any other docker compose command.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614 · RB0905 · RB0306
--- @param options compose.run.Options
--- @return compose.Output
function M.run(options)
  if options[1] == 'down' and #(options.files or {}) == 0 then
    refuse('RB0306',
      'compose.run: without the files option, down ignores the hooks and external volumes of compose.yaml',
      'call compose.down, or set the files option')
  end
  if STARTS_CONTAINERS[options[1]] then
    if options.reads and situation().dry_run then
      refuse('RB1230', ('compose %s may pull images, create networks and start services, so a dry run skips it')
        :format(options[1]))
    end
    check_project(options)
  else
    containers_of(options)
  end
  local call = joined({ remote = true }, options)
  return compose(options, handles.over(call, handles.command_options(options)))
end

--- @class compose.ProjectOptions: compose.Shared
--- @field project? string project name; can also be given as the first positional value
--- @field [integer] string the project name

--- A handle for a Compose project. Every function of the module is available as a method.
--- @class compose.Project
--- @field name string
local Project = handles.class(M, 'project')

--- Returns a project handle and records its Docker daemon as a target of the run. A resume against a different daemon
--- is rejected.
--- Errors: RB1209 the target has changed
--- ```lua
--- local compose = require 'compose'
--- local shop = compose.project { 'shop', folder = 'shop' }
--- step('start the shop', function() return shop:up {} end)
--- ```
--- @param options string|compose.ProjectOptions the project name, or a table whose first value is the name
--- @return compose.Project
function M.project(options)
  local known = type(options) == 'table' and handles.over(options) or { options }
  known.project, known[1] = known.project or known[1], nil
  target(known.project, function()
    return containers.daemon(known)
  end)
  return setmetatable({ name = known.project, options = known }, Project)
end

return M
