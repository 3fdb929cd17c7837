-- Creates the same workflow job on every node except the bootstrap node. A node that already has the job is left
-- unchanged.
--
--   runbook run recipes/crib/06_deploy_workflows -p namespace=crib-henry -p context=main-stage-cluster-crib \
--     -p target_address=0x…

local contracts = require 'contracts'
local dons = require 'dons'
local eth = require 'eth'
local job_errors = require 'job_errors'
local nodes = require 'nodes'
local parameters = require 'parameters'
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

local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
local place = contracts.place(chain, p.namespace)
local cluster = nodes.of(p)
local groups = dons.known(p, chain, place, cluster)
local answering, unreachable = nodes.answering(dons.workflow_nodes(groups, cluster))
local first_era = p.era == '2024-06' or not p.era and step('detect the contract version', function()
  return contracts.is_first_era(chain, place, p.artefacts)
end)

local put = workflows.put(place, answering, workflows.text(p, place, first_era, groups))
nodes.require_all(unreachable, 'the workflow for that node is still pending')

if put.written == 0 then
  log 'nothing to do: every node has the workflow'
end
output { jobs = put.jobs, jobs_written = put.written, nodes_with_problems = #job_errors.check(answering, 'workflow') }
