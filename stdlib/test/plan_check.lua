-- Checks the promises of a plan against the run that it predicts:
--
-- 1. The plan has no side effect.
-- 2. The run makes every certain call.
-- 3. Every side effect of the run is listed, or is in a step that the plan does not claim to know.
--
-- A plan presumes that calls succeed, gates are approved and no replay question stops a resume, so 2 and 3 end where
-- the run contradicts that.
local compare, plan_calls = ...

local M = {}

local PAUSES = { gate = true, ask = true, manual = true, sleep = true }
local ENDINGS = { finally = true, on_fail = true, undo = true }

--- The comparison of one plan with one run.
--- @class test.PlanCheck
--- @field problems string[]
--- @field notes string[]
--- @field confirmed integer certain calls that the run made
--- @field effects integer side effects of the run
--- @field listed integer those of them that the plan lists
--- @field reference table the real run
--- @field primitives table<string, table> declarations by name
--- @field steps table<string, table> the run's steps by path
--- @field positions table<table, integer> the order in which the run's steps began
--- @field planned_steps table<string, string> the state of each step in the plan
--- @field matched table calls of the run that a planned call accounts for
--- @field opaque_steps table steps with a function in Lua that has no mock
local Check = {}
Check.__index = Check

function Check:fail(format, ...)
  table.insert(self.problems, format:format(...))
end

function Check:executes_in_dry_run(call)
  local primitive = self.primitives[call.name]
  return call.name == 'fs.temp' or primitive ~= nil and primitive.executes_in_dry_run -- fs has no entry: it is local
end

function Check:check_no_side_effects(session)
  for _, call in ipairs(session.calls) do
    if call.is_probe then
      self:fail('the plan probed %s in step %q', call.name, call.step)
    elseif call.changes and not call.is_body and not self:executes_in_dry_run(call) then
      self:fail('the plan executed %s in step %q', call.name, call.step)
    end
  end
  local path = compare.find(session.ended.before, session.ended.after)
  if path then
    self:fail('the plan changed the project: %s', path)
  end
end

-- Returns the side effects of a session, and the same calls in lists by step and name.
local function side_effects(session)
  local effects, groups = {}, {}
  for _, call in ipairs(session.calls) do
    if call.changes and not ENDINGS[call.step:match '^[^/]*'] then
      local key = call.step .. '\n' .. call.name
      groups[key] = groups[key] or {}
      table.insert(groups[key], call)
      table.insert(effects, call)
    end
  end
  return effects, groups
end

-- Returns whether the item is a function in Lua of which the test sees only the inner calls.
function Check:is_opaque(item)
  local primitive = self.primitives[item.primitive]
  return primitive ~= nil and primitive.in_lua and not self.reference.visible[item.primitive]
end

-- Pairs a planned call with an equal side effect of the run. Returns that, or nil and how the nearest one differs.
function Check:match(item, folder)
  local key = item.step .. '\n' .. item.primitive
  local options, difference = plan_calls.flatten(item.options, folder), nil
  for index, call in ipairs(self.groups[key] or {}) do
    if not self.matched[call] then
      local again = (self.other_groups[key] or {})[index]
      local path = plan_calls.different_option(options, call.options, again and again.options)
      if not path then
        self.matched[call] = true
        return call
      end
      difference = difference or ('option %s is %s in the plan and %s in the run'):format(path,
        compare.shown(options[path]), compare.shown(call.options[path]))
    end
  end
  return nil, difference
end

-- Returns the run's record of the step, or of the nearest enclosing step that began.
function Check:nearest_step(path)
  while path and not self.steps[path] do
    path = path:match '^(.*)/'
  end
  return self.steps[path] or {}
end

-- Returns whether the run cut the step short because of a concurrent step or a timeout.
function Check:was_cut_short(path)
  local state = self:nearest_step(path).state
  return state == 'cancelled' or state == 'interrupted'
end

-- Returns whether the run made the planned call, whether that failed, and why it does not count as made.
function Check:find_call(item, folder)
  if self:is_opaque(item) then
    self.opaque_steps[item.step] = true
    self.opaque_count = self.opaque_count + 1
    local has_failed = self.failed_call ~= nil and plan_calls.is_within(self.failed_call.step, item.step)
    local step = self.steps[item.step]
    return step ~= nil, has_failed or step ~= nil and step.state == 'failed', 'the step did not begin'
  end
  local call, difference = self:match(item, folder)
  -- A call that is rejected while it is prepared never reaches the test. Its preview must have found the same error.
  local step = self.steps[item.step]
  if not call and step and step.state == 'failed' and (item.note or ''):find(step.error.message, 1, true) then
    return true, true, ''
  end
  return call ~= nil, call ~= nil and not call.has_succeeded, difference or 'the run made no such call'
end

