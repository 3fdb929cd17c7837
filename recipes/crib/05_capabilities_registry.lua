-- Deploys the capabilities registry once per namespace, and registers the nodes, their DONs and their capabilities. A
-- second run sends only the missing entries.
--
--   runbook run recipes/crib/05_capabilities_registry -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p registry_bytecode_file=CapabilitiesRegistry.bin

local artefact = require 'artefact'
local bytecode = require 'keystone_bytecode'
local capability_ids = require 'capability_ids'
local contracts = require 'contracts'
local dons = require 'dons'
local eth = require 'eth'
local nodes = require 'nodes'
local parameters = require 'parameters'
local registry = require 'registry'

local p = recipe {
  name = 'crib/05_capabilities_registry',
  summary = 'Deploy the capabilities registry, and register capabilities, nodes and DONs',
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'key', 'node_list', 'context', 'kubeconfig', 'artefacts', 'ocr2_bundles',
    'dons', 'operator', 'registry_bytecode_file', 'registry_bytecode_sha256',
  }, {
    registry = param.address { required = false, help = 'address of an existing registry' },
    write_target = capability_ids.write_target_parameter(),
    fresh_registry = param.boolean { default = false, help = 'deploy a new registry even if one exists' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local chain = eth.chain { url = p.rpc_url, key = p.key, chain_id = p.chain_id }
local place = contracts.place(chain, p.namespace)
local everybody = nodes.of(p)
local known = dons.known(p, chain, place, everybody)

local found = step('find the capabilities registry', { on_replay = 'repeat' }, function()
  local named = p.registry and { path = 'the parameter registry', registry = p.registry } or artefact.read(p.artefacts)
  local there = not p.fresh_registry and contracts.find_one(chain, place, 'registry', named) or nil
  bytecode.check(p, chain, { registry = there }, { 'registry' })
  return { registry = there, dons = capability_ids.resolve(p, known or dons.KEYSTONE, chain, there and there.address) }
end)
known = found.dons
local list = dons.of(known, everybody)

local keys = dons.keys(list, dons.members(list), { chain_id = p.chain_id, bundles = p.ocr2_bundles })

local function write_address(address)
  artefact.update(p.artefacts, contracts.address(place, p.artefacts, 'ocr3'), { registry = address })
end
if p.fresh_registry then
  step('clear the registry record', function() contracts.forget(place.prefix, { 'registry' }) end)
  step('remove the registry from deployed_contracts.json', { on_replay = 'repeat' }, function()
    write_address(artefact.NONE)
  end)
end
local contract = found.registry or step('deploy the capabilities registry', function()
  return chain:deploy { name = contracts.name(place, 'registry'), artifact = bytecode.file(p, 'registry') }
end)
step('update deployed_contracts.json', { on_replay = 'repeat' }, function() write_address(contract.address) end)

local wanted = registry.wanted(list, keys, { admin = chain.sender, name = p.operator })
local told = registry.fill(chain, contract.address, wanted)

step('record the DONs', function()
  return dons.remember(place, known)
end)

if found.registry and told.sent == 0 then
  log 'nothing to do: the registry is up to date'
end
output { registry = contract.address, operator_id = told.operator_id, dons = told.dons, transactions = told.sent }
