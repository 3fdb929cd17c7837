-- The local variables of a trace. Warns about an assignment in a step that is read after the step: a resume loses it.

local values = require 'check.replay.values'

local variables = {}

--- @class TracedVariable
--- @field value TracedValue
--- @field step? TracedStep where it is declared
--- @field is_literal? boolean it began as a table constructor, so a use of the whole table needs every field
--- @field lost table<string|true, table> assignments in other steps, by field; `true`: the variable or any field

local ADVICE = [[
Return the value from the step instead:
  local value = step('name', function() return … end)
  local by_item = each('name', items, function(item) return … end)]]

local function is_within(step, outer)
  while step and step ~= outer do
    step = step.parent
  end
  return step == outer
end

--- @param trace Trace
--- @param tree table the name in its declaration
--- @param value? TracedValue
function variables.declare(trace, tree, value)
  value = value or values.new()
  trace.variables[tree] = { value = value, step = trace.step, lost = {}, is_literal = value.fields ~= nil }
end

--- The top level of a library is not traced, so its variables appear when they are first used.
local function variable_of(trace, tree)
  local declaration = tree.binding and tree.binding.tree
  if declaration and not trace.variables[declaration] then
    trace.variables[declaration] = { value = values.new(), lost = {} }
  end
  return trace.variables[declaration]
end

--- @param trace Trace
--- @param tree table a name
--- @param field? string the only field that is read
--- @return TracedValue
function variables.read(trace, tree, field)
  local variable = variable_of(trace, tree)
  if not variable then
    return values.new(tree[1])
  end
  for key, lost in pairs(variable.lost) do
    local is_read = key == true or key == field or not field and variable.is_literal
    if is_read and not is_within(trace.step, lost.step) then
      trace.program:warn(lost.file, lost.tree, ('%s changes the outer variable "%s", which line %d reads. A resume '
        .. 'does not run a finished step again, so the change is lost'):format(lost.step.title, tree[1], tree.line),
        ADVICE)
    end
  end
  if is_within(variable.step, trace.step) then
    return variable.value
  end
  return values.union(variable.value, { from = values.union(variable.value.from, { [variable] = 'truthy' }) })
end

--- @param trace Trace
--- @param target table a name, or a field of one at any depth
--- @param value TracedValue
--- @param is_insertion? boolean the value is added to the target
function variables.assign(trace, target, value, is_insertion)
  local name, key = target, true
  while name.tag == 'Index' do
    name, key = name[1], name[2].tag ~= 'String' or name[2][1]
  end
  local variable = name.tag == 'Id' and variable_of(trace, name)
  if not variable then
    return
  end
  local is_replaced = name == target and not is_insertion
  -- `x = x or …` and `if not x then x = … end` fill a cache, which the next session fills again.
  local is_cache = not is_insertion and (value.from[variable] == 'truthy' or trace.conditions[variable] == 'falsy')
  if is_replaced then
    variable.value, variable.lost = values.new(nil, value.from), {}
  else
    variable.value = values.derived({ variable.value, value }, variable.value.text)
  end
  if not is_cache and not is_within(variable.step, trace.step) then
    variable.lost[key] = { step = trace.step, file = trace.routine.file, tree = name }
  elseif key ~= true and target[1] == name and not is_insertion then
    variable.lost[key] = nil
  end
end

return variables
