-- The machines of a cluster, which terraform only makes: what nix has built for each is copied there and switched to.
-- Call the functions that do I/O in a step.

local flakes = require 'flakes'
local fs = require 'fs'
local json = require 'json'
local names = require 'names'
local process = require 'process'
local service = require 'service'
local ssh = require 'ssh'
local state = require 'state'
local systemd = require 'systemd'
local user_data = require 'user_data'

local machines = {}

-- Where a server's programs listen on its 127.0.0.1.
local PORTS = { consul = 8500, nomad = 4646, vault = 8200 }

local SSH_CONFIG = [[
Host *
  UserKnownHostsFile "%s/known_hosts"
  IdentityFile "%s/ssh-%s"
  IdentitiesOnly yes
]]

-- Where a machine notes the last system to which it has switched to the end.
local SWITCHED = '/run/runbook-switched'

local UNITS_FAILED, TIMED_OUT = 4, 124 -- exit statuses of switch-to-configuration

local function is_server(machine)
  return machine.name:find '^core%-%d+$' ~= nil
end

--- Records the public addresses for the troubleshoot recipe.
--- @param c bitte.Cluster
--- @param core table the Terraform output `cluster` of the workspace `core`
--- @return table<string, string> addresses by name
function machines.record(c, core)
  local addresses = {}
  for name, machine in pairs(core.instances) do
    addresses[name] = machine['public-ip'] or machine.public_ip
  end
  return state.put(('bitte/%s/machines'):format(c.name), addresses)
end

--- Machines by their addresses, servers first.
--- @param c table
--- @param addresses table<string, string>
--- @return table[] { name, ip, host, troubleshoot }: the last one is the command that helps its services
function machines.at(c, addresses)
  local list, folder = {}, c.folder .. '/secrets/'
  local troubleshoot = ("runbook run %s/troubleshoot -p cluster=%s -p 'folder=%s'"):format(recipe_folder(), c.name,
    c.folder)
  for name, ip in pairs(addresses) do
    list[#list + 1] = {
      name = name, ip = ip, troubleshoot = troubleshoot,
      host = ssh.host { ip, user = 'root', key = folder .. 'ssh-' .. c.name, config = folder .. 'ssh_config' },
    }
  end
  table.sort(list, function(a, b)
    local first, second = is_server(a), is_server(b)
    return first and not second or first == second and a.name < b.name
  end)
  return list
end

--- @param list table[]
--- @param is_wanted fun(machine: table): any
--- @return table[]
local function filter(list, is_wanted)
  local found = {}
  for _, machine in ipairs(list) do
    if is_wanted(machine) then
      table.insert(found, machine)
    end
  end
  return found
end

--- @param list table[]
--- @return table[] servers of Consul, Vault and Nomad
function machines.servers(list)
  return filter(list, is_server)
end

--- @param list table[]
--- @return table[] machines that are not servers
function machines.others(list)
  return filter(list, function(machine) return not is_server(machine) end)
end

--- @param list table[]
--- @param is_selected table<string, boolean> by name
--- @return table[]
function machines.select(list, is_selected)
  return filter(list, function(machine) return is_selected[machine.name] end)
end

--- @param list table[]
--- @return string[]
function machines.names(list)
  local found = {}
  for index, machine in ipairs(list) do
    found[index] = machine.name
  end
  return found
end

--- Why a machine is not ready for its system, or nil. Reads the terraform configuration of the workspace `core`.
local function first_boot_problem(c, machine)
  machine.host:run { 'true', reads = true }
  local instances = json.decode(fs.read(c.folder .. '/config.tf.json')).resource.aws_instance or {}
  if not user_data.is_custom((instances[machine.name] or {}).user_data) then
    return nil
  end
  if machine.host:run({ 'grep', '-q', 'true', '/etc/ready', reads = true, check = false }).code == 0 then
    return nil
  end
  -- The switch to the cluster's system removes /etc/ready.
  if not systemd.status({ 'consul', host = machine.host }).exists then
    return 'the first-boot setup (user data) has not written "true" to /etc/ready'
  end
end

--- Whether each machine accepts ssh, and has finished its first boot.
--- @param c bitte.Cluster
--- @param list table[]
--- @return boolean
--- @return string? reason
function machines.have_booted(c, list)
  for _, machine in ipairs(list) do
    local problem = first_boot_problem(c, machine)
    if problem then
      return false, ('%s: %s'):format(machine.name, problem)
    end
  end
  return true
end

--- Writes secrets/ssh_config, with which ssh uses the cluster's key and known hosts.
--- @param c bitte.Cluster
function machines.write_ssh_config(c)
  local path = process.run({ 'realpath', '--', c.folder .. '/secrets', reads = true }).text
  fs.write(c.folder .. '/secrets/ssh_config', SSH_CONFIG:format(path, path, c.name))
end

local function read_known_hosts(c)
  local path = c.folder .. '/secrets/known_hosts'
  return fs.exists(path) and fs.read(path) or ''
