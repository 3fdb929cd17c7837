-- The registration of each server's Vault in Consul, through which the clients find the active Vault. With raft
-- storage, Vault registers only if /etc/vault.d/consul-token.json exists when it starts. At the first start, bitte
-- ensures that only on core-1. Call these functions in a step.

local local_api = require 'local_api'
local systemd = require 'systemd'

local vault_registration = {}

local PASSING, UNREGISTERED = 'HTTP 200', 'HTTP 404'

--- Asks a server's Consul agent about its Vault, whose health check passes while it is unsealed.
--- @param server table
--- @param token string
--- @return string status
local function status_of(server, token)
  return local_api.status(server, 'Consul', 'agent/health/service/name/vault', token)
end

--- @param server table
--- @param status string
--- @return string
local function describe(server, status)
  if status == UNREGISTERED then
    return ('Vault on %s is not registered in Consul'):format(server.name)
  end
  return ('Consul on %s does not report a healthy Vault (%s)'):format(server.name, status)
end

--- Whether each server's Vault is registered and unsealed.
--- @param servers table[]
--- @param token string Consul's management token
--- @return boolean
--- @return string? reason
function vault_registration.are_healthy(servers, token)
  for _, server in ipairs(servers) do
    local status = status_of(server, token)
    if status ~= PASSING then
      return false, describe(server, status)
    end
  end
  return true
end

--- Restarts a server's Vault, unless that would endanger the quorum.
--- @param server table
--- @param servers table[]
function vault_registration.restart(server, servers)
  for _, other in ipairs(servers) do
    if other ~= server and not local_api.is_vault_unsealed(other) then
      fail {
        ('Vault on %s is sealed or down, so a restart on %s could lose the quorum'):format(other.name, server.name),
        hint = ('on %s, check: journalctl --unit vault'):format(other.name),
      }
    end
  end
  systemd.restart('vault', { host = server.host })
end

--- The servers whose Vault is unregistered. That is known only once every Vault is unsealed.
--- @param servers table[]
--- @param token string Consul's management token
--- @return table<string, boolean>|false by name
--- @return string? reason
function vault_registration.find_missing(servers, token)
  local found = {}
  for _, server in ipairs(servers) do
    local status = status_of(server, token)
    if status == UNREGISTERED and not local_api.is_vault_unsealed(server) then
      return false, ('Vault on %s is sealed or down'):format(server.name)
    elseif status ~= PASSING and status ~= UNREGISTERED then
      return false, describe(server, status)
    end
    found[server.name] = status == UNREGISTERED
  end
  return found
end

return vault_registration
