-- Starts over: removes a keystone cluster and deploys a new one in a new namespace. 01 or provision then deploys new
-- contracts for it.
--
--   runbook run recipes/crib/fresh -p namespace=crib-henry -p new_namespace=crib-henry-2 \
--     -p context=main-stage-cluster-crib

local deployment = require 'deployment'
local lifetime = require 'lifetime'
local logins = require 'logins'
local parameters = require 'parameters'
local removal = require 'removal'

local own = deployment.parameters()
own.chain_id = parameters.fixed_chain_id
own.context = param.string { help = 'kube context of the cluster' }
own.new_namespace = param.string { may_change = true, help = 'namespace of the new cluster' }

local p = recipe {
  name = 'crib/fresh',
  summary = 'Show the funds that would be lost, remove the cluster after approval, and redeploy in a new namespace',
  params = parameters.of({
    'namespace', 'any_namespace', 'kubeconfig', 'rpc_url', 'chain_id', 'artefacts', 'devspace_folder', 'usual_ttl',
    'at', 'relative', 'node_list', 'return_to',
  }, own),
  needs = { devspace = '>=6', kubectl = parameters.kubectl },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local old = deployment.at(p)
deployment.check(old.project, p.overrides)
logins.check(p)
-- Whatever keeps the new cluster from being deployed is found before the old one is removed.
local new_namespace = removal.check(p, old, { is_free = true })
deployment.check_overrides(p.overrides, new_namespace)
step('check the new namespace TTL', function()
  return lifetime.choose(p, {})
end)

local purged = run_recipe('purge.lua', parameters.pass(p, { new_namespace = new_namespace }, {
  'namespace', 'any_namespace', 'context', 'kubeconfig', 'rpc_url', 'chain_id', 'devspace_folder', 'node_list',
  'return_to',
}), { name = 'purge' })

local pods = run_recipe('deploy.lua', parameters.pass(p, { namespace = new_namespace, clean = true }, parameters.PODS, {
  'image_tag', 'overrides',
}), { name = 'pods' })
pods.lost = purged.lost
output(pods)
