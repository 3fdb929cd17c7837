-- The final health check: all members are present, and the servers have elected a leader.

local consul = require 'consul'
local nomad = require 'nomad'
local services = require 'services'
local sops = require 'sops'
local vault = require 'vault'

local proof = {}

local FAILED = 4 -- the status of a member of consul that does not answer

--- Reads consul's management token.
--- @param c bitte.Cluster
--- @return string secret
function proof.read_consul_token(c)
  return step('read the consul token', function()
    return sops.decrypt(c.folder .. '/encrypted/consul-core.json', { env = c.env() }).acl.tokens.master
  end)
end

--- Waits until consul, vault and nomad are healthy, and the clients are ready.
--- @param c bitte.Cluster
--- @param servers table[]
--- @param at table<string, string> addresses of the first server's ports: consul, vault, nomad
--- @param clients integer how many machines have to be ready for jobs
--- @param management string consul's management token
--- @param find_problem? fun(servers: table[], management: string): string? a further check
function proof.wait_until_healthy(c, servers, at, clients, management, find_problem)
  local reason
  local function is(name, found, wanted)
    reason = found ~= wanted and ('%s: %s, expected %s'):format(name, tostring(found), tostring(wanted)) or nil
    return found == wanted
  end
  local ca_file = c.folder .. '/secrets/ca.pem'
  local token = step('read the nomad token', function()
    return servers[1].host:run({ 'cat', '/var/lib/nomad/bootstrap.token', reads = true, keep = 'nomad token' }).text
  end)
  wait_until('wait for a healthy cluster', { timeout = '20m', every = '10s', why = function() return reason end }, function()
    for _, server in ipairs(servers) do
      local unit = services.missing(server)[1]
      if unit then
        reason = ('%s on %s is %s'):format(unit.service, unit.machine, unit.state)
        return false
      end
    end
    reason = find_problem and find_problem(servers, management)
    if reason then
      return false
    end
    local health = consul.health { address = 'http://' .. at.consul }
    local members = consul.run('GET', '/v1/agent/members', {
      address = 'http://' .. at.consul, token = management, public = true, reads = true,
    }).value
    local failed = 0 -- of the servers: clients that are gone stay in the list for days
    for _, member in ipairs(members) do
      failed = failed + ((member.Tags or {}).role == 'consul' and member.Status == FAILED and 1 or 0)
    end
    local function ask(path)
      return nomad.run({ 'GET', path, address = 'https://' .. at.nomad, token = token, ca_file = ca_file }).value
    end
    local vault_health = vault.health { address = 'https://' .. at.vault, ca_file = ca_file }
    local vault_state = vault_health.state
    if vault_state == 'standby' and vault_health.leader ~= '' then
      vault_state = 'active' -- on another server
    end
    local ready = 0
    for _, node in ipairs(ask '/v1/nodes') do
      ready = ready + (node.Status == 'ready' and 1 or 0)
    end
    return is('voting consul servers', #health.peers, #servers)
      and is('wait for a consul leader', health.leader ~= '', true)
      and is('failed consul servers', failed, 0)
      and is('vault', vault_state, 'active')
      and is('nomad servers', #ask '/v1/status/peers', #servers)
      and is('ready nomad clients', math.min(ready, clients), clients)
  end)
end

return proof
