-- What a statement does to the variables and tables of a program, by its tag in the syntax tree.

local shapes = require 'check.shapes'

local statements = {}

function statements.Local(walker, tree)
  local names, trees = tree[1], tree[2] or {}
  local values = walker:values(trees, #names)
  for index, name in ipairs(names) do
    walker:bind(name, values[index]).literal = trees[index] and trees[index].tag == 'Table' and trees[index] or nil
  end
end

function statements.Localrec(walker, tree)
  local binding = walker:bind(tree[1][1])
  shapes.join(binding.shape, walker:expression(tree[2][1]))
end

--- t[key] = value, where the key is computed.
local function set_entry(walker, target, value, value_tree)
  local whole, key = walker:expression(target[1]), target[2]
  local key_binding = key.tag == 'Id' and walker:variable(key[1])
  walker:expression(key)
  if key_binding and key_binding.key_of then
    local value_binding = value_tree and value_tree.tag == 'Id' and walker:variable(value_tree[1])
    local is_copy = value_binding and value_binding.value_of == key_binding.key_of
    walker.program:note('copies', { from = key_binding.key_of, to = whole, value = not is_copy and value or nil })
  elseif key.tag ~= 'Number' and key.tag ~= 'Op' and not (key_binding and key_binding.counts) then
    shapes.mark(whole, 'keyed')
  end
  shapes.join(shapes.element(whole), value)
end

local function set(walker, target, value, value_tree)
  if target.tag == 'Id' then
    local binding = walker:variable(target[1])
    if binding then
      target.binding, binding.literal = binding, nil
      shapes.join(binding.shape, value)
    else
      walker.program:report(walker.file, target, 'RB0303',
        ('assignment to "%s", but no local variable with this name is in scope'):format(target[1]),
        walker:nearest_variable(target[1]))
    end
  elseif target[2].tag == 'String' then
    local whole = walker:expression(target[1])
    shapes.join(shapes.write(whole, target[2][1]), value)
    walker.program:note('writes', { base = whole, tree = target[2], value = value_tree, file = walker.file })
    if value_tree and value_tree.tag == 'Function' and value_tree[1][1] and value_tree[1][1].implicit then
      for routine in pairs(shapes.root(value).functions) do
        shapes.join(routine.parameters[1], whole)
      end
    end
  else
    set_entry(walker, target, value, value_tree)
  end
end

function statements.Set(walker, tree)
  local values = walker:values(tree[2], #tree[1])
  for index, target in ipairs(tree[1]) do
    set(walker, target, values[index] or {}, tree[2][index])
  end
end

function statements.OpSet(walker, tree)
  set(walker, tree[2], walker:expression(tree[3]))
end

function statements.If(walker, tree)
  for index = 1, #tree - 1, 2 do
    walker:expression(tree[index])
    walker:block(tree[index + 1])
  end
  if #tree % 2 == 1 then
    walker:block(tree[#tree])
  end
end

function statements.While(walker, tree)
  walker:expression(tree[1])
  walker:block(tree[2])
end

--- The condition of repeat … until sees the variables of the block.
function statements.Repeat(walker, tree)
  local outer = walker.scope
  walker.scope = { outer }
  for _, inner in ipairs(tree[1]) do
    statements[inner.tag](walker, inner)
  end
  walker:expression(tree[2])
  walker.scope = outer
end

function statements.Do(walker, tree)
  walker:block(tree)
end

function statements.Fornum(walker, tree)
  for index = 2, #tree - 1 do
    walker:expression(tree[index])
  end
  local outer = walker.scope
  walker.scope = { outer }
  walker:bind(tree[1]).counts = true
  walker:block(tree[#tree])
  walker.scope = outer
end

--- Which table ipairs or pairs goes through; nil if it is another iterator.
local function table_of(walker, tree)
  local name = tree.tag == 'Call' and tree[1].tag == 'Id' and tree[1][1]
  if (name == 'ipairs' or name == 'pairs') and tree[2] and not walker:variable(name) then
    return name, tree[2]
  end
end

--- for key, value in pairs(t) do other[key] = value end
local function is_copying(names, block)
  local only = #block == 1 and block[1].tag == 'Set' and block[1]
  local target, value = only and only[1][1], only and only[2][1]
  return only and target.tag == 'Index' and target[2].tag == 'Id' and target[2][1] == names[1][1]
    and value.tag == 'Id' and names[2] ~= nil and value[1] == names[2][1]
end

function statements.Forin(walker, tree)
  local names, iterators = tree[1], tree[2]
  local iterator, table_tree = table_of(walker, iterators[1])
  local outer = walker.scope
  if not iterator then
    local values = walker:values(iterators, 1)
    walker.scope = { outer }
    for _, name in ipairs(names) do
      local binding = walker:bind(name)
      walker.program:note('parts', { whole = values[1], part = binding.shape })
    end
  else
    local whole = walker:expression(table_tree)
    walker.scope = { outer }
    local key = walker:bind(names[1])
    key.counts, key.key_of = iterator == 'ipairs', iterator == 'pairs' and whole or nil
    if names[2] then
      local value = walker:bind(names[2], iterator == 'ipairs' and shapes.element(whole) or {})
      value.value_of = key.key_of
      walker.program:note('parts', { whole = whole, part = value.shape,
        of_fields = iterator == 'pairs' and not is_copying(names, tree[3]) })
    end
  end
  walker:block(tree[3])
  walker.scope = outer
end

function statements.Return(walker, tree)
  local returns = walker.routine.returns
  walker.routine.gives = walker.routine.gives or #tree > 0
  local last = tree[#tree]
  local wanted = #tree == 1 and (last.tag == 'Call' or last.tag == 'Invoke') and 3 or #tree
  for index, value in ipairs(walker:values(tree, wanted)) do
    returns[index] = returns[index] or {}
    shapes.join(returns[index], value)
  end
end

function statements.Call(walker, tree)
  walker:expression(tree)
end
statements.Invoke = statements.Call

local function nothing() end
statements.Break, statements.Goto, statements.Label = nothing, nothing, nothing

return statements
