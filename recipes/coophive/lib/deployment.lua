-- Deploys CoopHive's contracts with hardhat-deploy, checks them, and records them for the other recipes.

local accounts = require 'accounts'
local deploy_scripts = require 'deploy_scripts'
local eth = require 'eth'
local fs = require 'fs'
local hardhat = require 'hardhat'
local process = require 'process'
local sources = require 'sources'
local state = require 'state'

local deployment = {}

local PREFIX = 'coophive/contracts/'

--- What the contracts say of each other when all is done.
local WIRING = {
  'CoopHivePayments.getTokenAddress = CoopHiveToken',
  'CoopHiveOnChainJobCreator.getTokenAddress = CoopHiveToken',
  'CoopHiveController.getStorageAddress = CoopHiveStorage',
  'CoopHiveController.getUsersAddress = CoopHiveUsers',
  'CoopHiveController.getPaymentsAddress = CoopHivePayments',
  'CoopHiveController.getMediationAddress = CoopHiveMediationRandom',
  'CoopHiveController.getJobCreatorAddress = CoopHiveOnChainJobCreator',
  'CoopHiveToken.getControllerAddress = CoopHivePayments',
  'CoopHiveStorage.getControllerAddress = CoopHiveController',
  'CoopHivePayments.getControllerAddress = CoopHiveController',
  'CoopHiveMediationRandom.getControllerAddress = CoopHiveController',
  'CoopHiveOnChainJobCreator.getControllerAddress = solver',
}

--- hardhat.config as it is, and the network that we act on.
local CONFIGURATION = [[
// Written by runbook: hardhat.config, and the network that a recipe acts on.
const loaded = require('./hardhat.config');
const config = loaded.default || loaded;
config.networks[process.env.NETWORK] = {
  url: process.env.WEB3_HTTP_URL,
  chainId: Number(process.env.WEB3_CHAIN_ID),
  accounts: [process.env.ADMIN_PRIVATE_KEY],
  timeout: 600000,
};
module.exports = config;
]]

--- Where a network's deployments are, and how hardhat is called for it.
--- @param p table parameters coophive, rpc_url, chain_id
--- @param network string 'geth' or 'production'
--- @param people table of accounts.lua
function deployment.at(p, network, people)
  local env = accounts.variables(people)
  env.NETWORK, env.WEB3_HTTP_URL, env.WEB3_CHAIN_ID = network, p.rpc_url, tostring(p.chain_id)
  local cwd = p.coophive .. '/hardhat'
  return {
    network = network, cwd = cwd, folder = cwd .. '/deployments/' .. network, config = cwd .. '/runbook.config.ts',
    env = env, url = p.rpc_url, chain_id = p.chain_id, solver = people.solver.address,
  }
end

--- What hardhat-deploy has written down: { contracts, pending }.
local function noted(at)
  if not fs.exists(at.folder) then
    return { contracts = {}, pending = {} }
  end
  return hardhat.deployments { network = at.network, cwd = at.cwd }
end

--- The first contract that hardhat-deploy knows and the chain does not have: its name and address, or nothing.
local function lost_contract(chain, contracts)
  for name, one in pairs(contracts) do
    if chain:code(one.address) == '0x' then
      return name, one.address
    end
  end
end

--- Writes the Hardhat configuration for this network, and makes Git ignore it. Call it inside a step.
--- @param at coophive.Network
function deployment.configure(at)
  local exclude = at.cwd .. '/../.git/info/exclude'
  local lines = fs.exists(exclude) and fs.read(exclude)
  if lines and not lines:find('runbook.config.ts', 1, true) then
    fs.write(exclude, lines .. '\nhardhat/runbook.config.ts\nhardhat/deployments/*-before-*\n')
  end
  fs.write(at.config, CONFIGURATION)
end

--- Returns the options of the step that calls deployment.deploy.
--- @param chain eth.Chain of the admin
--- @param at coophive.Network
--- @return table
function deployment.step_options(chain, at)
  return {
    -- Waits for the transactions of an interrupted deploy. The next attempt inspects their results.
    probe = function()
      local open = chain:nonce(chain.sender, 'pending') - chain:nonce(chain.sender)
      if open > #noted(at).pending then
        return outcome.in_progress(('%s transactions from the admin are still pending'):format(tostring(open)))
      end
      return outcome.not_done()
    end,
    -- hardhat.deploy resends a lost call, and the script fails when it repeats that call. A retry completes it.
    retry = { attempts = 2, on = { 'RB1059' } },
    on_replay = 'repeat',
  }
