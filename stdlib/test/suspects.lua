-- Why a run that was killed ends otherwise: the calls that it made more often, or less often, than the run that nobody
-- killed. What is another in each run (a port, a block, a time) makes no other call of one.
local compare = ...
local json = require 'json'

local M = {}

local MOST_NAMED = 4

-- How often each word stands in a text.
local function words_of(text)
  local words = {}
  for word in text:gmatch '[%w_]+' do
    words[word] = (words[word] or 0) + 1
  end
  return words
end

-- How many words stand in one of the two only.
local function distance(one, other)
  local sum = 0
  for word, count in pairs(one) do
    sum = sum + math.abs(count - (other[word] or 0))
  end
  for word, count in pairs(other) do
    sum = sum + (one[word] and 0 or count)
  end
  return sum
end

-- The changes that a run has made, by step and name, and these keys in their order.
local function changes_of(calls)
  local groups, keys = {}, {}
  for index = 1, calls.last do
    local call = calls.of.calls[index]
    if call.changes then
      local key = compare.step_name(call.step) .. '\n' .. call.name
      if not groups[key] then
        groups[key], keys[#keys + 1] = {}, key
      end
      local options = compare.without_folder(call.options, calls.of.folder)
      local text = json.encode(options)
      table.insert(groups[key], { call = call, options = options, text = text, words = words_of(text) })
    end
  end
  return groups, keys
end

-- Different calls of one step and name, and how often each was made.
local function kinds_of(changes)
  local kinds, by_text = {}, {}
  for _, change in ipairs(changes) do
    local kind = by_text[change.text]
    if not kind then
      kind = { call = change.call, options = change.options, words = change.words, wanted = 0, made = 0 }
      kinds[#kinds + 1], by_text[change.text] = kind, kind
    end
    kind.wanted = kind.wanted + 1
  end
  return kinds, by_text
end

-- Those that a change resembles most: several, if only what is another in each run tells them apart.
local function nearest(kinds, change)
  local found, least = {}, math.huge
  for _, kind in ipairs(kinds) do
    local far = distance(kind.words, change.words)
    if far < least then
      found, least = {}, far
    end
    found[#found + 1] = far == least and kind or nil
  end
  return found
end

-- Of one step and name: the calls whose number differs, or may differ.
local function unequal(expected, found)
  if #expected == 0 then
    local kinds = kinds_of(found)
    for _, kind in ipairs(kinds) do
      kind.made, kind.wanted = kind.wanted, 0
    end
    return kinds
  end
  local kinds, by_text = kinds_of(expected)
  local is_exact, unclear = true, {}
  for _, change in ipairs(found) do
    local same = by_text[change.text]
    is_exact = is_exact and same ~= nil
    local like = same and { same } or nearest(kinds, change)
    if #like == 1 then
      like[1].made = like[1].made + 1
    else
      unclear = like
      for _, kind in ipairs(like) do
        kind.is_unclear = true
      end
    end
  end
  local more, suspects = #found - #expected, {}
  for _, kind in ipairs(kinds) do
    local differs = kind.made - kind.wanted
    if is_exact and differs ~= 0 or differs * more > 0 then
      suspects[#suspects + 1] = kind
    end
  end
  return #suspects == 0 and more ~= 0 and unclear or suspects
end

-- What is idempotent by its nature may be made again, so others come first; last what only changes the run's own files
-- and state.
local function rank_of(call)
  return call.is_local and 3 or (call.effect == 'once' or call.options.idempotent or call.changed_file) and 1 or 2
end

-- The calls whose number differs, of the first rank that has any.
local function all_unequal(expected, found)
  local wanted, keys = changes_of(expected)
  local made, more_keys = changes_of(found)
  for _, key in ipairs(more_keys) do
    keys[#keys + 1] = not wanted[key] and key or nil
  end
  local ranks = { {}, {}, {} }
  for _, key in ipairs(keys) do
    for _, suspect in ipairs(unequal(wanted[key] or {}, made[key] or {})) do
      table.insert(ranks[rank_of(suspect.call)], suspect)
    end
  end
  return #ranks[1] > 0 and ranks[1] or #ranks[2] > 0 and ranks[2] or ranks[3]
end

local function call_text(suspect)
  return ('%s %s in step %q'):format(suspect.call.name, compare.shown(suspect.options), suspect.call.step)
end

local function why_of_one(suspect)
  local text = call_text(suspect)
  if suspect.call.step:find '^on_fail/' and suspect.made > suspect.wanted then
    return text .. ' was repeated, because on_fail runs in every session that fails. If this is intended, list its '
      .. 'effects in may_differ'
  elseif suspect.wanted == 0 then
    return text .. ' was made, but the baseline run does not make this call'
  elseif suspect.made < suspect.wanted then
    return text .. ' was not made. If the step has a probe, the probe wrongly reported "done". Otherwise the '
      .. 'resumed step took another branch'
  elseif suspect.call.changed_file then
    return text .. (' was repeated because it has reads = true, but it changes %s. Remove reads = true')
      :format(suspect.call.changed_file)
  elseif suspect.call.is_local then
    return text .. ' was repeated. Read the old value in a separate step, so that a repeated call writes the same new '
      .. 'value'
  elseif suspect.call.options.idempotent then
    return text .. ' was repeated because it has idempotent = true. If the call is not safe to repeat, remove that '
      .. 'option and add a probe that checks whether the call took effect'
  elseif suspect.call.effect == 'idempotent' then
    return text .. ' was repeated, because a resumed step runs again from its first line. Give the call its own step'
  end
  return text .. ' was repeated. If the step has a probe, the probe wrongly reported "not done". Otherwise add a '
    .. 'probe, or give the call an idempotency key'
end

-- Names idempotent = true only if one of the calls has it.
local function advice_for(suspects)
  for _, suspect in ipairs(suspects) do
    if suspect.call.options.idempotent then
      return 'A call that is not safe to repeat must not have idempotent = true, and its step needs an accurate probe'
    end
  end
  if rank_of(suspects[1].call) == 1 then
    return 'If the step has a probe, check that it is accurate. Otherwise give each of these calls its own step'
  end
  return 'A resumed step runs again from its first line. Make one change per step, and read old values in an '
    .. 'earlier step'
end

--- @param expected table { of = the run that nobody killed, last = how many of its calls count }
--- @param found table of the other
--- @param steps? table of the other run, if it failed. Its error explains the missing calls of unfinished steps
--- @return string? sentences that name the call and what helps, or all that may be meant
function M.why(expected, found, steps)
  local suspects = {}
  for _, suspect in ipairs(all_unequal(expected, found)) do
    local is_finished = not steps or (steps[compare.step_name(suspect.call.step)] or {}).state == 'ok'
    suspects[#suspects + 1] = (is_finished or suspect.made > suspect.wanted) and suspect or nil
  end
  if #suspects == 0 and steps then
    return nil
  elseif #suspects == 0 then
    return 'both runs made the same calls, so a step probably returns a value that is not restored after a crash'
  elseif #suspects == 1 then
    return why_of_one(suspects[1])
  end
  local lines = { 'at least one of these calls was made a different number of times than in the baseline run:' }
  for index, suspect in ipairs(suspects) do
    if index > MOST_NAMED then
      lines[#lines + 1] = ('  and %d more'):format(#suspects - MOST_NAMED)
      break
    end
    lines[#lines + 1] = '  ' .. call_text(suspect)
      .. (suspect.is_unclear and '' or (': %d times instead of %d'):format(suspect.made, suspect.wanted))
  end
  lines[#lines + 1] = advice_for(suspects)
  return table.concat(lines, '\n  ')
end

return M
