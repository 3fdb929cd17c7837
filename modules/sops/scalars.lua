-- Keeps the type of timestamps and large integers, which Lua holds as strings, from sops.decrypt to sops.encrypt.
local scalars, handles = ...
local crypto = require 'crypto'

--- By file, the decrypted values of this session, reduced to such strings.
--- @type table<string, table?>
local remembered = {}

--- @param stored any a value of an encrypted file
--- @return string? type nil unless the value is encrypted
local function encrypted_type(stored)
  return type(stored) == 'string' and stored:match '^ENC%[.*,type:(%l+)%]$' or nil
end

--- An encrypted comment is an item of the stored list, but not of the decrypted one.
--- @param stored table
--- @return table
local function without_comments(stored)
  local items = {}
  for _, item in ipairs(stored) do
    if encrypted_type(item) ~= 'comment' then
      items[#items + 1] = item
    end
  end
  return stored[1] == nil and stored or items
end

local NUMBER_OR_TIME = { float = true, int = true, time = true }

--- @param stored any
--- @param text string of the file, in which sops quotes every string that resembles another type
--- @return boolean
local function is_number_or_time(stored, text)
  if type(stored) ~= 'string' then
    return false
  elseif stored:find '^%-?[1-9]%d+$' or stored:find '^%d+%-%d+%-%d+T[%d:.Z+-]+$' then
    return text:find('%s' .. stored:gsub('%p', '%%%0') .. ',?\n') ~= nil and not text:find('"' .. stored, 1, true)
  end
  return NUMBER_OR_TIME[encrypted_type(stored)] == true
end

--- Returns `value` with only the strings that have another type in the file; nil if there are none.
--- @param value any
--- @param stored any
--- @param text string
--- @return any
local function typed_strings(value, stored, text)
  if type(value) ~= 'table' or type(stored) ~= 'table' then
    return type(value) == 'string' and is_number_or_time(stored, text) and value or nil
  end
  local found = {}
  for key, part in pairs(without_comments(stored)) do
    found[key] = typed_strings(value[key], part, text)
  end
  return next(found) and found
end

--- @param file string
--- @param values table decrypted
--- @param stored table encrypted
--- @param text string of the file
function scalars.remember(file, values, stored, text)
  remembered[file] = typed_strings(values, stored, text)
end

--- Appends the fields of `value` whose strings are still as in `typed`.
--- @param value any
--- @param typed any
--- @param fields { parent: table, key: any, text: string }[]
--- @return table fields
local function unchanged_fields(value, typed, fields)
  if type(value) ~= 'table' or type(typed) ~= 'table' then
    return fields
  end
  for key, part in pairs(typed) do
    if value[key] == part then
      fields[#fields + 1] = { parent = value, key = key, text = part }
    end
    unchanged_fields(value[key], part, fields)
  end
  return fields
end

--- Encodes the new values of a file, without quotes around its unchanged timestamps and integers.
--- @param file string
--- @param values any
--- @param encode fun(value: any): string
--- @return string? text nil if there are no such values
function scalars.encode(file, values, encode)
  local fields = unchanged_fields(values, remembered[file], {})
  if #fields == 0 then
    return nil
  end
  local marker = '@' .. crypto.random(16)
  for index, field in ipairs(fields) do -- in place, because a copy of a table would lack its null fields
    field.parent[field.key] = marker .. index
  end
  local is_encoded, result = pcall(encode, values)
  for _, field in ipairs(fields) do
    field.parent[field.key] = field.text
  end
  if not is_encoded then
    error(result, 0)
  end
  return (result:gsub('"' .. marker .. '(%d+)"', function(index) return fields[tonumber(index)].text end))
end

--- Returns the paths of the encrypted numbers and timestamps of `old` that are strings in `new`.
--- @param old any
--- @param new any
--- @param path? string
--- @return string[]
function scalars.turned_into_strings(old, new, path)
  if type(old) ~= 'table' or type(new) ~= 'table' then
    return NUMBER_OR_TIME[encrypted_type(old)] and encrypted_type(new) == 'str' and { path } or {}
  end
  local paths = {}
  for key, part in pairs(without_comments(old)) do
    handles.joined(paths, scalars.turned_into_strings(part, new[key], (path and path .. '.' or '') .. key))
  end
  return paths
end

return scalars
