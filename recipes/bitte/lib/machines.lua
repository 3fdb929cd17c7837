-- The machines of a cluster, which terraform only makes: what nix has built for each is copied there and switched to.

local _, handles = ...

local fs = require 'fs'
local json = require 'json'
local nix = require 'nix'
local process = require 'process'
local repository = require 'repository'
local service = require 'service'
local ssh = require 'ssh'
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

local UNITS_FAILED, TIMED_OUT = 4, 124 -- exit statuses of a switch

local function is_server(machine)
  return machine.name:find '^core%-%d+$' ~= nil
end

--- Machines by their addresses, servers first.
--- @param c table
--- @param addresses table<string, string>
--- @return table[] { name, uid, ip, host, troubleshoot }: the last one is the command that helps its services
function machines.at(c, addresses)
  local list, folder = {}, c.folder .. '/secrets/'
  local troubleshoot = ("runbook run %s/troubleshoot -p cluster=%s -p 'folder=%s'"):format(recipe_folder(), c.name,
    c.folder)
  for name, ip in pairs(addresses) do
    list[#list + 1] = {
      name = name, uid = ('%s-%s'):format(c.name, name), ip = ip, troubleshoot = troubleshoot,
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
--- @return table[] those that consul, vault and nomad count
function machines.servers(list)
  local servers = {}
  for _, machine in ipairs(list) do
    if is_server(machine) then
      table.insert(servers, machine)
    end
  end
  return servers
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

--- Waits until each machine accepts ssh and has finished its first boot. Pins its host key in secrets/known_hosts.
--- @param c bitte.Cluster
--- @param list table[]
function machines.wait_for_ssh(c, list)
  local known = c.folder .. '/secrets/known_hosts'
  step('write the ssh configuration', function()
    local path = process.run({ 'realpath', '--', c.folder .. '/secrets', reads = true }).text
    fs.write(c.folder .. '/secrets/ssh_config', SSH_CONFIG:format(path, path, c.name))
  end)
  local function has_met(machine)
    return fs.exists(known) and ('\n' .. fs.read(known)):find(('\n%s '):format(machine.ip), 1, true)
  end
  for _, machine in ipairs(list) do
    local keys = wait_until(machine.name .. ' shows its key', {
      timeout = '15m', why = function() return ('ssh at %s is not responding yet'):format(machine.ip) end,
    }, function()
      local shown = process.run { 'ssh-keyscan', '-T', '5', machine.ip, reads = true, check = false, quiet = true }.text
      return shown:find '%S' and shown or has_met(machine) and ''
    end)
    step('remember the key of ' .. machine.name, { on_replay = 'repeat' }, function()
      if not has_met(machine) then
        fs.write(known, (fs.exists(known) and fs.read(known) or '') .. keys .. '\n')
      end
    end)
  end
  for _, machine in ipairs(list) do
    local problem
    wait_until(machine.name .. ' is ready', { timeout = '15m', why = function() return problem end }, function()
      problem = first_boot_problem(c, machine)
      return not problem
    end)
  end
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
--- @return table[]
function machines.find_new(list)
  local are_new = step('list new machines', function()
    local found = {}
    for _, machine in ipairs(list) do
      found[machine.name] = is_new(machine)
    end
    return found
  end)
  local new = {}
  for _, machine in ipairs(list) do
    if are_new[machine.name] then
      table.insert(new, machine)
    end
  end
  return new
end

--- Makes a machine be what was built for it. Services that fail on the way do not count here: the servers of a new
--- cluster wait for each other.
local function switch(c, machine, system)
  local function read_links() -- the first of them changes before the services start
    return machine.host:run({ 'readlink', '-f', '/run/current-system', SWITCHED, reads = true }).text
  end
  local function is_done()
    return read_links() == ('%s\n%s'):format(system, system)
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
  if ended.code == 0 or ended.code == UNITS_FAILED then
    machine.host:run { 'ln', '-sfn', system, SWITCHED, idempotent = true }
  elseif ended.code == TIMED_OUT then
    log('switch-to-configuration timed out on ' .. machine.name)
  elseif read_links():match '^[^\n]*' == system then
    return handles.warn('incomplete switch', ('switch-to-configuration exited with %d on %s, so its activation may be '
      .. 'incomplete. To repeat it if necessary, run bootstrap again'):format(ended.code, machine.name))
  end
  if not is_done() then
    fail {
      ('%s did not switch to the new NixOS system: switch-to-configuration exited with %d')
        :format(machine.name, ended.code),
      hint = "check the end of the step's log, then runbook resume",
    }
  end
end

--- `bitte rebuild`: builds the NixOS system of each machine, then switches all of them concurrently.
--- @param c bitte.Cluster
--- @param list table[]
function machines.bitte_rebuild(c, list)
  local by_name, names = {}, {}
  for index, machine in ipairs(list) do
    by_name[machine.name], names[index] = machine, machine.name
  end
  local systems = each('build', names, function(name)
    repository.stage(c.folder)
    return nix.build(('nixosConfigurations.%s.config.system.build.toplevel'):format(by_name[name].uid), {
      folder = c.folder, link = ('%s/.terraform/runbook/%s'):format(c.folder, name),
    })
  end)
  each('switch the configuration', names, { jobs = math.max(#names, 1), timeout = '1h', on_replay = 'repeat' }, function(name)
    switch(c, by_name[name], systems[name])
  end)
end

--- Forwards the ports of a server to this machine over ssh, until the run ends.
--- @param c bitte.Cluster
--- @param server table
--- @return table<string, string> addresses of consul, nomad and vault
function machines.open_tunnels(c, server)
  local function name_of(program)
    return ('%s-%s'):format(c.name, program)
  end
  finally(function()
    for program in pairs(PORTS) do
      service.stop(name_of(program))
    end
  end)
  return step('reach ' .. server.name, function()
    local at = {}
    for program, port in pairs(PORTS) do
      at[program] = server.host:forward(port, { name = name_of(program) }).address
    end
    return at
  end)
end

return machines
