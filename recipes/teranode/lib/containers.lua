-- Nodes as containers, one for each service, by docker compose: their files, their start, and what `status`, `logs`,
-- `stop` and `clean` do with them.

local compose = require 'compose'
local compose_file = require 'compose_file'
local configuration = require 'configuration'
local crypto = require 'crypto'
local definitions = require 'definitions'
local dependencies = require 'dependencies'
local docker = require 'docker'
local eth = require 'eth'
local fs = require 'fs'
local git_ignore = require 'git_ignore'
local node = require 'node'
local node_log = require 'node_log'
local peers = require 'peers'
local settings = require 'settings'
local starting = require 'starting'
local stores = require 'stores'

local containers = {}

-- The address from Teranode's own settings for containers, which limits the connections of each service.
local AEROSPIKE = 'aerospike://aerospike:3000/utxo-store?WarmUp=0&ConnectionQueueSize=16'
  .. '&LimitConnectionsToQueueSize=true&MinConnectionsPerNode=8&set=utxo&externalStore=file:///app/data/external'

--- Calls a function of the module compose for the project of a node.
local function call(one, name, options)
  options.project, options.folder = one.project, one.place
  return compose[name](options)
end

--- The ports of a service on this machine, in the words of compose.
local function ports_of(its, index, offset)
  local ports = { ("'127.0.0.1:%d:8000'"):format(8000 + index + offset) }
  local inside = (definitions.default(its.name) or its).ports -- an overrides file moves only the port on this machine
  for _, use in ipairs(its.published or {}) do
    ports[#ports + 1] = ("'127.0.0.1:%d:%d'"):format(its.ports[use] + offset, inside[use])
  end
  return ports
end

--- Which dependencies are containers, too: those whose address nobody has given.
local function starts_of(p)
  local is_public = p.network ~= 'regtest'
  return {
    postgres = not p.blockchain_store or not p.utxostore and not is_public,
    aerospike = not p.utxostore and is_public,
    kafka = not p.queue,
  }
end

local function folder_of(p, name)
  return #p.names == 1 and p.place or p.place .. '/' .. name
end

--- Makes the passwords of the databases that are missing, each in a step of its own: it is made once.
local function make_passwords(p)
  each('generate database passwords', p.names, { on_replay = 'repeat' }, function(name)
    local file = folder_of(p, name) .. '/postgres_password'
    git_ignore.directory(folder_of(p, name))
    if not fs.exists(file) then
      eth.random_key { path = file }
    end
  end)
end

--- Returns the address of the node's Aerospike container. hashPrefix spreads large transactions over subdirectories.
--- A node that already stores them in one directory keeps that layout, because Teranode would not find them otherwise.
local function aerospike_url(one)
  local path = one.folder .. '/settings.env'
  local current = fs.exists(path) and fs.read(path):match "\nutxostore='(aerospike://aerospike:[^']*)'"
  if current and not current:find 'hashPrefix' then
    return AEROSPIKE
  end
  return AEROSPIKE .. '%3FhashPrefix=2'
end

--- The settings of one node, for the body of a step.
local function settings_of(one, p, starts)
  local own = { queue = p.queue or 'kafka:9092', blockchain_store = p.blockchain_store, utxostore = p.utxostore }
  if starts.postgres then
    local file = one.folder .. '/postgres_password'
    local url = ('postgres://teranode:%s@postgres:5432/teranode'):format(
      secret('database password of ' .. one.name, { file = file }))
    own.blockchain_store, own.utxostore = own.blockchain_store or url, own.utxostore or url
  end
  if starts.aerospike then
    own.utxostore = aerospike_url(one)
  end
  return settings.own(one, own)
end

--- Introduces several nodes to each other, and says where each fetches the blocks of the others.
local function introduce(nodes, values)
  for index, one in ipairs(nodes) do
    values[index].asset_httpPublicAddress = ('http://%sasset:8090/api/v1'):format(one.prefix)
  end
  peers.introduce(nodes, values, function(index)
    return nodes[index].prefix .. 'peer', 9905
  end)
end

--- Describes a node.
local function describe(p, name, offset, chosen)
  local is_alone = #p.names == 1
  local prefix = is_alone and '' or name .. '-'
  local one = {
    name = name, folder = folder_of(p, name), way = 'containers', network = p.network,
    services = {}, health = {}, project = p.project, place = p.place, prefix = prefix,
    definitions = definitions.storable(chosen),
    cli = {
      'docker', 'compose', '--project-name', p.project, '--project-directory', p.place, 'exec', '-T',
      prefix .. 'blockchain', 'teranode-cli',
    },
  }
  local ports = {}
  for index, its in ipairs(chosen) do
    one.services[index] = its.name
    one.health[its.name] = 'http://127.0.0.1:' .. 8000 + index + offset
    ports[its.name] = ports_of(its, index, offset)
    if its.published then
      one[its.name] = 'http://127.0.0.1:' .. its.ports.http + offset
    end
  end
  return one, {
    name = name, folder = is_alone and '' or name .. '/', prefix = prefix, services = chosen, ports = ports,
    starts = starts_of(p),
  }
end

--- Returns what the functions here need to know beside the parameters of a recipe.
--- @param p table parameters
--- @param place string name of the folder of the compose file, in that of the parameters
--- @param names string[] of the nodes
--- @return table
function containers.project(p, place, names)
  local known = { place = ('%s/%s'):format(p.folder, place), names = names }
  known.project = ('%s-%s'):format(p.folder:match '([^/]+)/*$', place):lower():gsub('[^%w_-]', '-'):gsub('^[_-]+', '')
  for key, value in pairs(stores.with_current(p, known.place, 'containers')) do
    known[key] = value
  end
  return known
end

--- Writes settings.SERVICE.env for each service that has its own settings, and removes the files of other services.
local function write_service_settings(one)
  for _, its in ipairs(one.definitions) do
    local file, text = ('settings.%s.env'):format(its.name), definitions.own_settings_text { its }
    if text == '' then
      fs.remove(one.folder .. '/' .. file)
    else
      fs.write(one.folder .. '/' .. file, text, { parents = true })
    end
  end
end

--- Writes the compose file and the files of each node, and returns the nodes.
local function write_files(p, config)
  local nodes, files, values = {}, {}, {}
  for index, name in ipairs(p.names) do
    nodes[index], files[index] = describe(p, name, p.ports + 2000 * (index - 1), config.services)
    nodes[index].settings = config.settings
    git_ignore.directory(nodes[index].folder)
    values[index] = settings_of(nodes[index], p, files[index].starts)
  end
  if #nodes > 1 then
    introduce(nodes, values)
  end
  local compose_text = compose_file.text(p, files)
  for index, one in ipairs(nodes) do
    write_service_settings(one)
    definitions.add_settings(values[index], config.services, config.settings)
    settings.write(one, values[index])
    node.write(one)
  end
  if files[1].starts.aerospike then
    fs.copy(recipe_file 'templates/aerospike.conf', p.place .. '/aerospike.conf')
  end
  fs.write(p.place .. '/compose.yaml', compose_text)
  return nodes
end

--- Writes the files of nodes. Data, passwords and your own settings stay.
--- @param p table names, place (the folder of the compose file), project, network, image, ports (added to each), and if
---   they are given blockchain_store, utxostore, queue
--- @return teranode.Node[]
function containers.write(p)
  if starts_of(p).postgres then
    make_passwords(p)
  end
  return step('write the compose file and the settings', { on_replay = 'repeat' }, function()
    return write_files(p, configuration.resolve(p, {
      kind = 'containers', network = p.network, existing = configuration.existing_services(p.place),
    }))
  end)
end

--- Refuses an address that means another machine in a container.
local function refuse_localhost(url)
  local place = url:gsub('^%w+://', ''):gsub('^.*@', ''):match '^[^/]+'
  if place:find '^localhost' or place:find '^127%.' then
    fail {
      ('containers cannot reach %s: inside a container, localhost is the container itself'):format(place),
      hint = "use this machine's network address instead. To find it, run: hostname -I", exit = 2, final = true,
    }
  end
end

--- Looks whether the dependencies that were given can be used.
--- @param p table blockchain_store, utxostore, queue
function containers.check_dependencies(p)
  local given = dependencies.given(p, { blockchain_store = 'postgres', utxostore = 'aerospike postgres' })
  if #given == 0 then
    return
  end
  step('check dependencies', function()
    for _, one in ipairs(given) do
      refuse_localhost(one.url)
      dependencies.check(one)
    end
  end)
end

--- Brings images from files, as `docker save` writes them.
--- @param path string a file, or a folder of them
function containers.load_images(path)
  step('load the images', { timeout = '1h' }, function()
    local files = fs.stat(path).type == 'folder' and fs.glob('*.tar*', { root = path }) or { '' }
    if #files == 0 then
      fail {
        'there is no image in ' .. path, hint = 'to create an image archive, run: docker save IMAGE | gzip '
          .. '>NAME.tar.gz', exit = 40,
      }
    end
    for _, file in ipairs(files) do
      docker.command { 'load', '--input', file == '' and path or path .. '/' .. file, idempotent = true }
    end
  end)
end

--- Removes the containers that never started, or that keep restarting. Compose creates a container on one network, and
--- then connects it to the others. If it is interrupted in between, the next `up` starts the container as it is, and
--- the container cannot reach its dependencies. Data is kept, because it is in named volumes.
local function remove_incomplete(project)
  for _, its in ipairs(project:status()) do
    if its.state == 'created' or its.state == 'restarting' then
      docker.command { 'rm', '--force', its.container, idempotent = true }
    end
  end
end

--- Returns a checksum that changes whenever a container is created or started.
local function start_times(project)
  local names = {}
  for _, its in ipairs(project:status()) do
    if its.state == 'running' and not its.service:find 'leave%-idle$' then -- every `up` runs that service again
      names[#names + 1] = its.container
    end
  end
  if #names == 0 then
    return ''
  end
  return crypto.sha256(docker.command({
    reads = true, 'container', 'inspect', '--format', '{{.Name}} {{.State.StartedAt}}', unpack(names),
  }).text)
end

--- Starts the containers in the order of the compose file, and checks that the nodes process blocks.
--- @param p table project, place, patience
--- @param nodes teranode.Node[]
--- @param starts_again? boolean a later step of the recipe applies local.env again
function containers.up(p, nodes, starts_again)
  local project = compose.project { p.project, folder = p.place, timeout = p.patience }
  local before = step('check running services', function()
    return start_times(project)
  end)
  step('pull the images', { timeout = '2h' }, function()
    compose.run {
      'pull', '--policy', 'missing', project = p.project, folder = p.place, timeout = '2h', idempotent = true,
    }
  end)
  -- In one step, so that a resume applies corrected settings.
  local after = step('start the containers', { on_replay = 'repeat' }, function()
    for _, one in ipairs(starts_again and {} or nodes) do
      fs.sha256(one.folder .. '/local.env') -- runbook does not see Compose read it, and must ask after an edit
    end
    remove_incomplete(project)
    project:up { orphans = true }
    containers.wait_until_healthy(nodes, p.patience, 'wait for the services')
    return start_times(project)
  end)
  containers.wait_until_healthy(nodes, p.patience) -- finds a service that has exited while the others started
  starting.wait_for_blocks(nodes, p.patience, after == before)
end

--- Waits until the health page of each service has reported that it is ready.
--- @param nodes teranode.Node[]
--- @param patience string
--- @param title? string of the step
function containers.wait_until_healthy(nodes, patience, title)
  local all = {}
  for _, one in ipairs(nodes) do
    for _, name in ipairs(one.services) do
      all[#all + 1] = { node = one, name = name, explain = node_log.explainer(containers, one, name) }
    end
  end
  node.wait_for(all, title or 'wait for healthy services', { timeout = patience, every = '1s' }, function(its)
    local is_ready, why = node.health(its.node, its.name)
    if is_ready then
      return true, ''
    end
    return false, ('%s of %s: %s'):format(its.name, its.node.name, its.explain(why))
  end)
end

--- Runs a command of compose for the containers of a node. Where it has none nothing runs: without names, compose would
--- take those of all nodes.
local function run_for(one, ...)
  local words = { idempotent = true, ... }
  local count = #words
  for _, its in ipairs(call(one, 'status', {})) do
    words[#words + 1] = its.service:sub(1, #one.prefix) == one.prefix and its.service or nil
  end
  if #words > count then
    call(one, 'run', words)
  end
end

--- Returns which services run, for the body of a step.
--- @param one teranode.Node
--- @return table<string, teranode.ProcessState>
function containers.look(one)
  local state_of, found = {}, {}
  for _, its in ipairs(call(one, 'status', {})) do
    state_of[its.service] = its.state
  end
  for _, name in ipairs(one.services) do
    local state = state_of[one.prefix .. name]
    found[name] = { runs = state == 'running', restarting = state == 'restarting' }
  end
  return found
end

--- Returns the last lines of a service's log, with secrets: read them through lib/node_log.lua.
--- @param one teranode.Node
--- @param name string
--- @param lines integer
--- @return string[]
function containers.logs(one, name, lines)
  return node_log.from_command('docker', 'compose', '--project-name', one.project, '--project-directory', one.place,
    'logs', '--no-log-prefix', '--tail', tostring(lines), one.prefix .. name)
end

--- Ends a node, for the body of a step. Its data stay.
--- @param one teranode.Node
function containers.stop(one)
  run_for(one, 'stop')
end

--- Returns what is lost when a node is removed, for the body of a step.
--- @param one teranode.Node
--- @return string
function containers.keeps(one)
  return ('the volumes of %s, with its chain'):format(one.name)
end

--- Removes a node with its data, for the body of a step.
--- @param one teranode.Node
function containers.remove(one)
  run_for(one, 'rm', '--stop', '--force')
  for _, volume in ipairs(docker.command({
    'volume', 'ls', '--quiet', '--filter', 'label=com.docker.compose.project=' .. one.project, reads = true,
    decode = 'lines',
  }).value) do
    if volume:find(('%s_%s'):format(one.project, one.prefix), 1, true) == 1 then
      docker.command { 'volume', 'rm', '--force', volume, idempotent = true }
    end
  end
  if fs.exists(one.place) and #call(one, 'status', {}) == 0 then -- else all is gone
    call(one, 'down', { volumes = true })
  end
end

return containers
