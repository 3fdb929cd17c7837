-- For the tests of these recipes alone: a Kubernetes cluster with helm and Teranode's operator, whose miners share a
-- chain.

local cluster = require 'cluster'
local fs = require 'fs'
local json = require 'json'
local mock_operator = require 'operator_for_tests'
local services = require 'services'
local test = require 'test'

local M = {
  --- Services that make blocks, and no others: tests are faster so.
  FEW = { 'blockchain', 'blockassembly', 'propagation', 'blockvalidation', 'rpc' },
  --- The image in the operator's chart that gcr.io has deleted.
  DELETED_PROXY = 'gcr.io/kubebuilder/kube-rbac-proxy:v0.15.0',
}

local CRD = {
  apiVersion = 'apiextensions.k8s.io/v1', kind = 'CustomResourceDefinition',
  metadata = { name = 'clusters.teranode.bsvblockchain.org' },
  spec = {
    group = 'teranode.bsvblockchain.org', scope = 'Namespaced', names = { kind = 'Cluster', plural = 'clusters' },
    versions = { { name = 'v1alpha1', served = true, storage = true } },
  },
}

--- Mocks the program in the pods. All miners have the same chain, except those in `alone`. Those in `down` do not
--- respond to JSON-RPC. `health` replaces the response of every health page, and `rpc_error` that of every call.
--- @param world { states: table<string, string>, blocks: integer, alone?: table, down?: table, health?: table }
--- @param environment fun(call: table): table the variables of the pod in which a command runs
local function program(world, environment)
  local methods = {
    getblockhash = function(name, params)
      return ('%064x'):format(params[1] + (world.alone and world.alone[name] and 99 or 0))
    end,
    getmininginfo = function()
      return { blocks = world.blocks }
    end,
    getbestblockhash = function()
      return ('%064x'):format(0) -- Teranode caches this response
    end,
    generate = function(_, params)
      world.blocks = world.blocks + params[1]
    end,
    getpeerinfo = function()
      return { { currentheight = world.goal } }
    end,
    getminingcandidate = function()
      return { id = 'ab', height = world.blocks + 1 }
    end,
  }
  return function(call)
    local name, command = call.namespace, call.argv[1]
    if call.object:find '^pod/' then
      local value = environment(call)[assert(call.argv[3]:match '%${([%w_]+)')]
      return value == '' and 'empty\n' or 'set\n'
    elseif command == 'teranode-cli' then
      if call.argv[2] == 'getfsmstate' then
        return 'Current state: ' .. (world.states[name] or 'IDLE') .. '\n'
      end
      assert(call.argv[2] == 'setfsmstate', 'the mock does not implement teranode-cli ' .. call.argv[2])
      local target = call.argv[4]
      if not world.targets[target] then
        return { code = 1, stderr = 'Accepted FSM States: RUNNING\n' }
      end
      world.states[name] = world.targets[target]
      return 'FSM state set to: ' .. world.states[name] .. '\n'
    elseif command == 'wget' and world.health then
      return world.health
    elseif command == 'wget' then
      local its = call.object:match '/(.*)'
      local is_idle = (world.states[name] or 'IDLE') == 'IDLE' and its ~= 'blockchain'
      local sick = is_idle and 'it waits for the state machine' or (world.sick or {})[name .. '/' .. its]
      return json.encode(sick and {
        status = '503', services = { { dependencies = { { resource = 'Kafka', status = '503', error = sick } } } },
      } or { status = '200' })
    elseif world.down and world.down[name] then
      return { code = 4, stderr = 'Connection refused' }
    end
    assert(command == 'sh', 'the mock does not implement ' .. command)
    local asked = json.decode(call.argv[#call.argv])
    if not call.argv[#call.argv]:find '"params":%s*%[' then
      return json.encode { error = { code = -32700, message = 'Failed to parse request' } }
    elseif world.rpc_error then
      return json.encode { error = world.rpc_error }
    end
    assert(methods[asked.method], 'the mock does not implement ' .. asked.method)
    local response = json.decode '{"id": "runbook", "error": null}'
    response.result = methods[asked.method](name, asked.params)
    return json.encode(response)
  end
end

--- What a cluster has in which miners run already, each with a few services.
--- @param names string[]
--- @param network table<string, string> of those that are not on regtest
--- @param edit? fun(object: table) changes each Cluster
local function running(names, network, edit)
  local objects = { CRD }
  for _, name in ipairs(names) do
    objects[#objects + 1] = {
      apiVersion = 'v1', kind = 'Namespace', metadata = { name = name, labels = cluster.LABELS },
    }
    local object = cluster.manifest(name, {
      image = 'teranode:v1', storage_class = 'nfs', storage = '10Gi', secrets = { 'teranode' },
    })
    object.spec.enabled = true
    if edit then
      edit(object)
    end
    objects[#objects + 1] = cluster.config(name, { network = network[name] or 'regtest' })
    for _, its in ipairs(services.choose(M.FEW, 'regtest')) do
      object.spec[its.kubernetes.spec].enabled = true
      objects[#objects + 1] = mock_operator.deployment(object, its)
    end
    objects[#objects + 1] = object
  end
  return objects
end

--- Plays a cluster. `calls` are its answers; `world` can be changed between runs, `objects()` is what there is, and
--- `releases` those of helm; `change(name, spec)` is what a person does to a miner by hand.
--- @param options? table { miners = names of those that run, broken = images that cannot be pulled, world = table,
---   proxy = the proxy image in the operator's chart, edit = a function that changes the Clusters of `miners` }
--- @return { calls: table, world: table, objects: fun(): table, releases: table, change: function }
function M.cluster(options)
  options = options or {}
  local world = options.world or {}
  world.states, world.blocks = world.states or {}, world.blocks or 0
  world.targets = world.targets or { running = 'RUNNING' }
  local objects = options.miners and running(options.miners, options.network or {}, options.edit) or {}
  objects[#objects + 1] = {
    apiVersion = 'storage.k8s.io/v1', kind = 'StorageClass', provisioner = 'nfs',
    metadata = { name = 'nfs', annotations = { ['storageclass.kubernetes.io/is-default-class'] = 'true' } },
  }
  for _, name in ipairs(options.miners or {}) do
    world.states[name] = 'RUNNING'
  end
  local operator
  local played = test.cluster {
    broken = options.broken, objects = objects, kinds = mock_operator.KINDS,
    exec = program(world, function(call)
      return operator.environment(call)
    end),
  }
  operator = mock_operator.attach(played)
  for _, name in ipairs(options.miners or {}) do
    operator.reconcile { namespace = name }
  end

  local releases = {}
  local helm = {
    ['helm.connect'] = function(call)
      return { context = call.context or 'test', server = 'https://cluster.test:6443', namespace = call.namespace }
    end,
    ['helm.status'] = function(call)
      return releases[call.namespace .. '/' .. call.release]
    end,
    ['helm.run'] = function(call)
      assert(call.argv[1] == 'pull', 'the mock does not implement helm ' .. call.argv[1])
      local path = ('%s/%s/teranode-operator/templates/deployment.yaml'):format(call.folder, call.argv[#call.argv])
      fs.write(path, 'image: ' .. (options.proxy or M.DELETED_PROXY), { parents = true })
      return {}
    end,
    ['helm.upgrade'] = function(call)
      local key = call.namespace .. '/' .. call.release
      local is_operator = call.release == 'teranode-operator'
      if is_operator then
        operator.apply(call, { CRD })
      end
      releases[key] = {
        release = call.release, namespace = call.namespace, status = 'deployed', values = call.values,
        revision = (releases[key] or { revision = 0 }).revision + 1,
        chart = is_operator and 'teranode-operator-' .. call.version or 'teranode-dependencies-1.0.0',
      }
      return releases[key]
    end,
    state = function()
      return { releases = releases, blocks = world.blocks, states = world.states }
    end,
  }
  return {
    calls = { played, helm, process = test.real }, world = world, objects = played.state, releases = releases,
    change = function(name, spec)
      local object = 'cluster.teranode.bsvblockchain.org/' .. name
      played['kubectl.patch'] {
        object = object, namespace = name, context = 'test', type = 'merge', patch = { spec = spec },
      }
    end,
  }
end

return M
