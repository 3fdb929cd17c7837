-- Writes the configuration overrides that give the nodes the contract addresses. To apply them, set redeploy=true, or
-- pass the file to deploy as overrides.
--
--   runbook run recipes/crib/03_gen_crib -p namespace=crib-henry -p context=main-stage-cluster-crib -p redeploy=true

local override_steps = require 'override_steps'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/03_gen_crib',
  summary = "Write the contract addresses to the nodes' helm overrides, and optionally redeploy the cluster",
  params = parameters.of({
    'namespace', 'any_namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts',
    'ocr2_bundles', 'devspace_folder', 'dons', 'capabilities_port', 'usual_ttl',
  }, {
    era = param.enum {
      '2024-06',
      '2024-10',
      'late',
      default = '2024-06',
      help = 'cluster version; the value "late" means a cluster with several DONs and a capabilities registry',
    },
    outpath = param.path { default = '../crib', help = 'directory to write crib-cluster-overrides.yaml to; it must '
      .. 'already exist' },
    redeploy = param.boolean {
      default = false,
      help = 'redeploy the cluster with devspace and wait for its pods; requires the context parameter',
    },
    image_tag = param.string { required = false, help = 'image tag to deploy when redeploy=true (default: the tag that '
      .. 'is currently running)' },
    pod_timeout = param.duration { default = '10m', help = 'how long to wait for the pods to become ready, and then '
      .. 'for a committed round, when redeploy=true' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

-- 1. Read the contract addresses and the nodes' keys.
local cluster = override_steps.connect(p)
if p.redeploy then
  cluster:check_pipeline()
end
cluster:read_contracts()
cluster:read_node_keys() -- creates missing keys

-- 2. Write the overrides, which give each node the forwarder and its own transmitter address.
cluster:write_overrides()

-- 3. Redeploy the cluster with the overrides, and report job errors and oracles that commit no rounds.
if p.redeploy then
  cluster:redeploy()
  cluster:check_jobs(p.pod_timeout)
end

output(cluster:finish())
