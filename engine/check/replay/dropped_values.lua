-- Reports arguments and return values that are dropped without an error.

local dropped = {}

--- @param trace Trace
--- @param call table
--- @param name string of the declared function
function dropped.check_arguments(trace, call, name)
  if name == 'log' and call.trees[2] then
    trace.program:report_silent_mistake(call.file, call.trees[2], 'log shows only its first argument',
      "Join the values with .., or write log(('%s of %d'):format(a, b))")
  end
end

--- Checks `local a, b = step(…)`.
--- @param trace Trace
--- @param tree table a declaration or an assignment
function dropped.check_targets(trace, tree)
  local sources = tree[2] or {}
  local last, surplus = sources[#sources], tree[1][#sources + 1]
  if surplus and last and last.tag == 'Call' and last[1].global == 'step' then
    trace.program:report_silent_mistake(trace.routine.file, surplus,
      'a step returns only one value, so this one is nil', 'Return a table. To catch a failure, use pcall(step, …)')
  end
end

--- @param trace Trace
--- @param tree table a return statement
--- @param result? TracedValue its first value
--- @return table? failure where the function, or one whose results it passes on, ends with `return nil, message`
function dropped.returned_failure(trace, tree, result)
  if #tree > 1 and (tree[1].tag == 'Nil' or tree[1].tag == 'False') and tree[2].tag ~= 'Nil' then
    return { routine = trace.routine, tree = tree }
  end
  return #tree == 1 and (tree[1].tag == 'Call' or tree[1].tag == 'Invoke') and result and result.failure or nil
end

--- A helper's nil may be an answer, so it counts only if the recipe does not use the step's result.
--- @param trace Trace
--- @param step TracedStep
--- @param body? Routine
function dropped.check_step(trace, step, body)
  local failure, call = step.result.failure, trace.frames[#trace.frames]
  if failure and (failure.routine == body or call and trace.statements[call.tree]) then
    trace.program:report_silent_mistake(failure.routine.file, failure.tree,
      ('%s succeeds after this return, and the second value is lost'):format(step.title),
      'To fail the step, call fail(message)')
  end
end

return dropped
