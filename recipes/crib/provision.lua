-- Provisions a keystone cluster with several DONs: contracts, their configuration, the capabilities registry, jobs,
-- feeds, funds and the workflow. A second run does only the work that is missing.
--
--   runbook run recipes/crib/provision -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin \
--     -p registry_bytecode_file=CapabilitiesRegistry.bin

local artefact = require 'artefact'
local bytecode = require 'keystone_bytecode'
local capability_ids = require 'capability_ids'
local consensus = require 'consensus'
local contracts = require 'contracts'
local dons = require 'dons'
local eth = require 'eth'
local feeds = require 'feeds'
local job_errors = require 'job_errors'
local nodes = require 'nodes'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local parameters = require 'parameters'
local releases = require 'releases'
local streams = require 'streams'
local verifier = require 'verifier'
local workflows = require 'workflows'

local own = workflows.parameters()
own.fund_below = param.bigint {
  default = '0.05 ether', help = 'top up a transmitter whose balance is below this amount',
}
own.fund_to = param.bigint { default = '0.5 ether', help = 'balance of a transmitter after a top-up' }
own.consensus_timeout = consensus.timeout_parameter '5m'

local p = recipe {
  name = 'crib/provision',
  summary = 'Provision a cluster of several DONs: contracts, registry, jobs, feeds, funds and workflow',
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'key', 'node_list', 'context', 'kubeconfig', 'artefacts', 'ocr2_bundles',
    'dons', 'operator', 'p2p_port', 'capabilities_port', 'ocr_config', 'ocr_seed', 'fresh_contracts', 'receiver',
    'ocr3_bytecode_file', 'ocr3_bytecode_sha256', 'forwarder_bytecode_file', 'forwarder_bytecode_sha256',
    'registry_bytecode_file', 'registry_bytecode_sha256', 'verifier_bytecode_file', 'verifier_bytecode_sha256',
    'verifier_proxy_bytecode_file', 'verifier_proxy_bytecode_sha256',
  }, own),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local chain = eth.chain { url = p.rpc_url, key = p.key, chain_id = p.chain_id }
local place = contracts.place(chain, p.namespace)
local cluster = nodes.of(p)
local known = dons.known(p, chain, place, cluster, { check_file = true }) or dons.KEYSTONE
local groups = dons.of(known, cluster)
local workflow_nodes, don_position = dons.that_run_workflows(known, cluster)

-- 1. Check the inputs of all later stages before the first transaction.
local found = step('find deployed contracts', { on_replay = 'repeat' }, function()
  local kinds = { 'ocr3', 'forwarder', 'registry', 'verifier_proxy', 'verifier' }
  local existing = p.fresh_contracts and {} or contracts.find(chain, place, p.artefacts, cluster, kinds)
  existing.has_feeds = (existing.verifier or existing.verifier_proxy or p.verifier_bytecode_file
    or p.verifier_proxy_bytecode_file) ~= nil
  bytecode.check(p, chain, existing, existing.has_feeds and kinds or { unpack(kinds, 1, 3) })
  return existing
end)
local resolved = step('check the node versions and capability IDs', function()
  local result = capability_ids.resolve(p, known, chain, found.registry and found.registry.address)
  if not p.workflow then
    capability_ids.write_target(p, result)
  end
  releases.check_several_dons(dons.members(groups), capability_ids.trigger(result))
  return result
end)
if p.workflow then
  workflows.text(p, place) -- rejects an invalid file
end
if not found.has_feeds then
  log 'skipping the feeds: they require verifier_proxy_bytecode_file and verifier_bytecode_file'
end

--- Returns the parameters of a stage.
local function with(values, names)
  values.dons = resolved
  return parameters.pass(p, values, parameters.CLUSTER, names)
end

-- 2. Deploy and configure the contracts of the workflow DON, and the capabilities registry.
local function count_transactions(outputs)
  return outputs.contracts_deployed + outputs.configurations_set + outputs.transmitters_funded
end
local core = run_recipe('01_deploy_contracts.lua',
  with({ era = '2024-10', receiver = p.receiver }, parameters.CONTRACTS), { name = 'contracts' })
local registry = run_recipe('05_capabilities_registry.lua', with({ fresh_registry = p.fresh_contracts }, {
  'key', 'ocr2_bundles', 'operator', 'write_target', 'registry_bytecode_file', 'registry_bytecode_sha256',
}), { name = 'registry' })
local transactions = count_transactions(core) + registry.transactions + (found.registry and 0 or 1)

