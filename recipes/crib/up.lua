-- Brings up a keystone cluster from scratch: pods, contracts, jobs, a redeployment with the contract addresses, and the
-- workflow. It then waits until the DON commits rounds and, if the workflow has a trigger, for the first report.
-- A second run does only the work that is missing.
--
--   runbook run recipes/crib/up -p namespace=crib-henry -p context=main-stage-cluster-crib -p image_tag=v2.18.0 \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin

local bytecode = require 'keystone_bytecode'
local capability_ids = require 'capability_ids'
local configuration = require 'configuration'
local connections = require 'connections'
local consensus = require 'consensus'
local contracts = require 'contracts'
local deployment = require 'deployment'
local dons = require 'dons'
local eth = require 'eth'
local fs = require 'fs'
local job_errors = require 'job_errors'
local layers = require 'override_layers'
local nodes = require 'nodes'
local parameters = require 'parameters'
local releases = require 'releases'
local reports = require 'reports'
local workflows = require 'workflows'

local own = workflows.parameters()
for name, declaration in pairs(deployment.parameters()) do
  own[name] = declaration
end
own.context = param.string { help = 'kube context of the cluster' }
own.era = param.enum {
  '2024-06',
  '2024-10',
  'late',
  default = '2024-06',
  may_change = true,
  help = 'version of the nodes and contracts; "late" selects the version with several DONs',
}
own.fund_below = param.bigint {
  default = '0.05 ether', help = 'top up a transmitter whose balance is below this amount',
}
own.fund_to = param.bigint { default = '0.05 ether', help = 'balance of a transmitter after a top-up' }
own.consensus_timeout = consensus.timeout_parameter '5m'
own.report_timeout = param.duration {
  default = '10m',
  help = 'how long to wait for the nodes to see their funds; the same timeout applies to the wait for the first report',
}

