-- The host functions with which a recipe is evaluated without I/O (engine/resume/code/evaluation.h). Finished steps
-- return their recorded results, and everything else returns an unknown value.
local capture, native = ...
local error, pcall, require, unknowns = error, pcall, require, capture.unknowns

local MOST_UNKNOWN_RESULTS = 1000

local host, replaced = {}, {}
local scope, item_path = native.scope, ''
local unknown_results, has_guessed, is_over = 0, false, false

local function finish(reason)
  is_over = reason
  error(reason, 0)
end

local function unless_over(...)
  if is_over then
    finish(is_over)
  end
  return ...
end

local Unknown = {}

local function unknown(...)
  local value = native.userdata(Unknown)
  unknowns[value] = { ... }
  return value
end

local function derived(...)
  return unknown(capture.marker_in({ ... }, {}), ...)
end

for _, event in ipairs { 'index', 'call', 'add', 'sub', 'mul', 'div', 'mod', 'pow', 'unm' } do
  Unknown['__' .. event] = function(...) return derived(event, ...) end
end
function Unknown.__newindex() end
function Unknown.__len() return 0 end
function Unknown.__tostring(value) return unknowns[value][1] end
function Unknown.__concat(left, right) return tostring(left) .. tostring(right) end

local function opaque()
  has_guessed = true
  return unknown(native.opaque)
end

--- Returns the result of a call with I/O. Its marker names the arguments, so it differs if they do.
local function unknown_result(arguments)
  if capture.marker_in(arguments, {}) == native.pending then
    return unknown(native.pending)
  end
  return unknown(('%s_%d_'):format(native.opaque, capture.snapshot(arguments)))
end

--- Counts what the journal lacks, because a loop may be waiting for a real result.
local function count_unknown_result()
  unknown_results, has_guessed = unknown_results + 1, true
  if unknown_results > MOST_UNKNOWN_RESULTS then
    finish(('more than %d unfinished steps and calls precede them'):format(MOST_UNKNOWN_RESULTS))
  end
end

--- Calls `fn` in the scope `path`, and returns as pcall does.
local function enter(path, fn, ...)
  local outer = scope
  local function leave(...)
    scope = outer
    return unless_over(...)
  end
  scope = path
  return leave(pcall(fn, ...))
end

local function raising(ok, ...)
  if not ok then
    error((...), 0)
  end
  return ...
end

--- Returns 'ok' and the step's result, or 'failed' or 'tolerated' and its error.
local function request(path, snapshot, fn, ...)
  local is_wanted, has_wanted_steps, _, is_new = native.wanted(path)
  if is_wanted and fn and native.report(path, snapshot()) then
    finish 'done'
  end
  if (has_wanted_steps or is_new and path ~= item_path) and fn then
    enter(path, fn, ...) -- after an error, its remaining steps are reported as not compared
  end
  local status, value = native.result(path)
  if status == 'changing' then
    return 'ok', opaque()
  elseif status == 'pending' then
    return 'ok', unknown(native.pending), true
  end
  return status, value
end

--- Returns the ChangeOptions of a step or loop. An unknown value decides nothing.
local function change_options(options)
  local function text(value)
    return value == nil and '' or type(value) == 'string' and value or 'ask'
  end
  return native.is_listing and type(options) == 'table' and {
    on_change = text(options.on_change), on_replay = text(options.on_replay), idempotent = options.idempotent == true,
  }
end

local function step(name, options, fn, question)
  local path = native.path(scope, name)
  native.reach(path, item_path, options and options.renamed_from, fn, false, question, change_options(options))
  local status, value, is_pending = request(path, function()
    return capture.snapshot_of_use(fn, native.parameter_reads(path))
  end, fn)
  if is_pending then
    count_unknown_result()
  end
  return raising(status == 'ok', value)
end

function host.step(name, options, fn)
  return step(name, options, fn)
end

