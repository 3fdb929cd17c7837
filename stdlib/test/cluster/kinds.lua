-- The kinds of objects that a cluster knows, by all the words that kubectl takes for them.

local helpers = ...
local data = helpers.part 'data'

-- Kind (* is in no namespace), plural, apiVersion, short names
local rows = [[
Pod pods v1 po
Service services v1 svc
ConfigMap configmaps v1 cm
Secret secrets v1
Namespace* namespaces v1 ns
Node* nodes v1 no
Event events v1 ev
ServiceAccount serviceaccounts v1 sa
PersistentVolume* persistentvolumes v1 pv
PersistentVolumeClaim persistentvolumeclaims v1 pvc
Endpoints endpoints v1 ep
LimitRange limitranges v1 limits
ResourceQuota resourcequotas v1 quota
Deployment deployments apps/v1 deploy
ReplicaSet replicasets apps/v1 rs
StatefulSet statefulsets apps/v1 sts
DaemonSet daemonsets apps/v1 ds
Job jobs batch/v1
CronJob cronjobs batch/v1 cj
Ingress ingresses networking.k8s.io/v1 ing
IngressClass* ingressclasses networking.k8s.io/v1
NetworkPolicy networkpolicies networking.k8s.io/v1 netpol
Role roles rbac.authorization.k8s.io/v1
RoleBinding rolebindings rbac.authorization.k8s.io/v1
ClusterRole* clusterroles rbac.authorization.k8s.io/v1
ClusterRoleBinding* clusterrolebindings rbac.authorization.k8s.io/v1
StorageClass* storageclasses storage.k8s.io/v1 sc
PodDisruptionBudget poddisruptionbudgets policy/v1 pdb
HorizontalPodAutoscaler horizontalpodautoscalers autoscaling/v2 hpa
PriorityClass* priorityclasses scheduling.k8s.io/v1 pc
CustomResourceDefinition* customresourcedefinitions apiextensions.k8s.io/v1 crd crds
MutatingWebhookConfiguration* mutatingwebhookconfigurations admissionregistration.k8s.io/v1
ValidatingWebhookConfiguration* validatingwebhookconfigurations admissionregistration.k8s.io/v1
]]

--- @class test.Kind
--- @field kind string 'Deployment'
--- @field plural string 'deployments.apps'
--- @field name string 'deployment.apps', as results name it
--- @field group string 'apps'; '' for those of the core
--- @field wide boolean in no namespace
--- @field own boolean of a CustomResourceDefinition

local Kinds = {}
Kinds.__index = Kinds

function Kinds:add(kind, plural, group, words, wide, own)
  local of_group = group == '' and '' or '.' .. group
  local row = {
    kind = kind,
    plural = plural .. of_group,
    name = kind:lower() .. of_group,
    group = group,
    wide = wide or false,
    own = own or false,
  }
  self.by_kind[kind .. of_group] = row
  words[#words + 1] = plural
  words[#words + 1] = kind:lower()
  for _, word in ipairs(words) do
    self.by_word[word] = self.by_word[word] or row
    self.by_word[word .. of_group] = row
  end
  return row
end

--- The kinds that a CustomResourceDefinition brings.
function Kinds:define(definition)
  local names = definition.spec.names
  local words = data.copy(names.shortNames or {})
  self:add(names.kind, names.plural, definition.spec.group, words, definition.spec.scope == 'Cluster', true)
end

--- What a word such as 'deploy' or 'Deployments.v1.apps' means. Fails as a cluster does that has no such kind.
function Kinds:find(word, verb)
  local lower = word:lower()
  local row = self.by_word[lower] or self.by_word[(lower:gsub('^([^.]+)%.v%d%w*', '%1'))]
  if not row then
    data.refuse('RB3112', ("kubectl %s: the cluster has no such resource type: the server doesn't have a resource type "
      .. '"%s"'):format(verb, word), 'to add a kind to the mock, use test.cluster { kinds = { '
        .. '"Widget.example.com" } }')
  end
  return row
end

--- The kind of a manifest; nil if the cluster has none of its group.
function Kinds:of(manifest)
  local group = manifest.apiVersion:match '^(.-)/' or ''
  return self.by_kind[manifest.kind .. (group == '' and '' or '.' .. group)]
end

--- Returns the kind of a manifest to delete, or nil if the kind is gone. Fails for an unknown kind whose API group
--- exists, unless one of the `manifests` defines it.
--- @param manifest table
--- @param manifests { object: table }[]
--- @return table?
function Kinds:of_deleted(manifest, manifests)
  local kind, group = self:of(manifest), manifest.apiVersion:match '^(.-)/' or ''
  for _, other in ipairs(manifests) do
    local spec = other.object.kind == 'CustomResourceDefinition' and other.object.spec
    if spec and spec.group == group and spec.names.kind == manifest.kind then
      return kind
    end
  end
  for _, known in pairs(kind and {} or self.by_kind) do
    if known.group == group then
      data.refuse('RB3112', ('kubectl delete: the cluster has no kind %s in %s; nothing was deleted'):format(
        manifest.kind, manifest.apiVersion), 'correct apiVersion and kind')
    end
  end
  return kind
end

--- All that Kubernetes has, and `more`: 'Widget.example.com', with * behind the kind if it is in no namespace.
return function(more)
  local kinds = setmetatable({ by_kind = {}, by_word = {} }, Kinds)
  for kind, star, plural, version, words in rows:gmatch '(%w+)(%*?) (%w+) (%S+) ?([^\n]*)\n' do
    local short = {}
    for word in words:gmatch '%S+' do
      short[#short + 1] = word
    end
    kinds:add(kind, plural, version:match '^(.-)/' or '', short, star == '*')
  end
  for _, name in ipairs(more or {}) do
    local kind, star, group = name:match '^(%w+)(%*?)%.(.+)$'
    if not kind then
      error('kinds: "' .. tostring(name) .. '" is not in the form Kind.group, such as Widget.example.com', 0)
    end
    kinds:add(kind, kind:lower():gsub('y$', 'ie') .. 's', group, {}, star == '*', true)
  end
  return kinds
end
