-- Deletes the OCR3 jobs of a keystone cluster: jobs for its contract, jobs with the names that 02_deploy_jobspecs uses,
-- and jobs selected by parameters. A job that no longer exists counts as deleted. A node needs a restart before it can
-- run another oracle job; 02_deploy_jobspecs performs or requests it.
--
--   runbook run recipes/crib/04_delete_ocr3_jobs -p namespace=crib-henry -p context=main-stage-cluster-crib

local artefact = require 'artefact'
local deployed = require 'deployed'
local jobs = require 'jobs'
local nodes = require 'nodes'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/04_delete_ocr3_jobs',
  summary = 'Delete the OCR3 jobs of the cluster, by contract, name or external id',
  params = parameters.of({
    'namespace', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts',
  }, {
    chain_id = parameters.fixed_chain_id,
    rpc_url = param.url {
      required = false, may_change = true, help = 'ignored: this recipe does not contact the chain',
    },
    contracts = param.list { of = 'address', default = {}, help = 'addresses of additional contracts whose jobs should '
      .. 'also be deleted' },
    names = param.list {
      default = { 'Keystone boot', 'Keystone', 'ocr3_bootstrap', 'ocr3_oracle' },
      help = 'names of jobs to delete, regardless of their contract',
    },
    external_ids = param.list { default = {}, help = 'external ids of jobs to delete' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

-- Neither the chain nor the contract need be there any more: the jobs are what is to go.
local everybody = nodes.of(p)
local known = step('list known OCR3 contracts', function()
  local ours = {}
  for _, contract in ipairs(deployed.known(p.chain_id, p.namespace)) do
    ours[#ours + 1] = contract.kind == 'ocr3' and contract.address or nil
  end
  ours[#ours + 1] = (artefact.read(p.artefacts) or {}).ocr3
  return ours
end)
local contracts = jobs.set_of(p.contracts, known)
local names, ids = jobs.set_of(p.names), jobs.set_of(p.external_ids)

local function is_meant(job)
  local is_ocr3 = job.type == 'offchainreporting2' or job.type == 'bootstrap'
  return is_ocr3 and (contracts[(job.contract_id or ''):lower()] or names[(job.name or ''):lower()])
    or ids[job.external_id]
end

local deleted, count = jobs.delete(everybody, is_meant)
if count == 0 then
  log 'nothing to do: no matching jobs'
end
output { deleted = deleted, jobs_deleted = count }
