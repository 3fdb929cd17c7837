-- Determines the outcome of a once command whose ssh client failed or was interrupted.
local recovery, handles = ...
local process = require 'process'
local connection, pool = require 'runbook.ssh.connection', require 'runbook.ssh.pool'
local QUIET, MARKER = connection.QUIET, connection.START_MARKER

--- Calls the host script with a request that changes nothing.
--- @param intent table
--- @param arguments string[]
--- @param stdout_file? string
--- @return table result of process.run
local function query(intent, arguments, stdout_file)
  local link = pool.acquire(intent.host)
  local call = handles.over(pool.script_words(link, handles.shell_line(arguments)),
    { env = QUIET, start_marker = MARKER, reads = true, stdout_file = stdout_file, quiet = intent.quiet })
  local is_done, result = pcall(process.run, call)
  pool.release(link)
  if not is_done then
    pool.invalidate(link)
    error(connection.translated(result, intent.host, 'the check of ' .. intent.shown), 0)
  end
  return result
end

--- Asks the host for a record. A command that has not begun never will.
--- @param intent table
--- @param record string
--- @return string report
--- @return table result whose streams are those of the command
local function ask(intent, record)
  local result = query(intent, { 'ask', record, intent.stdout_file and 'streamed' })
  local report, stderr = result.stderr:match '^runbook: ([^\n]*)\n(.*)$'
  result.stderr = stderr
  return report or 'the host did not report its status', result
end

--- @param intent table
--- @param reason string
--- @return table
local function unknown(intent, reason)
  return outcome.cannot_tell(('%s: %s, so it may have taken effect (to decide such cases automatically, set the step '
    .. 'option on_unknown)')
    :format(intent.text, reason))
end

--- Returns the outcome of a command that did not succeed. One that was interrupted may have done any part of its work.
--- @param intent table
--- @param lines string[] its last lines
--- @param report string of the host script
--- @return table
local function outcome_of_failure(intent, lines, report)
  local status = connection.status_in(report)
  local signal = handles.interrupting_signal(status)
  if status == 124 and intent.host.timeout then
    return unknown(intent, 'it did not finish within ' .. intent.host.timeout)
  elseif signal then
    return unknown(intent, ('it was interrupted by %s (exit status %d)'):format(signal, status))
  end
  return outcome.failed(connection.explained(intent.host, intent.shown, lines, report))
end

--- Finds out what became of a once command: from the host's report in ssh's output, else from the host's record.
--- @param call table as a probe gets it
--- @return table of outcome
function recovery.outcome_of(call)
  local intent = call.intent
  if intent.command then -- as = 'ssh.run', with a text and an identity of the caller's
    intent = handles.over(intent.command, { text = intent.text })
  end
  local ended = call.failure and call.failure.detail or {}
  local lines = ended.lines or {}
  local report = connection.take_report(lines, ended.exit)
  if report and (intent.check ~= false or not connection.status_in(report)) then
    return outcome_of_failure(intent, lines, report)
  end
  local record = intent.record or intent.id .. '/' -- the layout of earlier versions
  local asked
  report, asked = ask(intent, record)
  local status = connection.status_in(report)
  local is_success = connection.is_expected(intent, status)
  if report == 'not begun' and ended.exit == 255 then
    -- After not_done, a step would retry this very call, whose record is void now.
    return outcome.failed(connection.explained(intent.host, intent.shown, lines))
  elseif report == 'not begun' then
    return outcome.not_done()
  elseif report:find '^runs' then
    return outcome.in_progress(('%s; on %s it %s'):format(intent.shown, intent.host.host, report))
  elseif not status then
    return unknown(intent, report)
  elseif not is_success and intent.check then
    lines = connection.lines_of(asked.stdout .. asked.stderr)
    return outcome_of_failure(intent, { unpack(lines, math.max(1, #lines - 19)) }, report)
  end
  if is_success and intent.stdout_file then
    local path = (call.arguments or {}).stdout_file or intent.stdout_file -- the former follows a moved project
    local is_saved, problem = pcall(query, intent, { 'fetch', record }, path)
    if not is_saved and problem.transient then
      error(problem, 0)
    elseif not is_saved then
      return outcome.cannot_tell(('%s succeeded, but its output is still on the host (%s). Fix that, then runbook '
        .. 'resume fetches it'):format(intent.text, problem.message))
    end
  end
  if is_success and status ~= 0 then -- as the host script reports it
    status, asked.stderr = 0, ('%srunbook: exit status %d\n'):format(asked.stderr, status)
  end
  return outcome.done {
    code = status, stdout = asked.stdout, stderr = asked.stderr, ms = asked.ms, truncated = asked.truncated,
    replaced = asked.replaced, stdout_state = asked.stdout_state, record = record,
  }
end

return recovery
