-- Does a recipe survive a crash? A test is run unharmed, then again for each place where its run can be killed. A run
-- that was killed and resumed must end as one that nobody killed.
local compare, suspects, may_ask, varying_files, operator, findings = ...
local data = require 'data'

local M = {}

--- What makes the second unharmed run differ: another day, and another hour.
local OTHER_TIME = 100000007

--- Ends a test whose run has been looked at.
local LOOKED_AT = {}

local trials = setmetatable({}, { __mode = 'k' }) -- by the coroutine of the test

--- The steps by their names. Each session that fails has its own on_fail: the last one counts.
local function steps_of(run)
  local steps, last = {}, 0
  for path in pairs(run.steps) do
    last = math.max(last, tonumber(path:match '^on_fail/(%d+)') or 0)
  end
  for path, step in pairs(run.steps) do
    if (tonumber(path:match '^on_fail/(%d+)') or last) == last then
      steps[compare.step_name(path)] = step
    end
  end
  return steps
end

-- Replaces run IDs, which differ between trials, in the keys of the project state. `ids` lists the trial's runs.
local function without_run_ids(value, ids)
  if type(value) ~= 'table' then
    return value
  end
  local same = {}
  for key, field in pairs(value) do
    local name = key
    for number, id in ipairs(type(key) == 'string' and ids or {}) do
      name = name:gsub(id:gsub('%p', '%%%0'), 'RUN' .. number)
    end
    same[name] = without_run_ids(field, ids)
  end
  return same
end

--- All that counts of a run's end.
local function ending(run, ids)
  local steps = {}
  for path, step in pairs(steps_of(run)) do
    steps[path] = { state = step.state, result = step.result }
  end
  return compare.without_folder({
    status = run.status, outputs = run.outputs, steps = steps, kept = without_run_ids(run.ended.kept, ids),
    files = run.ended.files, world = run:world(),
  }, run.folder)
end

--- The crash test that the caller's run belongs to.
--- @return table?
function M.trial()
  return trials[coroutine.running()]
end

local Trial = {}
Trial.__index = Trial

--- Where the next run is killed; nil: nowhere.
function Trial.cut(trial)
  local place = trial.place
  return place and place.run == #trial.runs + 1 and place or nil
end

