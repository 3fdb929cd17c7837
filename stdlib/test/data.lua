-- What the stand-ins share: plain data, time, and how a call fails.

local helpers = ...
local json, crypto = helpers.json, require 'crypto'

local M = {}

--- What stands for null in a list.
M.null = json.decode('[null]')[1]

--- A list that is one even while it is empty.
function M.list(items)
  local list = json.decode '[]'
  for index, item in ipairs(items or {}) do
    list[index] = item
  end
  return list
end

function M.is_list(value)
  return type(value) == 'table' and (value[1] ~= nil or next(value) == nil and json.encode(value) == '[]')
end

-- What stands for null where a table lists its fields.
local function is_null(value)
  return type(value) == 'userdata'
end
M.is_null = is_null

--- The same data in tables of their own, without fields that are null.
function M.copy(value)
  if type(value) ~= 'table' then
    return value
  end
  local copied = M.is_list(value) and M.list() or {}
  for key, item in pairs(value) do
    if not is_null(item) then
      copied[key] = M.copy(item)
    end
  end
  return copied
end

function M.equal(one, other)
  return json.encode(one) == json.encode(other)
end

--- What stands at these keys, one below the other; nil if there is nothing.
function M.at(value, ...)
  for index = 1, select('#', ...) do
    if type(value) ~= 'table' then
      return nil
    end
    value = value[(select(index, ...))]
  end
  if is_null(value) then
    return nil
  end
  return value
end

--- Keys of a table without those that are null, sorted.
function M.keys(map)
  local keys = M.list()
  for key, value in pairs(map or {}) do
    if not is_null(value) then
      keys[#keys + 1] = key
    end
  end
  return keys
end

--- Digits that follow from a text: 64 at most.
function M.digits(text, count)
  return crypto.sha256(text):sub(1, count)
end

--- A UUID that follows from a text.
function M.uuid(text)
  local hex = M.digits(text, 32)
  local parts = { hex:sub(1, 8), hex:sub(9, 12), '5' .. hex:sub(14, 16), 'a' .. hex:sub(18, 20), hex:sub(21) }
  return table.concat(parts, '-')
end

local units = { ms = 0.001, s = 1, m = 60, h = 3600, d = 86400 }

--- Seconds of a duration such as '1h30m'.
function M.seconds(duration)
  local total = 0
  for number, unit in duration:gmatch '([%d.]+)(%a+)' do
    total = total + tonumber(number) * units[unit]
  end
  return total
end

--- As runbook writes durations: '48ms', '3.1s', '2m04s', '4h00m', '3d04h'.
function M.duration(seconds)
  local ms = math.floor(seconds * 1000 + 0.5)
  local whole = math.floor(ms / 1000)
  if ms < 1000 then
    return ms .. 'ms'
  elseif whole < 60 then
    return ('%d.%ds'):format(whole, math.floor(ms % 1000 / 100))
  elseif whole < 3600 then
    return ('%dm%02ds'):format(math.floor(whole / 60), whole % 60)
  elseif whole < 86400 then
    return ('%dh%02dm'):format(math.floor(whole / 3600), math.floor(whole % 3600 / 60))
  end
  return ('%dd%02dh'):format(math.floor(whole / 86400), math.floor(whole % 86400 / 3600))
end

--- Seconds since 1970 as '2026-11-21T22:25:27Z'.
function M.timestamp(seconds)
  local days, rest = math.floor(seconds / 86400), math.floor(seconds) % 86400
  -- Years that begin in March, in eras of 400 (Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms").
  local shifted = days + 719468
  local era, day = math.floor(shifted / 146097), shifted % 146097
  local leap_days = math.floor(day / 1460) - math.floor(day / 36524) + math.floor(day / 146096)
  local year = math.floor((day - leap_days) / 365)
  local of_year = day - (365 * year + math.floor(year / 4) - math.floor(year / 100))
  local month = math.floor((5 * of_year + 2) / 153)
  local of_month = of_year - math.floor((153 * month + 2) / 5) + 1
  month = month < 10 and month + 3 or month - 9
  year = year + era * 400 + (month <= 2 and 1 or 0)
  return ('%04d-%02d-%02dT%02d:%02d:%02dZ'):format(
    year, month, of_month, math.floor(rest / 3600), math.floor(rest % 3600 / 60), rest % 60)
end

--- An address as messages show it: without its path, which may hold a secret.
function M.shown_address(url)
  return url:match '^%a+://[^/]+' .. '/…'
end

--- Ends the call that is being answered: it fails with this number and message.
--- `transient`: another try may succeed.
function M.refuse(code, message, hint, detail, transient)
  error({ code = code, message = message, hint = hint, detail = detail, transient = transient }, 0)
end

-- The options alone, with the time and the folder of the run: what else a call tells has names that options have, too.
local function options_of(call)
  local options = { at = call.at, folder = call.folder, step = call.step, run = call.run }
  options.follows_failure = call.follows_failure
  for name, value in pairs(call) do
    if not is_null(value) then
      options[name] = value
    end
  end
  return options
end

--- A stand-in of these functions, by the names of the primitives of `module`. What they refuse, and what pure
--- functions of runbook refuse within them, is a failure of the call. `begin` is told of each call first.
function M.stand_in(module, functions, begin)
  local stand_in = {}
  for name, answer in pairs(functions) do
    stand_in[module .. '.' .. name] = function(call)
      local answered, result = pcall(function()
        local options = options_of(call)
        begin(options)
        return answer(options)
      end)
      if answered then
        return result
      end
      if type(result) == 'table' and result.code then
        local more = { hint = result.hint, detail = result.detail, transient = result.transient }
        return helpers.failure(result.code, result.message, more)
      end
      error(result, 0)
    end
  end
  return stand_in
end

--- Returns whether a command's exit status counts as success.
--- @param call { expect: integer[]? }
--- @param status integer
--- @return boolean
function M.is_expected_exit(call, status)
  for _, expected in ipairs(call.expect or {}) do
    if expected == status then
      return true
    end
  end
  return status == 0
end

return M
