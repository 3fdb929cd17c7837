-- require. Written in Lua, so that a module may wait while it loads. `find(name)` gives the chunk, and of a module that
-- has primitives its functions in C++, the options of all its primitives, and those whose body is Lua; or it raises
-- RB0204. `refuse_cycle(text)` raises. `session_end` is the list of callbacks that engine/lua/session_end.h runs.

local find, refuse_cycle, new_handles, check_calls, check_settings, session_end = ...

local running = coroutine.running

local loaded = {}
-- Names being loaded, per coroutine: two branches may load the same module at once, which is no
-- cycle; the first to finish decides the value.
local chains = setmetatable({}, { __mode = 'k' })

local main = {} -- key of the main thread, where running() gives nil

local function check_cycle(chain, name)
  for i, earlier in ipairs(chain) do
    if earlier == name then
      refuse_cycle(table.concat(chain, ' → ', i) .. ' → ' .. name)
    end
  end
end

--- Registers a module's cleanup. See engine/lua/session_end.h.
--- @param callback function
local function at_session_end(callback)
  session_end[#session_end + 1] = callback
end

--- Loads a module once and returns the module's return value.
--- Errors: RB0202 syntax error · RB0204 no such module
--- @param name string a built-in or standard library module, or lib/NAME.lua in the recipe's directory or a parent
--- @return any
return function(name)
  local value = loaded[name]
  if value ~= nil then
    return value
  end
  local me = running() or main
  local chain = chains[me] or {}
  chains[me] = chain
  check_cycle(chain, name)
  local chunk, functions, options, in_lua = find(name)
  chain[#chain + 1] = name
  local handles = new_handles(options or {}, in_lua or {}, name)
  handles.at_session_end = at_session_end
  local ok, result = pcall(chunk, functions, handles)
  chain[#chain] = nil
  if not ok then
    error(result, 0)
  end
  if in_lua then
    check_calls(result, in_lua)
  end
  if options then
    check_settings(name, result, options)
  end
  if loaded[name] == nil then
    loaded[name] = result == nil and true or result
  end
  return loaded[name]
end
