-- Finds faucets that still run on an earlier saas_host, and so share a key with the new one. It stops none.
-- Call these functions inside a step.

local fs = require 'fs'
local loopback = require 'loopback'
local ssh = require 'ssh'
local state = require 'state'

local faucets = {}

local HOSTS = 'coophive/faucets'
local PORT = 8085
local STOP = 'docker compose --project-name coopsaas stop'

--- Records a host before the faucet is deployed there.
--- @param host ssh.Host
--- @param p table parameters keys, app_folder
--- @return string? warning if these keys were used for a deployment on a host that was not recorded
function faucets.remember(host, p)
  local known = state.get(HOSTS) or {}
  local has_moved = not next(known) and fs.exists(p.keys .. '/postgres.password')
    and host:run({ 'test', '-r', p.app_folder .. '/saas/.env', reads = true, check = false }).code ~= 0
  known[host.name] = true
  state.put(HOSTS, known)
  if has_moved then
    return ('an earlier run may have started the faucet with the same key on a host other than %s. To stop that faucet '
      .. 'and its web application, run there: %s'):format(host.name, STOP)
  end
end

--- Returns a warning, or nil if no faucet runs on the host.
local function check_host(name, current)
  local has_responded, result = pcall(loopback.get, ssh.host(name), PORT, '/api/info')
  if not has_responded then
    local problem = result --[[@as { message: string }]]
    return ('cannot check whether the previous faucet still runs on %s (%s). To stop it, run there: %s. If that host '
      .. 'is gone, run: runbook state remove %s'):format(name, problem.message, STOP, HOSTS)
  elseif result:find('"account"', 1, true) then
    return ('the previous faucet still runs on %s, with the same key. Unless %s is the same machine, stop that faucet '
      .. 'and its web application by running on %s: %s'):format(name, current, name, STOP)
  end
end

--- Warns about faucets on the hosts of earlier runs, and forgets the hosts without one.
--- @param current? string the saas_host parameter
function faucets.check_previous(current)
  local known = state.get(HOSTS) or {}
  if not current then
    for name in pairs(known) do
      log(('saas_host is not set, so the web application and the faucet on %s are neither updated nor stopped')
        :format(name))
    end
    return
  end
  local remaining = { [current] = true }
  for name in pairs(known) do
    local warning = name ~= current and check_host(name, current)
    if warning then
      remaining[name] = true
      log('warning: ' .. warning)
    end
  end
  state.put(HOSTS, remaining)
end

return faucets
