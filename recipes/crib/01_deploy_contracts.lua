-- Deploys the contracts of a keystone cluster once per namespace and chain, configures them with the nodes' keys, and
-- funds the transmitters. A second run does only the work that is missing.
--
--   runbook run recipes/crib/01_deploy_contracts -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin

local contracts_stage = require 'contracts_stage'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/01_deploy_contracts',
  summary = 'Deploy the OCR3 and forwarder contracts, configure them and fund the transmitters',
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'key', 'node_list', 'context', 'kubeconfig', 'era', 'artefacts', 'ocr2_bundles',
    'ocr_config', 'ocr_seed', 'ocr3_bytecode_file', 'ocr3_bytecode_sha256', 'forwarder_bytecode_file',
    'forwarder_bytecode_sha256', 'fresh_contracts', 'dons', 'receiver',
  }, {
    only_set_config = param.boolean {
      default = false, help = 'only set the OCR3 configuration; skip deployment and funding',
    },
    skip_funding = param.boolean { default = false, may_change = true, help = 'do not fund the transmitters' },
    fund_to = param.bigint { default = '0.05 ether', help = 'minimum balance of each transmitter after the run' },
    include_bootstrap = param.boolean {
      default = false,
      help = 'also make the bootstrap node a signer and transmitter, as the June 2024 provisioning script did',
    },
    set_forwarder_config = param.boolean {
      default = false, help = 'also configure the forwarder with the list of signers to accept reports from',
    },
    don_id = param.integer {
      required = false,
      help = 'DON ID to configure in the forwarder when set_forwarder_config=true (default: the ID of the workflow '
        .. 'DON)',
    },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

output(contracts_stage(p))
