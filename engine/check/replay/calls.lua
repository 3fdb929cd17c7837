-- Adds a call to a trace, as a step, a call of a primitive, or the calls of a function.

local declared = require 'check.declared'
local dropped = require 'check.replay.dropped_values'
local kinds = require 'check.replay.kinds'
local rollbacks = require 'check.replay.rollbacks'
local shapes = require 'check.shapes'
local values = require 'check.replay.values'
local variables = require 'check.replay.variables'

--- @class TracedStep
--- @field title string 'step "deploy"'
--- @field names? string[] the segments that it adds to the path
--- @field parent? TracedStep
--- @field calls TracedCall[] in order, including those of nested steps
--- @field decision? string on_replay, unless it is 'ask'; any other text if it is computed
--- @field only_reads? boolean
--- @field is_item? boolean of `each` or `parallel`
--- @field is_wait? boolean
--- @field result? TracedValue

--- @class TracedCall
--- @field name string 'fs.read'
--- @field effect 'read'|'idempotent'|'once'|'other' other: it can end the attempt, and nothing more is known
--- @field is_command? boolean
--- @field reverts_nothing? boolean
--- @field step TracedStep
--- @field file File
--- @field tree table
--- @field handle? string the text of the handle whose method it is
--- @field positional TracedValue[]
--- @field named table<string, TracedValue>
--- @field from table<table, Dependence> the sources of its arguments
--- @field conditions table<table, Dependence>
--- @field earlier table<TracedCall, true>
--- @field caught? table

--- Calls are compared with each other, so only this many of a step are recorded.
local MOST_CALLS = 300

--- Primitives that only read or not, depending on a method in their arguments.
local BY_METHOD = {
  ['consul.run'] = true, ['http.request'] = true, ['jsonrpc.batch'] = true, ['jsonrpc.call'] = true,
  ['nomad.run'] = true, ['vault.run'] = true,
}

local globals = {}

--- @return TracedCall? nil if no step will be checked for it
local function record(trace, call, name, effect, arguments)
  local step = trace.step
  trace.ends_with_effect = false
  if step and (effect == 'once' or effect == 'idempotent') and not trace.program.host.reverts_nothing[name] then
    rollbacks.note_effect(trace, { name = name, call = call, step = step, is_once = effect == 'once' })
  end
  if not step or step.decision and not step.parent or #step.calls >= MOST_CALLS then
    return nil
  end
  local traced = {
    name = name, effect = effect, step = step, file = call.file, tree = call.tree, earlier = trace.earlier,
    conditions = trace.conditions, caught = trace.caught, from = values.derived(arguments).from,
  }
  traced.positional, traced.named = values.spread(arguments)
  trace.earlier = values.union(trace.earlier, { [traced] = true })
  while step and #step.calls < MOST_CALLS do
    table.insert(step.calls, traced)
    step = step.parent
  end
  return traced
end

--- @return Shape? shape of an option, if the argument may have it
local function option_of(argument, name)
  local shape = argument and shapes.root(argument)
  return shape and shape.written and shape.written[name] and shapes.root(shape.fields[name]) or nil
end

local function effect_of(trace, call, name, arguments)
  local effect = trace.program.host.effects[name]
  if not trace.program.host.variable_effects[name] then
    return effect
  elseif trace.step and trace.step.only_reads then
    return 'read'
  end
  local _, named = values.spread(arguments)
  for _, option in ipairs { 'reads', 'idempotent' } do
    if named[option] and named[option].text == 'true' then
      return option == 'reads' and 'read' or option
    end
    for _, argument in ipairs(call.arguments) do
      if option_of(argument, option) then
        return 'other'
      end
    end
  end
  return BY_METHOD[name] and 'other' or effect
end

local function call_primitive(trace, call, name, arguments, is_method)
  local handle = is_method and table.remove(arguments, 1)
  local effect = effect_of(trace, call, name, arguments)
  if trace.on_effect and trace.step and effect ~= 'read' then
    trace.on_effect(trace, name, arguments)
  end
  local traced = record(trace, call, name, effect, arguments)
  if not traced then
    return values.new()
  end
  traced.handle, traced.reverts_nothing = handle and handle.text or nil, trace.program.host.reverts_nothing[name]
  traced.is_command = trace.program.host.commands[name]
  return values.new(nil, { [traced] = 'truthy' })
end

--- Reports `contract.send:NAME(…)`. The contract's functions are not declared, so only this form identifies it.
local function note_contract_send(trace, call, callee, arguments)
  if not (trace.on_effect and trace.step and arguments[1] and arguments[1].text:find '%.send$') then
    return
  end
  local name = callee.text:match '%.send%.(.+)$'
  if call.tree.tag == 'Invoke' then
    name = call.tree[2][1]
  end
  if name then
    trace.on_effect(trace, 'eth.send', { values.new(name) })
  end
end

