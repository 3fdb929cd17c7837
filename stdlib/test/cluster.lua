-- A cluster for tests of recipes: it answers what kubectl would, and its time is the run's clock.

local helpers = ...
local data, redaction = helpers.part 'data', helpers.part 'cluster/redaction'
local new_world, new_kinds = helpers.part 'cluster/world', helpers.part 'cluster/kinds'
local asking_of, pods = helpers.part 'cluster/asking', helpers.part 'cluster/pods'

local function add_given(world, options)
  world.is_given = true
  local namespace = world.kinds.by_kind.Namespace
  local function need(name)
    if name and not world:record(namespace, nil, name) then
      world:insert(namespace, { apiVersion = 'v1', kind = 'Namespace', metadata = { name = name } })
    end
  end
  for _, object in ipairs(options.objects or {}) do
    local kind = world.kinds:of(object)
    if not kind then
      error(('test.cluster: unknown kind %s in %s; add it with kinds = { "%s.GROUP" }'):format(
        tostring(object.kind), tostring(object.apiVersion), tostring(object.kind)), 0)
    end
    local given = data.copy(object)
    given.metadata.namespace = not kind.wide and (given.metadata.namespace or 'default') or nil
    if not world:record(kind, given.metadata.namespace, given.metadata.name) then
      need(given.metadata.namespace)
      world:insert(kind, given)
    end
  end
  if not world:record(world.kinds.by_kind.Node, nil, 'node-1') then
    local status = { conditions = { { type = 'Ready', status = 'True', reason = 'KubeletReady' } } }
    world:insert(world.kinds.by_kind.Node,
      { apiVersion = 'v1', kind = 'Node', metadata = { name = 'node-1' }, status = status })
  end
  for _, name in ipairs { 'default', 'kube-system', unpack(options.namespaces or {}) } do
    need(name)
  end
  world:settle()
  world.is_given = false
end

-- The calls that only look.
local function reads(asking, options)
  local world = asking.world
  local M = {}

  local function pointers(call)
    if call.keep ~= nil and (type(call.keep) ~= 'table' or data.is_list(call.keep)) then
      data.refuse('RB0306', 'keep: must be a table that maps secret names to JSON pointers', 'keep = { password = '
        .. '"/data/password" }')
    end
    return call.keep
  end

  function M.get(call)
    local keep, record = pointers(call), asking:find(call, 'get')
    if not record and keep then
      data.refuse('RB3104',
        ('kubectl get: %s does not exist, so the keep option has no value to store'):format(call.object))
    end
    return record and redaction.shown(world:shown(record), keep)
  end

  function M.list(call)
    local keep, objects = pointers(call), data.list()
    for index, record in ipairs(asking:all(call, 'get')) do
      objects[index] = world:shown(record)
    end
    return redaction.shown(objects, keep)
  end

  function M.events(call)
    asking:check_place(call, 'events')
    local wanted = call.object and asking:find(call, 'events')
    local rows = data.list()
    for _, key in ipairs(data.keys(world.records)) do
      local record = world.records[key]
      local is_here = call.all_namespaces or record.object.metadata.namespace == call.namespace
      if is_here and (not call.object or record == wanted) then
        for _, row in ipairs(pods.events(world, record)) do
          rows[#rows + 1] = (not call.warnings or row.type == 'Warning') and row or nil
        end
      end
    end
    table.sort(rows, function(one, other)
      return one.time .. one.object < other.time .. other.object
    end)
    return rows
  end

  function M.can_i(call)
    asking:check_place(call, 'auth can-i', world.kinds.by_word[call.kind:match '^[^/]+'])
    for _, denied in ipairs(options.denied or {}) do
      if denied == call.verb .. ' ' .. call.kind then
        return false
      end
    end
    return true
  end

  function M.whoami(call)
    asking:check_place(call, 'auth whoami', { wide = true })
    return { name = options.user or 'admin', groups = data.list { 'system:masters', 'system:authenticated' } }
  end

  function M.version(call)
    asking:check_place(call, 'version', { wide = true })
    local server = options.version or '1.32'
    server = server:match '^%d+%.%d+$' and server .. '.0' or server
    return { client = server, server = server }
  end

  function M.contexts()
    return data.list(options.contexts or { 'test' })
  end

  function M.current_context()
    return (options.contexts or { 'test' })[1]
  end

  function M.connect(call)
    local context = call.context or M.current_context()
    asking:check_context(context, 'config')
    local server = options.server or 'https://cluster.test:6443'
    return { context = context, server = server, namespace = call.namespace or 'default' }
  end

  return M
end

-- What differs from run to run, or follows from the rest, is no part of what a cluster holds.
local fleeting = { 'uid', 'resourceVersion', 'creationTimestamp', 'generation', 'deletionTimestamp', 'ownerReferences' }
local notes = {
  'kubectl.kubernetes.io/last-applied-configuration',
  'kubectl.kubernetes.io/restartedAt',
  'deployment.kubernetes.io/revision',
}

local function without_notes(metadata)
  for _, note in ipairs(metadata and metadata.annotations and notes or {}) do
    metadata.annotations[note] = nil
  end
  if metadata and metadata.annotations and next(metadata.annotations) == nil then
    metadata.annotations = nil
  end
end

local function held(record)
  local object = data.copy(record.object)
  for _, field in ipairs(fleeting) do
    object.metadata[field] = nil
  end
  without_notes(object.metadata)
  without_notes(data.at(object, 'spec', 'template', 'metadata'))
  if record.kind.kind == 'Job' then -- whose selector has its uid
    object.spec.selector, object.spec.template.metadata = nil, nil
  end
  object.restarts, object.files = record.restarts, record.files
  return object
end

--- A cluster: a stand-in for the module kubectl. Objects that workloads keep, such as their pods, come and go by
--- themselves: `starts` after an apply they are ready. A wait takes no time of the run.
--- `state()` has all objects but those pods, by 'web/deployment.apps/web' or 'namespace/web', without what a cluster
--- numbers or dates. `restarts` of one counts kubectl.rollout_restart, `commands` those of kubectl.exec that may run
--- only once, and the Jobs of kubectl.run_job.
--- ```lua
--- local cluster = test.cluster { objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'a' } } } }
--- ```
--- @param options? test.ClusterOptions
--- @return table
return function(options)
  options = options or {}
  local world = new_world {
    kinds = new_kinds(options.kinds),
    starts = data.seconds(options.starts or '3s'),
    broken = options.broken or {},
    crashing = options.crashing or {},
    status = options.status or {},
  }
  add_given(world, options)
  local asking = setmetatable({ world = world, contexts = options.contexts, urls = options.urls }, asking_of)
  local functions = reads(asking, options)
  for _, part in ipairs { 'cluster/changes', 'cluster/running' } do
    for name, answer in pairs(helpers.part(part)(asking, options)) do
      functions[name] = answer
    end
  end
  functions.run_job = helpers.part 'cluster/jobs'(asking, options, functions)
  local stand_in = data.stand_in('kubectl', functions, function(call)
    world:settle(call.at)
  end)
  stand_in['service.stop'], stand_in['kubectl.stop'] = stand_in['kubectl.stop'], nil -- which ends a port_forward

  --- All that the cluster holds.
  function stand_in.state()
    local objects = {}
    for _, key in ipairs(data.keys(world.records)) do
      local record = world.records[key]
      if not record.owner then
        objects[key] = held(record)
      end
    end
    objects.commands = next(world.commands) ~= nil and data.copy(world.commands) or nil
    return objects
  end

  return stand_in
end
