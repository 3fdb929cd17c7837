-- Lists a recipe's steps, and their calls that may have a side effect (effect_site.h).

local declared = require 'check.declared'
local shapes = require 'check.shapes'
local trace_recipe = require 'check.replay.trace'
local values = require 'check.replay.values'

local COMPUTED = '\1%d+\2[%w_.]*'
--- Options that say what a call acts on. Other options may hold content or credentials.
local TARGETS = { 'script', 'kind', 'name', 'path', 'from', 'to', 'url', 'namespace', 'host', 'cwd' }
--- Functions whose positional arguments are all shown. For the others, the second one may be content.
local SHOWS_ALL = { run = true, exec = true, copy = true, delete = true }
--- Primitives that take an HTTP method.
local TAKES_METHOD = { ['consul.run'] = true, ['http.request'] = true, ['nomad.run'] = true, ['vault.run'] = true }
local READING_METHODS = { GET = true, HEAD = true, LIST = true }
local CREATES_STEPS = {
  step = true, each = true, parallel = true, wait_until = true, gate = true, ask = true, manual = true, sleep = true,
  run_recipe = true,
}
--- The position of the options of each question.
local QUESTION_OPTIONS = { gate = 2, ask = 3, manual = 2 }
--- The methods of built-in modules that create steps. Each returns the global that it calls, and the name.
--- @type table<string, fun(arguments: TracedValue[]): string, string>
local STEP_METHODS = {
  ['terraform.Workspace.approve'] = function(arguments)
    local name = arguments[3] and (arguments[3].fields or {}).name
    return 'gate', name and name.text or 'approve ' .. values.new().text
  end,
  ['safe.Account.propose'] = function(arguments)
    return 'group', (arguments[2] or values.new()).text
  end,
}

--- @param value TracedValue
--- @return string
local function shown(value)
  return (value.text:gsub(COMPUTED, '…'):gsub('(://[^/?%s]*)[/?]%S+', '%1/…'):gsub('%?[%w_]+=%S*', '?…'))
end

--- @param name string
--- @param arguments TracedValue[]
--- @return string
local function arguments_text(name, arguments)
  local positional, named = values.spread(arguments)
  local words = {}
  for index, value in ipairs(positional) do
    local is_document = value.text:find '[\n{]' and not name:find '%.sh$'
    if index == 1 and not is_document or SHOWS_ALL[name:match '[^.]*$'] then
      table.insert(words, shown(value))
    end
  end
  for _, option in ipairs(TARGETS) do
    if named[option] and shown(named[option]) ~= '…' then
      table.insert(words, option .. '=' .. shown(named[option]))
    end
  end
  return table.concat(words, ' ')
end

--- @param name string
--- @param arguments TracedValue[]
--- @return boolean
local function is_http_read(name, arguments)
  local positional, named = values.spread(arguments)
  local method = named.method or positional[1]
  return TAKES_METHOD[name] and method ~= nil and READING_METHODS[method.text:upper()]
end

--- @param name string
--- @param arguments TracedValue[]
--- @return string methods those of a JSON-RPC request, separated by spaces
local function rpc_methods(name, arguments)
  local positional, named = values.spread(arguments)
  if name == 'jsonrpc.call' then
    return shown(named.method or positional[2] or values.new())
  elseif name ~= 'jsonrpc.batch' then
    return ''
  end
  local methods = {}
  for index, call in ipairs(named.calls and named.calls.items or { unpack(positional, 2) }) do
    methods[index] = shown((call.fields or {}).method or values.new())
  end
  return table.concat(methods, ' ')
end

--- @param frames table[] calls, of which a tail call is reported at the line of its caller
--- @return string
local function lines_of(frames)
  local lines = {}
  for _, call in ipairs(frames) do
    local line = call.tree.line
    repeat
      table.insert(lines, ('\n%s:%d\n'):format(call.file.path, line))
      line = line + 1
    until (call.file.line_offsets[line] or math.huge) > call.tree.end_offset
  end
  return table.concat(lines)
end

--- @param call table
--- @return string
local function site_of(call)
  return ('%s:%d'):format(call.file.path, call.tree.line)
end

