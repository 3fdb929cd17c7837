-- Consul's ACLs in generation C. bitte enables them only through a running Vault, which cannot start without them.
-- Call these functions in a step.

local flakes = require 'flakes'
local repository = require 'repository'
local systemd = require 'systemd'

local consul_acl = {}

--- The line for the cluster's default.nix.
consul_acl.SETTING = 'services.consul.acl = { enabled = true; defaultPolicy = "deny"; '
  .. 'downPolicy = "extend-cache"; enableTokenPersistence = true; };'

local IS_ENABLED = 'consul: (consul.acl.enabled or null) == true || (consul.extraConfig.acl.enabled or null) == true'

--- Fails unless the configuration of the servers enables the ACLs.
--- @param c bitte.Cluster
local function require_setting(c)
  if not flakes.eval(c, 'nodes.core-1.config.services.consul', IS_ENABLED) then
    fail {
      "the cluster's configuration does not enable Consul's ACLs, so Vault and Nomad cannot start",
      hint = ('add this line to %s, before `cluster = {`:\n%s'):format(repository.cluster_file(c), consul_acl.SETTING),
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
    require_setting(c)
  end
end

--- Whether a server's Consul responds with "401 ACL support disabled". One that is starting gets a minute.
--- @param server table
--- @return boolean
local function reports_disabled(server)
  local consul = systemd.status { 'consul', host = server.host }
  return (consul.active or consul.state == 'activating') and server.host:run({
    'curl', '--silent', '--output', '/dev/null', '--write-out', '%{http_code}', '--max-time', '5',
    '--retry', '30', '--retry-delay', '2', '--retry-max-time', '60', '--retry-connrefused',
    'http://127.0.0.1:8500/v1/acl/policies', reads = true, check = false,
  }).text == '401'
end

--- The servers that run without ACLs, and so have never started Vault. Fails unless a new system would repair them.
--- @param c bitte.Cluster
--- @param servers table[]
--- @return table<string, boolean> by name
function consul_acl.find_disabled(c, servers)
  local found = {}
  for _, server in ipairs(servers) do
    found[server.name] = reports_disabled(server) or nil
  end
  if next(found) then
    require_setting(c)
  end
  return found
end

return consul_acl
