-- Takes snapshots of values, and of everything that their functions use, as nodes of a ValueGraph
-- (engine/resume/code/value_graph.h).
local util, describe, native = ...
local node, pcall = native.node, pcall

local M = {}

--- The inputs of each unknown value: its marker, then the values from which it was computed.
M.unknowns = setmetatable({}, { __mode = 'k' })

--- The marker of an unknown value that differs from its counterpart in the other evaluation.
M.changed = native.opaque .. 'changed'

local builtin = {} -- the label of each table and function that belongs to runbook
local codes = {} -- by prototype
local strings = {} -- the node of each string, because the rows of a table repeat many

--- Iterates over nothing if the table's keys have no order.
local function fields(value)
  if pcall(next, value) then
    return pairs(value)
  end
  return ipairs {}
end

--- Makes snapshots identify a value by its label, without its content.
--- @param value any
--- @param label string
function M.label(value, label)
  builtin[value] = label
end

--- Labels a built-in module and all that it refers to. Its handles are thus compared by their own options.
--- @param module any
--- @param name string
function M.label_module(module, name)
  local queue = {}
  local function add(value, label)
    if (type(value) == 'table' or type(value) == 'function') and not builtin[value] then
      builtin[value], queue[#queue + 1] = label, value
    end
  end
  add(module, name)
  for _, value in ipairs(queue) do
    if type(value) == 'table' then
      for key, field in fields(value) do
        add(field, value == module and name .. '.' .. tostring(key) or tostring(key))
      end
    elseif util.funcinfo(value).proto then
      for index = 1, util.funcinfo(value).upvalues do
        add(native.upvalue(value, index), 'internal')
      end
    end
  end
end

local function field_name(key)
  if type(key) == 'number' then
    return '[' .. key .. ']'
  end
  return type(key) == 'string' and key:find '^[%a_][%w_]*$' and '.' .. key or ''
end

--- Returns the value of a use, its name, and whether all its keys were applied. No metamethod of the recipe runs.
local function resolve(fn, code, use)
  local value, name
  if use.module then
    value, name = M.require(use.module), use.module
    if M.unknowns[value] then -- the run has not loaded it, so no step has used any of its fields
      return value, name, false
    end
  else
    value, name = native.upvalue(fn, code.upvalues[use.upvalue]), use.upvalue
  end
  local unapplied = {}
  for _, key in ipairs(use) do
    local is_known = true
    if type(key) == 'table' then
      key, _, is_known = resolve(fn, code, key)
      is_known = is_known and not M.unknowns[key]
    end
    if #unapplied == 0 and is_known and type(value) == 'table'
        and (getmetatable(value) == nil or rawget(value, key) ~= nil) then
      value, name = value[key], name .. field_name(key)
    else
      unapplied[#unapplied + 1] = { key }
    end
  end
  if #unapplied > 0 then
    return { ['(value)'] = value, ['(keys)'] = unapplied }, name, false
  end
  return value, name, true
end

--- Returns the shape of a function, and passes its parts to `add`.
local function open_function(fn, add, seen)
  local info = util.funcinfo(fn)
  if not info.proto then
    return ('native %s %s'):format(tostring(info.ffid), tostring(info.addr))
  end
  local code = codes[info.proto]
  if not code then
    code = describe(fn, M.snapshot)
    code.shape, codes[info.proto] = 'function ' .. node(code.text), code
  end
  seen.may_cache = seen.may_cache or next(code.caches) and info.source:find '^@'
  for _, use in ipairs(code.uses) do
    if not use.is_any_library then
      local value, name = resolve(fn, code, use)
      add(info.source:find '^@' and name or '', value)
    elseif info.source:find '^@' then -- the code of modules requires only other modules
      add('a library', { native.has_old_library or nil })
    end
  end
  return code.shape
end

--- Returns the table without the fields that do not count: the parameters that were not read, and the options with
--- which a handle only reaches its target. A resume verifies that target instead.
local function counted_fields(value, seen)
  local counted = {}
  if value == native.parameters and seen.reads then
    for _, name in ipairs(seen.reads) do
      counted[name] = value[name]
    end
    return counted
  end
  local class = getmetatable(value)
  local ignored = builtin[class] and type(class) == 'table' and rawget(class, 'connection_options')
  if not ignored then
    return value
  end
  for key, field in pairs(value) do
    counted[key] = field
  end
  counted.options = {}
  for key, option in pairs(value.options) do
    if not ignored[key] then
      counted.options[key] = option
    end
  end
  return counted
end

--- @param seen table the nodes of the visited tables and functions. Its string keys are those of snapshot_of_use
local function visit(value, seen)
  local kind = type(value)
  if kind == 'string' then
    strings[value] = strings[value] or node('"' .. value)
    return strings[value]
  elseif kind == 'number' then
    return node('=' .. (tonumber(tostring(value)) == value and value or ('%.17g'):format(value)))
  elseif kind ~= 'table' and kind ~= 'function' and not M.unknowns[value] then
    return node('=' .. tostring(value))
  elseif builtin[value] or seen[value] then
    return seen[value] or node('builtin ' .. builtin[value])
  end
  seen[value] = node 'cycle'
  local parts, shape = {}, { kind }
  local function add(name, part)
    parts[#parts + 1], parts[#parts + 2] = name, visit(part, seen)
  end
  if kind == 'function' then
    shape[1] = open_function(value, add, seen)
  elseif kind == 'table' then
    for key, field in fields(counted_fields(value, seen)) do
      shape[#shape + 1] = visit(key, seen)
      add(field_name(key), field)
    end
    add('', getmetatable(value))
  else
    shape[1] = tostring(value)
    add('', M.unknowns[value])
  end
  seen[value] = node(table.concat(shape, ' '), parts)
  return seen[value]
end

--- @param value any
--- @return integer node
function M.snapshot(value)
  return visit(value, {})
end

--- Takes a snapshot in which the table of parameters has only those that the function has read when it ran. Code that
--- assigns to an outer variable or table may instead have found a value that an earlier step had cached there.
--- @param fn any
--- @param reads? string[]|false all parameters count without it
--- @param earlier_reads? string[]|false also those of the earlier steps
--- @return integer node
function M.snapshot_of_use(fn, reads, earlier_reads)
  local seen = { reads = reads }
  local snapshot = visit(fn, seen)
  if reads and seen.may_cache and seen[native.parameters] then
    return visit(fn, { reads = earlier_reads })
  end
  return snapshot
end

--- Returns the marker of the first unknown value in `value`, or nil. A secret's value is unknown too.
--- @param value any
--- @param seen table
--- @return string?
function M.marker_in(value, seen)
  if type(value) == 'string' or M.unknowns[value] then
    local text = tostring(value)
    return text:match(native.pending) or text:match(M.changed) or text:match(native.opaque .. '_%d+_')
      or (text:find(native.opaque) or text:find 'rbsecret%-') and native.opaque
  elseif type(value) == 'table' and not seen[value] then
    seen[value] = true
    for _, field in fields(value) do
      local marker = M.marker_in(field, seen)
      if marker then
        return marker
      end
    end
  end
end

--- @param fn function
--- @return boolean
function M.has_parameters(fn)
  local info = util.funcinfo(fn)
  return info.params ~= 0 or info.isvararg
end

return M