end

--- Runs the deploy scripts that have not finished. Call it inside a step with deployment.step_options.
--- Errors: RB1212, exit 12: a script has changed since it finished
--- @param chain eth.Chain of the admin
--- @param at coophive.Network
--- @param hint string what to do about a change
--- @return table<string, { address: string }> the contracts by name
function deployment.deploy(chain, at, hint)
  deploy_scripts.reject_changes(at, hint)
  local known = noted(at)
  deploy_scripts.recover(chain, at, known)
  local is_deployed, result = pcall(hardhat.deploy, {
    network = at.network, cwd = at.cwd, config = at.config, env = at.env, url = at.url, chain_id = at.chain_id,
    sender = chain.sender, expect = { 'CoopHiveToken', 'CoopHiveController' },
    idempotent = true, -- deploy_scripts.recover keeps the scripts from repeating their calls
  })
  if is_deployed then
    return result.contracts
  elseif result.code == 'RB1059' then
    local script = deploy_scripts.unfinished(at)
    if script and deploy_scripts.missing_contract(script, known.contracts)
      and not deploy_scripts.missing_contract(script, noted(at).contracts) then -- its calls began in this attempt
      deploy_scripts.record_failure(at, script.id, result)
    end
    if not (script and deploy_scripts.may_complete(at, script.id)) then
      deploy_scripts.reject(result, at.network == 'geth' and hint or nil) -- a retry would repeat its calls
    end
  end
  error(result, 0)
end

--- Returns the address of a CoopHiveToken that the admin has created. The admin's last transaction does not count,
--- because deploy_scripts.recover adopts its contract.
local function find_token(chain, at)
  for nonce = 0, chain:nonce(chain.sender) - 2 do
    local address = eth.create_address { from = chain.sender, nonce = nonce }
    local code = chain:code(address)
    if code ~= '0x' and sources.is_code_of(at, 'CoopHiveToken', code) then
      return address
    end
  end
end

--- Whether the chain has all contracts in Hardhat's records. Call it inside a step, after compiling.
--- Errors: RB1212, exit 12: the chain has contracts without records, or another admin has deployed them
--- @param chain eth.Chain of the admin
--- @param at coophive.Network
--- @param hint string how to deploy all contracts again
--- @return boolean
function deployment.records_match(chain, at, hint)
  local contracts = noted(at).contracts
  local lost, address = lost_contract(chain, contracts)
  local token = not lost and contracts.CoopHiveToken
  local unrecorded = not token and find_token(chain, at)
  if unrecorded then
    fail {
      ('the chain already has CoopHiveToken at %s, but %s has no record of it'):format(unrecorded, at.folder),
      hint = 'restore that directory from the checkout that deployed the contracts, or, ' .. hint,
      exit = 12, final = true,
    }
  end
  local receipt = token and token.transaction_hash and chain:receipt(token.transaction_hash)
  if receipt and receipt.from ~= chain.sender then
    fail {
      ('the contracts were deployed by %s, but the admin is now %s'):format(receipt.from, chain.sender),
      hint = "restore the admin's key, or, " .. hint, exit = 12, final = true,
    }
  end
  if lost then
    log(('the chain was reset: it has no %s at %s'):format(lost, address))
  end
  return lost == nil
end

--- Moves Hardhat's records to a backup directory. Call it inside a step.
--- @param at coophive.Network
--- @param is_redeploy boolean false if they belong to an earlier chain
function deployment.archive(at, is_redeploy)
  local suffix = is_redeploy and 'redeploy' or eth.connect({ url = at.url }).genesis:sub(3, 10)
  process.sh {
    '[ ! -e "$FROM" ] || mv -v -T --backup=numbered "$FROM" "$TO"',
    env = { FROM = at.folder, TO = ('%s-before-%s'):format(at.folder, suffix) }, idempotent = true,
  }
end