function Check:check_certain_calls(plan, folder)
  local has_replay_question = (self.reference.ended.error or {}).code == 'RB1227'
  local is_presumed = true -- the run has done what the plan presumes
  for _, item in ipairs(plan.items) do
    if item.type == 'call' then
      local is_made, has_failed, why = self:find_call(item, folder)
      is_presumed = is_presumed and (is_made or not has_replay_question)
      if is_presumed and item.certain and not is_made and not self:was_cut_short(item.step) then
        self:fail('%s in step %q is listed as certain, but %s', item.primitive, item.step, why)
      elseif is_presumed and item.certain and is_made and not self:is_opaque(item) then
        self.confirmed = self.confirmed + 1
      end
      is_presumed = is_presumed and not has_failed
    elseif PAUSES[item.type] and self.steps[item.step] and self.steps[item.step].state ~= 'ok' then
      is_presumed = false
      self.failed_pause = self.failed_pause or self.steps[item.step]
    end
  end
end

-- Returns whether the call affects only the run's temporary directories, which a plan has too.
local function is_temporary(call)
  local target = call.options.to or call.options.path or ''
  return call.is_local and target:sub(1, #plan_calls.TEMPORARY) == plan_calls.TEMPORARY
end

function Check:is_listed(call)
  if self.matched[call] or call.body and self.matched[call.body] then
    return true
  end
  for step in pairs(self.opaque_steps) do
    if call.step == step or plan_calls.is_within(call.step, step) and not self.planned_steps[call.step] then
      return true
    end
  end
  return false
end

-- Returns whether the call may have been made after a denied gate or an unanswered question.
function Check:follows_failed_pause(call)
  local pause = self.failed_pause
  return pause ~= nil and (plan_calls.is_within(pause.path, call.step)
    or self.positions[self:nearest_step(call.step)] > self.positions[pause])
end

-- Returns whether the plan says that the step may have side effects that it does not list.
function Check:is_disclaimed(plan, path)
  local state = self.planned_steps[path]
  return state == 'abandoned' or state == 'assumed' or state == nil and not plan.complete
    or state == 'failed' and self.has_failed_read -- a plan does not retry
end

-- Returns whether the plan has to list the call. The calls of a function in Lua count in its place unless it is listed
-- as a whole, because the plan of a resume enters a function that had begun.
function Check:needs_listing(call)
  if call.body and (self.matched[call.body] or self:executes_in_dry_run(call.body)) then
    return false
  end
  if call.is_body and not self.matched[call] then
    return false
  end
  return not is_temporary(call) and not self:executes_in_dry_run(call) and not self:follows_failed_pause(call)
end

function Check:check_side_effects(plan)
  for _, call in ipairs(self.reference_effects) do
    if self:needs_listing(call) then
      self.effects = self.effects + 1
      if self:is_listed(call) then
        self.listed = self.listed + 1
      elseif not self:is_disclaimed(plan, call.step) then
        self:fail('the run called %s in step %q, which the plan does not list (the step is %s)', call.name, call.step,
          self.planned_steps[call.step] or 'missing from a complete plan')
      end
    end
    if call == self.failed_call then
      return
    end
  end
end

function Check:read_reference(other)
  self.reference_effects, self.groups = side_effects(self.reference)
  self.other_groups = select(2, side_effects(other or { calls = {} }))
  for position, step in ipairs(self.reference.ended.steps) do
    self.steps[step.path], self.positions[step] = step, position
  end
  for _, call in ipairs(self.reference_effects) do
    if not call.has_succeeded and not call.body then
      self.failed_call = self.failed_call or call
    end
  end
  for _, call in ipairs(self.reference.calls) do
    self.has_failed_read = self.has_failed_read or not (call.changes or call.is_probe or call.has_succeeded)
  end
end

function Check:add_notes(session)
  local stop = session.ended.plan.stop
  if stop then
    table.insert(self.notes, ('the plan stops at %s: %s'):format(stop.site or stop.step or 'the recipe', stop.text))
  end
  if self.opaque_count > 0 then
    table.insert(self.notes, ('calls of functions in Lua that have no mock were compared only by step: %d'):format(
      self.opaque_count))
  end
  if session.mock_error then
    table.insert(self.notes, 'a mock raised an error during the plan: ' .. session.mock_error)
  end
end

--- Compares a plan with the run that it predicts.
--- @param session test.PlanSession the plan
--- @param reference test.PlanSession the run
--- @param other? test.PlanSession the same run at another time; values that differ between the two are not compared
--- @param primitives table<string, table> declarations, by name
--- @return test.PlanCheck
function M.check(session, reference, other, primitives)
  local check = setmetatable({
    problems = {}, notes = {}, confirmed = 0, effects = 0, listed = 0, reference = reference, primitives = primitives,
    steps = {}, positions = {}, planned_steps = {}, matched = {}, opaque_steps = {}, opaque_count = 0,
  }, Check)
  check:check_no_side_effects(session)
  check:read_reference(other)
  local plan = session.ended.plan
  local failure = session.ended.error or plan.error
  if failure and reference.ended.exit == 0 and not check.has_failed_read then
    check:fail('the run succeeded, but the plan failed: %s %s', failure.code, failure.message)
  end
  if plan then
    for _, step in ipairs(plan.steps) do
      check.planned_steps[step.path] = step.state
    end
    check:check_certain_calls(plan, session.folder)
    check:check_side_effects(plan)
    check:add_notes(session)
  end
  return check
end

return M