--- @param trace Trace
--- @param call table
--- @param callee TracedValue
--- @param arguments TracedValue[]
--- @return TracedValue result
local function trace_call(trace, call, callee, arguments)
  local type = declared.called(call)
  if type and trace.observer then
    trace.observer.declared(trace, call, type.name, arguments)
  elseif not type then
    note_contract_send(trace, call, callee, arguments)
    return trace:enter(call.entered and #call.entered == 1 and call.entered[1] or callee.routine, arguments)
  end
  local name = declared.primitive(trace.program.vocabulary, type)
  if name and call.trees[1] and arguments[1] then
    kinds.check_use(trace, (name:gsub('%.functions%.', '.')), call.trees[1], arguments[1])
    dropped.check_arguments(trace, call, name)
  end
  local kind = kinds.of_result(trace, type, arguments)
  if globals[type.name] and arguments[1] then
    return kinds.with(globals[type.name](trace, call, arguments, type.name) or values.new(), kind)
  elseif trace.program.host.effects[name] then
    return kinds.with(call_primitive(trace, call, name, arguments, type.is_method), kind)
  end
  return kinds.with(values.derived(arguments), kind)
end

--- @return Routine? body the last argument, if it can be only one function
local function body_of(call, arguments)
  local functions = shapes.keys(shapes.root(call.arguments[#arguments] or {}).functions)
  return arguments[#arguments].routine or #functions == 1 and functions[1] or nil
end

local function decision_of(options, inherited)
  local mode = option_of(options, 'on_replay')
  if not mode then
    return inherited
  end
  local word = table.concat(shapes.keys(mode.words))
  return word ~= 'ask' and word or nil
end

--- Traces the body of a step or a group, which adds `names` to the path.
local function enter_named(trace, names, body, arguments)
  local path, frames = trace.path, trace.frames
  trace.path, trace.frames = { unpack(path) }, {}
  for _, name in ipairs(names) do
    table.insert(trace.path, name)
  end
  local result = trace:enter(body, arguments)
  trace.path, trace.frames = path, frames
  return result
end

--- @param step table the fields of a TracedStep that depend on its kind
--- @param options? Shape
--- @param item? TracedValue
local function trace_step(trace, step, options, body, item)
  local parent, caught = trace.step, trace.caught
  step.parent, step.calls = parent, {}
  step.decision, step.only_reads = decision_of(options, (parent or trace).decision), option_of(options, 'reads')
  table.insert(trace.steps, step)
  trace.step, trace.caught = step, nil
  trace:optionally(item and item.from or {}, function()
    step.result = enter_named(trace, step.names or {}, body, { item })
  end)
  if not step.is_wait then
    dropped.check_step(trace, step, body)
  end
  trace.step, trace.caught, trace.earlier = parent, caught, parent and trace.earlier or {}
end

local function add_handler(trace, title, body)
  table.insert(trace.handlers, function()
    trace_step(trace, { title = title }, nil, body)
  end)
end

local function title_of(name)
  return ('step "%s"'):format((name.text:gsub('\1%d+\2[%w_.]*', '…')))
end

function globals.step(trace, call, arguments, name)
  local title, undo = title_of(arguments[1]), arguments[2] and (arguments[2].fields or {}).undo
  local step = { title = title, names = { arguments[1].text }, is_wait = name == 'wait_until' }
  trace_step(trace, step, arguments[3] and call.arguments[2], body_of(call, arguments))
  if undo then
    add_handler(trace, 'the undo function of ' .. title, undo.routine)
  end
  return kinds.with(values.new(), step.result.kind)
end
globals.wait_until = globals.step

function globals.each(trace, call, arguments)
  local step = { title = title_of(arguments[1]), names = { arguments[1].text, '*' }, is_item = true }
  trace_step(trace, step, arguments[4] and call.arguments[3], body_of(call, arguments),
    variables.read_part(trace, arguments[2], values.derived({ arguments[2] }, nil, 'item')))
end

function globals.parallel(trace, call, arguments)
  local functions = arguments[2] and arguments[2].fields or {}
  local keys = shapes.keys(functions)
  table.sort(keys)
  for _, key in ipairs(keys) do
    local title = title_of(values.new(arguments[1].text .. '/' .. key))
    local step = { title = title, names = { arguments[1].text, key }, is_item = true }
    trace_step(trace, step, call.arguments[3], functions[key].routine)
  end
end

function globals.finally(trace, call, arguments)
  add_handler(trace, 'a finally function', body_of(call, arguments))
end

function globals.on_fail(trace, call, arguments)
  rollbacks.check_on_fail(trace, body_of(call, arguments))
end

function globals.group(trace, call, arguments)
  return enter_named(trace, { arguments[1].text }, body_of(call, arguments), {})
end

function globals.setup(trace, call, arguments)
  return trace:enter(body_of(call, arguments), {})
end

function globals.recipe(trace, call)
  trace.decision = decision_of(call.arguments[1])
end

function globals.run_recipe(trace, call, arguments, name)
  record(trace, call, name, 'once', arguments)
end

function globals.gate(trace, call, arguments, name)
  record(trace, call, name, 'other', arguments)
end
globals.ask, globals.manual, globals.sleep = globals.gate, globals.gate, globals.gate

function globals.fail(trace, call, arguments, name)
  if not option_of(call.arguments[1], 'final') then
    rollbacks.note_raise(trace, name)
  end
  record(trace, call, name, 'other', arguments)
  trace.has_left = true
end
globals.error = globals.fail

function globals.skip(trace)
  trace.has_left = true
end

function globals.pcall(trace, call, arguments, name)
  local inner, outer, caught, result = trace.guarded[call], trace.caught, {}, values.new()
  if not inner then
    return nil
  end
  trace.caught = caught
  trace:optionally({}, function()
    result = trace_call(trace, inner, arguments[1], { unpack(arguments, name == 'xpcall' and 3 or 2) })
  end)
  trace.caught = outer
  rollbacks.note_catch(trace, caught)
  return values.new(nil, values.union(result.from, { [caught] = 'truthy' }))
end
globals.xpcall = globals.pcall

globals['table.functions.insert'] = function(trace, call, arguments)
  variables.assign(trace, call.trees[1], arguments[#arguments], true)
end

globals['table.functions.remove'] = function(trace, call, arguments)
  variables.assign(trace, call.trees[1], arguments[1], true)
  return values.derived(arguments)
end

globals['string.format'] = function(_, _, arguments)
  return values.formatted(arguments)
end

return trace_call
