-- Creates the jobs of a keystone cluster: a bootstrap job for the peer-to-peer network, and an OCR3 job on every other
-- node. A node that already has its job is left unchanged. The recipe then checks that the DON commits rounds.
--
--   runbook run recipes/crib/02_deploy_jobspecs -p namespace=crib-henry -p context=main-stage-cluster-crib

local consensus = require 'consensus'
local job_steps = require 'job_steps'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/02_deploy_jobspecs',
  summary = "Create the bootstrap and oracle jobs, and make the nodes replay the contract's configuration events",
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts', 'ocr2_bundles',
    'p2p_port', 'templates', 'dons',
  }, {
    era = param.enum {
      '2024-06',
      '2024-10',
      required = false,
      may_change = true,
      help = 'version of the nodes and contracts (default: detected from the OCR3 contract)',
    },
    only_replay = param.boolean { default = false, help = "only make the nodes replay the contract's configuration "
      .. 'events; do not create jobs' },
    consensus_timeout = consensus.timeout_parameter '5m',
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

-- 1. Read the OCR3 configuration from the chain, and the keys from the nodes.
local don = job_steps.connect(p)
don:read_configuration()
don:read_node_keys() -- creates missing keys

-- 2. Create each node's job. The configuration is older than the job, so the node must replay the logs to see it.
--    A node whose oracle job was deleted or replaced needs a restart, which the recipe performs in Kubernetes.
don:create_jobs_and_replay()

-- 3. Report the oracles that commit no rounds, and the errors of the jobs.
don:check_consensus()
don:check_jobs()

output(don:finish())