host.wait_until = host.step
function host.question(_, name, _, options)
  local content = options and { text = options.text, show = options.show }
  local _, _, was_asked = native.wanted(native.path(scope, name))
  local is_certain = native.is_listing and was_asked and not has_guessed and not capture.marker_in(content, {})
  return step(name, { renamed_from = options and options.renamed_from }, function() return options end,
    is_certain and content)
end

function host.sleep(name)
  if native.is_listing then
    native.reach(native.path(scope, name), item_path)
  end
end

function host.group(name, fn, options)
  if native.is_listing then
    native.reach(native.path(scope, name), item_path, options and options.renamed_from)
  end
  return raising(enter(native.path(scope, name), fn))
end

function host.fan_out(name, options, _, _, keys, items, fn, renamed_from, rollout)
  local loop = native.path(scope, name)
  local results, tolerated, failure, shared = {}, {}, nil, {}
  local uses_item = fn and capture.has_parameters(fn)
  local outer_item = item_path
  native.reach(loop, item_path, renamed_from, nil, false, nil, change_options(options))
  for index, key in ipairs(keys) do
    local item = items[index]
    item_path = native.path(loop, key, true)
    local old_key = type(renamed_from) == 'table' and renamed_from[index]
    native.reach(item_path, item_path, old_key or renamed_from ~= nil, fn or item)
    local status, value = request(item_path, function()
      local own, earlier = native.parameter_reads(item_path)
      local reads = table.concat(own or { '*' }, ' ') .. '/' .. table.concat(earlier or { '*' }, ' ')
      shared[reads] = fn and shared[reads] or capture.snapshot_of_use(fn or item, own, earlier)
      return native.node('item', { '*', shared[reads], 'item', capture.snapshot(uses_item and item) })
    end, fn or item, item, key)
    if status == 'failed' then
      failure = failure or value
    else
      (status == 'ok' and results or tolerated)[key] = value
    end
  end
  item_path = outer_item
  for _, path in ipairs(rollout and rollout.check and native.children(loop, false) or {}) do
    request(path, function()
      return capture.snapshot_of_use(rollout.check, native.parameter_reads(path))
    end, rollout.check, opaque())
  end
  raising(not failure, failure)
  return results, rollout and tolerated
end

