-- Follows a recipe in the order of its execution, into the functions that it calls. Each branch and each loop body is
-- visited once. calls.lua records the steps and calls on the way.

local dropped = require 'check.replay.dropped_values'
local kinds = require 'check.replay.kinds'
local trace_call = require 'check.replay.calls'
local values = require 'check.replay.values'
local variables = require 'check.replay.variables'

--- @class TraceObserver
--- @field declared fun(trace: Trace, call: table, name: string?, arguments: TracedValue[]) before a declared function
--- @field unfollowed fun(trace: Trace) at a function that is unknown or recursive

--- @class Trace
--- @field program Program
--- @field steps TracedStep[]
--- @field handlers function[] each traces a function that runs after the recipe: `finally` or `undo`
--- @field variables table<table, TracedVariable> by declaration
--- @field assignments Assignment[]
--- @field lost_reads table<Assignment, table> where each step first reads it
--- @field statements table<table, true> the syntax trees that are statements
--- @field routine Routine
--- @field active table<table, true> the syntax trees of the functions that are being traced
--- @field sites table see sites_of
--- @field guarded table see sites_of
--- @field step? TracedStep
--- @field path string[] the names of the enclosing steps and groups
--- @field frames table[] the calls that lead here from the innermost step or group
--- @field on_effect? fun(trace: Trace, name: string, arguments: TracedValue[])
--- @field observer? TraceObserver
--- @field earlier table<TracedCall, true> the calls that may have been made since the outermost step began
--- @field conditions table<table, Dependence> what decides whether this line is reached
--- @field has_left boolean the present block has returned or raised an error
--- @field returns table[] { value, earlier, failure } of the present function
--- @field caught? table stands for the result of the enclosing pcall
--- @field last_caught? table the same for the latest pcall that has returned
--- @field last_effect? TracedEffect
--- @field previous_effect? TracedEffect the one before it
--- @field ends_with_effect? boolean no call has followed `last_effect`
--- @field decision? string as in TracedStep, for the recipe's header
local Trace = {}
Trace.__index = Trace

--- Functions that call each other several times have exponentially many paths. Further calls are not followed.
local MOST_FUNCTIONS = 20000

local expressions, statements = {}, {}

--- @param tree table
--- @return TracedValue
function Trace:value(tree)
  local evaluate = expressions[tree.tag]
  return evaluate and evaluate(self, tree) or values.new()
end

--- @param trees table[]
--- @return TracedValue[]
function Trace:list(trees)
  local list = {}
  for index, tree in ipairs(trees) do
    list[index] = self:value(tree)
  end
  return list
end

--- @param trees table[] statements
function Trace:block(trees)
  for _, tree in ipairs(trees) do
    if statements[tree.tag] and not self.has_left then
      self.statements[tree] = true
      statements[tree.tag](self, tree)
    end
  end
end

--- Traces code that may be skipped, or may raise an error that does not end the enclosing block.
--- @param conditions table<table, Dependence>
--- @param visit function
function Trace:optionally(conditions, visit)
  local outer, earlier, had_left = self.conditions, self.earlier, self.has_left
  self.conditions = values.union(outer, conditions)
  visit()
  self.conditions, self.earlier, self.has_left = outer, self.has_left and earlier or self.earlier, had_left
end

