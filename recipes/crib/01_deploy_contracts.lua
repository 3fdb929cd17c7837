-- Deploys the contracts of a keystone cluster once per namespace and chain, configures them with the nodes' keys, and
-- funds the transmitters. A second run does only the work that is missing.
--
--   runbook run recipes/crib/01_deploy_contracts -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin

local artefact = require 'artefact'
local bytecode = require 'keystone_bytecode'
local configuration = require 'configuration'
local contracts = require 'contracts'
local dons = require 'dons'
local eth = require 'eth'
local forwarder_config = require 'forwarder'
local funding = require 'funding'
local identities = require 'identities'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local parameters = require 'parameters'
local signers = require 'signers'

local key = param.secret(parameters.of { 'key' }.key) --[[@as table]]
key.unless = 'signer'

local p = recipe {
  name = 'crib/01_deploy_contracts',
  summary = 'Deploy the OCR3 and forwarder contracts, configure them and fund the transmitters',
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'era', 'artefacts', 'ocr2_bundles',
    'ocr_config', 'ocr_seed', 'ocr3_bytecode_file', 'ocr3_bytecode_sha256', 'forwarder_bytecode_file',
    'forwarder_bytecode_sha256', 'fresh_contracts', 'dons', 'receiver',
  }, {
    key = key,
    signer = param.json {
      required = false,
      may_change = true,
      help = 'external signer to use instead of the key, such as { "cast": ["--aws"] } or { "url": "https://…" }',
    },
    sender = param.address { required = false, help = 'address of the signer' },
    only_set_config = param.boolean { default = false, help = 'only configure the contracts; deploy and fund nothing' },
    skip_funding = param.boolean { default = false, may_change = true, help = 'do not fund the transmitters' },
    fund_to = param.bigint { default = '0.05 ether', help = 'balance of a transmitter after a top-up' },
    fund_below = param.bigint { required = false, help = 'top up only below this balance (default: fund_to)' },
    include_bootstrap = param.boolean { default = false, help = 'also make the bootstrap node a signer' },
    don_id = param.integer { required = false, help = 'DON ID in the forwarder (default: that of the workflow DON)' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    parameters.check_signer(p) -- before the run is created, so that an error leaves nothing to cancel
    return 'crib/' .. p.namespace
  end,
}

local chain = eth.chain { url = p.rpc_url, key = p.key, signer = p.signer, sender = p.sender, chain_id = p.chain_id }
local kinds = { 'ocr3', 'forwarder', p.receiver and 'receiver' or nil }

-- 1. Read the chain and the nodes, and check the inputs. No transaction is sent yet.
local place = contracts.place(chain, p.namespace) -- step "identify the chain"
local cluster = nodes.of(p)
local groups = dons.known(p, chain, place, cluster, { check_file = true }) -- step "list node groups"
local members, don_id = dons.that_run_workflows(groups, cluster)
local signer_nodes = nodes.taking_part(members, p.include_bootstrap)

local found = step('find deployed contracts', { on_replay = 'repeat' }, function()
  local existing = p.fresh_contracts and {} or contracts.find(chain, place, p.artefacts, cluster, kinds)
  bytecode.check(p, chain, existing, kinds) -- also fails if only_set_config lacks a contract
  if existing.ocr3 then
    local live = configuration.on_chain(chain, existing.ocr3.address, p.era)
    existing.ocr3.signers, existing.config_block = live.set and live.set.signers, live.block
  end
  return existing
end)

local oracles = node_keys.of(signer_nodes, { -- steps "read node keys", which create missing keys
  chain_id = p.chain_id, multichain = p.era ~= '2024-06', include_bootstrap = p.include_bootstrap,
  bundles = p.ocr2_bundles, contract = found.ocr3 and found.ocr3.address, signers = found.ocr3 and found.ocr3.signers,
})

step('check the OCR3 configuration', { on_replay = 'reuse' }, function()
  if found.ocr3 then
    configuration.compare(p, chain, found.ocr3.address, oracles)
  else
    configuration.read_valid_file(p, oracles)
  end
end)

local to_fund, fund_below = (p.only_set_config or p.skip_funding) and {} or oracles, p.fund_below or p.fund_to
step('check the balance', function()
  local deploys = not (found.ocr3 and found.forwarder)
  funding.check(chain, to_fund, { target = p.fund_to, below = fund_below, deploys = deploys })
end)

local displaced = found.ocr3 and step('check the former signers', function()
  return signers.displaced(place, found.ocr3, oracles, cluster)
end)
if displaced and displaced[1] then
  gate('replace the signers', {
    text = 'This run replaces most signers of the OCR3 contract, although former signers still respond. Their DON will '
      .. 'stop working. If the new nodes belong to another cluster, cancel the run, and correct `node_list`, '
      .. '`context` or `namespace`.',
    show = { contract = found.ocr3.address, former_nodes = displaced, new_nodes = signers.urls(signer_nodes) },
  })
end

-- 2. Deploy the missing contracts.
if p.fresh_contracts then
  step('clear the contract records', function() contracts.forget(place.prefix, kinds) end)
  step('remove deployed_contracts.json', function() artefact.remove(p.artefacts) end)
end

local ocr3 = found.ocr3 or step('deploy the OCR3 contract', function()
  return chain:deploy { name = contracts.name(place, 'ocr3'), artifact = bytecode.file(p, 'ocr3') }
end)
local forwarder = found.forwarder or step('deploy the forwarder contract', function()
  return chain:deploy { name = contracts.name(place, 'forwarder'), artifact = bytecode.file(p, 'forwarder') }
end)
local receiver
if p.receiver then
  receiver = found.receiver or step('deploy the report receiver', function()
    return chain:deploy { name = contracts.name(place, 'receiver'), artifact = recipe_file 'templates/receiver.bin' }
  end)
end

local addresses = { ocr3 = ocr3.address, forwarder = forwarder.address, receiver = receiver and receiver.address }
step('write deployed_contracts.json', { on_replay = 'repeat' }, function()
  artefact.write(p.artefacts, addresses, found.config_block or 0)
end)

-- 3. Configure the OCR3 contract. identities.verify fails if a node has lost its keys since an earlier session.
local config = step('compare the OCR3 configuration', function()
  local result = configuration.compare(p, chain, ocr3.address, oracles)
  if result.block then log(result.text) end
  return result
end)
local config_block = config.block
if config.differs then
  config_block = step('set the OCR3 configuration', function()
    identities.verify()
    local wanted = configuration.wanted(p, config.settings, oracles, ocr3.address)
    return chain:send { to = ocr3.address, data = wanted.calldata, abi = configuration.abi(p.era) }.block:to_number()
  end)
end
step('record the configuration block', { on_replay = 'repeat' }, function()
  artefact.write(p.artefacts, addresses, config_block)
end)
step('record the signer URLs', function() signers.record(place, ocr3.address, signer_nodes) end)

-- 4. Make the forwarder accept the reports of the same signers.
local accepted = { contract = forwarder.address, don_id = p.don_id or don_id or 1, f = config.f, oracles = oracles }
local is_forwarder_current = found.forwarder and step('check the forwarder configuration', function()
  return forwarder_config.has(chain, place, accepted, { likely = config_block, first = forwarder.block })
end)
if not is_forwarder_current then
  step('configure the forwarder', function()
    identities.verify()
    chain:send(forwarder_config.set_config(chain, accepted))
    forwarder_config.record(place, accepted)
  end)
end

-- 5. Fund the transmitters.
local payments = each('fund transmitters', to_fund, { key = 'EthAddress', jobs = 8 }, function(oracle)
  identities.verify()
  return chain:top_up { to = oracle.EthAddress, target = p.fund_to, below = fund_below }
end)

-- 6. Check the result, because the inputs may have changed between two sessions.
step('verify the contracts', function()
  bytecode.check(p, chain, { ocr3 = ocr3, forwarder = forwarder }, { 'ocr3', 'forwarder' })
  configuration.verify(p, chain, ocr3.address, configuration.wanted(p, config.settings, oracles, ocr3.address))
end)

local deployed, funded = 0, 0
for kind, contract in pairs { ocr3 = ocr3, forwarder = forwarder, receiver = receiver } do
  deployed = deployed + ((found[kind] or contract.reused) and 0 or 1)
end
for _, payment in pairs(payments) do
  funded = funded + (payment.sent and 1 or 0)
end
local configured = (config.differs and 1 or 0) + (is_forwarder_current and 0 or 1)
if deployed + configured + funded == 0 then
  log 'nothing to do: contracts, configuration and funds are up to date'
end
output {
  ocr3_contract = ocr3.address, forwarder_contract = forwarder.address, set_config_block = config_block,
  contracts_deployed = deployed, configurations_set = configured, transmitters_funded = funded,
}
