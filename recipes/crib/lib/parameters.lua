-- Parameters that several recipes take, so that they mean the same in each.

local parameters = {}

-- In a recipe's `needs`: for the cluster in which the nodes are found, unless a file lists them; for one to act on.
parameters.kubectl_for_nodes = {
  version = '>=1.24',
  unless = 'node_list',
  with = { context = 'context', kubeconfig = 'kubeconfig' },
}
parameters.kubectl = { version = '>=1.24', with = { context = 'context', kubeconfig = 'kubeconfig' } }

-- For recipes that record results for a chain without making it a target. A resume cannot change it.
parameters.fixed_chain_id = param.integer { default = 11155111, help = 'ID of the chain that the cluster uses' }

local known = {
  namespace = param.string {
    env = 'DEVSPACE_NAMESPACE',
    help = 'namespace of the cluster; deployed contracts are recorded under this name',
  },
  any_namespace = param.string {
    required = false,
    env = 'CRIB_IGNORE_NAMESPACE_PREFIX',
    help = 'set to yes to allow a namespace whose name does not start with crib-',
  },
  rpc_url = param.url {
    env = 'KEYSTONE_ETH_HTTP_URL',
    may_change = true,
    help = 'JSON-RPC endpoint of the chain',
  },
  -- The chain is a target of the run, so a resume can change this only until the first connection succeeds.
  chain_id = param.integer { default = 11155111, may_change = true, help = 'expected chain ID of rpc_url' },
  key = param.secret {
    env = 'KEYSTONE_ACCOUNT_KEY', help = 'private key of the account that deploys the contracts and funds the nodes',
  },
  node_list = param.path {
    required = false,
    may_change = true,
    help = 'file with one node per line, bootstrap node first: URL [REMOTE_URL] LOGIN PASSWORD',
  },
  context = param.string {
    required = false,
    help = 'kube context in which to find the nodes; used only if the node_list parameter is not set',
  },
  kubeconfig = param.path { required = false, help = 'kubeconfig file to use instead of the default' },
  era = param.enum {
    '2024-06',
    '2024-10',
    default = '2024-06',
    may_change = true,
    help = 'version of the nodes and contracts; version 2024-10 uses multichain signers',
  },
  artefacts = param.path { default = 'artefacts', help = 'directory that contains deployed_contracts.json' },
  ocr2_bundles = param.json {
    required = false,
    may_change = true,
    help = 'OCR2 bundle to use on nodes that have several: { "node name": "bundle id" }',
  },
  p2p_port = param.integer { default = 6690, help = 'peer-to-peer port of the bootstrap node' },
  capabilities_port = param.integer { default = 6691, help = 'port for peering between DONs' },
  dons = param.json {
    required = false,
    help = 'list of DONs, as described in the README (default: the DONs "workflow" and "streams-trigger", with five '
      .. 'nodes each)',
  },
  operator = param.string { default = 'MY_NODE_OPERATOR', help = 'name of the node operator in the registry' },
  ttl = param.string {
    default = '72h',
    env = 'NS_TTL',
    may_change = true,
    help = 'time from now until the namespace expires, such as 72h or 7d',
  },
  usual_ttl = param.string {
    default = '72h',
    env = 'NS_TTL',
    may_change = true,
    help = 'time from now until the namespace expires; applies only if it has no expiry yet',
  },
  at = param.string {
    required = false,
    may_change = true,
    help = 'time at which the namespace expires, such as 2026-01-31T12:00:00Z; overrides the ttl parameter',
  },
  relative = param.boolean {
    default = false,
    help = 'count the ttl from the creation of the namespace instead of from now (the value is written to the '
      .. 'namespace label unchanged)',
  },
  devspace_folder = param.path { default = '../crib', help = 'directory that contains devspace.yaml' },
  ocr_config = param.path { default = 'ocr_config.json', help = 'JSON file with the OCR3 configuration: { '
    .. '"OracleConfig": { … } }' },
  ocr_seed = param.secret {
    required = false,
    env = 'KEYSTONE_OCR_SEED',
    help = 'seed for the secrets of the OCR3 configuration (default: they are derived from the key)',
  },
  fresh_contracts = param.boolean {
    default = false,
    help = 'deploy new contracts even if some are already deployed',
  },
  receiver = param.boolean {
    default = false,
    help = 'deploy a contract that accepts all reports, and use it as the default target of workflows',
  },
  return_to = param.address {
    required = false,
    may_change = true,
    help = "address that receives the nodes' funds before their keys are deleted (default: none)",
  },
  templates = param.path {
    required = false, help = 'directory of job spec templates (default: the built-in templates for the version given '
      .. 'by the era parameter)',
  },
}

for _, kind in ipairs { 'ocr3', 'forwarder', 'registry', 'verifier', 'verifier_proxy' } do
  known[kind .. '_bytecode_file'] = param.path {
    required = false,
    may_change = true,
    help = "file with the contract's creation code: hex text, or a Hardhat or Foundry artifact",
  }
  known[kind .. '_bytecode_sha256'] = param.string {
    required = false, may_change = true, help = 'expected SHA-256 of the decoded bytecode',
  }
end

parameters.of = param.picker(known)

--- Returns the parameters for run_recipe: those of `p` that the lists name, and the entries of `values`.
--- @param p table<string, any>
--- @param values table<string, any>
--- @param ... string[]
--- @return table<string, any>
function parameters.pass(p, values, ...)
  for _, names in ipairs { ... } do
    for _, name in ipairs(names) do
      values[name] = p[name]
    end
  end
  return values
end

--- Names for parameters.pass: where the nodes and the chain are, and the settings of a deployment and of a workflow.
parameters.CLUSTER = { 'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts' }
parameters.CONTRACTS = {
  'key', 'ocr2_bundles', 'ocr_config', 'ocr_seed', 'fresh_contracts', 'fund_to', 'fund_below', 'ocr3_bytecode_file',
  'ocr3_bytecode_sha256', 'forwarder_bytecode_file', 'forwarder_bytecode_sha256',
}
parameters.PODS = {
  'any_namespace', 'context', 'kubeconfig', 'rpc_url', 'chain_id', 'artefacts', 'devspace_folder', 'ttl', 'usual_ttl',
  'at', 'relative', 'pod_timeout', 'image', 'ingress_cidrs', 'ingress_base_domain', 'ingress_cert_arn', 'chart',
  'ws_url',
}
parameters.WORKFLOW = { 'workflow', 'workflow_owner', 'feeds', 'write_target', 'target_address' }

--- Rejects an external signer without the parameters that it needs, and a sender without a signer.
--- @param p table<string, any>
function parameters.check_signer(p)
  if p.signer and (p.key or not p.sender or not p.ocr_seed) then
    error({
      code = 'RB0103',
      message = 'the signer parameter requires sender and ocr_seed, and cannot be combined with key',
      hint = 'pass -p sender=ADDRESS, set KEYSTONE_OCR_SEED, and unset KEYSTONE_ACCOUNT_KEY',
    }, 0)
  elseif p.sender and not p.signer then
    error({ code = 'RB0103', message = 'sender requires signer', hint = 'omit sender to use the key' }, 0)
  end
end

return parameters
