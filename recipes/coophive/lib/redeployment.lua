-- `./stack deploy`: deploys all contracts again on the local chain. The chain and the old contracts stay.

local deployment = require 'deployment'
local eth = require 'eth'
local money = require 'money'
local process = require 'process'
local sources = require 'sources'

local redeployment = {}

--- The result of deployment.known.
--- @class coophive.KnownChain
--- @field rpc_url string
--- @field ws_url string
--- @field chain_id integer
--- @field genesis string
--- @field boot? string the command that booted the chain
--- @field contracts table<string, string> addresses by name

--- Moves hardhat-deploy's records out of the way, so that the next deploy runs all scripts.
--- @param at coophive.Network
function redeployment.archive_records(at)
  step('archive the deployment records', function()
    process.sh {
      script = '[ ! -e "$FROM" ] || mv -T --backup=numbered "$FROM" "$FROM-before-redeploy"',
      env = { FROM = at.folder }, idempotent = true,
    }
  end)
end

--- Compiles and deploys the contracts on a booted chain, and gives the accounts the new token.
--- @param coophive string directory of the checkout
--- @param people table<string, { address: string, key: string }> accounts by name
--- @param known coophive.KnownChain
--- @return coophive.KnownChain with the new addresses
function redeployment.run(coophive, people, known)
  local chain = eth.chain { url = known.rpc_url, key = people.admin.key, chain_id = known.chain_id }
  local at = deployment.at({ coophive = coophive, rpc_url = known.rpc_url, chain_id = known.chain_id }, 'geth', people)
  sources.compile(at)
  redeployment.archive_records(at)
  local contracts = deployment.deploy(chain, at, 'repeat your command')
  local deployed = step('check and record the contracts', function()
    local hint = 'to deploy all contracts again, repeat the command'
    sources.reject_changes(at, hint)
    deployment.check(chain, at, contracts, hint)
    return deployment.remember(chain, at, contracts, {
      rpc_url = known.rpc_url, ws_url = known.ws_url, chain_id = known.chain_id, boot = known.boot,
    })
  end)
  local recipients = {}
  for name in pairs(people) do
    if name ~= 'admin' then
      recipients[#recipients + 1] = name
    end
  end
  money.give_tokens(chain, deployed.contracts.CoopHiveToken, people, recipients, eth.ether(100000))
  return deployed
end

return redeployment
