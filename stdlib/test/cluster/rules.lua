-- What a cluster refuses: names it does not take, fields that cannot change, fields that somebody else manages.

local helpers = ...
local data = helpers.part 'data'

local M = {}

local function refuse_field(verb, object, field, why)
  data.refuse('RB3106', ('kubectl %s: the cluster rejected a field: The %s "%s" is invalid: %s: %s'):format(
    verb, object.kind, object.metadata.name, field, why))
end

local selecting = { Deployment = true, StatefulSet = true, DaemonSet = true, ReplicaSet = true }

--- Fails where no cluster would take the object.
function M.check_object(verb, object)
  local name = object.metadata.name
  if not name then
    data.refuse('RB3106', ('kubectl %s: the manifest is invalid: resource name may not be empty'):format(verb))
  end
  local is_of_rbac = (object.apiVersion or ''):find('rbac', 1, true)
  if not is_of_rbac and not (name:match '^[a-z0-9][-a-z0-9.]*$' and name:match '[a-z0-9]$') then
    refuse_field(verb, object, 'metadata.name', ('Invalid value: "%s": a lowercase RFC 1123 subdomain must consist of '
      .. 'lower case alphanumeric characters, \'-\' or \'.\', and must start and end with an alphanumeric '
      .. 'character'):format(name))
  end
  if not selecting[object.kind] or object.apiVersion ~= 'apps/v1' then
    return
  end
  local wanted = data.at(object, 'spec', 'selector', 'matchLabels')
  if not wanted and not data.at(object, 'spec', 'selector', 'matchExpressions') then
    refuse_field(verb, object, 'spec.selector', 'Required value')
  end
  local labels = data.at(object, 'spec', 'template', 'metadata', 'labels') or {}
  for _, key in ipairs(data.keys(wanted)) do
    if labels[key] ~= wanted[key] then
      refuse_field(verb, object, 'spec.template.metadata.labels', ('Invalid value: %s: `selector` does not match '
        .. 'template `labels`'):format(helpers.json.encode(labels)))
    end
  end
  if object.spec.replicas ~= nil and type(object.spec.replicas) ~= 'number' then
    refuse_field(verb, object, 'spec.replicas', 'must be a number')
  end
end

local fixed = {
  Deployment = { { 'spec', 'selector' } },
  DaemonSet = { { 'spec', 'selector' } },
  StatefulSet = { { 'spec', 'selector' }, { 'spec', 'serviceName' }, { 'spec', 'volumeClaimTemplates' } },
  Job = { { 'spec', 'template' }, { 'spec', 'selector' }, { 'spec', 'completions' } },
  Secret = { { 'type' } },
  RoleBinding = { { 'roleRef' } },
  ClusterRoleBinding = { { 'roleRef' } },
}

--- Fails where `changed` differs from the object in a field that is for ever.
function M.check_change(verb, object, changed)
  for _, path in ipairs(fixed[object.kind] or {}) do
    if not data.equal({ data.at(object, unpack(path)) }, { data.at(changed, unpack(path)) }) then
      local name = object.metadata.name
      data.refuse('RB3106', ('kubectl %s: %s of the %s %s is immutable'):format(
        verb, table.concat(path, '.'), object.kind, name),
        ('delete the object first: call cluster:delete "%s/%s" in an earlier step'):format(object.kind, name))
    end
  end
  if object.immutable == true and not data.equal({ object.data }, { changed.data }) then
    refuse_field(verb, object, 'data', 'Forbidden: field is immutable when `immutable` is set')
  end
end

-- Every field of a manifest that has a value, by its path.
local function add_leaves(found, path, value)
  if type(value) ~= 'table' or data.is_list(value) then
    found[path] = value
    return found
  end
  for _, key in ipairs(data.keys(value)) do
    add_leaves(found, path .. '.' .. key, value[key])
  end
  return found
end

local function leaves_of(object)
  local managed = data.copy(object)
  managed.apiVersion, managed.kind, managed.metadata.name, managed.metadata.namespace = nil, nil, nil, nil
  return add_leaves({}, '', managed)
end

--- Notes who has written the fields in which an object differs from what it was.
function M.note_manager(record, manager, before)
  local now, old = leaves_of(record.object), leaves_of(before)
  record.managers = record.managers or {}
  for _, path in ipairs(data.keys(now)) do
    if not data.equal({ now[path] }, { old[path] }) then
      record.managers[path] = manager
    end
  end
end

--- Fails where the manifest has another value than the object in a field that another than `manager` has written.
function M.check_managers(record, manager, manifest)
  local wanted, live, conflicts, who = leaves_of(manifest), leaves_of(record.object), {}, nil
  for _, path in ipairs(data.keys(wanted)) do
    local other = (record.managers or {})[path]
    if other and other ~= manager and not data.equal({ live[path] }, { wanted[path] }) then
      conflicts[#conflicts + 1], who = path, who or other
    end
  end
  if conflicts[1] then
    local s = #conflicts == 1 and '' or 's'
    data.refuse('RB3107', ('kubectl apply: another field manager owns the field: Apply failed with %d conflict%s: '
      .. 'conflict%s with "%s": %s'):format(#conflicts, s, s, who, table.concat(conflicts, '; ')),
      'to find the owner, run: kubectl get … --show-managed-fields; to take ownership, set force_conflicts = true')
  end
end

--- Notes that `manager` has applied this manifest, and writes its fields from now on.
function M.take_over(record, manager, manifest)
  record.applied = record.applied or {}
  record.applied[manager] = manifest
  record.managers = record.managers or {}
  for _, path in ipairs(data.keys(leaves_of(manifest))) do
    record.managers[path] = manager
  end
end

return M
