-- CoopHive's contracts. hardhat-deploy makes them; what it left half done when it was cut off is completed here, since
-- it would make calls again that can be made once.

local accounts = require 'accounts'
local data = require 'data'
local deploy_scripts = require 'deploy_scripts'
local eth = require 'eth'
local fs = require 'fs'
local hardhat = require 'hardhat'
local json = require 'json'
local process = require 'process'
local state = require 'state'

local deployment = {}

local PREFIX = 'coophive/contracts/'
local ZERO_ADDRESS = '0x' .. ('0'):rep(40)

--- The scripts of hardhat/deploy, in order: each creates its contracts, then makes its calls. If you change the calls
--- in a script, change them here and in WIRING too, and update its digest in deploy_scripts.lua.
deployment.SCRIPTS = {
  { id = 'deployToken', contracts = { 'CoopHiveToken' }, calls = {} },
  { id = 'deployPayments', contracts = { 'CoopHivePayments' }, calls = {
    'CoopHivePayments.initialize(CoopHiveToken)',
    'CoopHiveToken.setControllerAddress(CoopHivePayments)',
  } },
  { id = 'deployStorage', contracts = { 'CoopHiveStorage' }, calls = { 'CoopHiveStorage.initialize()' } },
  { id = 'deployUsers', contracts = { 'CoopHiveUsers' }, calls = { 'CoopHiveUsers.initialize()' } },
  { id = 'deployMediation', contracts = { 'CoopHiveMediationRandom' }, calls = {
    'CoopHiveMediationRandom.initialize()',
  } },
  { id = 'deployJobCreator', contracts = { 'CoopHiveOnChainJobCreator', 'ExampleClient' }, calls = {
    'CoopHiveOnChainJobCreator.initialize(CoopHiveToken)',
    'ExampleClient.initialize(CoopHiveOnChainJobCreator)',
    'CoopHiveOnChainJobCreator.setControllerAddress(solver)',
  } },
  { id = 'deployController', contracts = { 'CoopHiveController' }, calls = {
    'CoopHiveController.initialize(CoopHiveStorage, CoopHiveUsers, CoopHivePayments, CoopHiveMediationRandom, '
      .. 'CoopHiveOnChainJobCreator)',
    'CoopHiveStorage.setControllerAddress(CoopHiveController)',
    'CoopHivePayments.setControllerAddress(CoopHiveController)',
    'CoopHiveMediationRandom.setControllerAddress(CoopHiveController)',
  } },
}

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

--- By name, for the calls above.
local function addresses_of(at, contracts)
  local addresses = { solver = at.solver }
  for name, one in pairs(contracts) do
    addresses[name] = one.address
  end
  return addresses
end

