-- The calls of kubectl that change objects.

local helpers = ...
local data, merging, rules = helpers.part 'data', helpers.part 'cluster/merging', helpers.part 'cluster/rules'
local rollouts, differences = helpers.part 'cluster/rollouts', helpers.part 'cluster/comparing'
local quotas = helpers.part 'cluster/quotas'
local selection = helpers.part 'cluster/selection'
local crypto = require 'crypto'

local last_applied = 'kubectl.kubernetes.io/last-applied-configuration'

--- The functions, by the names of their primitives.
--- @param asking test.Asking
return function(asking)
  local world = asking.world
  local M = {}

  -- Where an object goes; nil if its kind is in no namespace.
  local function namespace_of(call, kind, object)
    local own = object.metadata.namespace
    if kind.wide then
      return nil
    elseif own and call.namespace and not call.all_namespaces and own ~= call.namespace then
      data.refuse('RB3106', ('kubectl apply: a manifest specifies a different namespace: the namespace from the '
        .. 'provided object "%s" does not match the namespace "%s". You must pass \'--namespace=%s\' to perform this '
        .. 'operation.'):format(
        own, call.namespace, own), 'use cluster:in_namespace("…"), or set all_namespaces = true to use the namespace '
          .. 'in each manifest')
    end
    return own or call.namespace or 'default'
  end

  local function check_namespace(kind, name, namespace, source)
    local found = kind.wide or world:record(world.kinds.by_kind.Namespace, nil, namespace)
    if not found then
      data.refuse('RB3104', ('kubectl apply: not found in the cluster: error when creating "%s": namespaces "%s" not '
        .. 'found'):format(source, namespace))
    elseif found ~= true and found.gone_at then
      data.refuse('RB3111', ('kubectl apply: the namespace is being deleted: error when creating "%s": %s "%s" is '
        .. 'forbidden: unable to create new content in namespace %s because it is being terminated'):format(
        source, kind.plural, name, namespace))
    end
  end

  local function with_copy(object, manifest)
    object.metadata.annotations = object.metadata.annotations or {}
    object.metadata.annotations[last_applied] = helpers.json.encode(manifest) .. '\n'
    return object
  end

  local function create(call, source, kind, manifest)
    local refusal = quotas.refusal(world, kind, manifest)
    if refusal then
      data.refuse('RB3103', ('kubectl apply: permission denied: error when creating "%s": %s'):format(
        source, refusal))
    elseif call.server_side then
      local record = world:insert(kind, manifest)
      rules.take_over(record, call.field_manager or 'kubectl', manifest)
      rollouts.note_creation(call, record)
    else
      rollouts.note_creation(call, world:insert(kind, with_copy(data.copy(manifest), manifest)))
    end
    return call.server_side and 'serverside-applied' or 'created'
  end

  -- What an object is once the manifest is applied.
  local function merged(call, record, manifest)
    local live, by_name = record.object, not record.kind.own
    local changed
    if call.server_side then
      changed = merging.merge(live, manifest, (record.applied or {})[call.field_manager or 'kubectl'], by_name)
    else
      local copy = data.at(live, 'metadata', 'annotations', last_applied)
      changed = with_copy(merging.merge(live, manifest, copy and helpers.json.decode(copy), by_name), manifest)
    end
    changed = world.completed(record, changed)
    rules.check_change('apply', live, changed)
    return changed
  end

  -- Makes an object be as the manifest says, unless nothing is to be changed.
  local function update(call, record, manifest)
    local manager = call.field_manager or 'kubectl'
    if record.gone_at then
      data.refuse('RB3111', ('kubectl apply: the object "%s" is being deleted, and will disappear'):format(
        manifest.metadata.name), 'wait until it is gone, then runbook resume')
    elseif call.server_side and not call.force_conflicts then
      rules.check_managers(record, manager, manifest)
    end
    local changed = merged(call, record, manifest)
    local is_same = data.equal(changed, record.object)
    if not call.dry_run then
      rollouts.change(world, call, record, changed, true)
      if call.server_side then
        rules.take_over(record, manager, manifest)
      end
    end
    return call.server_side and 'serverside-applied' or is_same and 'unchanged' or 'configured'
  end

  -- Kind and object of a manifest that the cluster would take.
  local function checked(call, source, object)
    local kind = world.kinds:of(object)
    if not kind then
      data.refuse('RB3112', ('kubectl apply: the cluster has no such resource type: resource mapping not found for '
        .. 'name: "%s" namespace: "%s" from "%s": no matches for kind "%s" in version "%s"'):format(
        object.metadata.name, object.metadata.namespace or '', source, object.kind, object.apiVersion),
        'apply the CustomResourceDefinition first, or correct apiVersion and kind; to add a kind to the mock, use '
          .. 'test.cluster { kinds = { "Widget.example.com" } }')
    end
    object.metadata, object.status = object.metadata or {}, nil -- a status is the cluster's to say
    object.metadata.namespace = namespace_of(call, kind, object)
    rules.check_object('apply', object)
    if not call.server_side then
      object.metadata.annotations = object.metadata.annotations or {}
    end
    check_namespace(kind, object.metadata.name, object.metadata.namespace, source)
    return kind, world:record(kind, object.metadata.namespace, object.metadata.name)
  end

  local function apply_one(call, source, object)
    local kind, record = checked(call, source, object)
    local outcome = record and update(call, record, object) or call.dry_run and 'created'
      or create(call, source, kind, object)
    return asking.outcome(call, kind, object.metadata.name, outcome)
  end

  local function apply(call, manifests)
    local outcomes, failure = data.list(), nil
    for _, manifest in ipairs(manifests) do
      local applied, outcome = pcall(apply_one, call, manifest.source, manifest.object)
      if applied then
        outcomes[#outcomes + 1] = outcome
      elseif type(outcome) ~= 'table' then
        error(outcome, 0)
      end
      failure = failure or not applied and outcome or nil
    end
    world:settle()
    if failure and outcomes[1] then
      data.refuse(failure.code, ('%s (%d other object%s applied)'):format(
        failure.message, #outcomes, #outcomes == 1 and ' was' or 's were'), failure.hint, { applied = outcomes })
    elseif failure then
      error(failure, 0)
    end
    return outcomes
  end

  function M.apply(call)
    asking:check_place(call, 'apply')
    return apply(call, asking:manifests(call, 'apply'))
  end

  function M.diff(call)
    asking:check_place(call, 'diff')
    local texts = {}
    for index, manifest in ipairs(asking:manifests(call, 'diff')) do
      local object = manifest.object
      local kind, record = checked(call, manifest.source, object)
      local name = ('%s.%s.%s.%s'):format(
        object.apiVersion:gsub('/', '.'), kind.kind, object.metadata.namespace or '', object.metadata.name)
      local made = record or { kind = kind, object = { metadata = { uid = data.uuid(name) } } }
      local changed = merged(call, made, object)
      changed.metadata.annotations = record and record.object.metadata.annotations
      texts[index] = differences(name, record and record.object, changed)
    end
    local text = table.concat(texts)
    return { changed = text ~= '', text = text }
  end

  local function metadata_of(call)
    return { name = call.name, labels = data.copy(call.labels), annotations = data.copy(call.annotations) }
  end

  function M.create_secret(call)
    asking:check_place(call, 'apply')
    local encoded = {}
    for _, key in ipairs(data.keys(call.data)) do
      if type(call.data[key]) ~= 'string' then
        data.refuse('RB0306', ('data: the value of %s is not a string'):format(key))
      end
      encoded[key] = crypto.base64_encode(call.data[key])
    end
    local record = world:record(world.kinds.by_kind.Secret, call.namespace, call.name)
    local removed = {}
    for _, key in ipairs(data.keys(record and data.at(record, 'applied', 'kubectl', 'data'))) do
      removed[#removed + 1] = not encoded[key] and key or nil
    end
    if removed[1] and not call.replace then
      data.refuse('RB3107', ('create_secret would remove these keys from secret/%s: %s. Nothing was changed'):format(
        call.name, table.concat(removed, ', ')), 'pass them too, or set replace = true')
    end
    local object = { apiVersion = 'v1', kind = 'Secret', type = call.type, data = encoded }
    object.metadata = metadata_of(call)
    local options = { namespace = call.namespace, server_side = true, force_conflicts = call.force_conflicts }
    return apply(options, { { source = 'STDIN', object = object } })[1]
  end

  function M.create_namespace(call)
    local kind = world.kinds.by_kind.Namespace
    asking:check_place(call, 'get', kind)
    local record, outcome = world:record(kind, nil, call.name), 'unchanged'
    if not record then
      local object = { apiVersion = 'v1', kind = 'Namespace', metadata = metadata_of(call) }
      rules.check_object('create', object)
      world:insert(kind, object)
      outcome = 'created'
    elseif record.gone_at then
      data.refuse('RB3111', ('namespace %s has been terminating since %s'):format(
        call.name, record.object.metadata.deletionTimestamp))
    elseif world:change(record, merging.merge(record.object, { metadata = metadata_of(call) })) then
      outcome = 'configured'
    end
    return { kind = 'namespace', name = call.name, outcome = outcome }
  end

  -- Those that the options mean and that are there.
  local function records_to_delete(call)
    if asking.has_manifests(call) then
      asking:check_place(call, 'delete')
      local found, manifests = {}, asking:manifests(call, 'delete')
      for _, manifest in ipairs(manifests) do
        local kind = world.kinds:of_deleted(manifest.object, manifests)
        local namespace = kind and namespace_of(call, kind, manifest.object)
        if kind and selection.selects(call.selector, manifest.object.metadata.labels) then
          found[#found + 1] = world:record(kind, namespace, manifest.object.metadata.name)
        end
      end
      return found
    elseif call.object then
      return { asking:find(call, 'delete') }
    elseif not call.kind or not call.selector then
      data.refuse('RB0308', 'kubectl delete: no objects are specified',
        'set object = "deployment/web"; or set both kind and selector; or set one of the options `file`, `text` or '
          .. '`objects`')
    end
    return asking:all(call, 'delete')
  end

  function M.delete(call)
    local outcomes, records = data.list(), records_to_delete(call)
    for index, record in ipairs(records) do
      outcomes[index] = asking.outcome(call, record.kind, record.object.metadata.name, 'deleted')
      world:delete(record)
    end
    for _, record in ipairs(call.wait and records or {}) do
      if record.gone_at > world.now + data.seconds(call.timeout) then
        data.refuse('RB3109', ('kubectl delete: the wait timed out: timed out waiting for the condition on '
          .. '%s/%s'):format(
          record.kind.plural, record.object.metadata.name))
      end
      world:settle(record.gone_at)
    end
    return outcomes
  end

  -- Labels or annotations as text; false removes one.
  local function marks_of(marks, option)
    local texts = {}
    for _, key in ipairs(data.keys(marks)) do
      local value = marks[key]
      if type(value) ~= 'string' and type(value) ~= 'number' and type(value) ~= 'boolean' then
        data.refuse('RB0306', key .. ': the value must be a string or an integer', 'use false to remove the key')
      end
      texts[key] = value and tostring(value)
    end
    if next(texts) == nil then
      data.refuse('RB0308', option .. ': the table is empty')
    end
    return texts
  end

  local function mark(call, verb, option)
    local outcomes, marks = data.list(), marks_of(call[option], option)
    for index, record in ipairs(asking:chosen(call, verb)) do
      local object = data.copy(record.object)
      local before = object.metadata[option] or {}
      local after = data.copy(before)
      for key, value in pairs(marks) do
        if value and before[key] and before[key] ~= value and not call.overwrite then
          data.refuse('RB3107', ("kubectl %s: the key already has a different value: '%s' already has a value (%s), "
            .. 'and --overwrite is false'):format(verb, key, before[key]), 'set overwrite = true to replace the value')
        end
        after[key] = value or nil
      end
      object.metadata[option] = next(after) ~= nil and after or nil
      local is_changed = world:change(record, object)
      local is_less = not call.overwrite and #data.keys(after) < #data.keys(before)
      outcomes[index] = asking.outcome(call, record.kind, object.metadata.name, verb == 'annotate' and 'annotated'
        or not is_changed and 'not labeled' or is_less and 'unlabeled' or 'labeled')
    end
    return outcomes
  end

  function M.label(call)
    return mark(call, 'label', 'labels')
  end

  function M.annotate(call)
    return mark(call, 'annotate', 'annotations')
  end

  function M.scale(call)
    local record = asking:one(call, 'scale')
    if not data.at(record.object, 'spec', 'replicas') then
      data.refuse('RB3104', 'kubectl scale: not found in the cluster: the server could not find the requested resource')
    end
    rollouts.change(world, call, record, merging.merge(record.object, { spec = { replicas = call.replicas } }), false)
    world:settle()
    return asking.outcome(call, record.kind, record.object.metadata.name, 'scaled')
  end

  function M.patch(call)
    local patch, kind = call.patch, call.type or 'strategic'
    if type(patch) == 'string' then
      patch = helpers.json.decode(patch)
    end
    if data.is_list(patch) ~= (kind == 'json') then
      data.refuse('RB0306', 'patch: must be a list of operations for a JSON patch, and a table of fields otherwise',
        'type = "json" takes { { op = "add", path = "/metadata/labels/a", value = "b" } }')
    end
    local record = asking:one(call, 'patch')
    if kind == 'strategic' and record.kind.own then
      data.refuse('RB1404', 'kubectl patch: error: application/strategic-merge-patch+json is not supported by '
        .. record.kind.plural, 'type = "merge"')
    end
    local changed = kind == 'json' and merging.patch(record.object, patch)
      or merging.merge(record.object, patch, nil, kind == 'strategic')
    local before = record.object
    rules.check_object('patch', changed)
    rules.check_change('patch', before, world.completed(record, changed))
    local is_release = helpers.json.encode(patch):find('template', 1, true) ~= nil
    local is_changed = rollouts.change(world, call, record, changed, is_release)
    rules.note_manager(record, 'kubectl-patch', before)
    world:settle()
    local outcome = asking.outcome(call, record.kind, record.object.metadata.name, 'patched')
    outcome.changed = is_changed
    return outcome
  end

  function M.rollout_restart(call)
    return rollouts.restart(asking, call)
  end

  function M.rollout_undo(call)
    return rollouts.undo(asking, call)
  end

  return M
end
