-- Finds names that stand for nothing: functions and methods that a module, a handle or a library has not, fields that a
-- result has not, parameters that the recipe does not take.

local near = require 'check.near'
local shapes = require 'check.shapes'

--- What a shape is known to have, by name.
local function names_of(program, base)
  local names = {}
  for name in pairs(base.written or {}) do
    names[name] = true
  end
  for class in pairs(base.classes or {}) do
    for name in pairs(program.vocabulary:fields(class)) do
      names[name] = true
    end
  end
  for flag, class in pairs { text = 'string', caught = 'Error' } do
    for name in pairs(base[flag] and program.vocabulary.classes[class].fields or {}) do
      names[name] = true
    end
  end
  return names
end

local function is_there(program, base, name)
  local classes = program.vocabulary.classes
  if base.written and base.written[name] or base.text and classes.string.fields[name]
    or base.caught and classes.Error.fields[name] then
    return true
  end
  for class in pairs(base.classes or {}) do
    if class.free or program.vocabulary:field(class, name) then
      return true
    end
  end
  return false
end

local NEWER_LUA = {
  ['table.move'] = true, ['table.pack'] = true, ['math.type'] = true, ['math.tointeger'] = true, ['math.ult'] = true,
  ['math.maxinteger'] = true, ['math.mininteger'] = true, ['string.pack'] = true, ['string.unpack'] = true,
  ['string.packsize'] = true, ['coroutine.close'] = true,
}

--- The class of the `table` library has another name, because `table` is a type.
local function library_name(class)
  return (class.name:gsub('^table%.functions$', 'table'))
end

--- @return string? message if the name is in the standard library of a later Lua
local function newer_lua(base, name)
  local class = next(base.classes or {})
  local full_name = class and library_name(class) .. '.' .. name
  if NEWER_LUA[full_name] then
    return ('recipes use Lua 5.1, which has no %s (see runbook explain lua)'):format(full_name)
  end
  return nil
end

--- Returns the function whose result has this class, if any.
local function producer_of(class)
  return class and not class.recipe and class.name:match '^(.*)%.Result$'
end

--- How the owner of a name is called, and what it has not: "fs has no function".
local function complaint(base, read)
  local class = next(base.classes or {})
  local what = read.use == 'field' and 'field' or read.use == 'method' and 'method' or 'function'
  if class and class.recipe then
    return 'the recipe has no parameter'
  elseif class then
    local made_by = producer_of(class)
    return ('%s has no %s'):format(made_by and 'the result of ' .. made_by or library_name(class), what)
  elseif base.library then
    return ('%s has no %s'):format(next(base.library), what)
  end
  return base.text and 'a string has no method' or 'the table has no ' .. what
end

--- Whether it is certain that nothing of this name can be there; 'if near': where one that is there is nearly the same.
--- @return boolean|'if near'
local function is_certain(base, read, asked, external)
  if shapes.is_open(base) then
    return false
  elseif base.classes then
    local class = next(base.classes)
    if class.recipe then
      return class.recipe == read.file.path
    end
    -- Handles are tables of a module's Lua, which may have more than it tells of.
    return read.use ~= 'field' or class.name:find '%.Result$' ~= nil or 'if near'
  elseif base.library then
    return true
  elseif base.text and not base.written then
    return read.use ~= 'field' and (not external[base] or 'if near')
  end
  -- A field that may be absent is asked for before it is called.
  return base.table and read.use ~= 'field' and asked[base] == nil
end

--- Shapes of which a name is read without being called.
local function asked_by_name(program)
  local asked = {}
  for _, read in ipairs(program.reads) do
    if read.use == 'field' then
      local name = read.tree[1]
      asked[name] = asked[name] or {}
      asked[name][shapes.root(read.base)] = true
    end
  end
  return asked
end

--- Returns the parameters of functions that this recipe does not call, with their contents. A shared helper can make
--- one look like a string, although its real callers pass something else.
--- @return table<Shape, true>
local function external_shapes(program)
  local found = {}
  local function add(shape)
    shape = shape and shapes.root(shape)
    if shape and not found[shape] then
      found[shape] = true
      add(shape.element)
      for _, field in pairs(shape.fields or {}) do
        add(field)
      end
    end
  end
  for _, routine in ipairs(program.routines) do
    for _, parameter in ipairs(routine.is_called and {} or routine.parameters) do
      add(parameter)
    end
  end
  return found
end

return {
  is_there = is_there,

  --- @param program Program
  check = function(program)
    local asked, external = asked_by_name(program), external_shapes(program)
    for _, read in ipairs(program.reads) do
      local base, name = shapes.root(read.base), read.tree[1]
      if not is_there(program, base, name) then
        local certain = is_certain(base, read, asked[name] or {}, external)
        local nearest = certain and near.best(name, names_of(program, base))
        if certain == true or nearest then
          local message = newer_lua(base, name) or ('%s "%s"'):format(complaint(base, read), name)
          local is_value = base.text or producer_of((next(base.classes or {})))
          program:report_name(read.file, read.tree, 'RB0206', message,
            newer_lua(base, name) and not nearest and {} or names_of(program, base),
            is_value and program.host.member_habit(name) or nil)
        end
      end
    end
  end,
}
