-- What the modules share: handles, which are tables of options with the primitives of their module as methods; lists of
-- words; and what a tool's own words mean.

local name_prefix, host, raise = ... -- the prefix is that of a called recipe, and empty in the run's own recipe

--- @param value any
--- @return boolean
local function is_map(value)
  return type(value) == 'table' and #value == 0
end

--- @param value any
--- @return boolean
local function is_list(value)
  if type(value) ~= 'table' then
    return false
  end
  local count = 0
  for _ in pairs(value) do
    count = count + 1
  end
  return count == #value
end

--- Returns a function that merges one level of two maps. Any other value replaces, so that the primitive rejects it.
--- @param setting_of fun(key: any): any an entry of the call replaces the handle's entries for the same setting
--- @return fun(of_handle: any, of_call: any): any
local function merging_by(setting_of)
  return function(of_handle, of_call)
    if not is_map(of_handle) or not is_map(of_call) then
      return of_call
    end
    local merged, is_replaced = {}, {}
    for key, value in pairs(of_call) do
      merged[key], is_replaced[setting_of(key)] = value, true
    end
    for key, value in pairs(of_handle) do
      if not is_replaced[setting_of(key)] then
        merged[key] = value
      end
    end
    return merged
  end
end

--- Returns the handle's files, followed by the call's. A file in both lists has only its place in the call's.
--- @param of_handle any
--- @param of_call any
--- @return any
local function append_files(of_handle, of_call)
  if not is_list(of_handle) or not is_list(of_call) then
    return of_call
  end
  local files, is_repeated = {}, {}
  for _, file in ipairs(of_call) do
    is_repeated[file] = true
  end
  for _, file in ipairs(of_handle) do
    files[#files + 1] = not is_repeated[file] and file or nil
  end
  for _, file in ipairs(of_call) do
    files[#files + 1] = file
  end
  return files
end

local merge_map = merging_by(function(key)
  return key
end)

--- How a call's value is combined with its handle's, by option. Any other option of the call replaces the handle's.
--- @type table<string, fun(of_handle: any, of_call: any): any>
local COMBINE = {
  backend = merge_map, env = merge_map, logins = merge_map, vars = merge_map,
  backend_files = append_files, files = append_files, var_files = append_files,
  headers = merging_by(function(name)
    return tostring(name):lower()
  end),
  fees = function(of_handle, of_call)
    local merged = merge_map(of_handle, of_call)
    if is_map(of_call) and of_call.gas_price then -- asks for a legacy transaction, which has no tip
      merged.max_priority_fee = of_call.max_priority_fee
    end
    return merged
  end,
}

--- @param declared table<string, table<string, true>> the options of each primitive
--- @param in_lua table<string, string[]> parameters by position of those whose body is Lua; "" is the table of options
--- @param module_name string
--- @return table
return function(declared, in_lua, module_name)
  local M = {}

  --- Both in one new table; of equal names the second wins.
  --- @param first table
  --- @param second? table
  --- @return table
  function M.over(first, second)
    local both = {}
    for _, one in ipairs { first, second } do
      for name in pairs(one) do
        both[name] = one[name] -- which is nil for a null of JSON
      end
    end
    return both
  end

  --- The first list, with the values of the others behind its own.
  --- @param list any[]
  --- @param ... any[]?
  --- @return any[]
  function M.joined(list, ...)
    for position = 1, select('#', ...) do
      for _, value in ipairs((select(position, ...)) or {}) do
        list[#list + 1] = value
      end
    end
    return list
  end

  --- Fails with an error of this number.
  --- @param code string "RB0306"
  --- @param message string what happened
  --- @param hint? string what helps
  --- @param detail? table
  function M.refuse(code, message, hint, detail)
    raise { code = code, message = message, hint = hint, detail = detail }
  end

  --- A line for a shell, whichever that is: fish, too, reads a backslash only outside of quotes alike.
  --- @param words any[]
  --- @return string
  function M.shell_line(words)
    local line = {}
    for position, word in ipairs(words) do
      word = tostring(word)
      local is_plain = word:find '^[%w+,./:@_-]+$'
      line[position] = is_plain and word or "'" .. word:gsub("[\\']", { ['\\'] = "'\\\\'", ["'"] = "'\\''" }) .. "'"
    end
    return table.concat(line, ' ')
  end

  --- A path of an HTTP API below /v1/, in which what people typed stays text. Error RB0306 for one with a part "." or
  --- "..", which stands for another path on its way.
  --- @param name string the module's
  --- @param path string also with /v1/ before it
  --- @return string
  function M.api_path(name, path)
    if ('/' .. path .. '/'):find '/%.%.?/' then
      M.refuse('RB0306', ('%s: "%s" must not contain a "." or ".." path segment'):format(name, path))
    end
    return (path:gsub('^/?v1/', ''):gsub('[^%w/._~-]', function(letter)
      return ('%%%02X'):format(letter:byte())
    end))
  end

  --- The first row whose own first field, in small letters, stands in what a tool has said; nil if none does.
  --- @param said string|string[] text or lines
  --- @param rows table[]
  --- @return table?
  function M.meaning(said, rows)
    said = (type(said) == 'table' and table.concat(said, '\n') or said):lower()
    for _, row in ipairs(rows) do
      if said:find(row[1], 1, true) then
        return row
      end
    end
  end

  --- The error of a command, in our words where those of the tool are known. What must not happen twice is not tried
  --- again by itself: the tool may have done its part.
  --- @param problem table
  --- @param name string "git push"
  --- @param rows table[] { the tool's words, what they mean, what to type, true if it may pass by itself }
  --- @param may_repeat? boolean
  --- @return table
  function M.explained(problem, name, rows, may_repeat)
    local row = problem.code == 'RB0612' and M.meaning((problem.detail or {}).lines or {}, rows)
    return row
        and {
          code = problem.code, message = name .. ': ' .. row[2], hint = row[3], detail = problem.detail,
          transient = row[4] and may_repeat,
        }
      or problem
  end

  local SIGNALS = { [129] = 'SIGHUP', [130] = 'SIGINT', [137] = 'SIGKILL', [143] = 'SIGTERM' }

  --- The signal that interrupted a command which runs elsewhere (on a host, in a container), where only its exit status
  --- is visible; nil if the command exited on its own. The outcome of an interrupted command is unknown, not failed.
  --- 141 (SIGPIPE) is an ordinary failure of a pipeline.
  --- @param status integer?
  --- @return string?
  function M.interrupting_signal(status)
    return SIGNALS[status]
  end

  --- Returns those of the options that the class command.Options declares, to pass them on to process.run.
  --- @param options table
  --- @return table
  function M.command_options(options)
    local selected = {}
    for _, name in ipairs(host.command_options()) do
      selected[name] = options[name]
    end
    return selected
  end

  --- Combines the options of a handle with the arguments of a method: one table, or values by position.
  --- @param options table
  --- @return table
  function M.given(options, first, ...)
    if type(first) ~= 'table' or select('#', ...) > 0 then
      return M.over(options, { first, ... })
    end
    local both = M.over(options, first)
    for name in pairs(options) do
      if COMBINE[name] and first[name] ~= nil then
        both[name] = COMBINE[name](options[name], first[name])
      end
    end
    return both
  end

  --- The options of a handle. Those of one that `with` has made are looked up each time: when a run goes on, the first
  --- handle learns what it acts on only before the next step.
  --- @param handle table
  --- @return table
  local function options_of(handle)
    return handle.of and M.given(options_of(handle.of), handle.options) or handle.options
  end

  --- The same handle, but for some options.
  --- @param handle table
  --- @param options table
  --- @return table
  function M.with(handle, options)
    return setmetatable({ name = handle.name, of = handle, options = options }, getmetatable(handle))
  end

  --- A class of handles. Its methods are the primitives that take the option `first`; each gets those of the handle's
  --- options that it takes, under what it is given.
  --- @param functions table the module
  --- @param first string
  --- @return table
  function M.class(functions, first)
    local class, known = {}, {}
    class.__index = class
    for name, options in pairs(declared) do
      if options[first] then
        known = M.over(known, options)
        class[name] = function(handle, ...)
          if type(handle) ~= 'table' or not (handle.of or handle.options) then
            M.refuse('RB0301', ('%s must be called with a colon'):format(name),
              ('write HANDLE:%s, then runbook resume'):format(name))
          end
          local own = {}
          for option, value in pairs(options_of(handle)) do
            if options[option] or not known[option] then -- what no method takes, the primitive refuses
              own[option] = value
            end
          end
          local values, count, last = { ... }, select('#', ...), #(in_lua[name] or {})
          if last > 1 and last == count and in_lua[name][last] == '' and type(values[last]) == 'table' then
            own, count = M.given(own, values[last]), count - 1 -- as in a call without a handle
          end
          return functions[name](M.given(own, unpack(values, 1, count)))
        end
      end
    end
    return class
  end

  --- Returns the name of a new handle, and its options without the name. The name is options[kind], or else "cluster",
  --- "cluster 2" and so on. A handle has the same name in every attempt and session.
  --- @param kind string
  --- @param options? table
  --- @return string
  --- @return table
  function M.named(kind, options)
    local count = 1
    if host.handle_number then -- there is no session while a recipe's header is read
      options = options or {}
      count = host.handle_number(M.unique_name(kind), module_name, options, options[kind] ~= nil)
    end
    local known = M.over({ [kind] = count == 1 and kind or kind .. ' ' .. count }, options)
    local name = known[kind]
    known[kind] = nil
    return name, known
  end

  --- Returns a form of a handle's name that no handle of another recipe in the run has.
  --- @param name string
  --- @return string
  function M.unique_name(name)
    if name_prefix == '' then
      return name
    end
    return name_prefix .. '/' .. name
  end

  local function polled(fn, ...) -- adapter.cc finds this function on the stack
    return (fn(...))
  end

  --- Returns fn(...). The calls that fn makes are never conflicts in a new attempt of the step.
  --- @param fn function
  --- @return any
  function M.polling(fn, ...)
    return (polled(fn, ...))
  end

  --- Returns what the run is for: its recipe's file, and its --once-for value or ''.
  --- @return { recipe: string, once_for: string }
  function M.run_purpose()
    return host.run_purpose()
  end

  --- Returns a random ID of this session, whether a later session may continue the run, and an ID of the step's
  --- attempt.
  --- @return { id: string, may_resume: boolean, attempt: string }
  function M.session()
    return host.session()
  end

  --- Logs a warning, and records it for `runbook status`, reports and the last lines of the run. A step records only
  --- its first warning of each kind.
  --- @param kind string such as "safe adoption"
  --- @param text string
  function M.warn(kind, text)
    host.log('warning: ' .. text)
    host.record_warning(kind, text)
  end

  --- Returns a flag that this or an earlier attempt of the step has recorded, or nil.
  --- @param key string starts with the module's name
  --- @param value? boolean records this value first. It is durable before the next side effect
  --- @return boolean?
  function M.step_flag(key, value)
    return (host.step_flag(key, value))
  end

  local completed = {}
  --- Returns a key for step_flag that differs from those of the equal calls which this attempt has completed.
  --- @param key string identifies the call
  --- @return string
  --- @return fun() complete counts this call
  function M.numbered_key(key)
    local counter = M.session().attempt .. ' ' .. key
    local count = completed[counter]
    return count and ('%s %d'):format(key, count) or key, function() completed[counter] = (count or 0) + 1 end
  end

  --- Returns whether fs.write or fs.copy has written a file in this run.
  --- @param path string
  --- @return boolean
  function M.was_written(path)
    return host.was_written(path)
  end

  --- Returns whether a text contains a secret, in any form that is masked.
  --- @param text? string nil: whether the run has a secret at all
  --- @return boolean
  function M.holds_secret(text)
    return host.holds_secret(text)
  end

  --- Reports that a target has its recorded settings, but holds another state. Stops the session or warns.
  --- @param name string the target's name
  --- @param difference string
  function M.report_other_state(name, difference)
    host.report_other_state(name, difference)
  end

  --- Waits inside a call, for example before it repeats a request. Unlike `sleep`, this is not a step.
  --- @param seconds number
  function M.pause(seconds)
    host.pause(math.ceil(seconds * 1000))
  end

  --- Makes a new handle that is a target of the run.
  --- @param class table
  --- @param kind string as `named` takes it
  --- @param options? table
  --- @param read fun(options: table): any returns what it acts on, and may add to the options what was left open
  --- @return table
  function M.targeted(class, kind, options, read)
    local name, known = M.named(kind, options)
    target(name, function()
      return read(known)
    end)
    return setmetatable({ name = name, options = known }, class)
  end

  return M
end
