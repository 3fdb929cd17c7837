-- What a node of this machine has in its folder: its settings, and a script for each process. All of it works by hand.

local definitions = require 'definitions'
local fs = require 'fs'
local git_ignore = require 'git_ignore'
local node = require 'node'
local peers = require 'peers'
local process = require 'process'
local services = require 'services'
local settings = require 'settings'

local folder = {}

local SCRIPT = [[
#!/bin/sh
# %s
# Settings are in settings.env. Write yours into local.env: they win. Then type the command again that has made this.
node='%s'
set -a
. "$node/settings.env"
%s. "$node/local.env"
%sset +a
cd "$LD_LIBRARY_PATH"
exec ./%s
]]

--- Where a service, or what all processes have, listens and is found.
local function addresses_of(one, offset, values)
  for key, value in pairs(one.addresses) do
    values[key] = value:gsub('{(%w+)}', function(use)
      return tostring(one.ports[use] + offset)
    end)
  end
  return values
end

--- Describes a node.
--- @param p table parameters of `binary`
--- @param name string
--- @param offset integer added to each of its ports
--- @param chosen teranode.Service[]
--- @param program string the folder of the program
--- @return teranode.Node also with `offset`, `program`, and `processes`: the services of each, by its name
local function describe(p, name, offset, chosen, program)
  local path = p.folder .. '/' .. name
  local one = {
    name = name, folder = path, way = p.supervisor == 'systemd' and 'units' or 'processes', network = p.network,
    program = program, offset = offset, services = {}, processes = {}, health = {}, ports = {},
    cli = { path .. '/cli' }, definitions = definitions.storable(chosen),
  }
  for index, its in ipairs(chosen) do
    local process_name = p.apart and its.name or 'teranode'
    one.services[index] = its.name
    one.processes[process_name] = one.processes[process_name] or {}
    table.insert(one.processes[process_name], its.name)
    -- Apart, each has a port of its own for health (8001 …) and metrics (9101 …).
    local health = services.COMMON.ports.health + offset + (p.apart and index or 0)
    local metrics = services.COMMON.ports.metrics + offset + (p.apart and 9 + index or 0)
    one.health[its.name] = 'http://127.0.0.1:' .. health
    one.ports[process_name] = { health = health, metrics = metrics }
    if its.published then
      one[its.name] = 'http://127.0.0.1:' .. its.ports.http + offset
    end
  end
  return one
end

--- The settings of a node that has this machine for itself, or shares it with others of its kind.
local function settings_of(one, p)
  local values = settings.own(one, p)
  values.DATADIR, values.dataFolder = one.folder .. '/data', one.folder .. '/data'
  values.LD_LIBRARY_PATH = one.program
  local all = definitions.merge(one.definitions)
  for _, its in ipairs(all) do
    addresses_of(its, one.offset, values)
  end
  if definitions.named(one.definitions, 'blockpersister') and not values.blockpersister_httpListenAddress then
    -- Newer versions read only this spelling. Without it, they serve the block store on all interfaces.
    values.blockpersister_httpListenAddress = values.blockPersister_httpListenAddress
  end
  definitions.add_settings(values, all)
  return values
end

--- Writes the settings and the scripts of a node.
--- @param one teranode.Node
--- @param values table<string, string>
local function write(one, values)
  fs.make_directory(one.folder .. '/data')
  fs.make_directory(one.folder .. '/start')
  settings.write(one, values)
  local function script(path, says, list, addresses, command)
    local text = SCRIPT:format(says, one.folder, definitions.own_settings_text(list), addresses, command)
    fs.write(one.folder .. '/' .. path, text, { mode = '0755' })
  end
  for _, name in ipairs(node.processes(one)) do
    local list, flags, own = {}, {}, {}
    for index, its in ipairs(one.processes[name]) do
      list[index] = definitions.of(one, its)
      flags[index] = ('-%s=1'):format(list[index].flag)
    end
    for key, value in pairs(addresses_of({ ports = one.ports[name], addresses = services.COMMON.addresses }, 0, {})) do
      own[#own + 1] = ("%s='%s'\n"):format(key, value)
    end
    table.sort(own)
    script('start/' .. name, ('Starts %s of the Teranode node %s.'):format(name, one.name), list, table.concat(own),
      'teranode.run -all=0 ' .. table.concat(flags, ' '))
  end
  script('cli', ('Asks the Teranode node %s: %s/cli getfsmstate'):format(one.name, one.folder), {}, '',
    'teranode-cli "$@"')
end

--- Introduces nodes to each other.
--- @param nodes teranode.Node[]
--- @param values table<string, string>[] settings of each
local function introduce(nodes, values)
  -- Blocks are fetched from the asset service, and newer versions refuse to do so at 127.0.0.1.
  local own = process.run({ 'hostname', '-I', reads = true, quiet = true, check = false }).text
  local host = own:match '%d+%.%d+%.%d+%.%d+' or '127.0.0.1'
  for index, one in ipairs(nodes) do
    local port = definitions.of(one, 'asset').ports.http + one.offset
    values[index].asset_httpListenAddress = '0.0.0.0:' .. port
    values[index].asset_httpPublicAddress = ('http://%s:%d/api/v1'):format(host, port)
  end
  peers.introduce(nodes, values, function(index)
    return '127.0.0.1', tonumber(values[index].p2p_port)
  end)
end

--- Describes the nodes that `binary` is asked for, for the body of a step. Nothing is written.
--- @param p table parameters of `binary`
--- @param chosen teranode.Service[]
--- @param program string the folder of the program
--- @return teranode.Node[]
function folder.describe(p, chosen, program)
  local nodes = {}
  -- Several nodes have the ports of Teranode's own compose files for them: dashboards on 20090, 22090, 24090.
  local first = p.ports or p.nodes > 1 and 12000 or 0
  local units = p.supervisor == 'systemd' and process.sh({
    '[ "$(id -u)" = 0 ] && echo /etc/systemd/system || echo "${XDG_CONFIG_HOME:-$HOME/.config}/systemd/user"',
    reads = true, quiet = true,
  }).text or nil
  for index = 1, p.nodes do
    local name = p.nodes > 1 and p.network .. index or p.network
    nodes[index] = describe(p, name, first + 2000 * (index - 1), chosen, program)
    nodes[index].units, nodes[index].is_user = units, units and units ~= '/etc/systemd/system'
  end
  return nodes
end

--- Makes the folders of nodes, for the body of a step. What is there already stays: data, passwords, your settings.
--- @param nodes teranode.Node[] of folder.describe
--- @param p table parameters of `binary`
function folder.write(nodes, p)
  local values = {}
  for index, one in ipairs(nodes) do
    git_ignore.directory(one.folder)
    values[index] = settings_of(one, p)
  end
  if #nodes > 1 then
    introduce(nodes, values)
  end
  for index, one in ipairs(nodes) do
    definitions.add_settings(values[index], {}, one.settings)
    write(one, values[index])
    node.write(one)
  end
end

--- Returns when the files of a process were changed, for the body of a step: with another text it has to begin anew.
--- @param one teranode.Node
--- @param name string of the process
--- @return string
function folder.stamp(one, name)
  local stamps = {}
  for index, file in ipairs {
    one.folder .. '/start/' .. name, one.folder .. '/settings.env', one.folder .. '/local.env',
    one.program .. '/teranode.run',
  } do
    local found = fs.stat(file) or {}
    stamps[index] = ('%s %s'):format(found.modified, found.size)
  end
  return table.concat(stamps, ', ')
end

return folder