-- The first call used the DON's position as its ID. They differ if the registry also has earlier DONs.
local don_id = registry.dons[groups[don_position].name]
if don_id ~= don_position then
  transactions = transactions + count_transactions(run_recipe('01_deploy_contracts.lua', with({
    era = '2024-10', only_set_config = true, don_id = don_id,
  }, { 'key', 'ocr2_bundles', 'ocr_config', 'ocr_seed' }), { name = 'forwarder' }))
end

-- 3. Deploy the contracts that verify price reports.
local addresses = {
  ocr3 = core.ocr3_contract, forwarder = core.forwarder_contract, registry = registry.registry,
  receiver = p.receiver and step('read the receiver address', function()
    return contracts.address(place, p.artefacts, 'receiver')
  end) or nil,
}
if p.fresh_contracts then
  step('clear the verifier records', function() contracts.forget(place.prefix, { 'verifier_proxy', 'verifier' }) end)
end
if found.has_feeds then
  local function deploy(kind, argument)
    return chain:deploy {
      name = contracts.name(place, kind), artifact = bytecode.file(p, kind), abi = { 'constructor(address)' },
      args = { argument },
    }
  end
  local proxy = found.verifier_proxy or step('deploy the verifier proxy', function()
    return deploy('verifier_proxy', artefact.NONE)
  end)
  local contract = found.verifier or step('deploy the verifier', function()
    return deploy('verifier', proxy.address)
  end)
  addresses.verifier_proxy, addresses.verifier = proxy.address, contract.address
  addresses.initialized_verifier = contract.address
  step('update deployed_contracts.json', { on_replay = 'repeat' }, function()
    artefact.update(p.artefacts, addresses.ocr3, addresses)
  end)
  transactions = transactions + (found.verifier_proxy and 0 or 1) + (found.verifier and 0 or 1)
    + verifier.register(chain, proxy, contract.address)
end

-- 4. Create the OCR3 jobs, the feeds and the workflow.
local ocr3_jobs = run_recipe('02_deploy_jobspecs.lua',
  with({ era = '2024-10', consensus_timeout = '0s' }, { 'ocr2_bundles', 'p2p_port' }), { name = 'jobs' })
local written = ocr3_jobs.jobs_written

local keys
group('DONs', function()
  keys = dons.keys(groups, cluster, { chain_id = p.chain_id, contract = addresses.ocr3, bundles = p.ocr2_bundles })
end)
for index, don in ipairs(groups) do
  if streams.is_meant(don) then
    group('feeds of ' .. don.name, function()
      written = written + streams.put_bridges(don.nodes, feeds.KEYSTONE)
      if found.has_feeds then
        transactions = transactions
          + verifier.configure(p, chain, addresses.verifier, { f = don.f, keys = dons.in_order(don.part, keys) })
        written = written + streams.put_jobs(place, don.nodes, {
          feeds = feeds.KEYSTONE, trigger = capability_ids.trigger { resolved[index] },
          blocks = verifier.config_blocks(chain, feeds.KEYSTONE, addresses.verifier), boot = don.boot, keys = keys,
          contract = addresses.verifier, chain_id = p.chain_id, p2p_port = p.p2p_port,
        })
      end
    end)
  end
end

local workflow = run_recipe('06_deploy_workflows.lua', with({ era = 'late' }, parameters.WORKFLOW), {
  name = 'workflow',
})
written = written + workflow.jobs_written

-- 5. Write the overrides for the second deployment, and report the nodes that have problems.
local file = overrides_file(p.artefacts .. '/crib-postprovision.yaml', function()
  return overrides.of(p.namespace, dons.overrides(groups, keys, {
    registry = addresses.registry, forwarder = addresses.forwarder, chain_id = p.chain_id,
    capabilities_port = p.capabilities_port,
  }))
end)
local logs = { chain_id = p.chain_id, block = core.set_config_block }
local rounds = consensus.check(workflow_nodes, addresses.ocr3, p.consensus_timeout, logs)
local problems = job_errors.count_nodes(rounds.nodes, job_errors.check(dons.members(groups)))

local replayed = math.max(ocr3_jobs.logs_replayed, #(rounds.replayed or {}))
if transactions + written + replayed == 0 then
  log 'nothing to do: contracts, registry, jobs and funds are up to date'
end
output {
  contracts = addresses, dons = registry.dons, set_config_block = core.set_config_block, transactions = transactions,
  jobs_written = written, logs_replayed = replayed, overrides = file.path, consensus = rounds.state,
  nodes_with_problems = problems,
}