function host.select_items(name, keys)
  local positions = {}
  for position, key in ipairs(keys) do
    if not native.has_limit or select(3, native.wanted(native.path(native.path(scope, name), key, true))) then
      positions[#positions + 1] = position
    end
  end
  return positions
end

function host.run_recipe(recipe, parameters, options)
  local path, outputs = native.called_recipe(scope, recipe, options and options.name)
  if path == native.path(scope, '') then -- a new call, which is usually named after its file
    path = native.path(scope, (tostring(recipe):match '[^/]*$':gsub('%.lua$', '')))
  end
  native.reach(path, item_path, options and options.renamed_from, nil, true)
  if native.wanted(path) and native.report(path, capture.snapshot(parameters)) then
    finish 'done'
  end
  return outputs or unknown(native.pending)
end

function host.recipe()
  return native.parameters
end

local ordinals = {}
local function ordinal(name)
  local counter = scope .. '\n' .. name
  ordinals[counter] = (ordinals[counter] or -1) + 1
  return ordinals[counter]
end

function host.setup(fn)
  local snapshot = capture.snapshot_of_use(fn, native.parameter_reads())
  local status, value = native.setup(scope, ordinal 'setup' + 1, snapshot)
  if status == 'ok' then
    return value
  end
  has_guessed = true
  return unknown(status == 'changed' and capture.changed or native.opaque)
end

local function recorded(name, key)
  local value = native.recorded(scope, name, key and '=' .. key or '#' .. ordinal(name))
  if value == nil then
    return opaque()
  end
  return value
end

function host.env(name, default)
  local _, was_default = native.recorded(scope, 'env', '=' .. name)
  if was_default and default ~= nil then
    return default
  end
  return recorded('env', name)
end

function host.now(name) return recorded('now', name) end
function host.uuid(name) return recorded('uuid', name) end
function host.random(low, high)
  return recorded(low and ('random(%d,%d)'):format(high and low or 1, high or low) or 'random')
end

function host.secret(name) return native.secret(name) end
function host.run_id() return native.run_id end
function host.step_path() return scope end
function host.situation() return {} end
function host.skip() error('skipped', 0) end

-- A check of an unknown value proves nothing, and the run has passed it.
function host.fail(problem)
  raising(has_guessed, problem)
end

for _, name in ipairs { 'attach', 'scheduled_time' } do
  host[name] = function() return opaque() end
end
for _, name in ipairs { 'check_items', 'output', 'note', 'log', 'finally', 'on_fail', 'target' } do
  host[name] = function() end
end
function native.module_host.session() return { id = native.opaque, may_resume = true } end
for _, name in ipairs { 'run_purpose', 'command_options', 'log', 'record_warning', 'step_flag', 'pause' } do
  native.module_host[name] = opaque
end

--- Returns a form of `fn` whose result is unknown if it rejects an unknown argument.
local function tolerant(fn, instead)
  return function(...)
    local arguments = { ... }
    return (function(ok, ...)
      if not ok and capture.marker_in(arguments, {}) then
        return instead(arguments)
      end
      return raising(ok, ...)
    end)(pcall(fn, ...))
  end
end

for name, iterate in pairs { pairs = pairs, ipairs = ipairs, next = next } do
  replaced[name] = function(value, key) return iterate(unknowns[value] and {} or value, key) end
end
for name, call in pairs { pcall = pcall, xpcall = xpcall } do
  replaced[name] = function(...) return unless_over(call(...)) end
end
function replaced.error(problem)
  raising(unknowns[problem], problem) -- as in `if found.problem then error(found.problem) end`
end
replaced.bigint = tolerant(bigint, derived)
replaced.unpack = tolerant(unpack, function(list) return derived(list, 1), derived(list, 2), derived(list, 3) end)

local required = {}
function replaced.require(name)
  local files = native.loaded_files()
  local module = require(name)
  if not required[name] and files == native.loaded_files() then
    capture.label_module(module, (name:gsub('^runbook%.', '')))
  end
  required[name] = true
  return module
end

-- A library that a step requires is stored only if the step got that far.
function capture.require(name)
  local ok, module = enter('(library)', replaced.require, name)
  return ok and module or unknown(native.pending)
end

--- Returns a primitive as LoaderHost::push_primitive describes it. `compute` is nil unless it is pure.
local function primitive(is_in_lua, compute)
  local function answer(value)
    return select(is_in_lua and 1 or 2, true, value)
  end
  local fn = compute and tolerant(compute, function(arguments) return answer(derived(arguments)) end) or function(...)
    count_unknown_result()
    return answer(unknown_result { ... })
  end
  local function call(...) return fn(...) end
  capture.label(fn, 'primitive')
  return call
end

--- Completes the globals that core/globals.lua has made from `host`.
local function complete(globals)
  local each = globals.each
  function replaced.each(name, list, options, fn)
    if not unknowns[list] then
      return each(name, list, options, fn)
    end
    local items, keys = {}, native.children(native.path(scope, name), true)
    for index, key in ipairs(keys) do
      items[index] = unknown(native.pending)
      keys[index] = key:match '[^/]*$':gsub('%%(%x%x)', function(code)
        return string.char(tonumber(code, 16) --[[@as integer]])
      end)
    end
    return host.fan_out(name, fn and options, nil, nil, keys, items, fn or options, nil, fn and options)
  end
  for _, functions in ipairs { globals, replaced } do
    for name, value in pairs(functions) do
      globals[name] = value
      capture.label(value, name)
    end
  end
  capture.label(native.module_host, 'host')
  return globals
end

return { host = host, primitive = primitive, complete = complete }
