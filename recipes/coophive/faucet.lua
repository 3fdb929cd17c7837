-- Starts the local faucet in docker on port 8085. It gives each requester 100 ether and 100 tokens, once a minute.
--
--   runbook run recipes/coophive/faucet

local accounts = require 'accounts'
local deployment = require 'deployment'
local docker_daemon = require 'docker_daemon'
local eth = require 'eth'
local http = require 'http'
local node = require 'node'
local parameters = require 'parameters'
local running = require 'running'

local p = recipe {
  name = 'coophive/faucet', summary = 'Start the faucet', params = parameters.of { 'coophive' },
  needs = { docker = '*' }, lock = 'coophive',
}

local PAYOUT = 100 -- ether, and as many tokens

local people = accounts.of_env(p.coophive .. '/.env')
local known = deployment.known()
-- The faucet responds even if it has nothing to pay out.
step('check the balance of the faucet', function()
  local account, token = people.faucet.address, known.contracts.CoopHiveToken
  local tokens = eth.call { 'balanceOf(address) returns (uint256)', { account }, to = token, url = known.rpc_url }
  if tokens < eth.ether(PAYOUT) or eth.balance { account, url = known.rpc_url } <= eth.ether(PAYOUT) then
    fail {
      "the faucet's balance is too low for a payout", final = true,
      hint = 'to top it up, run: ' .. (known.boot or 'runbook run recipes/coophive/boot'),
    }
  end
end)
local address = step('find the Docker bridge address', function()
  docker_daemon.check()
  return node.bridge_address()
end)
local chain = known.rpc_url:gsub('//[^:/]+', '//' .. address)
step('start the faucet', { timeout = '5m', on_replay = 'repeat' }, function()
  running.container('faucet', {
    'hive-faucet', '--faucet.amount=' .. PAYOUT, '--faucet.tokenamount=' .. PAYOUT, '--faucet.minutes=1',
    name = 'coophive-faucet', ports = { '127.0.0.1:8085:8080' }, restart = 'always', replace = true, env = {
      PRIVATE_KEY = people.faucet.key, TOKEN_ADDRESS = known.contracts.CoopHiveToken, WEB3_PROVIDER = chain,
    },
  })
end)
wait_until('wait for the faucet', {
  timeout = '1m',
  every = '1s',
  why = function()
    return ('the faucet exits if it cannot reach %s. Containers cannot reach a chain that runs outside docker. For '
      .. 'details, run: docker logs coophive-faucet'):format(chain)
  end,
}, function()
  return (pcall(http.get, 'http://127.0.0.1:8085/api/info')) -- or the reason above would not be said
end)
output { faucet = 'http://127.0.0.1:8085' }
