-- The shape of an expression, by its tag in the syntax tree.

local declared = require 'check.declared'
local shapes = require 'check.shapes'

local expressions = {}

function expressions.Id(walker, tree)
  local name = tree[1]
  local binding = walker:variable(name)
  if binding then
    tree.binding = binding
    tree.parameter = binding.parameter -- the text of the function whose parameter it is
    return binding.shape
  end
  local program, shape = walker.program, {}
  local field = program.vocabulary.globals.fields[name]
  tree.global = field and name
  if field then
    declared.apply(program.vocabulary, program.vocabulary:type_of(field, name), shape)
  else
    shape.unknown = true
    program:report_variable(walker, tree)
  end
  return shape
end

function expressions.Paren(walker, tree)
  return walker:expression(tree[1])
end

function expressions.String(walker, tree)
  local shape = { text = true, words = { [tree[1]] = true } }
  if tree[1]:find '^[%a_][%w_]+$' then
    walker.program:note('texts', { shape = shape, tree = tree, file = walker.file })
  end
  return shape
end

local function plain()
  return {}
end
expressions.Number, expressions.Nil, expressions.True, expressions.False = plain, plain, plain, plain

function expressions.Dots(walker)
  return shapes.element(walker.routine.rest)
end

function expressions.Function(walker, tree)
  return { functions = { [walker:enter(tree, walker.scope, walker.file, walker.routine)] = true } }
end

--- Whether entries of a list are so alike that what is known of one holds for all.
local function are_alike(tree)
  local tag
  for _, item in ipairs(tree) do
    if item.tag ~= 'Pair' then
      if tag and (tag ~= item.tag or tag ~= 'Table' and tag ~= 'String') then
        return false
      end
      tag = item.tag
    end
  end
  return true
end

function expressions.Table(walker, tree)
  local shape = { table = true }
  local alike = are_alike(tree)
  for _, item in ipairs(tree) do
    if item.tag ~= 'Pair' then
      local value = walker:expression(item)
      if alike then
        shapes.join(shapes.element(shape), value)
      else
        shapes.mark(shapes.element(shape), 'unknown')
      end
    elseif item[1].tag == 'String' then
      shapes.join(shapes.write(shape, item[1][1]), walker:expression(item[2]))
      walker.program:note('writes', {
        base = shape, tree = item[1], value = item[2], file = walker.file, literal = tree,
      })
    else
      walker:expression(item[1])
      shapes.mark(shape, 'keyed')
      shapes.join(shapes.element(shape), walker:expression(item[2]))
    end
  end
  return shape
end

--- base.name
local function read(walker, base, key, use)
  local child = shapes.field(base, key[1])
  walker.program:note('reads', {
    base = base, tree = key, child = child, use = use, file = walker.file, routine = walker.routine,
  })
  return child
end

function expressions.Index(walker, tree)
  local base, key = walker:expression(tree[1]), tree[2]
  if key.tag == 'String' then
    tree.base = key[1] == 'null' and base or nil
    return read(walker, base, key, 'field')
  end
  local key_shape = walker:expression(key)
  local binding = key.tag == 'Id' and walker:variable(key[1])
  if key.tag == 'Number' or key.tag == 'Op' and key[1] ~= 'concat' or binding and binding.counts then
    walker.program:note('parts', { whole = base, part = shapes.element(base) })
    return shapes.element(base)
  end
  local found = {}
  walker.program:note('lookups', { whole = base, key = key_shape, found = found })
  return found
end

--- A call, and the places of its first `wanted` results.
function expressions.call(walker, tree, wanted)
  local record = {
    tree = tree, trees = {}, results = {}, linked = {}, routine = walker.routine, scope = walker.scope,
    file = walker.file,
  }
  local arguments = {}
  for index = tree.tag == 'Invoke' and 3 or 2, #tree do
    arguments[#arguments + 1] = tree[index]
  end
  if tree.tag == 'Invoke' then
    local base = walker:expression(tree[1])
    record.owner, record.callee = base, read(walker, base, tree[2], 'method')
    record.arguments = walker:values(arguments, #arguments)
    table.insert(record.arguments, 1, base)
    table.insert(arguments, 1, tree[1])
    record.is_method = true
  else
    local callee = tree[1]
    if callee.tag == 'Index' and callee[2].tag == 'String' then
      record.owner = walker:expression(callee[1])
      record.callee = read(walker, record.owner, callee[2], 'call')
    else
      record.callee = walker:expression(callee)
    end
    if callee.parameter then
      callee.parameter.calls_parameter = true
    end
    record.arguments = walker:values(arguments, #arguments)
  end
  record.trees = arguments
  for index = 1, wanted do
    record.results[index] = {}
  end
  walker.program:call(record)
  return record
end

function expressions.Call(walker, tree)
  return expressions.call(walker, tree, 1).results[1]
end
expressions.Invoke = expressions.Call

local COMPARES = { eq = true, ne = true }
local COMPUTES = { add = true, sub = true, mul = true, div = true, mod = true, pow = true, unm = true }

local function field_name(tree)
  return tree.tag == 'Index' and tree[2].tag == 'String' and tree[2][1] or nil
end

--- Notes a comparison of a named field with `OWNER.null`.
local function note_null_comparison(walker, field, null, shape)
  if field_name(field) and field_name(null) == 'null' then
    walker.program:note('nulls', { owner = null.base, shape = shape, tree = field[2], file = walker.file })
  end
end

function expressions.Op(walker, tree)
  local operator = tree[1]
  local left = walker:expression(tree[2])
  local right = tree[3] and walker:expression(tree[3])
  if operator == 'and' then
    return right
  elseif operator == 'or' then
    shapes.join(left, right)
    return left
  elseif operator == 'concat' then
    return { text = true, loose = true }
  elseif COMPARES[operator] then
    note_null_comparison(walker, tree[2], tree[3], left)
    note_null_comparison(walker, tree[3], tree[2], right)
    local word = tree[3].tag == 'String' and tree[3] or tree[2].tag == 'String' and tree[2]
    if word then
      walker.program:note('comparisons', { shape = word == tree[3] and left or right, tree = word, file = walker.file })
    end
  elseif COMPUTES[operator] then
    local result = {}
    walker.program:note('sums', { left = left, right = right or left, result = result })
    return result
  end
  return {}
end

return expressions
