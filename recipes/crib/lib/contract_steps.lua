-- The steps that deploy and configure the contracts and fund the transmitters. 01_deploy_contracts, provision and up
-- share them. Each step does only the work that is missing.

local artefact = require 'artefact'
local bytecode = require 'keystone_bytecode'
local configuration = require 'configuration'
local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local fs = require 'fs'
local funding = require 'funding'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local ocr3_settings = require 'ocr3_settings'
local ocr3_update = require 'ocr3_update'
local signers = require 'signers'

local contract_steps = {}

--- @class crib.ContractSetup
--- @field p table<string, any> the recipe's parameters
--- @field chain eth.Chain
--- @field place table<string, string> the result of deployed.place
--- @field all_nodes table[] every node of the cluster
--- @field signer_nodes? table[] the nodes that sign reports (default: `answering`)
--- @field answering table[] the participating nodes that respond
--- @field unreachable string[] a message for each participating node that does not respond
--- @field required string[] the kinds of contract that must be deployed from a bytecode file
--- @field era? string the parameter era, if it decides `multichain`
--- @field multichain boolean whether signers have keys for several chains, as in October 2024
--- @field don_id? number the ID of the workflow DON in a cluster with several DONs

--- @class crib.ContractSteps: crib.ContractSetup
--- @field found table<string, any> the existing contracts by kind, and `on_chain`; set by read_deployed
--- @field oracles table[] the public keys of the signers; set by read_node_keys or by the caller
--- @field signer_nodes table[]
--- @field addresses table<string, string> the contracts by kind; filled by deploy
--- @field config_block number? the block of the OCR3 configuration
--- @field f number the fault tolerance of the OCR3 configuration; set by set_ocr3_config
--- @field sent { contracts: integer, configurations: integer, payments: integer } the transactions of this run
local Steps = {}
Steps.__index = Steps

--- @param setup crib.ContractSetup
--- @return crib.ContractSteps
function contract_steps.new(setup)
  local steps = setmetatable(setup, Steps) --[[@as crib.ContractSteps]]
  steps.signer_nodes = setup.signer_nodes or setup.answering
  steps.addresses = {}
  steps.sent = { contracts = 0, configurations = 0, payments = 0 }
  return steps
end

