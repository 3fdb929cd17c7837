-- Determines the outcome of a docker.run whose client failed or was interrupted. The container outlives its client, and
-- is removed only after its result is recorded.
local recovery, handles = ...
local fs, process = require 'fs', require 'process'
local client, containers = require 'runbook.docker.client', require 'runbook.docker.containers'

--- @class docker.RunIntent: docker.Options
--- @field id string the value of the container's label runbook.call
--- @field image string
--- @field daemon string
--- @field check? boolean
--- @field cidfile? string where docker writes the container's id before it starts the container
--- @field outlives_client? boolean absent in runs of earlier versions, whose client forwarded signals to the container

--- @class docker.RunCall
--- @field intent docker.RunIntent
--- @field arguments table
--- @field failure? table the client's error, if it failed in this session

-- A container is renamed before it is stopped for a timeout: it may then exit with any status, and a later session must
-- not take that for the command's own.
local TIMED_OUT = 'runbook-timed-out-'

-- The status that a restarted daemon gives to containers that died with it.
local LOST_WITH_DAEMON = 255

--- @param seen string
--- @return table outcome
local function unknown(seen)
  return outcome.cannot_tell(seen .. '; to decide this automatically, set on_unknown = "rerun" or "fail" on the step')
end

--- A step may retry the call with the same arguments, and docker rejects an id file that exists.
--- @param call docker.RunCall
local function remove_cidfile(call)
  if call.failure and call.intent.cidfile then
    process.run { 'rm', '-f', '--', call.intent.cidfile, reads = true, quiet = true }
  end
end

--- @param call docker.RunCall
--- @return table outcome
local function without_container(call)
  local cidfile = call.intent.cidfile
  if cidfile and fs.exists(cidfile:match '^(.*)/') then
    local id = fs.exists(cidfile) and fs.read(cidfile) or ''
    if id == '' then
      return outcome.not_done { evidence = 'local' }
    end
    return unknown(('its container %s was removed before the result was recorded'):format(id:sub(1, 12)))
  elseif call.failure and call.failure.code == 'RB0612' and call.failure.detail.exit == 125 then
    return outcome.not_done() -- docker has just failed to create it
  end
  return unknown 'there is no container: either it was never created, or it was removed afterwards'
end

--- Enforces the call's timeout, which has so far ended only the client. The container stays as evidence.
--- @param call docker.RunCall
--- @param container table
--- @return table outcome
local function stop_timed_out(call, container)
  local intent, name = call.intent, TIMED_OUT .. container.id:sub(1, 12)
  if container.name ~= name then
    client.run(intent, { 'rename', container.id, name, reads = true, quiet = true })
  end
  if container.state.Status ~= 'exited' then
    client.run(intent, { 'stop', container.id, reads = true, quiet = true })
  end
  return unknown(('the command in %s did not finish within %s and was stopped (docker logs %s)'):format(
    intent.image, call.arguments.timeout, name))
end

--- Returns why the status of an exited container may not be the command's own; nil if it is.
--- @param call docker.RunCall
--- @param state table
--- @return string?
local function interruption(call, state)
  local code, client_status = state.ExitCode, call.failure and (call.failure.detail or {}).exit
  if code ~= 0 and not call.intent.outlives_client then
    return 'the signal that stopped the run was also sent to the container'
  elseif call.arguments.stdin_file and client_status ~= code then
    return 'the docker client was interrupted, so the command may have received only a part of stdin_file'
  elseif call.arguments.stdout_file and code == 0 then -- a log may be rotated, and does not preserve binary data
    return 'its output did not reach stdout_file, and cannot be recovered'
  elseif call.intent.check == false then
    return nil
  elseif handles.interrupting_signal(code) then
    return state.OOMKilled and 'it ran out of memory' or 'it was interrupted by ' .. handles.interrupting_signal(code)
  elseif code == LOST_WITH_DAEMON and client_status ~= code then
    return 'docker also reports this status if the daemon stopped while the container was running'
  end
end

--- Returns what the container printed, as a result of process.run.
--- @param call docker.RunCall
--- @param container table
--- @return table
local function output_of(call, container)
  if call.arguments.stdout_file then -- there is no log, but the client's error has the end of stderr
    local lines = call.failure and (call.failure.detail or {}).lines or {}
    return { code = 0, stdout = '', stderr = table.concat(lines, '\n'), truncated = true, stdout_state = 'complete' }
  end
  local logs = client.run(call.intent, { 'logs', container.id, reads = true, quiet = true, check = false })
  if logs.stdout_state ~= 'truncated' and logs.stdout:find('\239\191\189', 1, true) then
    logs.replaced, logs.stdout_state = true, 'replaced' -- the json-file driver stores U+FFFD for invalid bytes
  end
  return logs
end

--- @param call docker.RunCall
--- @param container table
--- @return table outcome
local function of_exited(call, container)
  local intent, code = call.intent, container.state.ExitCode
  local exited = ('the command in %s exited with status %d'):format(intent.image, code)
  local why = interruption(call, container.state)
  if why then
    return unknown(('%s: %s (docker logs %s)'):format(exited, why, container.name))
  end
  local logs = output_of(call, container)
  if code == 0 or intent.check == false then
    if logs.code ~= 0 then
      return outcome.cannot_tell(('%s, but its output cannot be read: %s'):format(exited, logs.stderr:match '[^\n]*'))
    end
    return outcome.done {
      code = code, stdout = logs.stdout, stderr = logs.stderr, truncated = logs.truncated, replaced = logs.replaced,
      stdout_state = logs.stdout_state,
    }
  end
  local lines = call.failure and (call.failure.detail or {}).lines -- with some log drivers only the client saw them
  if logs.code == 0 then
    lines = containers.last_lines(logs)
  end
  remove_cidfile(call)
  return outcome.failed {
    code = 'RB0612', message = ('the command in %s %s'):format(intent.image, containers.ailment(container)),
    hint = lines and 'see the last lines of the output' or "to see the command's output before the interruption, run: "
      .. 'runbook logs',
    detail = { exit = code, lines = lines },
  }
end

--- The probe of docker.run.
--- @param call docker.RunCall
--- @return table outcome
function recovery.probe(call)
  local intent = call.intent
  if containers.daemon(intent) ~= intent.daemon then
    return outcome.cannot_tell 'the container was started on a different Docker daemon than the current one'
  end
  local container = containers.inspect(intent, containers.find(intent, 'label=runbook.call=' .. intent.id))[1]
  if not container then
    return without_container(call)
  end
  local status = container.state.Status
  local has_timed_out = call.failure and call.failure.code == 'RB0613'
  if status == 'created' then
    remove_cidfile(call)
    return outcome.not_done()
  elseif container.name:find(TIMED_OUT, 1, true) == 1 or has_timed_out and status ~= 'exited' then
    return stop_timed_out(call, container)
  elseif status ~= 'exited' then
    return outcome.in_progress(('the container %s is %s'):format(container.name, status))
  end
  return of_exited(call, container)
end

return recovery
