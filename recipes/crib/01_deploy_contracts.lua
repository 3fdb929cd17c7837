-- Deploys the contracts of a keystone cluster once per namespace and chain, configures them with the nodes' keys, and
-- funds the transmitters. A second run does only the work that is missing.
--
--   runbook run recipes/crib/01_deploy_contracts -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p ocr3_bytecode_file=OCR3Capability.bin -p forwarder_bytecode_file=KeystoneForwarder.bin

local contract_steps = require 'contract_steps'
local parameters = require 'parameters'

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
    -- This runs before the run is created, so an error leaves nothing to cancel.
    if p.signer and (p.key or not p.sender) then
      error({
        code = 'RB0103',
        message = 'the signer parameter requires sender, and cannot be combined with key',
        hint = ('pass -p sender=ADDRESS, and unset %s'):format(key.env),
      }, 0)
    end
    return 'crib/' .. p.namespace
  end,
}

-- 1. Read the chain and the nodes, and check the inputs. No transaction is sent yet.
local contracts = contract_steps.connect(p)
contracts:read_deployed()
contracts:read_node_keys() -- creates missing keys
contracts:check_inputs() -- may ask before the signers of a running DON are replaced
if contracts:all_nodes_respond() then
  contracts:check_ocr3_config()
end

-- 2. Deploy the missing contracts. The order determines their addresses.
contracts:deploy 'ocr3'
contracts:deploy 'forwarder'
if p.receiver then
  contracts:deploy 'receiver'
end
contracts:write_addresses()

-- 3. Set the configuration. It needs the keys of every node, so if one is down, a resume does this.
if contracts:all_nodes_respond() then
  contracts:set_ocr3_config()
  if p.set_forwarder_config then
    contracts:configure_forwarder()
  end
end

-- 4. Fund the transmitters.
if contracts:should_fund() then
  contracts:fund_transmitters()
  contracts:check_transmitter_funds()
end

output(contracts:finish())
