-- Consul's ACLs in generation C. bitte enables them only through a running Vault, which cannot start without them.

local machines = require 'machines'
local repository = require 'repository'
local services = require 'services'

local consul_acl = {}

--- The line for the cluster's default.nix.
consul_acl.SETTING = 'services.consul.acl = { enabled = true; defaultPolicy = "deny"; '
  .. 'downPolicy = "extend-cache"; enableTokenPersistence = true; };'

local IS_ENABLED = 'consul: (consul.acl.enabled or null) == true || (consul.extraConfig.acl.enabled or null) == true'

--- Fails unless the configuration of the servers enables the ACLs.
--- @param c bitte.Cluster
--- @param next_action string what a resume will do
local function require_setting(c, next_action)
  if not repository.eval(c, 'nodes.core-1.config.services.consul', IS_ENABLED) then
    fail {
      "the cluster's configuration does not enable Consul's ACLs, so Vault and Nomad cannot start",
      hint = ("add this line to the cluster's default.nix in %s/clusters, before `cluster = {`:\n%s\nthen, to %s, "
        .. 'run: runbook resume'):format(c.folder, consul_acl.SETTING, next_action),
      exit = 12,
    }
  end
end

--- Stops before a plan creates all servers without ACLs.
--- @param c bitte.Cluster
--- @param planned table the plan of the workspace `core`
--- @param count integer the number of servers
function consul_acl.check_plan(c, planned, count)
  local created = 0
  for _, change in ipairs(planned.changes) do
    if change.action == 'create' and change.address:find '^aws_instance%.core%-%d+$' then
      created = created + 1
    end
  end
  if created == count then
    step('check the Consul ACL setting', function() require_setting(c, 'create the servers') end)
  end
end

--- Whether a server's Consul responds with "401 ACL support disabled". One that is starting gets a minute.
--- @param server table
--- @return boolean
local function reports_disabled(server)
  return server.host:run({
    'curl', '--silent', '--output', '/dev/null', '--write-out', '%{http_code}', '--max-time', '5',
    '--retry', '30', '--retry-delay', '2', '--retry-max-time', '60', '--retry-connrefused',
    'http://127.0.0.1:8500/v1/acl/policies', reads = true, check = false,
  }).text == '401'
end

--- Switches the servers that run without ACLs, once the operator has added the setting.
--- @param c bitte.Cluster
--- @param servers table[]
function consul_acl.repair(c, servers)
  local is_disabled = step('check the Consul ACLs of the servers', { on_replay = 'repeat' }, function()
    local found = {}
    for _, server in ipairs(servers) do
      found[server.name] = reports_disabled(server) or nil
    end
    if next(found) then
      require_setting(c, 'switch the servers to it')
    end
    return found
  end)
  local affected = {}
  for _, server in ipairs(servers) do
    if is_disabled[server.name] then
      table.insert(affected, server)
    end
  end
  if affected[1] then
    group('enable the Consul ACLs', function()
      step('prepare the first start', function() services.disable_token_wait(affected) end)
      machines.bitte_rebuild(c, affected)
    end)
  end
end

return consul_acl
