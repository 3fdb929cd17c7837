-- Creates the jobs of a keystone cluster: a bootstrap job for the peer-to-peer network, and an OCR3 job on every other
-- node. A node that already has its job is left unchanged.
--
--   runbook run recipes/crib/02_deploy_jobspecs -p namespace=crib-henry -p context=main-stage-cluster-crib

local jobs_stage = require 'jobs_stage'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/02_deploy_jobspecs',
  summary = "Create the bootstrap and oracle jobs, and make the nodes replay the contract's configuration events",
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'era', 'artefacts', 'ocr2_bundles',
    'p2p_port', 'templates', 'dons',
  }, {
    only_replay = param.boolean { default = false, help = "only make the nodes replay the contract's configuration "
      .. 'events; do not create jobs' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

output(jobs_stage(p))
