-- Starts a local chain, deploys CoopHive's contracts and funds the accounts. A second run does only the missing work.
--
--   runbook run recipes/coophive/boot
--   runbook run recipes/coophive/boot -p redeploy=true

local accounts = require 'accounts'
local deployment = require 'deployment'
local eth = require 'eth'
local money = require 'money'
local node = require 'node'
local node_options = require 'node_options'
local parameters = require 'parameters'
local sources = require 'sources'

local p = recipe {
  name = 'coophive/boot',
  summary = 'Start a local chain, deploy the contracts and fund the accounts',
  params = parameters.of({ 'coophive', 'rpc_url', 'chain_id' }, {
    node = param.enum {
      'docker', 'geth', 'anvil', 'running',
      default = 'docker',
      may_change = true,
      help = 'how to run the chain: "docker" (geth in a container), "geth" (local geth), "anvil" (local anvil) or '
        .. '"running" (use the node already at rpc_url)',
    },
    redeploy = param.boolean { default = false, help = 'deploy all contracts again, on the same chain' },
  }),
  needs = {
    docker = { version = '*', when = { node = 'docker' } },
    geth = { version = '*', when = { node = 'geth' } },
    anvil = { version = '*', when = { node = 'anvil' } },
  },
  lock = 'coophive',
}

local SERVICES = { 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory' }

local people = accounts.of_env(p.coophive .. '/.env')
node_options.check(p)

-- Start the chain (./stack geth).
local ws_url = node.start(p)
node_options.record(p)
local chain = eth.chain { url = p.rpc_url, key = people.admin.key, chain_id = p.chain_id }

-- Give ether to the admin, then to the services (./stack fund-admin, fund-services-ether). Accounts that have enough
-- get nothing.
money.give_to_admin(chain, people, SERVICES, eth.ether(1000))
money.give_ether(chain, people, SERVICES, eth.ether(1000))

-- Compile the contracts (./stack compile-contracts).
local at = deployment.at(p, 'geth', people)
sources.compile(at)

-- Put the old deployments aside if the chain was reset, or on request (./stack clean-deploy).
local boot = node_options.boot_command(p)
local redeploy_hint = ('to deploy all contracts again on this chain, run: %s -p redeploy=true'):format(boot)
deployment.put_old_aside(chain, at)
if p.redeploy then
  require('redeployment').archive_records(at)
else
  step('compare the contracts with the checkout', function()
    sources.reject_changes(at, redeploy_hint)
  end)
end

-- Deploy the contracts (./stack deploy-contracts).
local contracts = deployment.deploy(chain, at, ('run: %s -p redeploy=true'):format(boot))
local known = step('check and record the contracts', function()
  sources.reject_changes(at, redeploy_hint) -- a contract may have been edited while the run was interrupted
  deployment.check(chain, at, contracts, redeploy_hint)
  return deployment.remember(chain, at, contracts, {
    rpc_url = p.rpc_url, ws_url = ws_url, chain_id = p.chain_id, boot = boot,
  })
end)

-- Give tokens to the services (./stack fund-services-tokens).
money.give_tokens(chain, known.contracts.CoopHiveToken, people, SERVICES, eth.ether(100000))

-- Look at the balances (./stack balances).
output { controller = known.contracts.CoopHiveController, balances = money.show(known, people) }
