-- Brings up a keystone cluster from scratch: pods, contracts, jobs, a redeployment with the contract addresses, and the
-- workflow. It then waits until the DON commits rounds and, if the workflow has a trigger, for the first report.
-- A second run does only the work that is missing.
--
--   runbook run recipes/crib/up -p namespace=crib-henry -p context=main-stage-cluster-crib -p image_tag=v2.18.0 \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin

local capability_ids = require 'capability_ids'
local connections = require 'connections'
local consensus = require 'consensus'
local contract_steps = require 'contract_steps'
local deployed = require 'deployed'
local deployment = require 'deployment'
local dons = require 'dons'
local dons_stage = require 'dons_stage'
local eth = require 'eth'
local job_errors = require 'job_errors'
local job_steps = require 'job_steps'
local logins = require 'logins'
local nodes = require 'nodes'
local ocr3_settings = require 'ocr3_settings'
local override_steps = require 'override_steps'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local parameters = require 'parameters'
local reports = require 'reports'
local workflow_stage = require 'workflow_stage'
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

--- The parameters, and what a stage is told beside them.
local function with(more)
  return setmetatable(more, { __index = p })
end

--- What a stage gives out; its steps are named after it.
local function stage(name, act)
  local result
  group(name, function()
    result = act()
  end)
  return result
end

local receiver = not p.target_address and not p.workflow
local late = p.era == 'late' or p.dons ~= nil
local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
if not late and not p.workflow then
  capability_ids.write_target(p) -- fails before the first transaction
end
local to = deployment.at(p)
deployment.check(to.project, late and 'crib-postprovision.yaml' or 'crib-cluster-overrides.yaml')
logins.check(p)
deployment.check_overrides(p.overrides, p.namespace)
if p.workflow then
  workflows.text(p, {}) -- rejects an invalid file
end
step('check the input files', { on_replay = 'reuse' }, function()
  ocr3_settings.read(p.ocr_config)
  if #deployed.known(p.chain_id, p.namespace) > 0 then
    return -- existing contracts need no bytecode
  end
  for _, kind in ipairs { 'ocr3', 'forwarder', late and 'registry' or nil } do
    if p[kind .. '_bytecode_file'] then
      deployed.check_bytecode(p, kind)
    end
  end
end)

--- Call it before the workflow starts, which may report at once and then not again until a price changes.
local function latest_block()
  return step('read the block number', function()
    return chain:block().number
  end)
end

local pods = stage('pods', function()
  local first = late and overrides_file(p.artefacts .. '/crib-preprovision.yaml', function()
    return overrides.late_pre { dons = dons.sizes(p.dons) }
  end).path or nil
  return deployment.deploy(to, p, { overrides = p.overrides, first_overrides = first })
end)
-- A namespace that was provisioned before keeps its DONs.
local list
if late then
  list = dons.known(p, chain, deployed.place(chain, p.namespace), nodes.of(p), { check_file = true }) or dons.KEYSTONE
end
connections.check_ports(to.cluster, {
  namespace = p.namespace, p2p_port = p.p2p_port, capabilities_port = p.capabilities_port,
  dons = list and dons.sizes(list),
})

local ocr3, forwarder, since
local config_logs = { chain_id = p.chain_id }
local expects_report = p.workflow ~= nil
if late then
  local provisioned = stage('provision', function()
    return dons_stage(with { receiver = receiver, known_dons = list, skip_checks = true })
  end)
  ocr3, forwarder = provisioned.contracts.ocr3, provisioned.contracts.forwarder
  config_logs.block = provisioned.set_config_block
  if capability_ids.trigger(list) and provisioned.contracts.verifier then
    expects_report = true
  end
  since = latest_block()
  stage('pods with overrides', function()
    return deployment.deploy(to, p, { overrides = provisioned.overrides, keep_image = true })
  end)
else
  local contracts = stage('contracts', function()
    return contract_steps.run_all(with { set_forwarder_config = true, receiver = receiver })
  end)
  ocr3, forwarder = contracts.ocr3_contract, contracts.forwarder_contract
  local jobs = stage('jobs', function()
    return job_steps.run_all(p)
  end)
  config_logs.block = jobs.from_block
  stage('overrides', function()
    return override_steps.run_all(with { redeploy = true, outpath = p.artefacts })
  end)
  since = latest_block()
  stage('workflow', function()
    return workflow_stage(p)
  end)
end

local everybody = nodes.of(p)
local members = dons.that_run_workflows(list, everybody)
connections.check_chain(chain, nodes.taking_part(members, false), { chain_id = p.chain_id, timeout = p.report_timeout })
consensus.wait(members, ocr3, p.consensus_timeout, config_logs)
local nodes_with_errors = job_errors.check(list and dons.members(dons.of(list, everybody)) or everybody)
local first_report = expects_report
  and reports.wait(chain, { forwarder = forwarder, since = since, timeout = p.report_timeout }) or nil
-- The first check may be from an earlier session.
local consensus_state = stage('final check', function()
  return consensus.wait(members, ocr3, p.consensus_timeout)
end)
output {
  nodes = pods.nodes,
  lives_until = pods.lives_until,
  forwarder = forwarder,
  consensus = consensus_state,
  nodes_with_problems = #nodes_with_errors,
  first_report = first_report,
}
