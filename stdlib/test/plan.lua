-- `runbook test --plan`: runs a test once as the reference. Then, for each run or resume in the test, it runs the test
-- again up to that session, makes a plan in its place, and compares the plan with the reference (plan_check.lua).
local plan_calls, plan_check = ...
local data = require 'data'

local M = {}

--- Milliseconds by which the second reference starts later, so that the day, hour, minute and second all differ.
local OTHER_TIME = 100000007
local MOST_PROBLEMS = 8

--- Raised to end the test function once the plan is made.
local PLANNED = {}

local trials = setmetatable({}, { __mode = 'k' }) -- by the coroutine of the test

--- @class test.PlanSession
--- @field calls test.PlanCall[] the calls that the test was told of, in order
--- @field purpose string 'run', 'cancel' or 'undo'
--- @field folder string the run's working directory
--- @field visible table<string, boolean> the functions in Lua that the test is told of, if they are called
--- @field ended? table the last message of the tested process
--- @field mock_error? string the first error that a mock raised during a plan

--- One execution of a test function.
--- @class test.PlanTrial
--- @field later integer milliseconds to add to the time of its runs
--- @field planned? integer number of the session that is replaced by a plan
--- @field sessions test.PlanSession[]
local Trial = {}
Trial.__index = Trial

--- Returns the trial that the calling test belongs to.
--- @return test.PlanTrial?
function M.trial()
  return trials[coroutine.running()]
end

--- Starts the record of a session, and turns the session into a plan if it is the chosen one.
--- @param run table
--- @param told table the first message to the tested process
function Trial:begin_session(run, told)
  if #self.sessions == self.planned then
    error(PLANNED, 0) -- the test function caught the first one
  end
  local visible = {}
  for _, names in ipairs { told.answered, told.real } do
    for _, name in ipairs(names) do
      visible[name] = true
    end
  end
  table.insert(self.sessions, { calls = {}, purpose = run.purpose, folder = run.folder, visible = visible })
  told.plan = #self.sessions == self.planned
end

--- Records a message of the tested process, and returns the response.
--- @param run table
--- @param message table
--- @param respond fun(run: table, message: table): table
--- @return table
function Trial:answer(run, message, respond)
  local session = self.sessions[#self.sessions]
  local call = plan_calls.record(session, message)
  local ok, response = pcall(respond, run, message)
  if not ok then
    if #self.sessions ~= self.planned or message.kind ~= 'call' then
      error(response, 0)
    end
    -- A mock may rely on a change that the plan skipped. A real tool would fail in that case.
    session.mock_error = session.mock_error or tostring(response)
    response = { error = { code = 'RB0612', message = 'the mock failed: ' .. tostring(response) } }
  end
  if message.kind == 'call' then
    call.has_succeeded = response.error == nil
  end
  return response
end

--- Ends the record of a session. After a plan, it also ends the test function.
--- @param run table
function Trial:end_session(run)
  self.sessions[#self.sessions].ended = run.ended
  if #self.sessions == self.planned then
    error(PLANNED, 0)
  end
end

-- Executes the test function once, and returns its sessions.
local function try(perform, fn, later, planned)
  local trial = setmetatable({ later = later, planned = planned, sessions = {} }, Trial)
  trials[coroutine.running()] = trial
  perform(function()
    local ok, problem = pcall(fn)
    local has_plan = planned and trial.sessions[planned] and trial.sessions[planned].ended
    if not ok and not has_plan then
      error(problem, 0)
    end
  end)
  trials[coroutine.running()] = nil
  return trial.sessions
end

-- Returns a plan for each run or resume that began, with the number of its session.
local function make_plans(perform, fn, references)
  local plans = {}
  for number, reference in ipairs(references) do
    if reference.purpose == 'run' and reference.ended and reference.ended.steps then
      plans[#plans + 1] = { number = number, name = tostring(number) }
    end
  end
  each('plan', plans, { key = 'name', jobs = 1 }, function(plan)
    plan.session = try(perform, fn, 0, plan.number)[plan.number]
    if not plan.session then
      error(('session %d did not begin when the test was repeated'):format(plan.number), 0)
    end
  end)
  return plans
end

local function check_plans(plans, references, others, primitives)
  local total = { plans = #plans, confirmed = 0, effects = 0, listed = 0, notes = data.array {} }
  local problems = {}
  for _, plan in ipairs(plans) do
    local found = plan_check.check(plan.session, references[plan.number], others[plan.number], primitives)
    for _, name in ipairs { 'confirmed', 'effects', 'listed' } do
      total[name] = total[name] + found[name]
    end
    for _, note in ipairs(found.notes) do
      table.insert(total.notes, ('session %d: %s'):format(plan.number, note))
    end
    for _, problem in ipairs(found.problems) do
      table.insert(problems, ('session %d: %s'):format(plan.number, problem))
    end
  end
  return total, problems
end

--- Compares the plans of a test with its runs. Raises an error that lists the differences.
--- @param perform function calls a function and cleans up after it
--- @param fn function the test
--- @param settings table primitives: their declarations, by name
--- @return table { plans, confirmed, effects, listed, notes }
function M.test(perform, fn, settings)
  local references = try(perform, fn, 0)
  local plans = make_plans(perform, fn, references)
  local total, problems = check_plans(plans, references, {}, settings.primitives)
  if #problems > 0 then -- a second reference shows which values vary between runs
    local ok, others = pcall(try, perform, fn, OTHER_TIME)
    if ok then
      total, problems = check_plans(plans, references, others, settings.primitives)
    else
      table.insert(problems, 'random values and times were not masked, because the test failed at a later time: '
        .. tostring(others))
    end
  end
  if #problems > MOST_PROBLEMS then
    problems[MOST_PROBLEMS] = ('and %d more'):format(#problems - MOST_PROBLEMS + 1)
  end
  if #problems > 0 then
    error(table.concat(problems, '\n', 1, math.min(#problems, MOST_PROBLEMS)), 0)
  end
  return total
end

return M
