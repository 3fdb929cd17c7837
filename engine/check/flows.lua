-- Functions that hand on what they are given: a step gives back what its function returns, pairs what the table holds.
-- By name; each gets the program, the call, and says what flows where.

local shapes = require 'check.shapes'

local flows = {}

--- A function that stands in a table is called.
local function call_field(program, call, whole, name, arguments)
  return program:call_argument({
    arguments = { shapes.field(whole, name) }, trees = {}, routine = call.routine, scope = call.scope, file = call.file,
    tree = call.tree, level = call.level,
  }, 1, arguments, 1)
end

--- The last argument that is there: step(name, options, function).
local function last(call)
  return #call.arguments
end

--- Calls an argument; what it returns is what the call returns.
local function pass_on(program, call, index, arguments, place)
  local inner = program:call_argument(call, index, arguments or {}, #call.results, nil, place)
  for position, result in ipairs(call.results) do
    shapes.join(result, inner.results[position])
  end
end

function flows.step(program, call)
  pass_on(program, call, last(call))
end
flows.setup, flows.wait_until = flows.step, flows.step

--- Not a step of its own: what happens in it happens where the group stands.
function flows.group(program, call)
  pass_on(program, call, last(call), nil, 'same')
end

function flows.target(program, call)
  program:call_argument(call, 2, {}, 1)
end

function flows.each(program, call)
  local list = call.arguments[2]
  if not list then
    return
  end
  local item = shapes.element(list)
  program:note('parts', { whole = list, part = item })
  local inner = program:call_argument(call, last(call), { item, { text = true, loose = true } }, 1)
  shapes.mark(call.results[1], 'keyed')
  shapes.join(shapes.element(call.results[1]), inner.results[1])
  if call.results[2] then
    shapes.mark(call.results[2], 'unknown') -- the tolerated errors
  end
  local options = #call.arguments > 3 and call.arguments[3]
  if options then
    call_field(program, call, options, 'check', { { classes = { [program.vocabulary.classes['each.Batch']] = true } } })
    for _, name in ipairs { 'key', 'renamed_from' } do
      call_field(program, call, options, name, { item })
    end
  end
end

function flows.parallel(program, call)
  local functions = shapes.root(call.arguments[2] or {})
  for _, name in ipairs(shapes.keys(functions.written)) do
    local inner = call_field(program, call, functions, name, {})
    shapes.join(shapes.write(call.results[1], name), inner.results[1])
  end
  if functions.keyed then
    shapes.mark(call.results[1], 'unknown')
  end
end

--- The second argument has the parameters of another recipe. It is not the table of options.
function flows.run_recipe(_, call)
  if call.arguments[2] then
    shapes.mark(call.arguments[2], 'valued')
  end
  shapes.mark(call.results[1], 'unknown')
end

--- The values of parameters: a constructor's type is that of the value.
function flows.recipe(program, call)
  local header = call.arguments[1]
  if not header then
    return
  end
  local parameters = shapes.field(header, 'params')
  shapes.join(call.results[1], parameters)
  program:apply_header(call, parameters)
  for _, name in ipairs { 'lock', 'target' } do
    call_field(program, call, header, name, { parameters })
  end
end

flows['param.enum'] = function(_, call)
  shapes.mark(call.results[1], 'text')
  for _, item in ipairs(call.trees[1] and call.trees[1].tag == 'Table' and call.trees[1] or {}) do
    local values = item.tag == 'Pair' and item[1][1] == 'values' and item[2].tag == 'Table' and item[2] or { item }
    for _, value in ipairs(values) do
      if value.tag == 'String' then
        shapes.add(call.results[1], 'words', value[1])
      end
    end
  end
end

function flows.ask(_, call)
  if call.arguments[2] then
    shapes.join(call.results[1], call.arguments[2])
  end
end

function flows.manual(_, call)
  if call.arguments[2] then
    shapes.join(call.results[1], shapes.field(call.arguments[2], 'ask'))
    for _, name in ipairs { 'by', 'at', 'comment' } do
      shapes.write(call.results[1], name)
    end
  end
end

--- The second result is what the function returns, or what it raised.
function flows.pcall(program, call)
  local rest = {}
  for index = 2, #call.arguments do
    rest[#rest + 1] = call.arguments[index]
  end
  local inner = program:call_argument(call, 1, rest, math.max(#call.results - 1, 1), 2, 'guarded')
  for index = 2, #call.results do
    shapes.join(call.results[index], inner.results[index - 1])
  end
  if call.results[2] then
    shapes.mark(call.results[2], 'caught')
  end
end
flows.xpcall = flows.pcall

function flows.setmetatable(_, call)
  local metatable = call.arguments[2]
  if metatable then
    local behind = shapes.field(metatable, '__index')
    shapes.join(call.results[1], call.arguments[1])
    if shapes.root(behind).functions then
      shapes.mark(call.results[1], 'unknown')
    else
      shapes.join(call.results[1], behind)
    end
  end
end

--- A module or a library; its name has to stand there.
function flows.require(program, call)
  local name = call.trees[1]
  local found = name and name.tag == 'String' and program:module(name[1], call)
  if found then
    shapes.join(call.results[1], found)
  else
    shapes.mark(call.results[1], 'unknown')
  end
end

function flows.assert(_, call)
  if call.arguments[1] then
    shapes.join(call.results[1], call.arguments[1])
  end
end

flows['data.array'] = flows.assert

flows['table.insert'] = function(_, call)
  if call.arguments[2] then
    shapes.join(shapes.element(call.arguments[1]), call.arguments[#call.arguments])
  end
end

flows['table.remove'] = function(_, call)
  if call.arguments[1] then
    shapes.join(call.results[1], shapes.element(call.arguments[1]))
  end
end

function flows.unpack(_, call)
  for _, result in ipairs(call.arguments[1] and call.results or {}) do
    shapes.join(result, shapes.element(call.arguments[1]))
  end
end
flows['table.unpack'] = flows.unpack

flows['table.sort'] = function(program, call)
  if call.arguments[2] then
    local item = shapes.element(call.arguments[1])
    program:call_argument(call, 2, { item, item }, 1)
  end
end

flows['string.gsub'] = function(program, call)
  local text = { text = true, loose = true }
  shapes.mark(call.results[1], 'text')
  shapes.mark(call.results[1], 'loose')
  program:call_argument(call, 3, { text, text, text }, 1)
end

return flows