--- Remembers the contracts for the next run and for other recipes, for the body of a step.
--- @param more? table what else they have to know
function deployment.remember(chain, at, contracts, more)
  local known = more or {}
  known.genesis, known.contracts = eth.connect({ url = chain.options.url }).genesis, {}
  for name, one in pairs(contracts) do
    known.contracts[name] = one.address
  end
  return state.put(PREFIX .. at.network, known)
end

--- Whether the contracts of an earlier run stand on this chain, for the body of a step.
--- Errors: RB1016: url serves another chain than chain_id
--- @param network string 'geth' or 'production'
--- @param url string
--- @param chain_id? integer
function deployment.stand(network, url, chain_id)
  local known = state.get(PREFIX .. network)
  return known ~= nil and known.genesis == eth.connect({ url = url, chain_id = chain_id, patience = '3s' }).genesis
    and eth.code { known.contracts.CoopHiveController, url = url } ~= '0x'
end

--- What `boot` has remembered, if it is still true.
--- Errors: RB1212, exit 12: the chain does not run, or has no contracts
--- @return table { rpc_url, ws_url, chain_id, genesis, boot, contracts }: addresses by name
function deployment.known()
  return step('find the contracts', function()
    local known = state.get(PREFIX .. 'geth')
    local function reject(message)
      local boot = known and known.boot or 'runbook run recipes/coophive/boot'
      fail { message, hint = boot .. ', then run this recipe again', exit = 12, final = true }
    end
    if not known then
      reject 'no contracts are deployed yet'
    end
    local answers, stand = pcall(deployment.stand, 'geth', known.rpc_url)
    if not answers then
      reject('the chain is not responding: ' .. stand.message)
    elseif not stand then
      reject 'the chain was reset after the contracts were deployed'
    end
    return known
  end)
end

--- Forgets the contracts, and what hardhat has written and compiled, for the body of a step.
--- @param coophive string the checkout
function deployment.forget(coophive)
  for _, folder in ipairs { 'artifacts', 'cache', 'deployments/geth' } do
    fs.remove(('%s/hardhat/%s'):format(coophive, folder), { recursive = true })
  end
  state.put(PREFIX .. 'geth', false)
end

--- Holds the contracts against the chain, for the body of a step.
--- Errors: RB1212 naming all that is not as it should be
--- @param hint string what helps
function deployment.check(chain, at, contracts, hint)
  local addresses, wrong = deploy_scripts.addresses(at, contracts), {}
  for _, line in ipairs(WIRING) do
    local contract, getter, wanted = line:match '^(%w+)%.(%w+) = (%w+)$'
    local found = chain:call { getter .. '() returns (address)', to = addresses[contract] }
    if found:lower() ~= addresses[wanted]:lower() then
      wrong[#wrong + 1] = ('%s of %s is %s, but should be %s (the address of '
        .. '%s)'):format(getter, contract, found, addresses[wanted], wanted)
    end
  end
  if #wrong > 0 then
    fail {
      table.concat(wrong, '; '), hint = 'the contracts or the accounts have changed since the deployment; ' .. hint,
      exit = 12, final = true,
    }
  end
end

--- Refuses another chain or another checkout than those of the contracts that were deployed for everybody: they would
--- be deployed again, and ether would be lost.
--- @param has_contracts boolean whether they stand on this chain
function deployment.refuse_other(chain, at, has_contracts)
  step('check the deployment records', function()
    local contracts = noted(at).contracts
    if has_contracts and not contracts.CoopHiveController then
      fail {
        ('the contracts are deployed, but %s has no record of them, so continuing would deploy them '
          .. 'again'):format(at.folder),
        hint = 'copy that directory from the checkout that deployed them; then runbook resume',
        exit = 40,
      }
    end
    local name, address = lost_contract(chain, contracts)
    if name then
      fail {
        ('the chain at %s has no %s at the recorded address %s'):format(at.url, name, address),
        hint = ('start a new run with the correct -p rpc_url=…. If the original chain no longer exists, first move the '
          .. 'directory %s elsewhere')
          :format(at.folder),
        exit = 12,
        final = true, -- the run keeps to the chain that it began with
      }
    end
  end)
end

return deployment
