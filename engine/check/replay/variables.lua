-- The local variables of a trace. Warns about an assignment in a step that is read after the step: a resume loses it.

local values = require 'check.replay.values'

local variables = {}

--- @class TracedVariable
--- @field value TracedValue
--- @field step? TracedStep where it is declared
--- @field is_literal? boolean it began as a table constructor, so a use of the whole table needs every field
--- @field is_flag? boolean it began as false
--- @field lost table<string|true, Assignment> by field; `true`: the variable or any field

--- A table, which keeps its identity when it becomes an argument or the item of a loop.
--- @class TracedTable
--- @field name string the first variable that held it, or the table around it
--- @field step? TracedStep where that variable is declared
--- @field is_item? boolean
--- @field parts table<string|true, TracedTable> by field; `true`: its items
--- @field lost table<string|true, Assignment>

--- An assignment in a step to something that is declared outside it.
--- @class Assignment
--- @field name string
--- @field step TracedStep
--- @field file File
--- @field tree table
--- @field may_refill boolean a step that reads the value needs no warning if it also assigns it

local ADVICE = 'Return the value from the step instead'

local function is_within(step, outer)
  while step and step ~= outer do
    step = step.parent
  end
  return step == outer
end

local function key_of(tree)
  return tree.tag ~= 'String' or tree[1]
end

--- Returns the source text of a variable or a field.
local function place_of(trace, tree)
  local is_place = tree ~= nil and (tree.tag == 'Id' or tree.tag == 'Index')
  return is_place and trace.routine.file.text:sub(tree.offset, tree.end_offset)
end

local function new_table(name, step)
  return { name = name, step = step, parts = {}, lost = {} }
end

local function part_of(whole, key)
  whole.parts[key] = whole.parts[key] or new_table(whole.name, whole.step)
  whole.parts[key].is_item = key == true
  return whole.parts[key]
end

--- @param owner? TracedVariable|TracedTable
local function note_read(trace, owner, key, tree)
  local lost = owner and owner.lost[key]
  if lost and not is_within(trace.step, lost.step) then
    local reads = trace.lost_reads[lost] or {}
    trace.lost_reads[lost] = reads
    reads[trace.step or trace] = reads[trace.step or trace] or { file = trace.routine.file, line = tree.line }
  end
end

--- @param owner TracedVariable|TracedTable
local function note_assignment(trace, owner, key, tree, may_refill)
  local earlier = owner.lost[key]
  if earlier and earlier.may_refill and may_refill and trace.lost_reads[earlier] then
    trace.lost_reads[earlier][trace.step or trace] = nil
  end
  if is_within(owner.step, trace.step) then
    return nil
  end
  local lost = { name = owner.name or tree[1], step = trace.step, file = trace.routine.file, tree = tree,
    may_refill = may_refill }
  table.insert(trace.assignments, lost)
  return lost
end

--- @param trace Trace
--- @param tree table the name in its declaration
--- @param value? TracedValue
--- @param source? table the expression of that value
function variables.declare(trace, tree, value, source)
  value = value or values.new()
  local identity = value.table or new_table(tree[1], trace.step)
  trace.variables[tree] = {
    value = values.union(value, { table = identity, saved_from = place_of(trace, source) }),
    step = trace.step, lost = {}, is_literal = value.fields ~= nil, is_flag = source and source.tag == 'False',
  }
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
    if key == true or key == field or not field and variable.is_literal and not lost.may_refill then
      note_read(trace, variable, key, tree)
    end
  end
  note_read(trace, variable.value.table, true, tree)
  if is_within(variable.step, trace.step) then
    return variable.value
  end
  return values.union(variable.value, { from = values.union(variable.value.from, { [variable] = 'truthy' }) })
end

--- Returns `part` with its identity as a field or item of `whole`.
--- @param trace Trace
--- @param whole? TracedValue
--- @param part TracedValue
--- @param key? table the syntax tree of the key; nil for the item of a loop
--- @return TracedValue
function variables.read_part(trace, whole, part, key)
  if not (whole and whole.table) then
    return part
  end
  local identity = part.table or part_of(whole.table, not key or key_of(key))
  if key then
    note_read(trace, whole.table, key_of(key), key)
    note_read(trace, identity, true, key)
  end
  return values.union(part, { table = identity })
end

local function table_at(whole, tree)
  return tree.tag == 'Index' and part_of(table_at(whole, tree[1]), key_of(tree[2])) or whole
end

--- Returns whether this line is reached only if an outer variable lacks something.
local function is_cache_miss(trace)
  for source, how in pairs(trace.conditions) do
    if source.lost and how == 'falsy' then
      return true
    end
  end
  return false
end

--- Notes a change for the other variables that hold the same table.
local function assign_in_table(trace, whole, target, name, is_insertion, is_restored)
  local changed = table_at(whole, is_insertion and target or target[1])
  local key = is_insertion or key_of(target[2])
  local lost = note_assignment(trace, changed, key, name, key ~= true)
  if key ~= true or lost then
    changed.lost[key] = not is_restored and lost or nil
  end
end

--- @param trace Trace
--- @param target table a name, or a field of one at any depth
--- @param value TracedValue
--- @param is_insertion? boolean the target is a list whose items change
function variables.assign(trace, target, value, is_insertion)
  local name, key = target, true
  while name.tag == 'Index' do
    name, key = name[1], key_of(name[2])
  end
  local variable = name.tag == 'Id' and variable_of(trace, name)
  if not variable then
    return
  end
  -- `x = x or …` and `if not x then x = … end` may fill a cache, which the next session fills again.
  local is_cache = not is_insertion
    and (value.from[variable] == 'truthy' and not variable.is_flag or trace.conditions[variable] == 'falsy')
  local is_restored = not is_insertion and value.saved_from == place_of(trace, target)
  local lost = not is_restored and note_assignment(trace, variable, key, name, is_cache) or nil
  if name == target and not is_insertion then
    variable.value, variable.lost = values.new(nil, value.from), {}
  else
    local whole = variable.value.table
    variable.value = values.derived({ variable.value, value }, variable.value.text)
    variable.value.table = whole
    if whole and (not lost or whole.is_item) and not (key == true and (is_cache or is_cache_miss(trace))) then
      assign_in_table(trace, whole, target, name, is_insertion, is_restored)
    end
  end
  if lost or key ~= true and target[1] == name and not is_insertion then
    variable.lost[key] = lost
  end
end

--- Reports each lost assignment that is read. Call it when the trace is complete.
--- @param trace Trace
function variables.report(trace)
  for _, lost in ipairs(trace.assignments) do
    local places = {}
    for _, read in pairs(trace.lost_reads[lost] or {}) do
      places[#places + 1] = (read.file == lost.file and 'line ' or read.file.path .. ':') .. read.line
    end
    table.sort(places, function(a, b)
      return #a < #b or #a == #b and a < b
    end)
    if places[1] then
      local message = '%s changes the outer variable "%s", which %s reads. A resume does not run a finished step '
        .. 'again, so the change is lost'
      trace.program:report_silent_mistake(lost.file, lost.tree, message:format(lost.step.title, lost.name, places[1]),
        ADVICE)
    end
  end
end

return variables
