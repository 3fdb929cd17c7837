-- The test that `runbook test RECIPE` generates for a recipe that has none. It proves nothing beyond the point at
-- which its run ends, so an early end fails it.
local answers = ...

local M = {}

local APPROVABLE = { gate = true, manual = true }

--- @param run table test.Run
--- @return table? step the one whose question has stopped the run
local function asking_step(run)
  return run.error and run.error.code == 'RB0119' and run.steps[run.error.path or ''] or nil
end

--- Resumes the run until no gate stops it.
--- @param run table test.Run
function M.approve_gates(run)
  local approved, step = {}, asking_step(run)
  while step and APPROVABLE[step.kind] and not approved[step.path] do
    approved[step.path] = true
    step = asking_step(run:resume { answers = approved })
  end
end

--- Returns the last mocked call of the step, or else of the run: its result is the likeliest cause of a failure.
--- @param run table test.Run
--- @param path? string
--- @return table?
local function suspected_call(run, path)
  local last, own
  for _, call in ipairs(run.calls) do
    if not call.is_real then
      last, own = call, call.step == path and call or own
    end
  end
  return own or last
end

--- @param run table test.Run
--- @param path? string the step at which it has ended
--- @return string
local function remedy(run, path)
  local step = asking_step(run)
  if step then
    return ('write a test with answers = { [%q] = { FIELD = VALUE } }'):format(path)
  end
  local call = suspected_call(run, path)
  if call then
    return 'mocked calls return empty results. Write a test whose calls = { … } has the result that the recipe '
      .. 'expects:\n' .. answers.mock_line(call.name, call.step, call.options)
  end
  return 'write a test that gives the recipe its files and environment (see: runbook explain test.run)'
end

--- Raises an error if the run has not reached the end of its recipe.
--- @param run table test.Run
function M.check_end(run)
  if run.status == 'ok' then
    return
  end
  local problem = run.error or {}
  local path = problem.path ~= '' and problem.path or (run.waits[1] or {}).step
  local text = ('the run ended early (%s)%s, so the rest of the recipe was not tested'):format(run.status,
    path and (' in step %q'):format(path) or '')
  error(('%s\n%s'):format(text, remedy(run, path)), 0) -- the test runner adds the run's error
end

return M
