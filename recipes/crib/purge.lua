-- Removes a keystone cluster and its namespace, and creates a new namespace, because leftover AWS resources prevent
-- reusing the old name.
--
--   runbook run recipes/crib/purge -p namespace=crib-henry -p new_namespace=crib-henry-2 \
--     -p context=main-stage-cluster-crib

local deployment = require 'deployment'
local parameters = require 'parameters'
local removal = require 'removal'

local p = recipe {
  name = 'crib/purge',
  summary = 'Show the funds that would be lost, remove the cluster and namespace after approval, and create a new one',
  params = parameters.of({
    'namespace', 'any_namespace', 'kubeconfig', 'rpc_url', 'chain_id', 'devspace_folder', 'node_list', 'return_to',
  }, {
    chain_id = parameters.fixed_chain_id,
    context = param.string { help = 'kube context of the cluster' },
    new_namespace = param.string { may_change = true, help = 'namespace to create for the next cluster' },
  }),
  needs = { devspace = '>=6', kubectl = parameters.kubectl },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local to = deployment.at(p)
step('read devspace.yaml', function()
  to.project:print()
end)
local new_namespace = removal.check(p, to)
output { namespace = new_namespace, lost = removal.of(p, to, new_namespace) }