--- 'Token.setControllerAddress(Payments)' in the words of eth.send.
--- @param addresses table<string, string> by name
function deployment.in_words(call, addresses)
  local contract, name, names = call:match '^(%w+)%.(%w+)%((.*)%)$'
  local args, types = data.array {}, {}
  for one in names:gmatch '%w+' do
    args[#args + 1], types[#types + 1] = addresses[one], 'address'
  end
  return { ('%s(%s)'):format(name, table.concat(types, ',')), args, to = addresses[contract] }
end

local function is_made(chain, call, addresses)
  local words = deployment.in_words(call, addresses)
  if call:find '%.setControllerAddress' then
    local found = chain:call { 'getControllerAddress() returns (address)', to = words.to }
    return found ~= ZERO_ADDRESS -- deployment.check reports a wrong address
  end
  local is_open, problem = pcall(chain.call, chain, words) -- it would only be tried
  if not is_open and not tostring(problem.message):find('already initialized', 1, true) then
    error(problem, 0)
  end
  return not is_open
end

--- hardhat-deploy notes a contract a moment after it has sent it. If it was cut off in between, the newest transaction
--- of the admin has created one that no file tells of, and it would create another. So that is written down here.
local function note_created(chain, at, known)
  local nonce = chain:nonce(chain.sender)
  local address = nonce > 0 and eth.create_address { from = chain.sender, nonce = nonce - 1 }
  local code = address and chain:code(address) or '0x'
  for _, script in ipairs(deployment.SCRIPTS) do
    for _, name in ipairs(script.contracts) do
      if code ~= '0x' and not known.contracts[name] then -- the first that is missing: no other can have been sent
        local file = ('%s/artifacts/contracts/%s.sol/%s.json'):format(at.cwd, name, name)
        local artefact = fs.exists(file) and json.decode(fs.read(file))
        if artefact and code == artefact.deployedBytecode then
          log(('%s at %s was created just before hardhat was interrupted'):format(name, address))
          artefact.address, artefact.args = address, data.array {}
          fs.write(at.folder .. '/.chainId', tostring(at.chain_id), { parents = true })
          fs.write(('%s/%s.json'):format(at.folder, name), json.encode(artefact))
          known.contracts[name] = { address = address }
        end
        return
      end
    end
  end
end

--- Makes the calls that hardhat-deploy would not make: those of a script in which it was cut off, since it would begin
--- with one that can be made once, and those of a script that it takes for done. One that it takes for done although a
--- contract is missing is left to it again.
local function complete(chain, at, known)
  local done, file = deploy_scripts.finished(at)
  local addresses = addresses_of(at, known.contracts)
  for _, script in ipairs(deployment.SCRIPTS) do
    local may_complete = deploy_scripts.may_complete(at, script.id)
    local calls = may_complete and script.calls or {}
    local missing, made = deploy_scripts.missing_contract(script, addresses), 0
    if missing then
      if done[script.id] and may_complete then
        log(('hardhat recorded the script %s as done, but %s is missing: deploying the contract '
          .. 'now'):format(script.id, missing))
        done[script.id] = nil
        fs.write(file, json.encode(done))
      end
      return -- those behind it need the contract
    end
    for _, call in ipairs(calls) do
      if is_made(chain, call, addresses) then
        made = made + 1
      end
    end
    local would_skip_calls = done[script.id] and made < #calls
    local would_repeat_calls = not done[script.id] and made > 0
    if would_skip_calls or would_repeat_calls then
      each('finish ' .. script.id, calls, function(call)
        if not is_made(chain, call, addresses) then
          chain:send(deployment.in_words(call, addresses))
        end
      end)
      done[script.id] = math.floor(now())
      fs.write(file, json.encode(done))
    end
  end
end

--- Whether all that hardhat-deploy had sent when it was cut off is on the chain.
local function is_mined(chain, pending)
  for _, one in ipairs(pending) do
    if not chain:receipt(one.hash) then
      return false
    end
  end
  return true
end

--- Has git ignore what is written here, in this checkout alone.
local function hide_from_git(at)
  local file = at.cwd .. '/../.git/info/exclude'
  local lines = fs.exists(file) and fs.read(file)
  if lines and not lines:find('runbook.config.ts', 1, true) then
    fs.write(file, lines .. '\nhardhat/runbook.config.ts\nhardhat/deployments/*-before-*\n')
  end
end

--- Deploys the contracts that are missing.
--- @param chain eth.Chain of the admin
--- @param at table of deployment.at
--- @param redeploy? string how to deploy all contracts again, for a hint
--- @return table by name { address, … }
function deployment.deploy(chain, at, redeploy)
  step('configure the hardhat network', { on_replay = 'repeat' }, function()
    hide_from_git(at)
    fs.write(at.config, CONFIGURATION)
  end)
  return step('deploy the contracts', {
    -- What a cut-off deploy has sent is waited for. What it came to is seen when the body runs again.
    probe = function()
      local open = chain:nonce(chain.sender, 'pending') - chain:nonce(chain.sender)
      if open > #noted(at).pending then
        return outcome.in_progress(('%s transactions from the admin are still pending'):format(tostring(open)))
      end
      return outcome.not_done()
    end,
    -- hardhat.deploy sends a call again that was lost, and hardhat then stumbles over it: the second attempt sees it.
    retry = { attempts = 2, on = { 'RB1059' } },
    on_replay = 'repeat',
  }, function()
    local known = noted(at)
    if #known.pending == 0 then
      note_created(chain, at, known)
    end
    if is_mined(chain, known.pending) then
      complete(chain, at, known)
    end
    local is_deployed, result = pcall(hardhat.deploy, {
      network = at.network, cwd = at.cwd, config = at.config, env = at.env, url = at.url, chain_id = at.chain_id,
      sender = chain.sender, expect = { 'CoopHiveToken', 'CoopHiveController' },
      idempotent = true, -- complete() keeps the scripts from repeating their calls
    })
    if is_deployed then
      return result.contracts
    elseif result.code == 'RB1059' then
      local script = deploy_scripts.unfinished(at, deployment.SCRIPTS)
      if script and deploy_scripts.missing_contract(script, known.contracts)
        and not deploy_scripts.missing_contract(script, noted(at).contracts) then -- its calls began in this attempt
        deploy_scripts.record_failure(at, script.id, result)
      end
      if not (script and deploy_scripts.may_complete(at, script.id)) then
        deploy_scripts.reject(result, redeploy) -- a retry would repeat its calls
      end
    end
    error(result, 0)
  end)
end

--- Puts the folder aside that tells of a chain that is no more: hardhat-deploy would believe it, and do nothing.
function deployment.put_old_aside(chain, at)
  local lost = step('check the deployment records', function()
    local name, address = lost_contract(chain, noted(at).contracts)
    return name and ('%s at %s'):format(name, address)
  end)
  if lost then
    step('archive stale deployment records', function()
      local aside = ('%s-before-%s'):format(at.folder, eth.connect({ url = at.url }).genesis:sub(3, 10))
      process.sh {
        '[ ! -e "$FROM" ] || mv -T --backup=numbered "$FROM" "$TO"', env = { FROM = at.folder, TO = aside },
        idempotent = true,
      }
      log(("the chain was reset: it has no %s. Moved hardhat's old deployment records to %s"):format(lost, aside))
    end)
  end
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
  local addresses, wrong = addresses_of(at, contracts), {}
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
      table.concat(wrong, '; '), hint = 'the contracts were changed after deployment; ' .. hint, exit = 12,
      final = true,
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