end

local function is_known(known_hosts, address)
  return ('\n' .. known_hosts):find(('\n%s '):format(address), 1, true) ~= nil
end

--- Fetches the host keys that are not in secrets/known_hosts yet.
--- @param c bitte.Cluster
--- @param list table[]
--- @return table<string, string>|false keys by address
--- @return string? reason
function machines.scan_keys(c, list)
  local known_hosts, keys = read_known_hosts(c), {}
  for _, machine in ipairs(list) do
    if not is_known(known_hosts, machine.ip) then
      local shown = process.run { 'ssh-keyscan', '-T', '5', machine.ip, reads = true, check = false, quiet = true }.text
      if not shown:find '%S' then
        return false, ('ssh on %s (%s) is not responding yet'):format(machine.name, machine.ip)
      end
      keys[machine.ip] = shown
    end
  end
  return keys
end

--- Adds host keys to secrets/known_hosts. A key that is already there is never replaced.
--- @param c bitte.Cluster
--- @param keys table<string, string> by address
function machines.record_keys(c, keys)
  local known_hosts = read_known_hosts(c)
  for _, address in ipairs(names.of(keys)) do
    if not is_known(known_hosts, address) then
      known_hosts = known_hosts .. keys[address] .. '\n'
    end
  end
  fs.write(c.folder .. '/secrets/known_hosts', known_hosts)
end

--- Whether nothing of the cluster runs on a machine yet: it has no consul, or a switch that was cut off has not started
--- it.
local function is_new(machine)
  local consul = systemd.status { 'consul', host = machine.host }
  return not consul.exists or not consul.active
    and machine.host:run({ 'test', '-e', SWITCHED, reads = true, check = false }).code ~= 0
end

--- The machines on which the cluster's services have never been started.
--- @param list table[]
--- @param is_unfinished table<string, boolean> by name: machines that need another first start
--- @return table<string, boolean> by name
function machines.find_new(list, is_unfinished)
  local found = {}
  for _, machine in ipairs(list) do
    found[machine.name] = is_unfinished[machine.name] or is_new(machine)
  end
  return found
end

--- Builds the NixOS systems of machines, which need not exist yet.
--- @param c bitte.Cluster
--- @param machine_names string[]
--- @return table<string, string> systems store paths by name
function machines.build(c, machine_names)
  flakes.stage(c.folder)
  local systems = {}
  for _, name in ipairs(machine_names) do
    systems[name] = flakes.build_system(c, name)
  end
  return systems
end

--- Copies a machine's system to it, and switches to that system. Failed units are no error here, because the servers
--- of a new cluster wait for each other.
--- @param c bitte.Cluster
--- @param machine table
--- @param systems table<string, string> the result of `build`
function machines.switch(c, machine, systems)
  flakes.depend_on_sources(c.folder)
  local system = systems[machine.name]
  local function is_done() -- the first link changes before the services start
    local links = machine.host:run({ 'readlink', '-f', '/run/current-system', SWITCHED, reads = true }).text
    return links == ('%s\n%s'):format(system, system)
  end
  if is_done() then
    return log(machine.name .. ' is already up to date')
  end
  process.run {
    'nix', 'copy', '--substitute-on-destination', '--to', 'ssh://root@' .. machine.ip, system,
    '--extra-experimental-features', 'nix-command', idempotent = true,
    cwd = c.folder .. '/secrets', env = c.env { NIX_SSHOPTS = '-F ssh_config -o BatchMode=yes' },
  }
  machine.host:run { 'nix-env', '-p', '/nix/var/nix/profiles/system', '--set', system, idempotent = true }
  local ended = machine.host:run {
    system .. '/bin/switch-to-configuration', 'switch', idempotent = true, check = false, timeout = '20m',
  }
  local has_activated = ended.code == 0 or ended.code == UNITS_FAILED
  if has_activated then
    machine.host:run { 'ln', '-sfn', system, SWITCHED, idempotent = true }
  elseif ended.code == TIMED_OUT then
    log('switch-to-configuration timed out on ' .. machine.name)
  end
  if not is_done() or not has_activated then -- without that last read, a resume would suspect a rollback
    fail {
      ('%s did not switch to the new NixOS system: switch-to-configuration exited with %d')
        :format(machine.name, ended.code),
      hint = "the end of the step's log has the cause",
    }
  end
end

--- Forwards the ports of a server to this machine over ssh.
--- @param c bitte.Cluster
--- @param server table
--- @return table<string, string> addresses of consul, nomad and vault
function machines.open_tunnels(c, server)
  local addresses = {}
  for program, port in pairs(PORTS) do
    addresses[program] = server.host:forward(port, { name = ('%s-%s'):format(c.name, program) }).address
  end
  return addresses
end

--- @param c bitte.Cluster
function machines.close_tunnels(c)
  for program in pairs(PORTS) do
    service.stop(('%s-%s'):format(c.name, program))
  end
end

return machines
