-- Checks that stop a run from edition 3, and only warn in earlier editions.

local _, handles = ...

local strictness = {}

--- @return boolean is_strict whether the run has started with edition 3 or later
function strictness.is_strict()
  return handles.edition() >= 3
end

--- Logs a warning that also appears in `runbook status`. Call it in a step.
--- @param kind string a step keeps one warning of each kind
--- @param message string
function strictness.warn(kind, message)
  handles.warn(kind, message)
end

--- Call it in a step.
--- @param kind string
--- @param message string
--- @param hint string how to continue the failed run
function strictness.fail_or_warn(kind, message, hint)
  handles.fail_from_edition_3(kind, { message, hint = hint }, message .. '. To correct this, run the recipe again')
end

return strictness
