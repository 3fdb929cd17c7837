-- Sets the lifetime of a cluster's namespace, counted from now.
--
--   runbook run recipes/crib/ttl -p namespace=crib-henry -p context=main-stage-cluster-crib -p ttl=7d

local kubectl = require 'kubectl'
local lifetime = require 'lifetime'
local namespaces = require 'namespaces'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/ttl',
  summary = "Set the lifetime of the cluster's namespace",
  params = parameters.of({ 'namespace', 'any_namespace', 'kubeconfig', 'ttl', 'at', 'relative' }, {
    context = param.string { help = 'kube context of the cluster' },
  }),
  needs = { kubectl = parameters.kubectl },
}

namespaces.check(p)
local cluster = kubectl.cluster { context = p.context, namespace = p.namespace, kubeconfig = p.kubeconfig }
step('choose the namespace TTL', function()
  return lifetime.typed(p)
end)
output { lives_until = lifetime.label(cluster, p.namespace, p) }
