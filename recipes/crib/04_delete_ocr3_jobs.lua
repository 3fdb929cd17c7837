-- Deletes OCR3 jobs from the nodes of a keystone cluster. By default, these are the jobs for the cluster's contract,
-- and those with the names that 02_deploy_jobspecs uses. With contracts, names or external_ids, it deletes only those.
-- A node needs a restart before it can run another oracle job; 02_deploy_jobspecs performs or requests it.
--
--   runbook run recipes/crib/04_delete_ocr3_jobs -p namespace=crib-henry -p context=main-stage-cluster-crib

local artefact = require 'artefact'
local contracts = require 'contracts'
local job_removal = require 'job_removal'
local jobs = require 'jobs'
local nodes = require 'nodes'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/04_delete_ocr3_jobs',
  summary = 'Delete the OCR3 jobs of the cluster, or only those selected by contract, name or external id',
  params = parameters.of({ 'namespace', 'node_list', 'context', 'kubeconfig', 'artefacts' }, {
    chain_id = parameters.fixed_chain_id,
    contracts = param.list { of = 'address', required = false, help = 'delete only the jobs for these contracts' },
    names = param.list { required = false, help = 'delete only the OCR3 jobs with these names' },
    external_ids = param.list { required = false, help = 'delete only the jobs with these external ids' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local cluster = nodes.of(p)

-- 1. Choose the jobs. This does not contact the chain, which may no longer exist.
local addresses, names = p.contracts or {}, p.names or {}
if not (p.contracts or p.names or p.external_ids) then
  names = { 'Keystone boot', 'Keystone', 'ocr3_bootstrap', 'ocr3_oracle' }
  addresses = step('list known OCR3 contracts', function()
    local known = { (artefact.read(p.artefacts) or {}).ocr3 }
    for _, record in pairs(contracts.known(p.chain_id, p.namespace)) do
      known[#known + 1] = record.kind == 'ocr3' and record.address or nil
    end
    return known
  end)
end
local has_address, has_id, has_name = jobs.set_of(addresses), jobs.set_of(p.external_ids or {}), {}
for _, name in ipairs(names) do
  has_name[name] = true
end

local function is_selected(job, node)
  if has_id[job.external_id:lower()] then
    return true
  elseif job.type == 'offchainreporting2' or job.type == 'bootstrap' then
    return has_address[(job.contract_id or ''):lower()] or has_name[job.name]
  elseif p.names and has_name[job.name] then
    fail {
      ('the job "%s" on %s is a %s job, not an OCR3 job'):format(job.name, node.name, job.type),
      hint = ('to delete it anyway, run this recipe again with -p external_ids=%s --restart'):format(job.external_id),
      exit = 2,
    }
  end
end

-- 2. Delete them. A node that is down does not hold up the others, and a resume retries only that node.
local deleted = each('delete jobs', cluster, { key = 'name', jobs = 8, keep_going = true }, function(node)
  local selected = step('list matching jobs', function() return job_removal.list(node, is_selected) end)
  each('delete the job', selected, { key = 'id', on_replay = 'repeat' }, function(job)
    if job_removal.prepare(node, job) then -- false if the job is already gone
      nodes.api(node):delete_job { id = job.id }
      log(('deleted job %s, %s'):format(job.id, job.name))
    end
  end)
  return selected
end)

-- 3. Check that none was created again in the meantime.
step('check that the jobs are deleted', function() job_removal.check(cluster, is_selected) end)

output(job_removal.summary(deleted))
