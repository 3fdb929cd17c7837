-- The RBAC objects that `runbook doctor --on NAME --print` writes.
local validation = require 'cluster.validation'

local M = {}

local OPERATORS = [[
# For the people and CI systems that submit runs and manage schedules. Bind it with: kubectl create rolebinding
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: runbook-operator, namespace: "$namespace" }
rules:
  - { apiGroups: [batch], resources: [jobs, cronjobs], verbs: [create, get, list, patch, delete] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [create, get, list, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list] }
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  - { apiGroups: [""], resources: [events], verbs: [list] }
]]

local JOBS = [[
# Optional: lets a job delete its claim when the run ends. A recipe could then delete any claim in the namespace.
apiVersion: v1
kind: ServiceAccount
metadata: { name: "$account", namespace: "$namespace" }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: runbook-job, namespace: "$namespace" }
rules: [{ apiGroups: [""], resources: [persistentvolumeclaims], verbs: [delete] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: $account-job, namespace: "$namespace" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: runbook-job }
subjects: [{ kind: ServiceAccount, name: "$account", namespace: "$namespace" }]
]]

--- Errors: RB1212 the jobs have no service account of their own
--- @param cluster table
--- @param holder 'operators'|'jobs'
--- @return string
function M.text(cluster, holder)
  local names = { namespace = cluster.kubernetes.namespace, account = cluster.kubernetes.service_account }
  if holder == 'operators' then return (OPERATORS:gsub('%$(%l+)', names)) end
  if not names.account then
    validation.reject(cluster, 'kubernetes.service_account', 'is not set',
      'jobs need no permissions; to let them delete their claims, set service_account: runbook')
  end
  return (JOBS:gsub('%$(%l+)', names))
end

return M
