-- Deletes the selected workflow jobs of a keystone cluster, or all of them. A job that no longer exists counts as
-- deleted.
--
--   runbook run recipes/crib/07_delete_workflows -p namespace=crib-henry -p context=main-stage-cluster-crib

local job_removal = require 'job_removal'
local jobs = require 'jobs'
local nodes = require 'nodes'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/07_delete_workflows',
  summary = 'Delete workflow jobs by name, external id or workflow id (default: all)',
  params = parameters.of({ 'namespace', 'node_list', 'context', 'kubeconfig' }, {
    names = param.list { required = false, help = 'names of jobs to delete' },
    external_ids = param.list { required = false, help = 'external ids of jobs to delete' },
    workflow_ids = param.list { required = false, help = 'ids of the workflows to delete, as reported by the nodes' },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local cluster = nodes.of(p)
local all = not (p.names or p.external_ids or p.workflow_ids)
local names, ids = jobs.set_of(p.names or {}), jobs.set_of(p.external_ids or {}, p.workflow_ids or {})

local function is_selected(job)
  return job.type == 'workflow'
    and (all or names[(job.name or ''):lower()] or ids[job.external_id:lower()] or ids[(job.workflow_id or ''):lower()])
end

local deleted = each('delete jobs', cluster, { key = 'name', jobs = 8, keep_going = true }, function(node)
  local selected = step('list matching jobs', function() return job_removal.list(node, is_selected) end)
  each('delete the job', selected, { key = 'id', on_replay = 'repeat' }, function(job)
    if job_removal.prepare(node, job) then
      nodes.api(node):delete_job { id = job.id }
      log(('deleted job %s, %s'):format(job.id, job.name))
    end
  end)
  return selected
end)
step('check that the jobs are deleted', function() job_removal.check(cluster, is_selected) end)

output(job_removal.summary(deleted))
