-- Signatures of functions and events: which one a call means, and its values both ways.

local helpers = ...
local data, eth = helpers.part 'data', require 'eth'

local M = {}

local function written(parameters)
  local texts = {}
  for index, parameter in ipairs(parameters or {}) do
    local kind = parameter.type
    if kind:sub(1, 5) == 'tuple' then
      kind = written(parameter.components) .. kind:sub(6)
    end
    texts[index] = kind .. (parameter.indexed and ' indexed' or '') .. ' ' .. (parameter.name or '')
  end
  return '(' .. table.concat(texts, ', ') .. ')'
end

-- An entry of an ABI as people write it: 'balanceOf(address account) returns (uint256)'.
local function text_of(entry)
  if type(entry) == 'string' then
    return entry
  end
  local outputs = entry.outputs and entry.outputs[1] and ' returns ' .. written(entry.outputs) or ''
  return (entry.type or 'function') .. ' ' .. (entry.name or '') .. written(entry.inputs) .. outputs
end

--- The parameters of a list such as '(address indexed to, (uint256 a, bool b)[] pairs)'.
local function parameters_of(list)
  local found, depth, from = {}, 0, 2
  for at = 2, #list do
    local letter = list:sub(at, at)
    if depth == 0 and (letter == ',' or letter == ')') then
      local text = list:sub(from, at - 1):match '^%s*(.-)%s*$'
      if text ~= '' then
        local kind = text:match '^%b()%S*' or text:match '^tuple%s*(%b()%S*)' or text:match '^%S+'
        found[#found + 1] = { type = kind, indexed = text:find '%sindexed%f[%W]' ~= nil }
      end
      from = at + 1
    end
    depth = depth + (letter == '(' and 1 or letter == ')' and -1 or 0)
  end
  return found
end

local full_names = { uint = 'uint256', int = 'int256' }

-- '(address,uint256)' of '(address to, uint amount)'.
local function canonical(list)
  local texts = {}
  for index, parameter in ipairs(parameters_of(list)) do
    local inner, rest = parameter.type:match '^(%b())(.*)$'
    local word, suffix = parameter.type:match '^(%a+)(.*)$'
    texts[index] = inner and canonical(inner) .. rest
      or (suffix == '' or suffix:sub(1, 1) == '[') and (full_names[word] or word) .. suffix or parameter.type
  end
  return '(' .. table.concat(texts, ',') .. ')'
end

--- @class test.Signature
--- @field text string
--- @field name string
--- @field inputs table[] { type, indexed }
--- @field outputs table[]
--- @field canonical string 'transfer(address,uint256)'

--- @return test.Signature
function M.read(text)
  local name, inputs, rest = text:match '([%w_$]+)%s*(%b())(.*)$'
  if not name then
    data.refuse('RB1002', ('"%s" is not a function signature'):format(text))
  end
  local outputs = rest:match 'returns%s*(%b())'
  return {
    text = text,
    name = name,
    inputs = parameters_of(inputs),
    outputs = outputs and parameters_of(outputs) or {},
    canonical = name .. canonical(inputs),
  }
end

--- An entry of an ABI as a signature, if it is the constructor's.
function M.constructor(entry)
  return text_of(entry):match '^%s*constructor.*'
end

--- The entries of an ABI: a list of them, or an artefact.
function M.abi_of(abi)
  return abi and (abi.abi or abi) or data.list()
end

-- The function that a call names: a signature, or the name of an entry of the ABI.
local function find(wanted, abi)
  local full = wanted:find('(', 1, true) and M.read(wanted)
  for _, entry in ipairs(abi or {}) do
    local text = text_of(entry)
    local found = text:match '[%w_$]%s*%(' and M.read(text)
    if found and (full and found.canonical == full.canonical or found.name == wanted) then
      return found
    end
  end
  return full
end

local function types_of(parameters)
  local types = data.list()
  for index, parameter in ipairs(parameters) do
    types[index] = parameter.type
  end
  return types
end

--- The function that a call names, and its arguments as a contract gets them: bigints, addresses with checksum and so
--- on. Fails as eth.encode_call does where one does not fit.
--- @param wanted string a signature, or with `abi` the name of a function in it
--- @param arguments? table a list, or a table by name
--- @param abi? table a list of entries, or an artefact
--- @return test.Signature
--- @return table
function M.called(wanted, arguments, abi)
  abi = abi and M.abi_of(abi)
  local encoded = eth.encode_call { signature = wanted, args = arguments or data.list(), abi = abi }
  local signature = find(wanted, abi)
  if not signature.inputs[1] then
    return signature, {}
  end
  local selector = signature.name == 'constructor' and 0 or 8
  local values = eth.decode_result { types = types_of(signature.inputs), data = '0x' .. encoded:sub(3 + selector) }
  return signature, signature.inputs[2] and values or { values }
end

--- What a contract returned, as eth.call gives it.
function M.result(signature, ...)
  if not signature.outputs[1] then
    if select('#', ...) > 0 and (...) ~= nil then
      data.refuse('RB1005', ('%s: the signature has no return type, but the call returned 32 '
        .. 'bytes'):format(signature.canonical),
        'add the return type to the signature, as in "balanceOf(address) returns (uint256)"')
    end
    return nil
  end
  local answer = eth.encode_arguments { types = types_of(signature.outputs), values = data.list { ... } }
  return eth.decode_result { signature = signature.text, data = answer }
end

--- Topics and data of an event with these arguments.
function M.log(text, arguments)
  local event = M.read(text)
  local topics, types, values = data.list { eth.keccak256(event.canonical) }, data.list(), data.list()
  for index, parameter in ipairs(event.inputs) do
    local value = arguments[index]
    if not parameter.indexed then
      types[#types + 1], values[#values + 1] = parameter.type, value
    elseif parameter.type == 'string' then
      topics[#topics + 1] = eth.keccak256 { value, hex = false }
    else
      topics[#topics + 1] = eth.encode_arguments { types = { parameter.type }, values = { value } }
    end
  end
  return topics, types[1] and eth.encode_arguments { types = types, values = values } or '0x'
end

return M
