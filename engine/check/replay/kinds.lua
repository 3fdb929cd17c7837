-- Follows values that look like a string, list or number but are not one, and warns about uses that fail silently.

local values = require 'check.replay.values'

local kinds = {}

--- What a traced value certainly is.
--- @class Kind
--- @field name? 'secret'|'keyed'|'bigint'
--- @field choices? table<string, true> of an enum parameter
--- @field fields? table<string, Kind>

kinds.SECRET, kinds.KEYED, kinds.BIGINT = { name = 'secret' }, { name = 'keyed' }, { name = 'bigint' }

local BY_TYPE = { secret = kinds.SECRET, bigint = kinds.BIGINT }

local WARNINGS = {
  secret = { "%s sees the secret's placeholder, not its value", 'Do this in a command that gets the secret in env' },
  keyed = { '%s finds nothing, because the results of each and parallel are keyed by name', 'Use pairs' },
  bigint = { '%s returns nil for a bigint', 'Use :to_number(), or calculate with the bigint itself' },
}

--- The functions and operators that do not work if their first argument has this kind.
local MISUSES = {
  secret = ' # tonumber string.byte string.find string.gmatch string.gsub string.len string.lower string.match '
    .. 'string.reverse string.sub string.upper ',
  keyed = ' # ipairs unpack table.concat table.sort table.unpack ',
  bigint = ' tonumber ',
}

local COMPARISONS = { eq = true, ne = true, lt = true, le = true, gt = true, ge = true }

--- @param value TracedValue
--- @param kind? Kind
--- @return TracedValue
function kinds.with(value, kind)
  return kind and values.union(value, { kind = kind }) or value
end

--- @param fields? table<string, TracedValue>
--- @return Kind? kind of a table with these fields
function kinds.of_fields(fields)
  local found = {}
  for name, field in pairs(fields or {}) do
    found[name] = field.kind
  end
  return next(found) and { fields = found }
end

local function of_type(type)
  return type and type.kind == 'name' and BY_TYPE[type.name] or nil
end

local function of_parameters(vocabulary)
  local class, fields = vocabulary.classes['recipe.parameters'], {}
  for name, field in pairs(class and class.fields or {}) do
    local type, choices = vocabulary:type_of(field, name), {}
    for _, option in ipairs(type.options or { type }) do
      choices[option.word or false] = true
    end
    fields[name] = choices[false] and of_type(type) or not choices[false] and { choices = choices } or nil
  end
  return { fields = fields }
end

--- @param trace Trace
--- @param type Type a declared function
--- @param arguments TracedValue[]
--- @return Kind?
function kinds.of_result(trace, type, arguments)
  local name = type.name
  if name == 'secret' or name == 'param.secret' then
    return kinds.SECRET
  elseif name == 'each' or name == 'parallel' then
    return kinds.KEYED
  elseif name == 'recipe' then
    return of_parameters(trace.program.vocabulary)
  elseif name == 'ask' then
    return arguments[2] and arguments[2].kind
  end
  return of_type(type.returns[1])
end

--- Returns whether the operand is a parameter of a function that accepts several types, such as a serializer.
local function is_generic(file, operand)
  local text = operand.parameter and file.text:sub(operand.parameter.offset, operand.parameter.end_offset) or ''
  return text:find '%f[%w_]type%s*%(' or text:find '%f[%w_]pairs%s*%('
end

local function warn(trace, tree, kind, operation)
  local message, advice = unpack(WARNINGS[kind.name])
  trace.program:report_silent_mistake(trace.routine.file, tree, message:format(operation), advice)
end

--- @param trace Trace
--- @param operation string '#', or the name of a function
--- @param operand table its syntax tree
--- @param value TracedValue
function kinds.check_use(trace, operation, operand, value)
  local misuses = value.kind and MISUSES[value.kind.name]
  if misuses and misuses:find(' ' .. operation .. ' ', 1, true) and not is_generic(trace.routine.file, operand) then
    warn(trace, operand, value.kind, operation)
  end
end

--- A helper may serve recipes with other choices, so only the recipe's own comparisons count.
local function check_choice(trace, operand, literal, choices)
  local file = trace.routine.file
  if not choices[literal[1]] and file.path == trace.program.path and not operand.parameter then
    local names = {}
    for name in pairs(choices) do
      names[#names + 1] = name
    end
    table.sort(names)
    trace.program:report_silent_mistake(file, literal, ('this parameter is never "%s"'):format(literal[1]),
      'Its values are: ' .. table.concat(names, ', '))
  end
end

--- Results contain placeholders too, so a secret may be compared with anything but a literal. It is never empty.
local function check_comparison(trace, operator, operand, kind, other)
  if not kind or other.tag ~= 'String' then
    return
  elseif kind == kinds.SECRET and other[1] ~= '' and not is_generic(trace.routine.file, operand) then
    warn(trace, operand, kind, 'the comparison')
  elseif kind.choices and (operator == 'eq' or operator == 'ne') then
    check_choice(trace, operand, other, kind.choices)
  end
end

local ARITHMETIC = { add = true, sub = true, mul = true, div = true, mod = true, pow = true, unm = true }

--- Checks an operation other than `and`, `or` and `not`.
--- @param trace Trace
--- @param tree table
--- @param left TracedValue
--- @param right? TracedValue
--- @return Kind? kind of its result
function kinds.check_operation(trace, tree, left, right)
  local operator, right_kind = tree[1], right and right.kind
  if operator == 'len' then
    local tests_emptiness = trace.routine.file.text:find('^%s*[=~>]=?%s*0%f[%W]', tree.end_offset + 1)
    if not (tests_emptiness and left.kind == kinds.SECRET) then
      kinds.check_use(trace, '#', tree[2], left)
    end
  elseif COMPARISONS[operator] then
    check_comparison(trace, operator, tree[2], left.kind, tree[3])
    check_comparison(trace, operator, tree[3], right_kind, tree[2])
  end
  return ARITHMETIC[operator] and (left.kind == kinds.BIGINT or right_kind == kinds.BIGINT) and kinds.BIGINT or nil
end

return kinds