--- A run of it has ended, or a session that goes on with one. What it is now is kept: the test may resume it.
function Trial.look(trial, run)
  trial.ids[#trial.ids + 1] = run.id
  trial.runs[#trial.runs + 1] = {
    run = run, ending = ending(run, trial.ids), steps = steps_of(run), error = run.error,
    calls = { last = #run.calls, of = run },
    changes = run.changes, first_event = run.first_event, last_event = run.ended.events,
    usage_events = run.ended.usage_events,
  }
  if trial.place and trial.place.run == #trial.runs then
    error(LOOKED_AT, 0)
  end
end

--- True of what ends a test whose run has been looked at.
function M.is_over(problem)
  return problem == LOOKED_AT
end

-- One time through the test; returns how its runs ended.
local function try(perform, fn, later, place)
  local trial = setmetatable({ later = later, place = place, runs = {}, ids = {} }, Trial)
  trials[coroutine.running()] = trial
  perform(fn)
  trials[coroutine.running()] = nil
  return trial.runs
end

-- Where a run can be killed: before its first event, after each event that it records, and after each change that it
-- makes. A change begins when all events before it are on the disk, so there is no other place between two of them.
-- The records of a step's inputs and values count as part of the event that ends the step.
local function add_cuts(cuts, number, looked)
  local function add(cut)
    cut.run, cut.name = number, tostring(#cuts + 1)
    cut.question = operator.key_of(operator.conflict_in(looked.error))
    cuts[#cuts + 1] = cut
  end
  for change = 1, looked.changes do
    add { change = change }
  end
  add { event = looked.first_event, point = 'before' }
  for event = looked.first_event, looked.last_event do
    if not looked.usage_events[tostring(event)] then
      add { event = event, point = 'after' }
    end
  end
end

local function cut_text(cut)
  return cut.change and ('killed after side effect %d'):format(cut.change)
    or ('killed %s journal event %d was written'):format(cut.point, cut.event)
end

-- A step that was cut off may have another result: an apply made again says "unchanged". That is only a warning.
local function without_cut_results(one, other)
  local same = {}
  for name, part in pairs(one.ending) do
    same[name] = part
  end
  same.steps = {}
  for path, step in pairs(one.ending.steps) do
    local again = other.steps[path]
    local was_cut = again and again.attempts ~= one.steps[path].attempts
    same.steps[path] = was_cut and { state = step.state } or step
  end
  return same
end

local function question_text(reference, problem, cut)
  local advice = 'Add a probe to the step, or list the step in may_ask if an operator should decide. Set '
    .. 'idempotent = true only if the call is safe to repeat'
  if problem.code == 'RB1227' or may_ask.covers(reference.run.may_ask, problem.path or '') then
    advice = 'The simulated operator could not continue the run'
  elseif operator.conflict_in(problem) then
    advice = "Compute the call's arguments in an earlier step, or list the step in may_ask if an operator should decide"
  end
  local lines = may_ask.unmatched(reference.run.may_ask, reference.run.steps)
  table.insert(lines, 1, ('%s: an operator must decide: %s\n  %s'):format(cut_text(cut), tostring(problem.message),
    advice))
  return table.concat(lines, '\n  ')
end

-- Returns a warning for each step whose result differs, by step.
local function result_warnings(expected, found, ignored)
  local warnings = {}
  for name, step in pairs(expected.steps) do
    local path, wanted, is = compare.find({ steps = { [name] = step } }, { steps = { [name] = found.steps[name] } },
      ignored)
    if path and found.steps[name] then
      warnings[name] = ('%s: expected %s, found %s after the step was interrupted'):format(path, compare.shown(wanted),
        compare.shown(is))
    end
  end
  return warnings
end

-- Raises an error if the run ended differently from the baseline. Returns warnings, by step.
local function check(reference, looked, cut, ignored)
  local found = looked.ending
  if looked.run.is_undecidable then
    local step = looked.error.path
    if operator.conflict_in(looked.error) then
      return { [step] = ('a crash point was not compared: step %q cannot continue after its rollback'):format(step) }
    end
    return { [step] = ('a crash point was not compared: a real call in step %q had not returned yet'):format(step) }
  end
  local is_expected = cut.question and cut.question == operator.key_of(operator.conflict_in(looked.error))
  if found.status == 'unknown' and not is_expected then
    error(question_text(reference, looked.error or {}, cut), 0)
  end
  if reference.summarise_files then
    found.files = reference.summarise_files(found.files)
  end
  local expected = without_cut_results(reference, looked)
  local path, wanted, is = compare.find(expected, without_cut_results(looked, reference), ignored)
  if path then
    local lines = { cut_text(cut) .. ': the resumed run gave a different result' }
    local problem = found.status ~= expected.status and looked.error
    if problem then
      local step = (problem.path or '') ~= '' and (' in step %q'):format(problem.path) or ''
      lines[2] = ('status: expected %q, found %q%s'):format(expected.status, found.status, step)
      lines[3] = ('%s: %s'):format(tostring(problem.code), tostring(problem.message))
    else
      lines[2] = ('%s: expected %s, found %s'):format(path, compare.shown(wanted), compare.shown(is))
    end
    lines[#lines + 1] = suspects.why(reference.calls, looked.calls, problem and found.steps)
    error(table.concat(lines, '\n  '), 0)
  end
  return result_warnings(reference.ending, found, ignored)
end

-- Tests one crash point. If the run asks about a conflict and --repeat does not lead to the baseline's end, tests it
-- again with --reuse. Returns the better outcome: { conflicts, answer, warnings } or { conflicts, problem }.
local function try_cut(perform, fn, cut, reference, ignored)
  local function answering(answer)
    cut.answer = answer
    local conflicts = {}
    local ok, result = pcall(function()
      local looked = try(perform, fn, 0, cut)[cut.run]
      conflicts = looked.run.conflicts
      return check(reference, looked, cut, ignored)
    end)
    return ok and { conflicts = conflicts, answer = answer, warnings = result }
      or { conflicts = conflicts, problem = type(result) == 'table' and result.message or result }
  end
  local repeated = answering 'repeat'
  if not cut.was_asked or repeated.warnings and next(repeated.warnings) == nil then
    return repeated
  end
  local reused = answering 'reuse'
  return reused.warnings and (repeated.problem or next(reused.warnings) == nil) and reused or repeated
end

local function names_of(paths)
  local names = data.array {}
  for path in pairs(paths) do
    names[#names + 1] = not compare.is_ignored(path:match '^(.*)%.[^.]*$', paths) and path or nil
  end
  return names
end

-- In an order that a seed gives, so that the first ones are of all kinds.
local function shuffled(cuts, seed)
  local state = seed
  for last = #cuts, 2, -1 do
    state = state * 16807 % 2147483647
    local other = state % last + 1
    cuts[last], cuts[other] = cuts[other], cuts[last]
  end
  return cuts
end

local function chosen(cuts, settings)
  if settings.cut then
    return { cuts[settings.cut] or error(('crash point %d does not exist: the test has '
      .. '%d'):format(settings.cut, #cuts), 0) }
  end
  shuffled(cuts, settings.seed)
  while type(settings.cuts) == 'number' and #cuts > settings.cuts do
    cuts[#cuts] = nil
  end
  return cuts
end

-- What an end says beside how the run and its steps ended.
local function results_of(told)
  local results = {}
  for path, step in pairs(told.steps) do
    results[path] = step.result
  end
  return { outputs = told.outputs, results = results, kept = told.kept, files = told.files, world = told.world }
end

-- Replaces files whose names differ between the two baseline runs with a summary, here and in later comparisons.
local function summarise_varying_files(reference, other)
  local allowed = {}
  for _, path in ipairs(reference.run.options.may_differ or {}) do
    allowed[path] = true
  end
  local summarise = varying_files.summariser(reference.ending.files, other.ending.files, function(path)
    return compare.is_ignored('files.' .. path, allowed)
  end)
  if summarise then
    reference.summarise_files = summarise
    reference.ending.files, other.ending.files = summarise(reference.ending.files), summarise(other.ending.files)
  end
end

-- Remarks on a test that passed: what it did not prove, and what looks unintended.
local function notes_of(references, settings)
  local notes = {}
  for _, reference in ipairs(references) do
    local run = reference.run
    for _, note in ipairs(may_ask.unmatched(run.may_ask, run.steps)) do
      notes[note] = true
    end
    for _, call in ipairs(run.calls) do
      if call.changed_file then
        notes[('%s in step %q has reads = true, but %s changed while it ran'):format(call.name, call.step,
          call.changed_file)] = true
      end
    end
    if reference.summarise_files then
      notes['files whose names vary between runs were compared by count and content'] = true
    end
  end
  if settings.is_generated then
    notes['commands and requests were mocked, so an incorrect `idempotent`, `reads` or `probe` option cannot be '
      .. 'detected. To check these options, write a test with test.real or a stateful mock'] = true
  end
  local list = data.array {}
  for note in pairs(notes) do
    list[#list + 1] = note
  end
  return list
end

-- What a crash may change: what two runs that nobody killed differ in, and what the test names.
local function differing(reference, other)
  local paths = compare.differing(reference.ending, other.ending)
  local _, same = compare.differing(results_of(reference.ending), results_of(other.ending))
  if next(paths) and same == 0 then
    error('there is nothing to compare: all results differ between the two baseline runs\n  add state = function(run) '
      .. '… end to the options of test.run, and return the values that a crash must not change', 0)
  end
  for _, path in ipairs(reference.run.options.may_differ or {}) do
    paths[path] = true
  end
  return paths
end

--- Runs a test as often as it takes. Raises an error that names the first difference.
--- @param perform function calls a function and clears up behind it
--- @param fn function the test
--- @param settings table jobs, seed, cuts (a number, 'all' or nothing), cut, and ends: when all tests are over, if ever
--- @param ends? number when the next test is to have its turn; one place is tried all the same
--- @return table { tried, cuts, left_out, ignored, notes, conflicts, findings }: left_out numbers the places where it
--- was not killed; { untried = true } if there was no time to kill it
function M.test(perform, fn, settings, ends)
  local function is_over(limit)
    return limit ~= nil and now() > limit
  end
  if is_over(settings.ends) then
    return { untried = true }
  end
  local references = try(perform, fn, 0)
  local others = try(perform, fn, OTHER_TIME)
  local cuts, ignored, differs = {}, {}, {}
  local found = findings.new()
  for number, reference in ipairs(references) do
    found:add_conflicts(reference.run.conflicts)
    if not reference.run.has_next then
      summarise_varying_files(reference, others[number])
      ignored[number] = differing(reference, others[number])
      for path in pairs(ignored[number]) do
        differs[path] = true
      end
      add_cuts(cuts, number, reference)
    end
  end
  local all, tried, wrong = #cuts, 0, nil
  local was_tried = {}
  -- The first difference ends the others by themselves: cancelled, they would leave their services.
  each('cut', chosen(cuts, settings), { key = 'name', jobs = settings.jobs }, function(cut)
    if wrong or is_over(settings.ends) or tried > 0 and is_over(ends) then
      return
    end
    tried, was_tried[cut.name] = tried + 1, true
    local verdict = try_cut(perform, fn, cut, references[cut.run], ignored[cut.run])
    found:add_conflicts(verdict.conflicts, cut, verdict.answer)
    for path, text in pairs(verdict.warnings or {}) do
      found:add_warning(path, text, cut)
    end
    if verdict.problem then
      wrong = wrong or ('%s\n  to reproduce: --cut %s'):format(verdict.problem, cut.name)
    end
  end)
  local conflicts, lines = found:report()
  if wrong then
    table.insert(lines, 1, wrong)
    error(table.concat(lines, '\n'), 0)
  end
  local left_out = data.array {}
  for number = 1, all do
    left_out[#left_out + 1] = not was_tried[tostring(number)] and number or nil
  end
  return {
    tried = tried, cuts = all, left_out = left_out, ignored = names_of(differs), notes = notes_of(references, settings),
    untried = tried == 0 and all > 0 or nil, conflicts = conflicts, findings = lines,
  }
end

return M
