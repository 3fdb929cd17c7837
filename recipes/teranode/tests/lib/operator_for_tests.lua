-- For tests only: a mock of Teranode's operator v0.2.4, including its defects.

local cluster = require 'cluster'
local definitions = require 'definitions'

local M = {}

--- The kinds of the services whose resource keeps its variables if the Cluster's list is empty.
local MERGED = { asset = 'Asset', propagation = 'Propagation', rpc = 'RPC', subtreevalidation = 'SubtreeValidator' }

M.KINDS = {}
for _, kind in pairs(MERGED) do
  table.insert(M.KINDS, kind .. '.teranode.bsvblockchain.org')
end

--- Returns the deployment of a service.
--- @param object table a Cluster
--- @param service teranode.Service
--- @return table
function M.deployment(object, service)
  local overrides = object.spec[service.kubernetes.spec].spec.deploymentOverrides
  local name = service.kubernetes.deployment
  return {
    apiVersion = 'apps/v1', kind = 'Deployment',
    metadata = { name = name, namespace = object.metadata.namespace, labels = { app = name } },
    spec = {
      replicas = overrides.replicas, strategy = overrides.strategy, selector = { matchLabels = { app = name } },
      template = {
        metadata = { labels = { app = name } },
        spec = { containers = { { name = name, image = object.spec.image, env = overrides.env } } },
      },
    },
  }
end

local function container_of(deployment)
  return deployment.spec.template.spec.containers[1]
end

--- @class teranode.MockOperator
--- @field apply fun(call: table, objects: table[])
--- @field reconcile fun(call: table) updates the deployments in the call's namespace
--- @field environment fun(call: table): table the ConfigMap's data when the call's propagation pod started

--- Makes a mock cluster react to changes of Teranode's resources.
--- @param played table the result of test.cluster
--- @return teranode.MockOperator
function M.attach(played)
  local original, started_with = {}, {}
  for _, verb in ipairs { 'get', 'list', 'apply', 'patch', 'delete', 'annotate' } do
    original[verb] = played['kubectl.' .. verb]
  end

  local function kubectl(call, verb, options)
    options.context, options.at, options.namespace = call.context or 'test', call.at, call.namespace
    local result = original[verb](options)
    assert(not (result and result.error), result and result.error and result.error.message)
    return result
  end

  local function apply(call, objects)
    kubectl(call, 'apply', { objects = objects, all_namespaces = true })
  end

  --- Writes the resource of a service in MERGED, and returns its variables.
  local function write_resource(call, kind, variables)
    local name = ('%s-%s'):format(call.namespace, kind:lower())
    local existing = kubectl(call, 'get', { object = kind .. '/' .. name })
    if not (variables or {})[1] then
      variables = existing and existing.spec.deploymentOverrides.env
    end
    apply(call, { {
      apiVersion = 'teranode.bsvblockchain.org/v1alpha1', kind = kind,
      metadata = { name = name, namespace = call.namespace }, spec = { deploymentOverrides = { env = variables } },
    } })
    return variables
  end

  local function render(call, object, service)
    local deployment = M.deployment(object, service)
    local container = container_of(deployment)
    if MERGED[service.name] then
      container.env = write_resource(call, MERGED[service.name], container.env)
    end
    if service.name == 'rpc' and not (call.object or ''):find '^rpc%.' then
      local existing = kubectl(call, 'get', { object = 'deployment/rpc' })
      container.image = container_of(existing or deployment).image
    elseif service.name == 'propagation' then -- its Deployment never loses a variable
      local existing = kubectl(call, 'get', { object = 'deployment/propagation' })
      container.env = container.env or container_of(existing or deployment).env
    end
    return deployment
  end

  local function reconcile(call)
    local object, wanted = kubectl(call, 'get', { object = cluster.KIND .. '/' .. call.namespace }), {}
    for _, service in ipairs(definitions.merge(definitions.OPTIONAL)) do
      if not object or not object.spec.enabled then
        kubectl(call, 'delete', { object = 'deployment/' .. service.kubernetes.deployment })
      elseif object.spec[service.kubernetes.spec].enabled then
        table.insert(wanted, render(call, object, service))
      end
    end
    if wanted[1] then
      apply(call, wanted)
    end
  end

  local function record_pods(call)
    for _, pod in ipairs(kubectl(call, 'list', { kind = 'pods', selector = 'app=propagation' })) do
      local key = ('%s/pod/%s'):format(call.namespace, pod.metadata.name)
      started_with[key] = started_with[key] or kubectl(call, 'get', { object = 'configmap/teranode-config' }).data
    end
  end

  local function environment(call)
    record_pods(call)
    return started_with[call.namespace .. '/' .. call.object]
  end

  for _, verb in ipairs { 'apply', 'patch', 'delete', 'annotate' } do
    played['kubectl.' .. verb] = function(call)
      record_pods(call)
      local result = original[verb](call)
      if (call.object or ''):find '^%l+%.teranode%.' or call.object == 'deployment/propagation' then
        reconcile(call)
      end
      return result
    end
  end
  return { apply = apply, reconcile = reconcile, environment = environment }
end

return M
