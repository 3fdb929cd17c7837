-- The registration of each server's Vault in Consul, through which the clients find the active Vault. With raft
-- storage, Vault registers only if /etc/vault.d/consul-token.json exists when it starts. At the first start, bitte
-- ensures that only on core-1.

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

--- Describes the first server whose Vault is not registered and unsealed. Call it in a step.
--- @param servers table[]
--- @param token string Consul's management token
--- @return string? problem
function vault_registration.problem(servers, token)
  for _, server in ipairs(servers) do
    local status = status_of(server, token)
    if status ~= PASSING then
      return describe(server, status)
    end
  end
end

--- Restarts a server's Vault, unless that would endanger the quorum. Call it in a step.
--- @param server table
--- @param servers table[]
local function restart(server, servers)
  for _, other in ipairs(servers) do
    if other ~= server and not local_api.is_vault_unsealed(other) then
      fail {
        ('Vault on %s is sealed or down, so a restart on %s could lose the quorum'):format(other.name, server.name),
        hint = ('on %s, check: journalctl --unit vault; then runbook resume'):format(other.name),
      }
    end
  end
  systemd.restart('vault', { host = server.host })
end

--- Restarts each unregistered Vault, one at a time, and waits until it is registered and unsealed.
--- @param servers table[]
--- @param token string Consul's management token
function vault_registration.repair(servers, token)
  local problem
  local wait = { timeout = '10m', why = function() return problem end }
  local statuses = wait_until('check the Vault registrations', wait, function()
    local found = {}
    for _, server in ipairs(servers) do
      local status = status_of(server, token)
      if status ~= PASSING and not (status == UNREGISTERED and local_api.is_vault_unsealed(server)) then
        problem = status == UNREGISTERED and ('Vault on %s is sealed or down'):format(server.name)
          or describe(server, status)
        return false
      end
      found[server.name] = status
    end
    return found
  end)
  for _, server in ipairs(servers) do
    if statuses[server.name] == UNREGISTERED then
      step('restart Vault on ' .. server.name, function() restart(server, servers) end)
      wait_until('wait for Vault on ' .. server.name, wait, function()
        problem = vault_registration.problem({ server }, token)
        return not problem
      end)
    end
  end
end

return vault_registration