--- @param trace Trace
--- @param ... string further segments
--- @return string pattern
--- @return string text
local function path_of(trace, ...)
  local patterns, texts = {}, {}
  for _, segments in ipairs { trace.path, { ... } } do
    for _, segment in ipairs(segments) do
      patterns[#patterns + 1] = segment:gsub(COMPUTED, '*'):gsub('[/%%[\\]', '*')
      texts[#texts + 1] = segment:gsub(COMPUTED, '…'):gsub('^%*$', '…')
    end
  end
  return table.concat(patterns, '/'), table.concat(texts, '/')
end

--- Follows the top level of a library once, because its constants may name steps.
--- @param trace Trace
--- @param name string
--- @param loaded table<Routine, true>
local function load_library(trace, name, loaded)
  local path = trace.program.host.libraries[name]
  for _, routine in ipairs(path and trace.program.routines or {}) do
    if routine.file.path == path and routine.tree[2] == routine.file.tree and not loaded[routine] then
      loaded[routine] = true
      trace:optionally({}, function()
        trace:enter(routine, {})
      end)
    end
  end
end

--- Adds the restrictions of a question to its site.
--- @param site table
--- @param options? TracedValue
local function add_restrictions(site, options)
  local fields = options and options.fields or {}
  local names = {}
  for index, name in ipairs(fields.by and (fields.by.items or { fields.by }) or {}) do
    names[index] = name.text:find(COMPUTED) and '…' or name.text
  end
  site.approvers = table.concat(names, '\n')
  site.excludes_starter = fields.self_approval ~= nil and fields.self_approval.text ~= 'true'
end

--- @param sites table[] receives the steps, and the places where steps may be hidden
--- @param followed table<table, true> receives the syntax trees of the calls that create steps
--- @return TraceObserver
local function step_observer(sites, followed)
  local observer, loaded, latest = {}, {}, nil
  local function add(trace, primitive, call, ...)
    local site = { primitive = primitive, site = site_of(call) }
    site.step, site.arguments = path_of(trace, ...)
    if trace.on_effect then -- not in a handler
      table.insert(sites, site)
    end
    return site
  end

  function observer.declared(trace, call, name, arguments)
    latest = call
    local first = arguments[1] and arguments[1].text
    if not first then
      return
    elseif name == 'load' or (name == 'require' or name == 'run_recipe') and first:find(COMPUTED) then
      add(trace, '?', call)
    elseif name == 'finally' then
      add(trace, name, call)
    elseif name == 'require' then
      load_library(trace, first, loaded)
    elseif name == 'run_recipe' then
      local options = arguments[3] and (arguments[3].fields or { name = values.new() }) or {}
      add(trace, name, call, options.name and options.name.text or '').recipe = first
    elseif STEP_METHODS[name] then
      local global, step = STEP_METHODS[name](arguments)
      add_restrictions(add(trace, global, call, step), global == 'gate' and arguments[3] or nil)
    elseif QUESTION_OPTIONS[name] then
      add_restrictions(add(trace, name, call, first), arguments[QUESTION_OPTIONS[name]])
    elseif CREATES_STEPS[name] then
      add(trace, name, call, first)
      local branches = shapes.keys(name == 'parallel' and arguments[2] and arguments[2].fields or {})
      table.sort(branches)
      for _, branch in ipairs(branches) do
        add(trace, 'step', call, first, branch)
      end
    end
    followed[call.tree] = true
  end

  -- Inside a step, an unknown function is usually a method of a result.
  function observer.unfollowed(trace)
    local call = trace.frames[#trace.frames] or latest
    if call and (not trace.step or call.tree.tag ~= 'Invoke') then
      add(trace, '?', call)
    end
  end
  return observer
end

--- @param program Program
--- @return table[] sites in the order of execution
return function(program)
  local sites, followed = {}, {}
  trace_recipe(program, function(trace, name, arguments)
    if is_http_read(name, arguments) then
      return
    end
    table.insert(sites, {
      primitive = name, step = path_of(trace), site = site_of(trace.frames[1]),
      arguments = arguments_text(name, arguments), lines = lines_of(trace.frames),
      methods = rpc_methods(name, arguments),
    })
  end, step_observer(sites, followed))
  for _, call in ipairs(program.calls) do
    local type = declared.called(call)
    if type and (CREATES_STEPS[type.name] or STEP_METHODS[type.name]) and not followed[call.tree] then
      table.insert(sites, { primitive = '?', site = site_of(call) })
    end
  end
  return sites
end