--- Connects to the chain and finds the nodes of the DON that runs workflows.
--- @param p table<string, any> the parameters of 01_deploy_contracts
--- @return crib.ContractSteps
function contract_steps.connect(p)
  local chain = eth.chain { url = p.rpc_url, key = p.key, signer = p.signer, sender = p.sender, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local all_nodes = nodes.of(p)
  local known_dons = dons.known(p, chain, place, all_nodes, { check_file = true }) -- nil for a single DON
  local members, don_id = dons.that_run_workflows(known_dons, all_nodes)
  local signer_nodes = nodes.taking_part(members, p.include_bootstrap)
  local answering, unreachable = nodes.answering(signer_nodes)
  return contract_steps.new {
    p = p, chain = chain, place = place, all_nodes = all_nodes, answering = answering, unreachable = unreachable,
    required = { 'ocr3', 'forwarder' }, era = p.era, multichain = p.era ~= '2024-06', don_id = don_id,
    signer_nodes = signer_nodes,
  }
end

--- Rejects an OCR3 contract whose setConfig function belongs to another era.
--- @param self crib.ContractSteps
--- @param code string
--- @param subject string the file or address, for the message
local function check_era(self, code, subject)
  local era = bytecode.era(code, 'ocr3')
  if not era or (era == '2024-10') == self.multichain then
    return
  end
  local hint = 'runbook resume -p era=' .. era
  if not self.era then
    hint = 'several DONs need the contracts of October 2024: runbook resume -p ocr3_bytecode_file=FILE '
      .. '-p fresh_contracts=true'
  end
  fail { ('%s is an OCR3 contract of era %s, but this run is for another era'):format(subject, era), hint = hint }
end

--- Checks a contract that is already deployed, and warns if its bytecode file has changed.
--- @param self crib.ContractSteps
--- @param kind string
--- @param address string
local function check_existing(self, kind, address)
  local code = self.chain:code(address)
  local other = bytecode.other_kind(code, kind)
  if other then
    fail {
      ('%s is recorded as the %s contract, but has the code of the %s contract'):format(address, kind, other),
      hint = ('to deploy new contracts, run: runbook resume -p fresh_contracts=true -p %s_bytecode_file=FILE')
        :format(kind),
      exit = 12,
    }
  end
  if kind == 'ocr3' then
    check_era(self, code, address)
  end
  local file = self.p[kind .. '_bytecode_file']
  local creation_code = file and fs.exists(file) and bytecode.read(file)
  if creation_code and not creation_code:find(code:sub(3), 1, true) then
    log(('warning: keeping the contract %s, although its code differs from %s. To deploy that file, run this recipe '
      .. 'again with -p fresh_contracts=true'):format(address, file))
  end
end

--- Checks the bytecode files of the contracts that are missing.
--- @param self crib.ContractSteps
--- @param found table<string, any>
local function check_missing(self, found)
  for _, kind in ipairs(self.required) do
    if not found[kind] then
      if self.p.only_set_config then
        fail {
          'there are no contracts to configure',
          hint = 'run "runbook cancel @last", then run this recipe without only_set_config',
          exit = 2,
        }
      end
      deployed.check_bytecode(self.p, kind)
    end
  end
  if not found.ocr3 then
    check_era(self, bytecode.read(self.p.ocr3_bytecode_file) or '', self.p.ocr3_bytecode_file)
  end
end

--- Finds the existing contracts and the on-chain configuration. The era is checked here because the later steps record
--- results that depend on it.
--- @param optional? string[] more kinds of contract to look for
function Steps:read_deployed(optional)
  local kinds = { unpack(self.required) }
  for _, kind in ipairs(optional or {}) do
    table.insert(kinds, kind)
  end
  if self.p.receiver then
    table.insert(kinds, 'receiver')
  end
  self.found = step('find deployed contracts', { on_replay = 'repeat' }, function()
    local found = {}
    if not self.p.fresh_contracts then
      found = deployed.look(self.chain, self.place, self.p.artefacts, self.all_nodes, kinds)
    end
    for _, kind in ipairs(self.required) do
      if found[kind] then
        check_existing(self, kind, found[kind].address)
      end
    end
    check_missing(self, found)
    found.on_chain = { count = 0 }
    if found.ocr3 then
      found.on_chain = configuration.on_chain(self.chain, found.ocr3.address, self.multichain)
    end
    return found
  end)
  self.config_block = self.found.on_chain.block
end

--- @return table<string, any> options for node_keys.read, which select the keys that are already in use
function Steps:key_options()
  local options = {
    chain_id = self.p.chain_id,
    multichain = self.multichain,
    include_bootstrap = self.p.include_bootstrap,
    bundles = self.p.ocr2_bundles,
  }
  if self.found.ocr3 then
    options.contract = self.found.ocr3.address
  end
  if self.found.on_chain.count > 0 then
    options.signers = self.found.on_chain.set.signers
  end
  return options
end

--- Reads the public keys of the signers, and creates the keys that a node lacks.
function Steps:read_node_keys()
  self.oracles = node_keys.of(self.answering, self:key_options())
end

--- @param self crib.ContractSteps
--- @return { addresses: string[], target: any, below: any }
local function funding_options(self)
  local addresses = {}
  for index, keys in ipairs(self.oracles) do
    addresses[index] = keys.EthAddress
  end
  return { addresses = addresses, target = self.p.fund_to, below = self.p.fund_below or self.p.fund_to }
end

--- @return boolean
function Steps:should_fund()
  return not self.p.only_set_config and not self.p.skip_funding
end

--- The configuration needs the keys of every signer.
--- @return boolean
function Steps:all_nodes_respond()
  return #self.unreachable == 0
end

--- Checks the bytecode files, the account's balance, the syntax of ocr_config.json, and whether signers are replaced.
--- @param optional? string[] more kinds of contract that will be deployed if they are missing
function Steps:check_inputs(optional)
  step('validate inputs', { on_replay = 'reuse' }, function()
    check_missing(self, self.found)
    for _, kind in ipairs(optional or {}) do
      if not self.found[kind] then
        deployed.check_bytecode(self.p, kind)
      end
    end
    local costs = funding_options(self) --[[@as table]]
    if not self:should_fund() then
      costs.addresses = {}
    end
    for _, kind in ipairs(self.required) do
      costs.sends = costs.sends or not self.found[kind]
    end
    funding.check(self.chain, costs)
    ocr3_settings.read(self.p.ocr_config)
  end)
  signers.confirm_replacement(self)
end

--- Validates ocr_config.json before the first transaction. set_ocr3_config reads the file again.
function Steps:check_ocr3_config()
  step('check the OCR3 configuration', { on_replay = 'reuse' }, function()
    return ocr3_update.read(self)
  end)
end

--- Deploys a contract unless it exists. lib/deployed.lua has the step names.
--- @param kind 'ocr3'|'forwarder'|'registry'|'receiver'
function Steps:deploy(kind)
  local file = self.p[kind .. '_bytecode_file']
  if kind == 'receiver' then
    file = deployed.RECEIVER_FILE
  end
  self.addresses[kind] = deployed.ensure(self.chain, self.place, kind, self.found[kind], file).address
  if not self.found[kind] then
    self.sent.contracts = self.sent.contracts + 1
  end
end

function Steps:write_addresses()
  step('write deployed_contracts.json', { on_replay = 'repeat' }, function()
    return artefact.write(self.p.artefacts, self.addresses, self.found.on_chain.block or 0)
  end)
end

--- Configures the OCR3 contract, and writes the block to deployed_contracts.json.
function Steps:set_ocr3_config()
  local on_chain = ocr3_update.run(self)
  signers.check_unchanged(on_chain.set.signers, self.oracles)
  self.config_block = on_chain.block
  self.f = on_chain.f
  if on_chain.count ~= self.found.on_chain.count then
    self.sent.configurations = self.sent.configurations + 1
  end
  step('record the configuration block', { on_replay = 'repeat' }, function()
    return artefact.write(self.p.artefacts, self.addresses, on_chain.block)
  end)
end

--- Sets the signers whose reports the forwarder accepts. An unconfigured forwarder rejects every report.
--- @param don_id? number default: the parameter don_id, else the ID of the workflow DON
function Steps:configure_forwarder(don_id)
  local existing = self.found.forwarder
  local was_sent = require('forwarder').configure(self.chain, self.place, {
    contract = self.addresses.forwarder,
    since = existing and existing.block,
    new = existing == nil,
    don_id = don_id or self.p.don_id or self.don_id or 1,
    version = 1,
    f = self.f,
    signers = ocr3_settings.evm_signers(self.oracles),
    multichain = self.multichain,
  })
  if was_sent then
    self.sent.configurations = self.sent.configurations + 1
  end
end

function Steps:fund_transmitters()
  self.sent.payments = funding.fill(self.chain, funding_options(self))
end

function Steps:check_transmitter_funds()
  step('check transmitter balances', function()
    funding.require_some(self.chain, funding_options(self).addresses)
  end)
end

--- @return integer
function Steps:transaction_count()
  return self.sent.contracts + self.sent.configurations + self.sent.payments
end

--- Fails if a node did not respond, so that a resume completes the work.
--- @return table<string, any> outputs of 01_deploy_contracts
function Steps:finish()
  if self.found.on_chain.count == 0 then
    nodes.require_all(self.unreachable, 'the configuration cannot be set until all nodes respond')
  else
    nodes.require_all(self.unreachable, 'the configuration cannot be verified until all nodes respond')
  end
  if self:transaction_count() == 0 then
    log 'nothing to do: contracts, configuration and funds are up to date'
  end
  return {
    ocr3_contract = self.addresses.ocr3,
    forwarder_contract = self.addresses.forwarder,
    set_config_block = self.config_block,
    contracts_deployed = self.sent.contracts,
    configurations_set = self.sent.configurations,
    transmitters_funded = self.sent.payments,
  }
end

--- Runs the steps in the order of 01_deploy_contracts, for up.
--- @param p table<string, any> the parameters of 01_deploy_contracts
--- @return table<string, any> outputs
function contract_steps.run_all(p)
  local contracts = contract_steps.connect(p)
  contracts:read_deployed()
  contracts:read_node_keys()
  contracts:check_inputs()
  if contracts:all_nodes_respond() then
    contracts:check_ocr3_config()
  end
  contracts:deploy 'ocr3'
  contracts:deploy 'forwarder'
  if p.receiver then
    contracts:deploy 'receiver'
  end
  contracts:write_addresses()
  if contracts:all_nodes_respond() then
    contracts:set_ocr3_config()
    if p.set_forwarder_config then
      contracts:configure_forwarder()
    end
  end
  if contracts:should_fund() then
    contracts:fund_transmitters()
    contracts:check_transmitter_funds()
  end
  return contracts:finish()
end

return contract_steps
