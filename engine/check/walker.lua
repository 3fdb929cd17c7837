-- Goes through the text of a program, function by function, and notes which value may get where. What a name stands for
-- is known at once; what is called, often only later (program.lua).

local declared = require 'check.declared'
local expressions = require 'check.expressions'
local near = require 'check.near'
local shapes = require 'check.shapes'
local statements = require 'check.statements'
local types = require 'check.types'

--- A function as it is called in one place, or everywhere.
--- @class Routine
--- @field tree table its text
--- @field scope table the variables around it
--- @field file File
--- @field parameters Shape[]
--- @field rest Shape what ... holds
--- @field returns Shape[]
--- @field outer? Routine
--- @field gives? boolean it returns something
--- @field depth integer

--- @class Walker
--- @field program Program
--- @field scope table variables by name; [1] is the scope around it
--- @field routine Routine
--- @field file File
local Walker = {}
Walker.__index = Walker

--- @return table? binding { shape, parameter, … }
function Walker:variable(name)
  local scope = self.scope
  while scope do
    local binding = scope[name]
    if binding then
      return binding
    end
    scope = scope[1]
  end
  return nil
end

function Walker:bind(tree, shape)
  local binding = { shape = shape or {}, tree = tree }
  self.scope[tree[1]] = binding
  return binding
end

--- The name in reach that is nearest to one that is not.
--- @return string?
function Walker:nearest_variable(name)
  local names, scope = {}, self.scope
  while scope do
    for known in pairs(scope) do
      names[known] = true
    end
    scope = scope[1]
  end
  for known in pairs(self.program.vocabulary.globals.fields) do
    names[known] = true
  end
  return near.best(name, names)
end

--- @return Shape of the first value
function Walker:expression(tree)
  return expressions[tree.tag](self, tree)
end

local MANY = { Call = true, Invoke = true }

--- The shapes of a list of expressions, at least `wanted` where the last one gives several values.
function Walker:values(trees, wanted)
  local values = {}
  for index, tree in ipairs(trees) do
    if index == #trees and index < wanted and MANY[tree.tag] then
      for more, result in ipairs(expressions.call(self, tree, wanted - index + 1).results) do
        values[index + more - 1] = result
      end
    elseif index == #trees and tree.tag == 'Dots' then
      for more = index, wanted do
        values[more] = shapes.element(self.routine.rest)
      end
    else
      values[index] = self:expression(tree)
    end
  end
  return values
end

function Walker:block(trees)
  local outer = self.scope
  self.scope = { outer }
  for _, tree in ipairs(trees) do
    statements[tree.tag](self, tree)
  end
  self.scope = outer
end

--- Of a primitive in Lua, whose callers use the names of its comment.
local function check_names(walker, routine, comment)
  for _, parameter in ipairs(routine.tree[1]) do
    if parameter.tag == 'Id' and not comment.parameters[parameter[1]] then
      walker.program:report(walker.file, parameter, 'RB0207', ("the function's doc comment has no @param "
        .. '%s'):format(parameter[1]))
    end
  end
end

--- What the comment above a function says of it.
local function apply_comment(walker, routine)
  local vocabulary = walker.program.vocabulary
  local lines = walker.file:comment_above(routine.tree.line)
  local comment = vocabulary:comment(lines)
  if table.concat(lines, '\n'):find '%- ?Effect: ' then
    check_names(walker, routine, comment)
  end
  for index, parameter in ipairs(routine.tree[1]) do
    local said = comment.parameters[parameter[1]]
    local type = said and types.read(said.text)
    if type and declared.is_exact(vocabulary, type) then
      declared.apply(vocabulary, type, routine.parameters[index])
    end
  end
  routine.gives = #comment.returns > 0
  for index, text in ipairs(comment.returns) do
    local type = types.read(text)
    if declared.is_exact(vocabulary, type) then
      routine.returns[index] = routine.returns[index] or {}
      declared.apply(vocabulary, type, routine.returns[index])
    end
  end
end

--- Goes through a function's text, with parameters of its own.
--- @param tree table
--- @param scope table
--- @param file File
--- @param outer? Routine
--- @param depth? integer of calls for each of which it is gone through anew
--- @return Routine
function Walker:enter(tree, scope, file, outer, depth)
  local routine = {
    tree = tree, scope = scope, file = file, outer = outer, parameters = {}, rest = {}, returns = {},
    depth = depth or outer and outer.depth or 0,
  }
  local kept = { self.scope, self.file, self.routine }
  self.scope, self.file, self.routine = { scope }, file, routine
  for index, parameter in ipairs(tree[1]) do
    routine.parameters[index] = {}
    if parameter.tag == 'Id' then
      self:bind(parameter, routine.parameters[index]).parameter = tree
    end
  end
  self.program:note('routines', routine)
  if file.comment_lines[tree.line - 1] then
    apply_comment(self, routine)
  end
  self:block(tree[2])
  self.scope, self.file, self.routine = kept[1], kept[2], kept[3]
  return routine
end

return function(program)
  return setmetatable({ program = program }, Walker)
end
