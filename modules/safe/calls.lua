-- Validates, encodes and describes the calls of a proposal.
local calls, handles = ...
local eth, fs, json = require 'runbook.eth', require 'fs', require 'json'

--- @class safe.EncodedCall
--- @field to string
--- @field value string wei, in decimal
--- @field data string
--- @field text string the call as it is shown to the owners
--- @field lacks_code? boolean in a dry run: the target has no code yet

local FIELDS = {
  'signature', 'args', signature = 'signature', args = 'args', abi = 'abi', to = 'to', value = 'value', data = 'data',
}

local function require_that(condition, position, problem)
  if not condition then
    handles.refuse('RB0306', ('propose: call %d %s'):format(position, problem),
      "write a call as { 'pause()', to = ADDRESS }, and a batch as a list of calls")
  end
end

--- Returns a list of calls that have only named fields.
--- @param given table one call, or a list of calls
--- @return table[]
function calls.normalize(given)
  require_that(type(given) == 'table', 1, 'is not a table')
  local list = (given.to or type(given[1]) ~= 'table') and { given } or given
  for key in pairs(list) do
    if type(key) ~= 'number' then
      handles.refuse('RB0306', ('propose: the list of calls has the field "%s"'):format(key),
        'pass options as the third argument')
    end
  end
  local normalized = {}
  for position = 1, table.maxn(list) do
    require_that(type(list[position]) == 'table', position, 'is not a table')
    local call = {}
    for field, value in pairs(list[position]) do
      require_that(FIELDS[field], position, ('has the unknown field "%s"'):format(field))
      call[FIELDS[field]] = value
    end
    require_that(call.to, position, 'has no "to" address')
    require_that(not (call.signature and call.data), position, 'has both a signature and data')
    require_that(call.signature or not call.args, position, 'has arguments but no signature')
    normalized[position] = call
  end
  return normalized
end

local function arguments_text(arguments)
  local parts = {}
  for name, value in pairs(arguments) do
    local text = tostring(value)
    if type(value) == 'table' then
      text = '[' .. arguments_text(value) .. ']'
    elseif not text:find '^%-?%w+$' then
      text = json.encode(text)
    end
    parts[#parts + 1] = type(name) == 'string' and name .. ' = ' .. text or text
  end
  return table.concat(parts, ', ')
end

local function encode_call(call, position)
  require_that(type(call.to) ~= 'table', position, 'has a table as "to"; pass an address, such as deployment.address')
  local to, value, data = eth.to_checksum_address(call.to), bigint(call.value or 0), call.data or '0x'
  require_that(value >= bigint(0), position, 'has a negative value')
  require_that(type(data) == 'string' and data:find '^0x%x*$' and #data % 2 == 0, position, 'has invalid hex data')
  local text = data == '0x' and 'transfer' or 'data ' .. data
  if call.signature then
    local abi = type(call.abi) == 'string' and json.decode(fs.read(call.abi)) or call.abi
    data = eth.encode_call { signature = call.signature, args = call.args, abi = abi }
    require_that(data:find '^0x%x*$', position, 'cannot contain a secret, because a proposal is public')
    text = ('%s(%s)'):format(call.signature:match '^[^(]*', arguments_text(call.args or {}))
  end
  text = ('%s to %s'):format(text, to)
  if value > bigint(0) then
    text = ('%s with %s ether'):format(text, value:format 'ether')
  end
  return { to = to, value = tostring(value), data = data:lower(), text = text }
end

--- Returns the calls in MultiSend's packed format, as hex.
--- @param encoded safe.EncodedCall[]
--- @return string
function calls.pack(encoded)
  local parts = { '0x' }
  for _, call in ipairs(encoded) do
    local sizes = eth.encode_arguments { types = { 'uint256', 'uint256' }, values = { call.value, #call.data / 2 - 1 } }
    parts[#parts + 1] = '00' .. call.to:sub(3):lower() .. sizes:sub(3) .. call.data:sub(3)
  end
  return table.concat(parts)
end

--- @param list table[] the result of `normalize`
--- @return safe.EncodedCall[]
--- @return string id the hash of the calls
function calls.encode(list)
  local encoded = {}
  for position, call in ipairs(list) do
    encoded[position] = encode_call(call, position)
  end
  return encoded, eth.keccak256 { calls.pack(encoded), hex = true }
end

return calls
