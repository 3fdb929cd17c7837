-- Starts a local chain, deploys CoopHive's contracts and funds the accounts. A second run does only the missing work.
-- The comments name the commands of CoopHive's ./stack script that the steps replace.
--
--   runbook run recipes/coophive/boot
--   runbook run recipes/coophive/boot -p redeploy=true

local accounts = require 'accounts'
local deployment = require 'deployment'
local eth = require 'eth'
local money = require 'money'
local node = require 'node'
local parameters = require 'parameters'
local sources = require 'sources'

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
local ETHER, TOKENS = eth.ether(1000), eth.ether(100000)

local people = accounts.of_env(p.coophive .. '/.env')
local services = accounts.addresses(people, SERVICES)
local at = deployment.at(p, 'geth', people)
local redeploy = ('to deploy all contracts again on this chain, run: %s -p redeploy=true'):format(node.boot_command(p))

-- geth
step('start the chain', { timeout = '10m', on_replay = 'repeat', undo = node.undo_start }, function()
  if not node.is_running(p) then -- fails if it runs with other parameters
    node.start(p)
  end
end)
local ws_url = wait_until('wait for the chain', { timeout = '1m', every = '500ms' }, function()
  return node.websocket_url(p.rpc_url)
end)
local chain = eth.chain { url = p.rpc_url, key = people.admin.key, chain_id = p.chain_id }

-- fund-admin, fund-services-ether
local shortfall = step('calculate required funds', function()
  return money.admin_shortfall(chain, services, ETHER)
end)
if shortfall then
  step('fund the admin', function()
    money.fund_admin(chain, people, shortfall)
  end)
end
each('fund accounts', services, { jobs = 6, on_replay = 'repeat' }, function(address)
  money.top_up_ether(chain, address, ETHER)
end)

-- compile-contracts
step('compile the contracts', function()
  sources.compile(at)
end)

-- clean-deploy: without its records, Hardhat runs all deploy scripts again.
local keeps_records = not p.redeploy and step('check the deployment records', function()
  return deployment.records_match(chain, at, redeploy)
end)
if not keeps_records then
  step('archive the deployment records', function()
    deployment.archive(at, p.redeploy)
  end)
end

-- deploy-contracts
step('compare the contracts with the checkout', function()
  sources.reject_changes(at, redeploy)
end)
step('configure the hardhat network', { on_replay = 'repeat' }, function()
  deployment.configure(at)
end)
local contracts = step('deploy the contracts', deployment.step_options(chain, at), function()
  return deployment.deploy(chain, at, redeploy)
end)
step('check the contracts', function()
  sources.reject_changes(at, redeploy) -- a contract may have been edited while the run was interrupted
  deployment.check(chain, at, contracts, redeploy)
end)
local known = step('record the contracts', function()
  return deployment.remember(chain, at, contracts, {
    rpc_url = p.rpc_url, ws_url = ws_url, chain_id = p.chain_id, boot = node.boot_command(p),
  })
end)

-- fund-services-tokens
each('transfer tokens', services, { jobs = 6, on_replay = 'repeat' }, function(address)
  money.top_up_tokens(chain, known.contracts.CoopHiveToken, address, TOKENS)
end)

-- balances
local balances = step('read balances', function()
  return money.describe(known, people)
end)
output { controller = known.contracts.CoopHiveController, balances = balances }
