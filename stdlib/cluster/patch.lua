-- Merges the `patch` setting of a cluster into a job definition.
local data = require 'data'

local M = {}

local function is_object(value)
  return type(value) == 'table' and not data.is_array(value)
end

-- Kubernetes names list items with `name`, and Nomad with `Name`.
local function name_of(item)
  if not is_object(item) then return nil end
  return item.name or item.Name
end

local function is_named_list(value)
  if not data.is_array(value) or #value == 0 then return false end
  for _, item in ipairs(value) do
    if name_of(item) == nil then return false end
  end
  return true
end

local function merge_lists(base, patch)
  local merged, positions = {}, {}
  for position, item in ipairs(base) do
    merged[position] = item
    positions[name_of(item)] = position
  end
  for _, item in ipairs(patch) do
    local position = positions[name_of(item)] or #merged + 1
    merged[position] = M.merge(merged[position], item)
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
--- lists whose items all have a name merge by name, with new items last. Any other value replaces the old one.
--- @param base any
--- @param patch any nil changes nothing
--- @return any
function M.merge(base, patch)
  if data.is_null(patch) then return base end
  if is_object(patch) then return merge_objects(base, patch) end
  if is_named_list(base) and is_named_list(patch) then return merge_lists(base, patch) end
  return patch
end

return M
