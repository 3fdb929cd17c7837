-- Problems that fail a run from edition 3, and are warnings in earlier editions.

local _, handles = ...

local strict = {}

--- Fails or warns, depending on the run's edition. Call it inside a step.
--- @param kind string identifies the warning within its step
--- @param failure { [1]: string, hint: string, exit: integer?, final: boolean? } the argument of `fail`
function strict.report(kind, failure)
  if handles.edition() >= 3 then
    fail(failure)
  elseif not pcall(fail, failure[1]) then -- in a dry run, fail returns if a skipped change may be the cause
    handles.warn(kind, failure[1])
  end
end

return strict
