-- Which names there are, and what they stand for: read from the annotations that editors read too (LuaCATS). Those of
-- the engine come from `runbook meta`, those of a library from its own comments.

local types = require 'check.types'

--- @class Class
--- @field name string
--- @field parent? string
--- @field fields table<string, Field>
--- @field entries? Field what stands at [integer], or at any name ([string])
--- @field free? boolean it may have any field

--- @class Field
--- @field text string its type, then what it is
--- @field optional boolean
--- @field type? Type once somebody asked

--- @class Vocabulary
--- @field classes table<string, Class>
--- @field aliases table<string, string>
--- @field globals Class
local Vocabulary = {}
Vocabulary.__index = Vocabulary

local function class_named(vocabulary, name)
  local class = vocabulary.classes[name]
  if not class then
    class = { name = name, fields = {} }
    vocabulary.classes[name] = class
  end
  return class
end

local function add_field(class, text)
  local name, mark, type_at = text:match '^(%S-)(%??) ()'
  if not name then
    return
  end
  local field = { text = text:sub(type_at), optional = mark == '?' }
  if name == '[integer]' or name == '[string]' then
    class.entries, class.free = field, class.free or name == '[string]'
  else
    class.fields[name] = field
  end
end

--- The type of a function below its comment.
local function function_type(name, arguments, comment)
  local parameters = {}
  for argument in arguments:gmatch '[^, ]+' do
    local said = comment.parameters[argument]
    parameters[#parameters + 1] = { name = argument, type = said and types.read(said.text) or types.ANY,
      optional = not said or said.optional }
  end
  local returns = {}
  for index, text in ipairs(comment.returns) do
    returns[index] = types.read(text)
  end
  return { kind = 'function', name = name, parameters = parameters, returns = returns }
end

local function new_comment()
  return { parameters = {}, returns = {}, fields = {}, aliases = {} }
end

local function add_tag(comment, tag, rest)
  if tag == 'param' then
    local name, mark, type_at = rest:match '^([%w_.]+)(%??) ?()'
    if name then
      comment.parameters[name] = { text = rest:sub(type_at), optional = mark == '?' }
    end
  elseif tag == 'return' then
    comment.returns[#comment.returns + 1] = rest
  elseif tag == 'field' then
    comment.fields[#comment.fields + 1] = rest
  elseif tag == 'alias' then
    comment.aliases[#comment.aliases + 1] = rest
  elseif tag == 'class' or tag == 'type' then
    comment[tag] = rest
  end
  comment.has_tags = true
end

--- The aliases and the class of a comment.
local function define_type(vocabulary, comment)
  for _, alias in ipairs(comment.aliases) do
    local name, text = alias:match '^(%S+) (.*)$'
    vocabulary.aliases[name or alias] = text or 'any'
  end
  if not comment.class then
    return nil
  end
  local name, parents = comment.class:gsub('^%(exact%) ', ''):match '^([%w_.]+):? ?(.*)'
  local class = class_named(vocabulary, name)
  class.parent = parents:match '^[%w_.]+' or class.parent -- it may be said in two parts
  class.mixin = parents:match '^[%w_.]+, ?([%w_.]+)' or class.mixin
  for _, field in ipairs(comment.fields) do
    add_field(class, field)
  end
  return class
end

--- What a comment says of the line below it.
local function define(vocabulary, owners, comment, code)
  local class = define_type(vocabulary, comment)
  local path, arguments = code:match '^function ([%w_.:]+)%((.-)%)'
  if path then
    local table_name, name = path:match '^(.*)[.:]([%w_]+)$'
    local owner = table_name and (owners[table_name] or class_named(vocabulary, table_name)) or vocabulary.globals
    local full = table_name and owner.name .. '.' .. name or path
    local field = { text = '', optional = false, is_method = path:find(':', 1, true) ~= nil }
    field.make = function()
      return function_type(full, arguments, comment)
    end
    owner.fields[name or path] = field
    return
  end
  local variable = code:match '^local ([%w_]+) ='
  if variable and class then
    owners[variable] = class
    return
  end
  variable = code:match '^([%w_]+) ='
  if variable then
    vocabulary.globals.fields[variable] = { text = class and class.name or comment.type or 'any', optional = false }
  end
end

--- Adds the definitions in a text of annotations. It precedes the first run of a recipe, and avoids patterns that scan
--- whole lines, which are much slower than a plain search.
--- @param text string
function Vocabulary:read(text)
  local owners, comment = {}, new_comment()
  local first, newline = 1, text:find('\n', 1, true)
  while newline do
    local line = text:sub(first, newline - 1)
    first, newline = newline + 1, text:find('\n', newline + 1, true)
    if line:sub(1, 3) == '---' then
      local tag, rest_at = line:match('^ ?@(%w+) ?()', 4)
      if tag then
        add_tag(comment, tag, line:sub(rest_at))
      end
    elseif comment.has_tags or line:find '^function' then
      define(self, owners, comment, line)
      comment = new_comment()
    end
  end
  define(self, owners, comment, '')
end

--- The annotations above a function of a library.
--- @param lines string[]
--- @return { parameters: table<string, { text: string }>, returns: string[] }
function Vocabulary:comment(lines)
  local comment = new_comment()
  for _, line in ipairs(lines) do
    local tag, rest = line:match '^%- ?@(%w+) ?(.*)$'
    if tag then
      add_tag(comment, tag, rest)
    end
  end
  define_type(self, comment)
  return comment
end

--- Returns the fields of a class's second parent, such as command.Options.
local function mixin_fields(vocabulary, class)
  local mixin = vocabulary.classes[class.mixin or '']
  return mixin and mixin.fields or {}
end

--- A field of a class, or of what it extends.
--- @return Field?
function Vocabulary:field(class, name)
  while class do
    local field = class.fields[name] or mixin_fields(self, class)[name]
    if field then
      return field
    end
    class = class.parent and self.classes[class.parent]
  end
  return nil
end

--- @return table<string, Field> all fields of a class
function Vocabulary:fields(class)
  local all = {}
  while class do
    for _, fields in ipairs { class.fields, mixin_fields(self, class) } do
      for name, field in pairs(fields) do
        all[name] = all[name] or field
      end
    end
    class = class.parent and self.classes[class.parent]
  end
  return all
end

--- @return Type
function Vocabulary.type_of(_, field, name)
  if not field.type then
    field.type = field.make and field.make() or types.read((field.text:gsub('^string duration', 'duration')))
    if field.type.kind == 'function' then
      local first = field.type.parameters[1]
      field.type.name = field.type.name or name
      field.type.is_method = field.is_method or first ~= nil and first.name == 'self'
    end
  end
  return field.type
end

--- What a name of a type stands for: a class, what an alias means, or nil for string, any and what nobody knows.
--- @return Class?, Type?
function Vocabulary:named(name)
  local class, alias = self.classes[name], self.aliases[name]
  if alias and type(alias) == 'string' then
    alias = types.read(alias)
    self.aliases[name] = alias
  end
  return class, alias
end

return function()
  return setmetatable({ classes = {}, aliases = {}, globals = { name = '', fields = {} } }, Vocabulary)
end
