-- Creates the same workflow job on every node except the bootstrap node. A node that already has the job is left
-- unchanged.
--
--   runbook run recipes/crib/06_deploy_workflows -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p target_address=0x…

local parameters = require 'parameters'
local workflow_stage = require 'workflow_stage'
local workflows = require 'workflows'

local own = workflows.parameters()
own.era = param.enum {
  '2024-06',
  '2024-10',
  'late',
  required = false,
  help = 'node version to generate the built-in workflow for; the 2024-06 format requires a workflow id and name '
    .. '(default: detected from the contracts)',
}

local p = recipe {
  name = 'crib/06_deploy_workflows',
  summary = 'Create the workflow job on every node except the bootstrap node',
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'dons', 'artefacts',
  }, own),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

output(workflow_stage(p))
