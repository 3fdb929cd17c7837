-- Warns about steps whose next attempt would revert or misread the work of an earlier attempt.

local targets = require 'check.replay.targets'
local trace = require 'check.replay.trace'

local SPLIT_READ = [[
Read in an earlier step, whose result is kept:
  local before = step('read', function() return %s(…) end)
  step('change', function() %s(…) end)
Or set on_replay to 'reuse' (keep the first result) or 'repeat' (read again).]]

local SPLIT_CHANGE = [[
Give each change its own step:
  step('first', function() %s(…) end)
  step('second', function() %s(…) end)
Or set on_replay to 'reuse' (skip the finished change) or 'repeat' (make it again).]]

local SPLIT_FALLBACK = [[
Catch the failure in an earlier step, whose result is kept:
  local ok = step('try', function() return (pcall(%s, …)) end)
  if not ok then step('fall back', function() %s(…) end) end
Or set on_replay to 'reuse' (keep the failure) or 'repeat' (try again).]]

local function has_side_effects(call)
  return call.effect == 'once' or call.effect == 'idempotent' and not call.reverts_nothing
end

local function is_local(call)
  return call.name:find '^fs%.' or call.name:find '^state%.'
end

--- @return TracedCall? call the first call of the step that can follow `after` and satisfies `accepts`
local function find_after(step, after, accepts)
  for _, call in ipairs(step.calls) do
    if call.earlier[after] and (not accepts or accepts(call)) then
      return call
    end
  end
  return nil
end

--- Whether a new attempt of the step skips the call once it has finished.
local function is_kept(step, call)
  return call.effect == 'once' or call.step ~= step and has_side_effects(call)
end

--- Whether the attempt can still fail or wait after the call has finished.
local function can_stop_after(step, call)
  return call.step ~= step and call.step.is_item or find_after(step, call, function(later)
    return call.effect == 'once' or later.step ~= call.step
  end)
end

--- The engine skips a file change whose target a kept call has changed, unless a read or a command lies between them.
local function is_corrected(step, change, kept)
  return not find_after(step, change, function(call)
    return kept.earlier[call] and call.step == step
      and (call.effect == 'read' or call.effect == 'idempotent' and not is_local(call))
  end)
end

--- Whether the step has replaced the file or key before it reads it.
local function is_rewritten(read)
  for call in pairs(read.earlier) do
    if call.step == read.step and is_local(call) and has_side_effects(call)
      and targets.of(call) == targets.of(read) then
      return true
    end
  end
  return false
end

--- Whether the step would end differently if the read saw the change. A single "create if missing" would not.
local function needs_first_result(step, read, change)
  local converges = read.name == 'fs.exists' or change.conditions[read] == 'falsy'
    or change.conditions[read] == 'derived'
  if not converges and (change.from[read] == 'derived' or step.result.from[read]) then
    return true
  end
  return find_after(step, read, function(call)
    if call.conditions[read] == 'item' and change.conditions[read] == 'item' and is_kept(step, call) then
      return true
    end
    return call.earlier[change] and has_side_effects(call) and (call.from[read] or call.conditions[read])
  end)
end

--- Each rule's `find` takes a step and one of its own calls, and returns the later call that it conflicts with.
local RULES = {
  {
    message = '%s reads what %s has already changed',
    advice = SPLIT_READ,
    find = function(step, read)
      return read.effect == 'read' and not is_rewritten(read) and find_after(step, read, function(call)
        return (call.effect == 'once' or call.effect == 'idempotent') and targets.changes_result(read, call)
          and needs_first_result(step, read, call)
      end)
    end,
  },
  {
    message = '%s returns a new value, although %s has already used the first one',
    advice = SPLIT_READ,
    find = function(step, read)
      return read.effect == 'read' and targets.is_volatile(read) and find_after(step, read, function(call)
        return call.from[read] and is_kept(step, call) and can_stop_after(step, call)
      end)
    end,
  },
  {
    message = 'a failed %s is retried, although its fallback, %s, has finished',
    advice = SPLIT_FALLBACK,
    find = function(step, tried)
      return tried.caught and has_side_effects(tried) and find_after(step, tried, function(call)
        return call.conditions[tried.caught] == 'falsy' and has_side_effects(call)
          and find_after(step, call, function(later)
            return not later.conditions[tried.caught]
          end)
      end)
    end,
  },
  {
    message = '%s is repeated and may revert %s, which is not repeated',
    advice = SPLIT_CHANGE,
    find = function(step, change)
      return change.effect == 'idempotent' and has_side_effects(change) and find_after(step, change, function(call)
        local applies_plan = change.name == 'terraform.plan' and call.name == 'terraform.apply'
        return is_kept(step, call) and can_stop_after(step, call) and not applies_plan
          and (not is_local(change) or targets.reverts(change, call) and not is_corrected(step, change, call))
      end)
    end,
  },
}

local function check_call(program, step, call)
  for _, rule in ipairs(RULES) do
    local other = rule.find(step, call)
    if other then
      local place = other.file == call.file and 'on line ' or ('at %s:'):format(other.file.path)
      local message = rule.message:format(call.name, ('%s %s%d'):format(other.name, place, other.tree.line))
      program:warn(call.file, call.tree, ('if %s runs again, %s'):format(step.title, message),
        rule.advice:format(call.name, other.name))
      return
    end
  end
end

return {
  --- @param program Program
  check = function(program)
    for _, step in ipairs(trace(program)) do
      for _, call in ipairs(step.decision and {} or step.calls) do
        if call.step == step then
          check_call(program, step, call)
        end
      end
    end
  end,
}
