-- The final health check: all members are present, and the servers have elected a leader.

local consul = require 'consul'
local nomad = require 'nomad'
local services = require 'services'
local vault = require 'vault'
local vault_registration = require 'vault_registration'

local health = {}

local FAILED = 4 -- the status of a Consul member that does not respond

--- Counts only servers, because clients that are gone stay in the list for days.
local function count_failed_servers(address, token)
  local members = consul.run('GET', '/v1/agent/members', {
    address = address, token = token, public = true, reads = true,
  }).value
  local failed = 0
  for _, member in ipairs(members) do
    failed = failed + ((member.Tags or {}).role == 'consul' and member.Status == FAILED and 1 or 0)
  end
  return failed
end

--- Whether Consul, Vault and Nomad are healthy, and the clients are ready. Call it in a step.
--- @param c bitte.Cluster
--- @param servers table[]
--- @param at table<string, string> addresses of the first server's ports: consul, vault, nomad
--- @param clients integer how many machines must be ready for jobs
--- @param tokens { consul: string, nomad: string } management tokens
--- @return boolean
--- @return string? reason
function health.check(c, servers, at, clients, tokens)
  for _, server in ipairs(servers) do
    local unit = services.missing(server)[1]
    if unit then
      return false, ('%s on %s is %s'):format(unit.service, unit.machine, unit.state)
    end
  end
  local are_registered, reason = vault_registration.are_healthy(servers, tokens.consul)
  if not are_registered then
    return false, reason
  end
  local ca_file = c.folder .. '/secrets/ca.pem'
  local function ask_nomad(path)
    return nomad.run({ 'GET', path, address = 'https://' .. at.nomad, token = tokens.nomad, ca_file = ca_file }).value
  end
  local consul_health = consul.health { address = 'http://' .. at.consul }
  local vault_health = vault.health { address = 'https://' .. at.vault, ca_file = ca_file }
  local has_active_peer = vault_health.state == 'standby' and vault_health.leader ~= ''
  local ready = 0
  for _, node in ipairs(ask_nomad '/v1/nodes') do
    ready = ready + (node.Status == 'ready' and 1 or 0)
  end
  for _, row in ipairs {
    { 'voting consul servers', #consul_health.peers, #servers },
    { 'consul has a leader', consul_health.leader ~= '', true },
    { 'failed consul servers', count_failed_servers('http://' .. at.consul, tokens.consul), 0 },
    { 'vault', has_active_peer and 'active' or vault_health.state, 'active' },
    { 'nomad servers', #ask_nomad '/v1/status/peers', #servers },
    { 'ready nomad clients', math.min(ready, clients), clients },
  } do
    local name, found, expected = unpack(row)
    if found ~= expected then
      return false, ('%s: %s, expected %s'):format(name, tostring(found), tostring(expected))
    end
  end
  return true
end

return health
