-- The simulated operator of a crash test, who answers the questions that a run asks after it was killed.
local may_ask = ...

local M = {}

--- @class test.OnceCall
--- @field step string
--- @field event integer the last journal event at the time
--- @field outcome? table { done = RESULT } or { not_done = true }; nil until the call has ended

--- @param problem? table the error that ended a session
--- @return table? conflict { kind, step, call, text }, if the error asks about one
function M.conflict_in(problem)
  if not problem then
    return nil
  end
  local detail = problem.detail
  if type(detail) == 'table' and detail.conflict and (problem.code == 'RB1227' or problem.code == 'RB1207') then
    return { kind = detail.conflict, step = problem.path, call = detail.call, text = problem.message }
  end
end

--- @param conflict? table
--- @return string? key equal for the same conflict in any session or run
function M.key_of(conflict)
  return conflict and table.concat({ conflict.step, conflict.kind, conflict.call or '' }, '\n')
end

--- @param calls test.OnceCall[] newest first
--- @param step string
--- @param begun integer the journal event that announced the step's open call
--- @return table? outcome nil if the call was still running when the run was killed
local function outcome_of(calls, step, begun)
  for _, call in ipairs(calls) do
    if call.event >= begun and (call.step .. '/'):sub(1, #step + 1) == step .. '/' then
      return call.outcome
    end
  end
  return { not_done = true }
end

--- Answers the question that ended the run's last session. Sets `run.is_undecidable` if nobody can know the answer.
--- Sets `cut.was_asked` if the answer depends on `cut.answer`.
--- @param run table
--- @param cut table `answer` is 'repeat' or 'reuse'; `question` is the key of a conflict that the baseline ends with
--- @return table? answer fields for the next session (engine/testing/tested_run.h); nil to leave the run as it is
function M.answer(run, cut)
  local problem = run.ended.error
  if run.ended.state ~= 'unknown' or not problem or not problem.path then
    return nil
  end
  local step, conflict = problem.path, M.conflict_in(problem)
  if conflict and M.key_of(conflict) == cut.question then
    return nil
  elseif conflict and conflict.kind == 'rollback' then
    run.is_undecidable = true
    return nil
  elseif problem.code == 'RB1227' then
    cut.was_asked = true
    return { [problem.detail.can_reuse and cut.answer or 'repeat'] = { step } }
  elseif not may_ask.covers(run.may_ask, step) then
    return nil
  elseif conflict then
    return { reuse = { step } }
  end
  local begun = run.ended.open_calls[step]
  if not begun then
    return nil
  end
  local outcome = outcome_of(run.once_calls, step, begun)
  run.is_undecidable = outcome == nil
  return outcome and { mark = { step = step, outcome = outcome } }
end

return M
