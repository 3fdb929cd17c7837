-- What a declared type says of a place.

local shapes = require 'check.shapes'

local declared = {}

--- Types of which the language knows all.
local PLAIN = { number = true, integer = true, boolean = true, ['nil'] = true, ['function'] = true, userdata = true }

local apply

local function apply_name(vocabulary, name, shape)
  if name == 'string' then
    shapes.mark(shape, 'text')
    shapes.mark(shape, 'loose')
    return
  elseif PLAIN[name] then
    return
  end
  local class, alias = vocabulary:named(name)
  if class then
    shapes.add(shape, 'classes', class)
  elseif alias then
    apply(vocabulary, alias, shape)
  else
    shapes.mark(shape, 'unknown') -- any, table, or a type that nobody explains
  end
end

--- The class of { name: T }.
function declared.record_class(type)
  if not type.class then
    type.class = { name = 'the table', of_record = true, fields = {} }
    for name, entry in pairs(type.fields) do
      type.class.fields[name] = { text = '', type = entry.type, optional = entry.optional }
    end
  end
  return type.class
end

--- Makes it known that a value of this type may be there.
--- @param vocabulary Vocabulary
--- @param type Type
--- @param shape Shape
function apply(vocabulary, type, shape)
  local kind = type.kind
  if kind == 'name' then
    apply_name(vocabulary, type.name, shape)
  elseif kind == 'word' then
    shapes.mark(shape, 'text')
    shapes.add(shape, 'words', type.word)
  elseif kind == 'function' then
    shapes.add(shape, 'declared', type)
  elseif kind == 'record' then
    shapes.add(shape, 'classes', declared.record_class(type))
  elseif kind == 'union' then
    for _, option in ipairs(type.options) do
      apply(vocabulary, option, shape)
    end
  else
    shapes.mark(shape, kind == 'map' and 'keyed' or 'table')
    apply(vocabulary, type.of, shapes.element(shape))
  end
end
declared.apply = apply

--- Whether a type that a person wrote says more than "a table" or "anything".
--- @param type Type
--- @return boolean
function declared.is_exact(vocabulary, type)
  if type.kind == 'name' then
    return type.name == 'string' or vocabulary.classes[type.name] ~= nil
  end
  return type.kind == 'list' and declared.is_exact(vocabulary, type.of)
end

--- The declared function that a call is of; nil if it may be another one, too.
--- @param call table
--- @return Type?
function declared.called(call)
  local callee = shapes.root(call.callee)
  local type = next(callee.declared or {})
  return type and not callee.functions and not next(callee.declared, type) and type or nil
end

--- The class of options that a declared function takes as a table, if it takes one.
--- @param type Type
--- @return Class?
function declared.options_of(vocabulary, type)
  if type.looked then
    return type.taken
  end
  type.looked = true
  type.taken = vocabulary.classes[(type.name or '') .. '.Options']
  local function look(said)
    if said.kind == 'union' then
      for _, option in ipairs(said.options) do
        look(option)
      end
    elseif said.kind == 'name' and said.name:find 'Options$' then
      type.taken = type.taken or vocabulary.classes[said.name]
    end
  end
  for _, parameter in ipairs(type.parameters) do
    look(parameter.type)
  end
  return type.taken
end

--- "eth.send" of eth.send itself and of a handle's method.
--- @param vocabulary Vocabulary
--- @param type Type
--- @return string?
function declared.primitive(vocabulary, type)
  local class = declared.options_of(vocabulary, type)
  return class and class.name:match '^(.*)%.Options$' or type.name
end

--- Returns the expressions of a table constructor's fields whose names are literal.
--- @param tree table
--- @return table<string, table>
function declared.named_fields(tree)
  local fields = {}
  for _, item in ipairs(tree) do
    if item.tag == 'Pair' and item[1].tag == 'String' then
      fields[item[1][1]] = item[2]
    end
  end
  return fields
end

return declared
