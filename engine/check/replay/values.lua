-- A traced value: its text, and the calls and variables that it depends on.

local values = {}

--- How a value depends on a source. 'truthy' and 'falsy': what the source is if the value is true. 'item': it comes
--- from an item of a loop over the source.
--- @alias Dependence 'truthy'|'falsy'|'derived'|'item'

--- @class TracedValue
--- @field text string with a placeholder for each unknown part, so that equal texts mean equal values
--- @field from table<table, Dependence> by source: a TracedCall or a TracedVariable
--- @field items? TracedValue[] of a table constructor
--- @field fields? table<string, TracedValue> of a table constructor
--- @field routine? Routine of a function
--- @field kind? Kind
--- @field table? TracedTable
--- @field saved_from? string|false 'x' after `local old = x`, so that `x = old` restores x
--- @field failure? table of a function's result: see dropped_values.lua

local MOST_BYTES = 4000
local placeholders = 0

--- @param text? string default: a new placeholder
--- @param from? table<table, Dependence>
--- @return TracedValue
function values.new(text, from)
  if not text or #text > MOST_BYTES then
    placeholders = placeholders + 1
    text = ('\1%d\2'):format(placeholders)
  end
  return { text = text, from = from or {} }
end

--- @param one table
--- @param other table its entries win
--- @return table union may be one of the two, so it must not be changed
function values.union(one, other)
  if next(other) == nil then
    return one
  elseif next(one) == nil then
    return other
  end
  local both = {}
  for key, entry in pairs(one) do
    both[key] = entry
  end
  for key, entry in pairs(other) do
    both[key] = entry
  end
  return both
end

--- @param parts TracedValue[]
--- @param text? string
--- @param dependence? Dependence default: 'derived'
--- @return TracedValue value one that is computed from the parts
function values.derived(parts, text, dependence)
  local from = {}
  for _, part in ipairs(parts) do
    for source, how in pairs(part.from) do
      if not source.lost then -- a variable matters only where it is tested directly
        from[source] = how == 'item' and how or dependence or 'derived'
      end
    end
  end
  return values.new(text, from)
end

local OPPOSITE = { truthy = 'falsy', falsy = 'truthy' }

--- @param value TracedValue
--- @return TracedValue
function values.negated(value)
  local from = {}
  for source, how in pairs(value.from) do
    from[source] = OPPOSITE[how] or how
  end
  return values.new(nil, from)
end

--- @param arguments TracedValue[] of string.format
--- @return TracedValue
function values.formatted(arguments)
  local index = 1
  return values.derived(arguments, (arguments[1].text:gsub('%%[%d.-]*([%a%%])', function(letter)
    if letter == '%' then
      return letter
    end
    index = index + 1
    return arguments[index] and arguments[index].text
  end)))
end

--- Joins the two ways to pass arguments: f(a, { b = 1 }) and f { a, b = 1 }.
--- @param arguments TracedValue[]
--- @return TracedValue[] positional
--- @return table<string, TracedValue> named
function values.spread(arguments)
  local positional, named = {}, {}
  for _, argument in ipairs(arguments) do
    for _, item in ipairs(argument.items or { argument }) do
      positional[#positional + 1] = item
    end
    named = values.union(named, argument.fields or {})
  end
  return positional, named
end

return values
