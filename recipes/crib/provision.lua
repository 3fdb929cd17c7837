-- Provisions a keystone cluster with several DONs: contracts, their configuration, the capabilities registry, jobs,
-- feeds, funds and the workflow. A second run does only the work that is missing.
--
--   runbook run recipes/crib/provision -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin \
--     -p registry_bytecode_file=CapabilitiesRegistry.bin

local consensus = require 'consensus'
local dons_stage = require 'dons_stage'
local parameters = require 'parameters'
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

output(dons_stage(p))
