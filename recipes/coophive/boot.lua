-- Starts a local chain, deploys CoopHive's contracts and funds the accounts. A second run does only the missing work.
--
--   runbook run recipes/coophive/boot

local accounts = require 'accounts'
local deployment = require 'deployment'
local eth = require 'eth'
local money = require 'money'
local node = require 'node'
local parameters = require 'parameters'

local p = recipe {
  name = 'coophive/boot',
  summary = 'Start a local chain, deploy the contracts and fund the accounts',
  params = parameters.of({ 'coophive', 'rpc_url', 'chain_id' }, {
    node = param.enum {
      'docker', 'geth', 'anvil', 'running',
      default = 'docker',
      help = 'how to run the chain: "docker" (geth in a container), "geth" (local geth), "anvil" (local anvil) or '
        .. '"running" (use the node already at rpc_url)',
    },
  }),
  lock = 'coophive',
}

local SERVICES = { 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory' }

if p.rpc_url:find 'rbsecret%-%x' then
  fail {
    'rpc_url contains a secret, which this run cannot pass on to the other recipes',
    hint = 'use the URL of a node that needs no credentials', exit = 2, final = true,
  }
end
local people = accounts.of_env(p.coophive .. '/.env')
local ws_url = node.start(p)
local chain = eth.chain { url = p.rpc_url, key = people.admin.key, chain_id = p.chain_id }

-- Accounts that have enough get nothing: a second run sends no transaction.
money.give_to_admin(chain, people, SERVICES, eth.ether(1000))
money.give_ether(chain, people, SERVICES, eth.ether(1000))

local at = deployment.at(p, 'geth', people)
deployment.put_old_aside(chain, at)
local contracts = deployment.deploy(chain, at)
local known = step('read the contracts back', function()
  deployment.check(chain, at, contracts, 'to start over, run: runbook run recipes/coophive/clean, then runbook run '
    .. 'recipes/coophive/boot')
  return deployment.remember(chain, at, contracts, { rpc_url = p.rpc_url, ws_url = ws_url, chain_id = p.chain_id })
end)
money.give_tokens(chain, known.contracts.CoopHiveToken, people, SERVICES, eth.ether(100000))
output { controller = known.contracts.CoopHiveController, balances = money.show(known, people) }
