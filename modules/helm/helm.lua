-- Beside the primitives: a handle, which is a table of options with the primitives as methods, and
-- declares its cluster as a target of the run.
local M, handles = ...

--- @class helm.ClusterOptions
--- @field context? string kubeconfig context; default: the current context
--- @field namespace? string namespace of the releases; default: the context's namespace
--- @field kubeconfig? string kubeconfig file; default: $KUBECONFIG or ~/.kube/config
--- @field request_timeout? string timeout for each API request; default: 30s
--- @field helm? string name of the handle and its target; default: "helm", then "helm 2" …

--- A handle for a cluster and namespace. Every primitive is available as a method, with context and namespace
--- already set: `cluster:upgrade { "web", "charts/web" }`, `cluster:status("web")`.
--- @class helm.Cluster
--- @field name string
local Cluster = handles.class(M, 'context')

--- Returns a handle for a different namespace in the same cluster.
--- ```lua
--- local helm = require 'helm'
--- local cluster = helm.cluster { context = 'staging', namespace = 'shop' }
--- step('inspect', function() return cluster:in_namespace('blog'):status 'web' end)
--- ```
--- @param namespace string the namespace of the new handle
--- @return helm.Cluster
function Cluster.in_namespace(cluster, namespace)
  return handles.with(cluster, { namespace = namespace })
end

--- Returns a cluster handle and records the cluster as a target of the run. A resume against a different server or
--- namespace is rejected. Omitted options are read from the kubeconfig at the start of each session.
--- Errors: RB3108 no such context · RB1209 the target has changed
--- ```lua
--- local helm = require 'helm'
--- local cluster = helm.cluster { context = 'staging', namespace = 'shop' }
--- step('inspect', function() return cluster:status 'web' end)
--- ```
--- @param options? helm.ClusterOptions
--- @return helm.Cluster
function M.cluster(options)
  return handles.targeted(Cluster, 'helm', options, function(known)
    local found = M.connect(known)
    known.context, known.namespace = found.context, found.namespace
    return { server = found.server, namespace = found.namespace }
  end)
end

return M
