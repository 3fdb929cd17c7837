-- Prevents a second faucet with the same key, because the two would use the same nonces.

local fs = require 'fs'
local loopback = require 'loopback'
local ssh = require 'ssh'
local state = require 'state'

local faucets = {}

local HOSTS = 'coophive/faucets'
local PORT = 8085
local STOP = 'docker compose --project-name coopsaas stop'

--- Fails if a faucet runs on an earlier host. Call it inside a step.
--- @param host? ssh.Host
--- @param p table parameters keys, app_folder
--- @return string[] the reasons why an earlier faucet cannot be ruled out
local function find_previous(host, p)
  local known, doubts = state.get(HOSTS) or {}, {}
  for name in pairs(known) do
    if not host then
      log(('saas_host is not set, so the web application and the faucet on %s are neither updated nor stopped')
        :format(name))
    elseif name ~= host.name then
      local responds, result = pcall(loopback.get, ssh.host(name), PORT, '/api/info')
      if not responds then
        doubts[#doubts + 1] = ('cannot check %s: %s'):format(name, (result --[[@as Error]]).message)
      elseif result:find('"account"', 1, true) then
        fail {
          ('the previous faucet still runs on %s, with the same key'):format(name),
          hint = ('on %s, run: %s; then runbook resume'):format(name, STOP), exit = 12,
        }
      end
    end
  end
  if host and not next(known) and fs.exists(p.keys .. '/postgres.password')
    and host:run({ 'test', '-r', p.app_folder .. '/saas/.env', reads = true, check = false }).code ~= 0 then
    doubts[1] = ('these keys were used for a faucet before, but not on %s'):format(host.name)
  end
  return doubts
end

--- Checks that no faucet runs on an earlier saas_host, or asks if that is unknown. Records the new host.
--- @param host? ssh.Host the saas_host, if it is set
--- @param p table parameters keys, app_folder
function faucets.check_previous(host, p)
  local doubts = step('check previous faucets', function()
    return find_previous(host, p)
  end)
  if doubts[1] then
    gate('confirm that the previous faucet is stopped', {
      text = ('Approve only if no other faucet runs with this key. To stop one, run `%s` on its host.'):format(STOP),
      show = { reasons = doubts },
    })
  end
  if host then
    step('record the faucet host', function()
      state.put(HOSTS, { [host.name] = true })
    end)
  end
end

return faucets
