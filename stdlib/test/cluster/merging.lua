-- How a cluster changes an object: what is applied, merged, or patched step by step.

local helpers = ...
local data = helpers.part 'data'

local M = {}

-- By what the items of a list are told apart where the cluster merges them one by one.
local names = {
  containers = { 'name' },
  initContainers = { 'name' },
  env = { 'name' },
  volumes = { 'name' },
  volumeMounts = { 'mountPath' },
  ports = { 'containerPort', 'port' },
  imagePullSecrets = { 'name' },
  conditions = { 'type' },
}

local function name_in(item, fields)
  for _, field in ipairs(fields) do
    if item[field] ~= nil then
      return item[field]
    end
  end
end

local function position(list, name, fields)
  for index, item in ipairs(list or {}) do
    if name_in(item, fields) == name then
      return index
    end
  end
end

local merged

local function merged_list(live, patch, last, fields)
  local result = data.copy(live)
  for _, item in ipairs(last or {}) do
    local name = name_in(item, fields)
    if not position(patch, name, fields) then
      table.remove(result, position(result, name, fields) or #result + 1)
    end
  end
  for _, item in ipairs(patch) do
    local name = name_in(item, fields)
    local at = position(result, name, fields)
    if item['$patch'] == 'delete' then
      table.remove(result, at or #result + 1)
    else
      result[at or #result + 1] = merged(result[at], item, (last or {})[position(last, name, fields)], true)
    end
  end
  return result
end

merged = function(live, patch, last, by_name, field)
  if type(patch) ~= 'table' then
    return patch
  end
  if data.is_list(patch) then
    local fields = by_name and names[field]
    return fields and data.is_list(live) and merged_list(live, patch, last, fields) or data.copy(patch)
  end
  local result = type(live) == 'table' and not data.is_list(live) and data.copy(live) or {}
  for _, key in ipairs(data.keys(last)) do
    if patch[key] == nil then
      result[key] = nil
    end
  end
  for key, value in pairs(patch) do
    if data.is_null(value) then
      result[key] = nil
    else
      result[key] = merged(result[key], value, data.at(last, key), by_name, key)
    end
  end
  return result
end

--- `live` with the fields of `patch`, where null removes one. What `last` had, and `patch` has not, goes too. With
--- `by_name` items of containers, volumes and other lists are merged by their names; else a list replaces a list.
function M.merge(live, patch, last, by_name)
  return merged(live, patch, type(last) == 'table' and last or nil, by_name)
end

local function refuse_operation()
  data.refuse('RB3106', 'kubectl patch: the cluster rejected a field: The request is invalid: the server rejected our '
    .. 'request due to an error in our request')
end

-- The table that holds the last part of a pointer, and its key there.
local function place(object, pointer)
  local holder, key = nil, nil
  for part in pointer:gmatch '/([^/]*)' do
    holder = key == nil and object or holder[key]
    if type(holder) ~= 'table' then
      refuse_operation()
    end
    part = part:gsub('~1', '/'):gsub('~0', '~')
    key = data.is_list(holder) and (part == '-' and #holder + 1 or tonumber(part) and tonumber(part) + 1) or part
  end
  return holder or refuse_operation(), key
end

local operations = {}

function operations.add(object, operation)
  local holder, key = place(object, operation.path)
  if type(key) == 'number' then
    table.insert(holder, key, data.copy(operation.value))
  else
    holder[key] = data.copy(operation.value)
  end
end

function operations.remove(object, operation)
  local holder, key = place(object, operation.path)
  if holder[key] == nil then
    refuse_operation()
  elseif type(key) == 'number' then
    table.remove(holder, key)
  else
    holder[key] = nil
  end
end

function operations.replace(object, operation)
  local holder, key = place(object, operation.path)
  if holder[key] == nil then
    refuse_operation()
  end
  holder[key] = data.copy(operation.value)
end

function operations.test(object, operation)
  local holder, key = place(object, operation.path)
  if holder[key] == nil or not data.equal({ holder[key] }, { operation.value }) then
    refuse_operation()
  end
end

function operations.copy(object, operation)
  local holder, key = place(object, operation.from)
  operations.add(object, { path = operation.path, value = holder[key] })
end

function operations.move(object, operation)
  local holder, key = place(object, operation.from)
  local value = holder[key]
  operations.remove(object, { path = operation.from })
  operations.add(object, { path = operation.path, value = value })
end

--- The object after a JSON patch (RFC 6902): all of it or nothing.
function M.patch(live, patch)
  local result = data.copy(live)
  for _, operation in ipairs(patch) do
    (operations[operation.op] or refuse_operation)(result, operation)
  end
  return result
end

return M
