-- One run under test: its process is started, answered, killed where a crash test wants it, and started again.
local raw, answers, failure, recording, may_ask, operator = ...
local data, fs, json, process = require 'data', require 'fs', require 'json', require 'process'
local time = require 'time'

local M = {}

--- How often the simulated operator answers after one crash, so that a run that keeps asking fails its test.
local MOST_ANSWERS = 200

local Run = {}
Run.__index = Run

-- Parameters and answers as the command line takes them.
local function texts(values)
  local list = {}
  for name, value in pairs(values or {}) do
    list[name] = type(value) == 'string' and value or json.encode(value)
  end
  return list
end

local function add_answers(told, given)
  for step, answer in pairs(given or {}) do
    if type(answer) == 'boolean' then
      local list = answer and told.approve or told.deny
      list[#list + 1] = step
    else
      for field, value in pairs(texts(answer)) do
        told.answer[#told.answer + 1] = ('%s.%s=%s'):format(step, field, value)
      end
    end
  end
end

local function put_files(run, files)
  for name, content in pairs(files or {}) do
    local path = run.folder .. '/' .. name
    if content == answers.real then
      fs.make_directory(path:match '^(.*)/')
      process.run { 'ln', '-sfn', run.root .. '/' .. name, path, idempotent = true }
    elseif type(name) == 'number' then
      fs.copy(run.base .. '/' .. content, run.folder .. '/' .. content, { parents = true })
    else
      fs.write(path, content, { parents = true })
    end
  end
end

-- Parameter files as -P takes them. What lies in the run's folder comes first: an earlier run may have written it.
local function parameter_files(run)
  local given, paths = run.options.params_file, data.array {}
  for index, name in ipairs(type(given) == 'table' and given or { given }) do
    local own = run.folder .. '/' .. name
    paths[index] = name:find '^/' and name or fs.exists(own) and own or run.base .. '/' .. name
  end
  return paths
end

-- As in a terminal: what one run was given is there for the next one.
local function env_of(run)
  return run.options.env or run.before and env_of(run.before) or {}
end

-- A call as answers see it: its options, and behind them what else is known of it.
local function call_of(run, said)
  return setmetatable(said.options, { __index = {
    step = said.step, at = said.at / 1000, folder = run.folder, session = run.project.sessions, run = run.position,
    follows_failure = run.has_failed_call,
  } })
end

-- A call has done what it does. True if the run dies here, before it hears of that.
local function dies(run, said)
  run.changes = run.changes + (said.changes and 1 or 0)
  if said.changes and run.cut and run.cut.change == run.changes then
    raw.kill { run = run.number }
    return true
  end
end

local function note(run, said, result, is_real)
  run.calls[#run.calls + 1] = {
    name = said.name, step = said.step, options = said.options, result = result, changes = said.changes,
    is_real = is_real, effect = said.effect, is_local = said.is_local,
  }
end

-- What became of a mocked call. A failure with a `result` is of a call that happened, and whose answer was lost.
local function outcome_of(answer)
  local problem = answer and answer.error
  if not answer or problem and problem.result == nil then
    return { not_done = true }
  end
  local result = problem and problem.result or answer.result
  return { done = result == nil and data.null or result }
end

-- Keeps what the simulated operator knows of a once call. The newest entry comes first.
local function note_outcome(run, said, outcome)
  if run.trial and said.effect == 'once' and not said.is_body then
    table.insert(run.once_calls, 1, { step = said.step, event = said.event, outcome = outcome })
  end
end

-- What each thing that a run says is answered with; nil: nothing, since it was killed.
local reply = {}
M.reply = reply

function reply.call(run, said)
  local result = answers.answer(run.answers, said.name, call_of(run, said), run.missing)
  local failed = failure.of(result)
  local answer = failed and { error = failed, unknown = failed.unknown } or { result = result }
  note(run, said, result)
  run.answered[said.token], run.has_failed_call = answer, run.has_failed_call or failed ~= nil
  note_outcome(run, said, outcome_of(answer))
  return not dies(run, said) and answer or nil
end

-- Whether only a person knows what became of a call. A command leaves no trace.
local function is_for_person(said)
  return not said.is_probed or said.name:find '^process%.' or said.name == 'kubectl.exec'
    or said.name == 'hardhat.run' or said.name == 'hardhat.task'
end

-- A call was cut off: the truth, where its primitive would find it out.
function reply.settle(run, said)
  if is_for_person(said) and not may_ask.covers(run.may_ask, said.step) then
    return {}
  end
  return outcome_of(run.answered[said.token])
end

function reply.begins(run, said)
  note_outcome(run, said, nil)
  if not said.is_probe and not said.is_within then
    answers.prepare(run.answers, said.name, call_of(run, said))
    note(run, said, nil, true)
  end
  -- A command is over when it has ended; what else is real goes on beside the run, and takes its time.
  return { takes_time = not said.is_local and not said.is_body and not said.name:find '^process%.' }
end

-- A real call that claims to only read has changed a file, so it counts as a change and the run can be killed there.
local function note_changed_file(run, said)
  said.changes = true
  for index = #run.calls, 1, -1 do
    local call = run.calls[index]
    if call.name == said.name and call.step == said.step then
      call.changes, call.changed_file = true, said.changed_file
      return
    end
  end
end

function reply.ends(run, said)
  note_outcome(run, said, outcome_of(said))
  if said.changed_file then
    note_changed_file(run, said)
  end
  recording.keep(answers.stand_ins(run.answers), said, run)
  return not dies(run, said) and {} or nil
end

-- What the run is answered with. If the test's own answer fails, nobody is left to answer the run: it ends here.
local function answer_to(run, said)
  local is_answered, answer
  if run.plan_trial then
    is_answered, answer = pcall(run.plan_trial.answer, run.plan_trial, run, said, reply[said.kind])
  else
    is_answered, answer = pcall(reply[said.kind], run, said)
  end
  if is_answered then
    return answer
  end
  raw.kill { run = run.number }
  repeat
    local last = raw.next { run = run.number }
  until last.kind == 'died' or last.kind == 'ended'
  error(answer, 0)
end

-- Adds the conflicts that the run has warned about, and the one that its last session asked about.
local function note_conflicts(run)
  local function add(conflict, asked)
    local key = operator.key_of(conflict)
    if key and not run.has_conflict[key] then
      run.has_conflict[key], conflict.asked = true, asked
      run.conflicts[#run.conflicts + 1] = conflict
    end
  end
  for _, warning in ipairs(run.ended.warnings or {}) do
    if warning.call ~= '' then -- a module's own warning names no call
      add(warning, false)
    end
  end
  add(operator.conflict_in(run.ended.error), true)
end

-- One session, to its end. Returns false if it was killed on the way. `decisions`: reuse, repeat and mark.
local function drive(run, decisions)
  local options, project = run.options, run.project
  project.sessions, run.changes = project.sessions + 1, 0
  local cut = run.cut
  local told = {
    recipe = run.recipe, root = run.root, state = run.home .. '/state', files = run.folder, at = project.at,
    run = run.id, purpose = run.purpose, fresh = options.fresh, timeout = options.timeout or nil,
    once_for = options.scheduled_time and time.format(time.parse(options.scheduled_time)) or nil,
    params = texts(options.params),
    params_files = parameter_files(run),
    approve = data.array {}, deny = data.array {}, answer = data.array {}, answered = answers.answered(run.answers),
    real = answers.made_for_real(run.answers), watch_reads = run.trial ~= nil,
    cut = cut and cut.event and { point = cut.point, at = cut.event } or nil,
  }
  if run.purpose == 'run' then
    told.limit, told.retry_failed = options.limit or nil, run.retries_failed
  end
  for name, decision in pairs(decisions) do
    told[name] = decision
  end
  add_answers(told, options.answers)
  if run.plan_trial then
    run.plan_trial:begin_session(run, told)
  end
  local env = { HOME = run.folder }
  for name, value in pairs(env_of(run)) do
    env[name] = value
  end
  run.number = raw.start { told = told, env = env }
  while true do
    local said = raw.next { run = run.number }
    project.at = said.at or project.at
    if said.kind == 'begun' then
      run.id = said.run
    elseif said.kind == 'ended' then
      run.ended = said
      note_conflicts(run)
      return true
    elseif said.kind == 'died' then
      if not run.cut then
        error('the run under test exited unexpectedly: ' .. said.said, 0)
      end
      return false
    elseif said.kind == 'log' then
      run.log[#run.log + 1] = said.line
    else
      local answer = answer_to(run, said)
      if answer then
        raw.reply { run = run.number, answer = answer }
      end
    end
  end
end

local function tell(run)
  local ended = run.ended
  if not ended.steps then
    local problem = ended.error or {}
    error(('the run did not begin: %s%s'):format(problem.message, problem.code == 'RB0106'
      and '\n  call resume {} on the unfinished run to continue it, or pass fresh = true to start another run (like '
        .. '--fresh)' or ''), 0)
  end
  run.status, run.exit, run.error, run.outputs = ended.state, ended.exit, ended.error, ended.outputs or {}
  run.at, run.waits, run.open_requests = ended.at, ended.waits, ended.open_requests
  run.steps = {}
  for _, step in ipairs(ended.steps) do
    run.steps[step.path] = step
  end
end

local function answer_questions(run, cut)
  run.retries_failed = nil
  for _ = 1, MOST_ANSWERS do
    local answer = operator.answer(run, cut)
    if not answer then
      return
    end
    drive(run, answer)
  end
end

local function finish(run, decisions)
  run.missing = {}
  run.first_event = (run.ended and run.ended.events or 0) + 1
  run.cut = run.trial and run.trial:cut()
  local calls_before = #run.calls
  if not drive(run, decisions) then
    local cut = run.cut
    run.cut = nil
    -- The retries are recorded before the first call. Asking for them again would retry an item that failed twice.
    run.retries_failed = run.retries_failed and #run.calls == calls_before
    drive(run, decisions)
    answer_questions(run, cut)
  end
  if run.plan_trial then
    run.plan_trial:end_session(run)
  end
  tell(run)
  if #run.missing > 0 then
    error(answers.advice(run.missing), 0)
  end
  if run.trial then
    run.trial:look(run)
  end
  return run
end

--- What the run has done outside: what stand-ins hold, and what the test's own `state` says.
function Run.world(run)
  local world = {}
  for index, stand_in in ipairs(answers.stand_ins(run.answers)) do
    world[tostring(index)] = stand_in.state and stand_in.state()
  end
  world.state = run.options.state and run.options.state(run)
  return world
end

--- @param place table { recipe, root, base, home, at, trial, plan_trial }: absolute paths, the time in milliseconds,
--- and the crash test or plan test that the run is part of, if it is
--- @param options table test.Options
--- @return table test.Run, which start() begins
function M.new(place, options)
  local before = options.after
  local project = before and before.project or { home = place.home, at = place.at, sessions = 0, runs = 0 }
  if project.is_gone then
    error('the run in the `after` option no longer exists, because its test has ended', 0)
  end
  project.runs = project.runs + 1
  if before then
    before.has_next = true
  end
  return setmetatable({
    recipe = place.recipe, root = place.root, base = place.base, trial = place.trial, project = project,
    before = before, position = project.runs, home = project.home, folder = project.home .. '/files',
    options = options, purpose = 'run', calls = {}, log = {}, answered = {},
    answers = answers.of(options.calls or {}, before and before.answers), may_ask = options.may_ask,
    plan_trial = place.plan_trial, once_calls = {}, conflicts = {}, has_conflict = {},
  }, Run)
end

--- Whether it is what new() returns.
function M.is_run(value)
  return getmetatable(value) == Run
end

--- Runs it to its end.
function Run.start(run)
  fs.make_directory(run.folder .. '/.runbook') -- as every project has it
  fs.make_directory(run.home .. '/state')
  put_files(run, run.options.files)
  return finish(run, {})
end

local function go_on(run, purpose, options)
  for name, value in pairs(options or {}) do
    run.options[name] = value
  end
  run.retries_failed, run.options.retry_failed = run.options.retry_failed, nil -- it applies to one session
  run.purpose = purpose
  run.answers = answers.of(run.options.calls or {}, run.before and run.before.answers)
  put_files(run, (options or {}).files)
  local decisions = {}
  if run.options.later then -- with `at`, a session that is repeated after a crash does not add it twice
    decisions.at, decisions.later, run.options.later = run.project.at, tostring(run.options.later), nil
  end
  for _, name in ipairs { 'reuse', 'repeat' } do -- they apply to one session
    local steps = run.options[name]
    decisions[name], run.options[name] = steps and data.array(type(steps) == 'table' and steps or { steps }), nil
  end
  return finish(run, decisions)
end

--- Goes on with it, as runbook resume does.
--- @param options? table test.Options: what is another now
function Run.resume(run, options)
  return go_on(run, 'run', options)
end

--- Ends it for good, as runbook cancel does.
--- @param options? table as those of resume
function Run.cancel(run, options)
  return go_on(run, 'cancel', options)
end

--- Takes back what it did, as runbook undo does.
--- @param options? table as those of resume
function Run.undo(run, options)
  return go_on(run, 'undo', options)
end

--- Nothing of the run is left, nor of those in the same folder: no services and no files.
function M.clear(run)
  if not run.project.is_gone then
    run.project.is_gone = true
    raw.clear { folder = run.home }
  end
end

return M
