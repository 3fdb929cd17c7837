-- Upgrades hosts in batches: one canary, then two hosts, then a quarter of them at a time.
-- One host may fail, but not the canary. Its test, 27_rolling_change_test.lua, mocks the hosts.
--
--   runbook run examples/27_rolling_change.lua -p hosts=web1,web2,web3 -p version=2.1 --limit 'web*,!web3'
--   runbook resume --retry-failed

local http, ssh = require 'http', require 'ssh'

local p = recipe {
  summary = 'Upgrade the shop, batch by batch',
  params = { hosts = param.list { help = 'ssh destinations' }, version = param.string { help = 'such as 2.1' } },
}

local function check(batch)
  for _, host in ipairs(batch.items) do
    wait_until(host .. ' is healthy', { timeout = '2m' }, function()
      return http.get('http://' .. host .. ':8080/health').status == 200
    end)
  end
end

local rollout = { batches = { 1, 2, '25%' }, canary = true, max_failures = 1, check = check, limit = true }
each('upgrade', p.hosts, rollout, function(host)
  ssh.host { host, sudo = true }:run { 'apt-get', 'install', '-y', 'shop=' .. p.version, idempotent = true }
end)