--- Traces a call of one of the program's functions.
--- @param routine? Routine
--- @param arguments TracedValue[]
--- @return TracedValue result
function Trace:enter(routine, arguments)
  if not routine or self.active[routine.tree] or self.entered >= MOST_FUNCTIONS then
    if self.observer then
      self.observer.unfollowed(self)
    end
    return values.derived(arguments)
  end
  local caller, conditions, returns = self.routine, self.conditions, self.returns
  self.routine, self.returns, self.active[routine.tree], self.entered = routine, {}, true, self.entered + 1
  for index, parameter in ipairs(routine.tree[1]) do
    variables.declare(self, parameter, arguments[index])
  end
  self:block(routine.tree[2])
  local results, failure = {}, false
  for _, exit in ipairs(self.returns) do
    self.earlier, self.has_left = values.union(self.has_left and {} or self.earlier, exit.earlier), false
    results[#results + 1], failure = exit.value, failure or exit.failure or false
  end
  self.routine, self.conditions, self.returns, self.active[routine.tree] = caller, conditions, returns, nil
  return values.union(#results == 1 and results[1] or values.derived(results), { failure = failure })
end

function expressions.String(_, tree)
  return values.new(tree[1])
end
expressions.Number = expressions.String

function expressions.True()
  return values.new 'true'
end

expressions.Id = variables.read

function expressions.Paren(trace, tree)
  return trace:value(tree[1])
end

function expressions.Function(trace, tree)
  return values.union(values.new(), { routine = trace.sites[trace.routine][tree] })
end

function expressions.Table(trace, tree)
  local parts, items, fields = {}, {}, {}
  for index, item in ipairs(tree) do
    parts[index] = trace:value(item.tag == 'Pair' and item[2] or item)
    if item.tag == 'Pair' then
      fields[trace:value(item[1]).text] = parts[index]
    else
      items[#items + 1] = parts[index]
    end
  end
  return values.union(values.derived(parts), { items = items, fields = fields, kind = kinds.of_fields(fields) })
end

function expressions.Index(trace, tree)
  local field = tree[2].tag == 'String' and tree[2][1] or nil
  local base = tree[1].tag == 'Id' and variables.read(trace, tree[1], field) or trace:value(tree[1])
  local key = trace:value(tree[2])
  local part = base.fields and base.fields[key.text]
    or values.new(base.text .. '.' .. key.text, values.union(values.derived { key }.from, base.from))
  part = kinds.with(part, base.kind and base.kind.fields and base.kind.fields[key.text])
  return variables.read_part(trace, base, part, tree[2])
end

function expressions.Op(trace, tree)
  local operator, left = tree[1], trace:value(tree[2])
  if operator == 'not' or operator == 'eq' and tree[3].tag == 'Nil' then
    return values.negated(left)
  elseif operator == 'ne' and tree[3].tag == 'Nil' then
    return values.new(nil, left.from)
  end
  local right
  if operator == 'and' or operator == 'or' then
    trace:optionally((operator == 'and' and left or values.negated(left)).from, function()
      right = trace:value(tree[3])
    end)
    local from = operator == 'and' and values.union(left.from, right.from) or values.union(right.from, left.from)
    return kinds.with(values.new(nil, from), operator == 'or' and left.kind == kinds.SECRET and left.kind or nil)
  end
  right = tree[3] and trace:value(tree[3])
  return kinds.with(values.derived({ left, right }, operator == 'concat' and left.text .. right.text or nil),
    kinds.check_operation(trace, tree, left, right))
end

function expressions.Call(trace, tree)
  local call = trace.sites[trace.routine][tree]
  if not call then -- pairs or ipairs in a for loop
    local list = trace:value(tree[2] or tree[1])
    kinds.check_use(trace, tostring(tree[1][1]), tree[2] or tree[1], list)
    return list
  end
  local callee = tree.tag == 'Call' and trace:value(tree[1]) or values.new()
  local arguments = trace:list(call.trees)
  table.insert(trace.frames, call)
  local result = trace_call(trace, call, callee, arguments)
  table.remove(trace.frames)
  return result
end
expressions.Invoke, statements.Call, statements.Invoke = expressions.Call, expressions.Call, expressions.Call

function statements.Local(trace, tree)
  local list = trace:list(tree[2] or {})
  dropped.check_targets(trace, tree)
  for index, name in ipairs(tree[1]) do
    variables.declare(trace, name, list[index] or values.derived { list[#list] }, tree[2] and tree[2][index])
  end
end
statements.Localrec = statements.Local

function statements.Set(trace, tree)
  local list = trace:list(tree[2])
  dropped.check_targets(trace, tree)
  for index, target in ipairs(tree[1]) do
    variables.assign(trace, target, list[index] or values.derived { list[#list] })
  end
end

function statements.If(trace, tree)
  local outer, ends = trace.conditions, {}
  local function branch(block, conditions)
    local earlier, before = trace.earlier, trace.conditions
    trace.conditions = values.union(before, conditions)
    trace:block(block)
    if not trace.has_left then
      ends[#ends + 1] = { earlier = trace.earlier, conditions = trace.conditions }
    end
    trace.earlier, trace.conditions, trace.has_left = earlier, before, false
  end
  for index = 1, #tree - 1, 2 do
    local condition = trace:value(tree[index])
    branch(tree[index + 1], condition.from)
    trace.conditions = values.union(trace.conditions, values.negated(condition).from)
  end
  branch(#tree % 2 == 1 and tree[#tree] or {}, {})
  for _, reached in ipairs(ends) do
    trace.earlier = values.union(trace.earlier, reached.earlier)
  end
  trace.conditions, trace.has_left = #ends == 1 and ends[1].conditions or outer, #ends == 0
end

local function loop(trace, names, sources, block)
  local lists = trace:list(sources)
  local from = values.derived(lists, nil, 'item').from
  for index, name in ipairs(names) do
    variables.declare(trace, name, variables.read_part(trace, index == 2 and lists[1] or nil, values.new(nil, from)))
  end
  trace:optionally(from, function()
    trace:block(block)
  end)
end

function statements.Forin(trace, tree)
  loop(trace, tree[1], tree[2], tree[3])
end

function statements.Fornum(trace, tree)
  loop(trace, { tree[1] }, { tree[2], tree[3] }, tree[#tree])
end

function statements.While(trace, tree)
  loop(trace, {}, { tree[1] }, tree[2])
end

function statements.Repeat(trace, tree)
  loop(trace, {}, {}, tree[1])
  trace:value(tree[2])
end

statements.Do = Trace.block

function statements.Return(trace, tree)
  local value = trace:list(tree)[1]
  if not trace.has_left then
    local failure = dropped.returned_failure(trace, tree, value)
    table.insert(trace.returns, { value = value, earlier = trace.earlier, failure = failure })
  end
  trace.has_left = true
end

--- @return table sites the calls and functions that the walker found, by routine and then by syntax tree
--- @return table guarded the call that each pcall makes
local function sites_of(program)
  local sites, guarded = {}, {}
  for _, routine in ipairs(program.routines) do
    sites[routine] = {}
    if routine.outer then
      sites[routine.outer][routine.tree] = sites[routine.outer][routine.tree] or routine
    end
  end
  for _, call in ipairs(program.calls) do
    if not call.is_inner then
      sites[call.routine][call.tree] = call
    elseif call.place == 'guarded' then
      local outer = sites[call.routine][call.tree]
      guarded[outer] = guarded[outer] or call
    end
  end
  return sites, guarded
end

--- @param program Program
--- @param on_effect? function receives each call outside the handlers that may have a side effect
--- @param observer? TraceObserver
--- @return TracedStep[]
return function(program, on_effect, observer)
  local trace = setmetatable({
    program = program, steps = {}, handlers = {}, variables = {}, earlier = {}, conditions = {}, has_left = false,
    active = {}, entered = 0, path = {}, frames = {}, on_effect = on_effect, observer = observer,
    assignments = {}, lost_reads = {}, statements = {},
  }, Trace)
  trace.sites, trace.guarded = sites_of(program)
  trace:enter(program.recipe, {})
  trace.on_effect = nil
  for index = 1, #trace.handlers do
    trace.has_left = false
    trace.handlers[index]()
  end
  variables.report(trace)
  return trace.steps
end
