-- A recipe with all that it requires, and what is found out of it: shapes are joined until nothing new comes of it.

local declared = require 'check.declared'
local flows = require 'check.flows'
local shapes = require 'check.shapes'
local new_walker = require 'check.walker'

--- @class Program
--- @field vocabulary Vocabulary
--- @field path string of the recipe
--- @field report fun(self: Program, file: File, tree: any, code: string, message: string) defined in main.lua
--- @field warn fun(self: Program, file: File, tree: any, message: string, advice: string) defined in main.lua
--- @field report_silent_mistake fun(self: Program, file: File, tree: any, message: string, advice: string)
--- @field host table what C++ gives (main.lua)
--- @field recipe Routine the top level of the recipe
--- @field reads table[] names that are read of something
--- @field writes table[]
--- @field calls table[]
--- @field routines Routine[]
--- @field findings table[]
local Program = {}
Program.__index = Program

--- Rounds until shapes are taken as they are; each takes what was found out a call further.
local MOST_ROUNDS = 30
--- Functions are looked at anew for each call that hands them a function; not in each other without end.
local DEEPEST = 4

function Program:note(kind, entry)
  local list = self[kind]
  list[#list + 1] = entry
end

--- What the call gives goes into the function, and what that returns comes out.
local function link_routine(program, call, routine)
  if routine.tree.calls_parameter and call.routine.depth < DEEPEST and routine.tree ~= call.routine.tree then
    routine = program.walker:enter(routine.tree, routine.scope, routine.file, routine.outer, call.routine.depth + 1)
  end
  routine.is_called = true
  call.entered = call.entered or {}
  call.entered[#call.entered + 1] = routine
  for index, parameter in ipairs(routine.parameters) do
    local argument = call.arguments[index]
    if argument and routine.tree[1][index].tag == 'Dots' then
      for more = index, #call.arguments do
        shapes.join(shapes.element(routine.rest), call.arguments[more])
      end
    elseif argument then
      shapes.join(parameter, argument)
    end
  end
  for index, result in ipairs(call.results) do
    routine.returns[index] = routine.returns[index] or {}
    shapes.join(routine.returns[index], result)
  end
end

local function link_declared(program, call, type)
  local flow = flows[type.name]
  if flow then
    flow(program, call)
    return
  end
  for index, result in ipairs(call.results) do
    if type.returns[index] then
      declared.apply(program.vocabulary, type.returns[index], result)
    end
  end
end

local LINKS = { functions = link_routine, declared = link_declared }

local function has_unlinked(call, entries)
  for entry in pairs(entries) do
    if not call.linked[entry] then
      return true
    end
  end
  return false
end

--- Follows a call to what is called, as far as that is known by now.
local function follow(program, call)
  local callee = shapes.root(call.callee)
  for set, link in pairs(LINKS) do
    if callee[set] and has_unlinked(call, callee[set]) then
      for _, entry in ipairs(shapes.keys(callee[set])) do
        if not call.linked[entry] then
          call.linked[entry], call.is_known = true, true
          shapes.news = shapes.news + 1
          link(program, call, entry)
        end
      end
    end
  end
end

function Program:call(call)
  self.calls[#self.calls + 1] = call
  follow(self, call)
  return call
end

--- The call of a function that another call was given.
--- @param from? integer where its own arguments begin in the text: 2 in pcall(f, a)
--- @param place? 'same'|'guarded' it runs where the call stands, or where its errors are caught
function Program:call_argument(call, index, arguments, wanted, from, place)
  local tree = call.trees[index]
  if tree and tree.parameter then
    tree.parameter.calls_parameter = true
  end
  local inner = {
    callee = call.arguments[index] or {}, arguments = arguments, trees = {}, results = {}, linked = {},
    routine = call.routine, scope = call.scope, file = call.file, tree = call.tree, is_inner = true, place = place,
  }
  for more = from or #call.trees + 1, #call.trees do
    inner.trees[#inner.trees + 1] = call.trees[more]
  end
  for result = 1, wanted do
    inner.results[result] = {}
  end
  inner.level = (call.level or 0) + 1
  return inner.level > DEEPEST and inner or self:call(inner) -- the argument may be the forwarding function itself
end

--- What a class, or Lua's own strings, say of a name that is read.
local function settle_read(program, read)
  local base = shapes.root(read.base)
  local vocabulary = program.vocabulary
  local name = read.tree[1]
  for class in pairs(base.classes or {}) do
    local field = vocabulary:field(class, name) or class.entries
    if field and not (read.seen and read.seen[field]) then
      read.seen = read.seen or {}
      read.seen[field] = true
      declared.apply(vocabulary, vocabulary:type_of(field, class.name .. '.' .. name), read.child)
    end
  end
  local text = base.text and vocabulary.classes.string.fields[name]
  if text and not read.is_text then
    read.is_text = true
    declared.apply(vocabulary, vocabulary:type_of(text, 'string.' .. name), read.child)
  end
  if not (base.written and base.written[name]) and not read.seen then
    if base.caught and base.keyed and vocabulary.classes.Error.fields[name] then
      shapes.mark(read.child, 'unknown') -- a field of the error, not an entry of the result
    elseif base.keyed and base.element then
      shapes.join(read.child, base.element)
    elseif base.unknown then
      shapes.mark(read.child, 'unknown')
    end
  end
end

--- Whether all that is written into a table by name are tables, or handles of one class: then it is a map that
--- somebody wrote down.
local function is_map(shape)
  local kind
  for name in pairs(shape.written or {}) do
    local field = shapes.root(shape.fields[name])
    local own = field.table and 'table' or next(field.classes or {})
    if not own or field.functions or kind and own ~= kind then
      return false
    end
    kind = own
  end
  return shape.written ~= nil
end

local function join_fields(whole, part)
  for _, name in ipairs(shapes.keys(whole.written)) do
    shapes.join(part, shapes.field(whole, name))
  end
end

--- One of the fields, nobody knows which: of a map they are alike.
local function join_any_field(whole, part)
  if is_map(whole) then
    join_fields(whole, part)
  elseif whole.written or whole.classes then
    shapes.mark(part, 'unknown')
  end
end

--- for _, part in pairs(whole), whole[1]
local function settle_part(part)
  local whole = shapes.root(part.whole)
  if whole.unknown then
    shapes.mark(part.part, 'unknown')
  end
  if part.of_fields then
    if whole.element then
      shapes.join(part.part, whole.element)
    end
    join_any_field(whole, part.part)
  end
end

--- whole[key]
local function settle_lookup(lookup)
  local whole, key = shapes.root(lookup.whole), shapes.root(lookup.key)
  if whole.element then
    shapes.join(lookup.found, whole.element)
  end
  if whole.unknown then
    shapes.mark(lookup.found, 'unknown')
  elseif whole.written and key.words and not key.loose and not key.unknown then
    for _, word in ipairs(shapes.keys(key.words)) do
      if shapes.root(whole).written[word] then
        shapes.join(lookup.found, shapes.field(whole, word))
      end
    end
  else
    join_any_field(whole, lookup.found)
  end
end

--- for name, value in pairs(from) do to[name] = value end
local function settle_copy(copy)
  local from = shapes.root(copy.from)
  for _, name in ipairs(shapes.keys(from.written)) do
    shapes.join(shapes.write(copy.to, name), copy.value or shapes.field(from, name))
  end
  if from.unknown or from.keyed or from.classes then
    shapes.mark(copy.to, 'keyed')
  end
end

local function settle_sum(program, sum)
  local bigint = program.vocabulary.classes.bigint
  for _, side in ipairs { sum.left, sum.right } do
    local classes = shapes.root(side).classes
    if classes and classes[bigint] then
      shapes.add(sum.result, 'classes', bigint)
    end
  end
end

--- Joins until nothing new comes of it.
function Program:settle()
  for _ = 1, MOST_ROUNDS do
    local before = shapes.news
    for _, read in ipairs(self.reads) do
      settle_read(self, read)
    end
    for _, call in ipairs(self.calls) do
      follow(self, call)
    end
    for _, part in ipairs(self.parts) do
      settle_part(part)
    end
    for _, lookup in ipairs(self.lookups) do
      settle_lookup(lookup)
    end
    for _, copy in ipairs(self.copies) do
      settle_copy(copy)
    end
    for _, sum in ipairs(self.sums) do
      settle_sum(self, sum)
    end
    if shapes.news == before then
      break
    end
  end
end

--- Results of calls that lead nowhere may be anything, and whoever calls a function from elsewhere may say any text.
function Program:give_up()
  for _, routine in ipairs(self.routines) do
    for _, parameter in ipairs(routine.is_called and {} or routine.parameters) do
      shapes.mark(parameter, 'loose')
    end
  end
  for _, call in ipairs(self.calls) do
    if not call.is_known then
      for _, result in ipairs(call.results) do
        shapes.mark(result, 'unknown')
      end
    end
  end
end

--- @param host Host
--- @param vocabulary Vocabulary
--- @return Program
function Program.new(host, vocabulary)
  local program = {
    host = host, vocabulary = vocabulary, reads = {}, writes = {}, calls = {}, parts = {}, lookups = {},
    copies = {}, sums = {}, comparisons = {}, texts = {}, nulls = {}, routines = {}, findings = {}, files = {},
    modules = {},
  }
  setmetatable(program, Program)
  program.walker = new_walker(program)
  return program
end

return Program
