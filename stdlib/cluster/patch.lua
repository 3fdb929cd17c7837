-- Merges the `patch` setting of a cluster into a job definition.
local data = require 'data'

local M = {}

local function is_object(value)
  return type(value) == 'table' and not data.is_array(value)
end

-- The fields that identify a list item, by precedence. The `name` of a mount is that of its volume, and is not unique.
local KEYS = { 'mountPath', 'DestPath', 'name', 'Name', 'target' }

local function key_of(item)
  if not is_object(item) then return nil end
  for _, key in ipairs(KEYS) do
    if item[key] ~= nil then return key end
  end
  return nil
end

local function is_keyed_list(value)
  if not data.is_array(value) or #value == 0 then return false end
  for _, item in ipairs(value) do
    if not key_of(item) then return false end
  end
  return true
end

local function merge_lists(base, patch)
  local merged = { unpack(base) }
  for _, item in ipairs(patch) do
    local key, position = key_of(item), #merged + 1
    for index, old in ipairs(base) do
      if old[key] == item[key] then position = index end
    end
    -- The fields of a Docker mount depend on its type, so none is kept.
    merged[position] = M.merge(key ~= 'target' and merged[position] or nil, item)
  end
  return merged
end

local function merge_objects(base, patch)
  local merged = {}
  if is_object(base) then
    for key, value in pairs(base) do merged[key] = value end
  end
  for key, value in pairs(patch) do
    if data.is_null(value) then
      merged[key] = nil
    else
      merged[key] = M.merge(merged[key], value)
    end
  end
  return merged
end

--- Returns `base` with `patch` applied, and changes neither. Objects merge recursively, and null deletes a key. Two
--- lists whose items all have one of KEYS merge by it, with new items last. Any other value replaces the old one.
--- @param base any
--- @param patch any nil changes nothing
--- @return any
function M.merge(base, patch)
  if data.is_null(patch) then return base end
  if is_object(patch) then return merge_objects(base, patch) end
  if is_keyed_list(base) and is_keyed_list(patch) then return merge_lists(base, patch) end
  return patch
end

return M
