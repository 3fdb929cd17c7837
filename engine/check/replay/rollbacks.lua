-- Finds "change, catch a failure, roll back, raise an error", after which a resume would not repeat the change.

local declared = require 'check.declared'

--- @class TracedEffect
--- @field name string
--- @field call table
--- @field step TracedStep
--- @field is_once boolean

local MODULE_ROLLBACKS = { ['helm.rollback'] = true, ['kubectl.rollout_undo'] = true, ['nomad.revert'] = true }

local ADVICE = [[
End the run after a rollback:
  if not ok then step('roll back', …) fail { 'rolled back', final = true } end]]

local M = {}

--- @param trace Trace
--- @param effect TracedEffect
function M.note_effect(trace, effect)
  trace.previous_effect, trace.last_effect, trace.ends_with_effect = trace.last_effect, effect, true
  for caught, dependence in pairs(trace.conditions) do
    if caught.kept_change and dependence == 'falsy' and (not caught.reaction or MODULE_ROLLBACKS[effect.name]) then
      caught.reaction = effect
    end
  end
  if trace.last_caught then
    trace.last_caught.reaction = trace.last_caught.reaction or effect
  end
end

--- Notes the end of a pcall, whose last call is taken to be the one that fails.
--- @param trace Trace
--- @param caught table stands for its result
function M.note_catch(trace, caught)
  local change = trace.last_effect
  if trace.ends_with_effect then
    change = trace.previous_effect
    if change and change.step ~= trace.last_effect.step then
      change = nil -- the rollback is probably of the failed change, which a resume repeats
    end
  end
  if change and (change.is_once or change.step ~= trace.step) then
    caught.kept_change = change
  end
  trace.last_caught = caught
end

--- Notes a call of `error`, or of `fail` without `final`.
--- @param trace Trace
--- @param name string
function M.note_raise(trace, name)
  if name == 'fail' and not trace.step then
    return -- a resume takes the same branch
  end
  for caught, dependence in pairs(trace.conditions) do
    local change, reaction = caught.kept_change, caught.reaction
    if change and reaction and dependence == 'falsy' then
      local message = ('a resume does not repeat %s on line %d, which %s may have rolled back'):format(
        change.name, change.call.tree.line, reaction.name)
      trace.program:warn(reaction.call.file, reaction.call.tree, message, ADVICE)
    end
  end
end

--- Warns about a module's rollback in an `on_fail` function. Other calls there are usually alerts.
--- @param trace Trace
--- @param handler? Routine
function M.check_on_fail(trace, handler)
  for _, call in ipairs(trace.program.calls) do
    local type = call.routine == handler and declared.called(call)
    local name = type and declared.primitive(trace.program.vocabulary, type)
    if MODULE_ROLLBACKS[name] then
      trace.program:warn(call.file, call.tree,
        ('a resume does not repeat a finished change that %s has rolled back in on_fail'):format(name), ADVICE)
    end
  end
end

return M
