-- Loaded only in a dry run. Makes the standard functions abandon the step when they get an unknown value
-- (engine/lua/unknown.h), and keeps the recipe from catching that.

local globals, require_known, type_of_known, writable, UNKNOWN_IN_PLAN = ...

local raw_type = type

--- Replaces functions of `library` by ones that reject unknown arguments.
--- @param library table
--- @param names string[]
local function guard(library, names)
  for _, name in ipairs(names) do
    local original = library[name]
    library[name] = function(...)
      require_known(...)
      return original(...)
    end
  end
end

--- @param library table
--- @return string[]
local function function_names(library)
  local names = {}
  for name, value in pairs(library) do
    if raw_type(value) == 'function' then
      names[#names + 1] = name
    end
  end
  return names
end

--- Returns the results of pcall or coroutine.resume, but raises an error that an unknown value caused. Lua reports a
--- comparison with a number, and an unknown item in table.concat, only as a misuse of a userdata.
--- @param ok boolean
--- @param ... any
--- @return boolean ok, any ...
local function unless_unknown(ok, ...)
  local problem = ...
  if not ok and raw_type(problem) == 'table' and problem.code == UNKNOWN_IN_PLAN then
    error(problem, 0)
  elseif not ok and raw_type(problem) == 'string' and problem:find('userdata', 1, true) then
    error(problem, 0)
  end
  return ok, ...
end

local function uncatching(catch)
  return function(...)
    return unless_unknown(catch(...))
  end
end

for _, library in ipairs { writable(string), writable(math), writable(bit) } do
  guard(library, function_names(library))
end
guard(writable(table), { 'concat', 'maxn', 'remove', 'sort', 'unpack' })
guard(globals, { 'bigint', 'next', 'rawget', 'setmetatable', 'tonumber', 'unpack', 'pairs', 'ipairs' })

-- A list may hold unknown values, but must be known itself.
local insert = table.insert
writable(table).insert = function(list, ...)
  require_known(list)
  return insert(list, ...)
end

globals.type = type_of_known
globals.pcall = uncatching(pcall)
local raw_xpcall = xpcall
globals.xpcall = function(fn, handler, ...)
  return raw_xpcall(fn, function(problem)
    unless_unknown(false, problem)
    return handler(problem)
  end, ...)
end
writable(coroutine).resume = uncatching(coroutine.resume)