local p = recipe {
  name = 'crib/up',
  summary = 'Bring up a keystone cluster: deploy and provision it, then wait until it reaches consensus',
  params = parameters.of({
    'namespace', 'any_namespace', 'rpc_url', 'chain_id', 'key', 'node_list', 'kubeconfig', 'artefacts',
    'devspace_folder', 'usual_ttl', 'at', 'relative', 'ocr2_bundles', 'dons', 'operator', 'p2p_port',
    'capabilities_port', 'ocr_config', 'ocr_seed', 'fresh_contracts', 'ocr3_bytecode_file', 'ocr3_bytecode_sha256',
    'forwarder_bytecode_file', 'forwarder_bytecode_sha256', 'registry_bytecode_file', 'registry_bytecode_sha256',
    'verifier_bytecode_file', 'verifier_bytecode_sha256', 'verifier_proxy_bytecode_file',
    'verifier_proxy_bytecode_sha256',
  }, own),
  needs = { devspace = '>=6', kubectl = parameters.kubectl },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

-- 1. Check the inputs of all stages before the pods are deployed.
local receiver = not p.target_address and not p.workflow
local late = p.era == 'late' or p.dons ~= nil
local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
if not late and not p.workflow then
  capability_ids.write_target(p) -- fails before the first transaction
end
local to = deployment.at(p)
deployment.check(to.project, late and 'crib-postprovision.yaml' or 'crib-cluster-overrides.yaml')
if p.workflow then
  workflows.text(p, {}) -- rejects an invalid file
end
step('check the input files', { on_replay = 'reuse' }, function()
  configuration.read_file(p.ocr_config)
  if p.overrides then
    layers.check_no_toml(fs.text(p.overrides))
  end
  for _, kind in ipairs { 'ocr3', 'forwarder', late and 'registry' or nil } do
    if p[kind .. '_bytecode_file'] then
      bytecode.file(p, kind)
    end
  end
end)

--- Call it before the workflow starts, which may report at once and then not again until a price changes.
local function latest_block()
  return step('read the block number', function()
    return chain:block().number
  end)
end

-- 2. Deploy the pods.
local pods = run_recipe('deploy.lua', parameters.pass(p, {
  initial_overrides = late
    and run_recipe('preprovision.lua', { dons = p.dons, artefacts = p.artefacts }, { name = 'preprovision' }).overrides
    or nil,
}, parameters.PODS, { 'namespace', 'image_tag', 'overrides' }), { name = 'pods' })

-- A namespace that was provisioned before keeps its DONs.
local list
if late then
  list = dons.known(p, chain, contracts.place(chain, p.namespace), nodes.of(p), { check_file = true }) or dons.KEYSTONE
end
connections.check_ports(to.cluster, {
  namespace = p.namespace, p2p_port = p.p2p_port, capabilities_port = p.capabilities_port,
  dons = list and dons.sizes(list),
})

step('check the Chainlink version', { retry = { attempts = 8, initial = '1s', on = { 'RB3401' } } }, function()
  releases.check_overrides(nodes.read(p, to.cluster)[1])
end)

-- 3. Deploy the contracts and the jobs, and redeploy the pods with the contract addresses.
local function with(values, ...)
  return parameters.pass(p, values, parameters.CLUSTER, ...)
end
local ocr3, forwarder, since
local config_logs = { chain_id = p.chain_id }
local expects_report = p.workflow ~= nil
if late then
  local provisioned = run_recipe('provision.lua', with({ receiver = receiver, consensus_timeout = '0s' },
    parameters.CONTRACTS, parameters.WORKFLOW, {
      'dons', 'operator', 'p2p_port', 'capabilities_port', 'registry_bytecode_file', 'registry_bytecode_sha256',
      'verifier_bytecode_file', 'verifier_bytecode_sha256', 'verifier_proxy_bytecode_file',
      'verifier_proxy_bytecode_sha256',
    }), { name = 'provision' })
  ocr3, forwarder = provisioned.contracts.ocr3, provisioned.contracts.forwarder
  config_logs.block = provisioned.set_config_block
  if capability_ids.trigger(list) and provisioned.contracts.verifier then
    expects_report = true
  end
  since = latest_block()
  local image_tag = p.image_tag or step('read the image tag', function() return deployment.look(to).image_tag end)
  run_recipe('deploy.lua', parameters.pass(p, { overrides = provisioned.overrides, image_tag = image_tag },
    parameters.PODS, { 'namespace' }), { name = 'pods with overrides' })
else
  local deployed = run_recipe('01_deploy_contracts.lua',
    with({ era = p.era, receiver = receiver }, parameters.CONTRACTS), { name = 'contracts' })
  ocr3, forwarder = deployed.ocr3_contract, deployed.forwarder_contract
  config_logs.block = deployed.set_config_block
  run_recipe('02_deploy_jobspecs.lua',
    with({ era = p.era, consensus_timeout = '0s' }, { 'ocr2_bundles', 'p2p_port' }), { name = 'jobs' })
  run_recipe('03_gen_crib.lua', with({
    era = p.era, redeploy = true, outpath = p.artefacts, consensus_timeout = '0s',
  }, {
    'any_namespace', 'ocr2_bundles', 'devspace_folder', 'capabilities_port', 'usual_ttl', 'image_tag', 'pod_timeout',
  }), { name = 'overrides' })
  since = latest_block()
  run_recipe('06_deploy_workflows.lua', with({ era = p.era }, parameters.WORKFLOW), { name = 'workflow' })
end

-- 4. Wait until the DON commits rounds and, if the workflow has a trigger, for the first report.
local everybody = nodes.of(p)
local members = dons.that_run_workflows(list, everybody)
connections.check_chain(chain, nodes.taking_part(members, false), { chain_id = p.chain_id, timeout = p.report_timeout })
consensus.wait(members, ocr3, p.consensus_timeout, config_logs)
local nodes_with_errors = job_errors.check(list and dons.members(dons.of(list, everybody)) or everybody)
local first_report = expects_report
  and reports.wait(chain, { forwarder = forwarder, since = since, timeout = p.report_timeout }) or nil
-- The first check may be from an earlier session.
local consensus_state
group('final check', function()
  consensus_state = consensus.wait(members, ocr3, p.consensus_timeout)
end)
output {
  nodes = pods.nodes,
  lives_until = pods.lives_until,
  forwarder = forwarder,
  consensus = consensus_state,
  nodes_with_problems = #nodes_with_errors,
  first_report = first_report,
}
