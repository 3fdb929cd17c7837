-- Units of systemd, here or on a host: shell scripts that both run alike.

--- Manages systemd units on the local machine or over SSH.
--- Program: systemctl --version (apt-get install systemd, or dnf install systemd)
--- Check manager: systemctl show --property=Version (boot this machine with systemd, or set the host option)
--- @class systemd
local M, handles = ...
M.probe = {}
M.preview = {}
local preview, process = require 'runbook.systemd.preview', require 'process'
local restart_identity, ssh = require 'runbook.systemd.restart_identity', require 'runbook.ssh'
local scripts = require 'runbook.systemd.scripts'

--- @class systemd.PlaceOptions
--- @field host? any a host name or an ssh.host handle; default: the local machine
--- @field sudo? boolean use passwordless sudo on the local machine; for a remote host, set sudo in ssh.host
--- @field user? boolean use the user's service manager, like systemctl --user

local TYPES = ' service socket device mount automount swap target path timer slice scope '

--- "web" means web.service, as for systemctl. Patterns and paths are no names: they would mean others, too.
local function full_name(name)
  if not name:find '^[%w:_.\\@-]+$' then
    handles.refuse('RB0306', ('"%s" is not a valid unit name'):format(name), 'systemctl list-unit-files')
  end
  return TYPES:find((' %s '):format(name:match '%.(%l+)$' or '?'), 1, true) and name or name .. '.service'
end

local READ_OUTPUT = 'check the last lines of output; then runbook resume'

-- As handles.meaning takes them: what helps. SUDO is how one says it there.
local HINTS = {
  { 'not been booted with systemd', 'systemd is not running on that machine; select another machine with the host '
    .. 'option' },
  { 'failed to connect to bus', "the user's systemd instance is not running; to enable it, run: loginctl "
    .. 'enable-linger' },
  { 'authentication required', 'SUDO' },
  { 'access denied', 'SUDO' },
  { 'permission denied', 'SUDO' },
  { 'insufficient permissions', 'SUDO' },
  { 'sudo: a password', 'sudo must not prompt for a password: set NOPASSWD in /etc/sudoers, or run the recipe as '
    .. 'root' },
  { 'is not executable', 'install the program first, or correct ExecStart; verify = false skips this check' },
  { 'unknown key', 'correct the line that the message names; verify = false skips this check' },
  { ' not found', 'list the units with systemctl list-unit-files, or create the unit with systemd.unit' },
  { ' is masked', 'unmask the unit with systemctl unmask' },
  { '', READ_OUTPUT },
}

local INVALID, NOT_RUNNING, UNKNOWN_START = 3, 4, 5 -- exit statuses of the scripts
local SAID = {
  [INVALID] = '%s is not valid%s',
  [NOT_RUNNING] = '%s is not running%s',
  [UNKNOWN_START] = 'cannot determine whether %s ran%s before the interruption',
}

--- Returns the hint for a failed script.
--- @param name string
--- @param detail { exit: integer, lines: string[]? }
--- @return string
local function hint_for(name, detail)
  if detail.exit == UNKNOWN_START then
    return 'check whether the unit ran, and start it with systemctl if it did not. Then remove the marker file that '
      .. 'the output names, and run: runbook resume'
  elseif detail.exit == NOT_RUNNING and name:find '%.socket$' then
    return 'a socket cannot start while its service is active. If so, stop that service; then runbook resume'
  elseif detail.exit == NOT_RUNNING then
    return READ_OUTPUT -- the output is the unit's own log, which must not be matched against HINTS
  end
  return handles.meaning(detail.lines or {}, HINTS)[2]
end

--- The error of a script, as one of its unit.
local function explained(problem, name, place)
  local detail = type(problem) == 'table' and problem.detail
  if not detail or not detail.exit or detail.unit then
    return problem
  end
  local where = place.host and ' on ' .. place.host.name or ''
  problem.message = (SAID[detail.exit] or 'systemd rejected the request for %s%s'):format(name, where)
  problem.hint = hint_for(name, detail):gsub('SUDO', function()
    return place.host and ("ssh.host { '%s', sudo = true }"):format(place.host.name) or 'sudo = true'
  end)
  problem.detail = { unit = name, exit = detail.exit, lines = detail.lines }
  return problem
end

--- Replaces the name of a host by its handle.
--- @param options systemd.PlaceOptions
local function resolve_host(options)
  if type(options.host) == 'string' then
    options.host = ssh.host(options.host)
  end
end

--- Runs a script for a unit.
--- @param options systemd.PlaceOptions
--- @param name string of the unit
--- @param script string
--- @param more table its other arguments, and options of process.run
local function run(options, name, script, more)
  resolve_host(options)
  local words = handles.joined(options.sudo and not options.host and { 'sudo', '-n', '--' } or {},
    { 'sh', '-c', script, 'systemd', name, options.user and '--user' or '--system' }, more)
  local call = handles.over(more, words)
  local is_done, result
  if options.host then
    is_done, result = pcall(ssh.run, handles.given(options.host.options, call))
  else
    is_done, result = pcall(process.run, call)
  end
  if not is_done then
    error(explained(result, name, options), 0)
  end
  return result
end

--- @class systemd.status.Result
--- @field name string
--- @field exists boolean
--- @field active boolean true if the unit is running, or is a timer or socket that is waiting
--- @field state string "active", "inactive", "failed", "activating" …
--- @field sub string the sub-state: "running", "exited", "auto-restart" …
--- @field enabled string the unit file state: "enabled", "disabled", "static" …
--- @field result string "success", or the cause of the failure: "exit-code", "oom-kill" …
--- @field exit integer the last exit status of the main process
--- @field restarts integer the number of automatic restarts
--- @field pid integer the id of the main process, or 0
--- @field since string when the unit became active, in systemd's time format
--- @field invocation string the invocation id, which changes on every start

local function read_status(name, out)
  local said = {}
  for key, value in out:gmatch '(%w+)=([^\n]*)' do
    said[key] = value
  end
  return {
    name = name,
    exists = said.LoadState ~= 'not-found',
    active = said.ActiveState == 'active',
    state = said.ActiveState,
    sub = said.SubState,
    enabled = said.UnitFileState or '',
    result = said.Result or 'success',
    exit = tonumber(said.ExecMainStatus) or 0,
    restarts = tonumber(said.NRestarts) or 0,
    pid = tonumber(said.MainPID) or 0,
    since = said.ActiveEnterTimestamp or '',
    invocation = said.InvocationID or '',
  },
    said
end

--- Logs the warnings of a script that has changed a unit, and returns the unit's status.
--- @param name string
--- @param output string
--- @return systemd.status.Result
local function read_change(name, output)
  for warning in output:gmatch 'Warning=([^\n]*)' do
    log('warning: ' .. warning)
  end
  return (read_status(name, output))
end

--- @class systemd.unit.Result: systemd.status.Result

--- @class systemd.restart.Result: systemd.status.Result

--- @class systemd.unit.Options: systemd.PlaceOptions
--- @field enable? boolean false: do not enable the unit; default: true
--- @field start? boolean false: do not start the unit; default: true, except for a service that a
---   timer starts, or a oneshot service without an [Install] section
--- @field verify? boolean false: skip the check with systemd-analyze; default: true

--- @param name string
--- @param text string
--- @param options systemd.unit.Options
local function reject_secrets(name, text, options)
  if text:find 'rbsecret%-%x' then
    handles.refuse('RB0306', ('%s contains a secret, but unit files are readable by all users'):format(name),
      (options.host and 'host:write' or 'fs.write')
        .. "('/etc/web.env', 'TOKEN=' .. json.encode(token), { mode = '0600' }), "
        .. 'and in the unit EnvironmentFile=/etc/web.env')
  end
end

--- Returns a line that describes a call in a dry run.
--- @param options systemd.PlaceOptions
--- @param action string
--- @return string
local function described(options, action)
  resolve_host(options)
  if options.host then
    return ('on %s: %s'):format(options.host.name, action)
  end
  return action
end

--- Returns the argument `start` of scripts.UNIT.
--- @param options systemd.unit.Options
--- @return string
local function start_rule(options)
  if options.start ~= nil then
    return options.start and 'yes' or 'no'
  end
  return 'skip_job'
end

--- Verifies, installs, enables and starts a unit, and restarts it if the unit file has changed. Does nothing if the
--- unit is up to date. The call fails if the service exits within a second.
--- Effect: idempotent
--- Errors: RB0612 the unit is invalid or not running · RB1404 the host cannot be reached
--- @param name string the unit name, such as "web.service" or "backup.timer"
--- @param text string the unit file; all users can read it, so it must not contain secrets
--- @param options? systemd.unit.Options
--- @return systemd.unit.Result
function M.unit(name, text, options)
  name = full_name(name)
  reject_secrets(name, text, options)
  local enable, start = options.enable == false and 'no' or 'yes', start_rule(options)
  local verify = options.verify == false and 'no' or 'yes'
  local result = run(options, name, scripts.UNIT, { enable, start, verify, stdin = text, idempotent = true })
  if result.stdout:find 'IsJob=yes' then
    log(name .. ' is a job, so it was not started. To run it now, set start = true')
  end
  return read_change(name, result.stdout)
end

function M.preview.unit(name, text, options)
  name = full_name(name)
  reject_secrets(name, text, options)
  local output = run(options, name, scripts.PREVIEW, { stdin = text, reads = true }).stdout
  local head, installed = output:match '^(.-\n)\n(.*)$'
  local status, properties = read_status(name, head)
  return handles.over(preview.unit(text, installed, status, properties, options),
    { text = described(options, 'install the systemd unit ' .. name) })
end

--- Restarts a unit, or starts it if it is stopped. The restart happens at most once. The call fails
--- if the service exits within a second.
--- Effect: once
--- Errors: RB0612 the unit is not running · RB1404 the host cannot be reached
--- @param name string the unit name, such as "web"
--- @param options? systemd.PlaceOptions
--- @return systemd.restart.Result
function M.restart(name, options)
  name = full_name(name)
  resolve_host(options)
  local call = { intent = { identity = restart_identity.of(name, options), built_in = true } }
  if options.host then
    call.as, call.intent.text = 'ssh.run', ('on %s: restart %s'):format(options.host.name, name)
  else
    local before, said = read_status(name, run(options, name, scripts.STATUS_AND_TIME, { reads = true }).stdout)
    call.as, call.intent = 'systemd.restart', handles.over(call.intent, {
      text = 'restart ' .. name, unit = name, user = options.user, sudo = options.sudo, invocation = before.invocation,
      time = (said.Time or ''):match '^%d+%.%d+$',
    })
  end
  local result = run(options, name, scripts.RESTART, call)
  if type(result) ~= 'table' or type(result.stdout) ~= 'string' then -- an operator has marked the call as done
    result = run(options, name, scripts.STATUS, { reads = true })
  end
  return read_change(name, result.stdout)
end

function M.preview.restart(name, options)
  name = full_name(name)
  return { changes = true, text = described(options, 'restart the systemd unit ' .. name), fields = { name = name } }
end

--- Returns the outcome of a restart that is known to have started the unit.
--- @param call table as the probe gets it
--- @return table
local function outcome_of_start(call)
  local failure = call.failure
  local has_failed = failure and failure.code == 'RB0612' and failure.detail.exit == NOT_RUNNING
  local is_running, result = pcall(run, call.intent, call.intent.unit, scripts.CHECK, {
    has_failed and 'now' or 'late', reads = true,
  })
  if is_running then
    return outcome.done { code = 0, stdout = result.stdout, stderr = '', ms = 0 }
  elseif result.detail and result.detail.exit == NOT_RUNNING then
    return outcome.failed(result)
  end
  error(result, 0)
end

--- Settles a restart of a unit that has no invocation id. systemd unloads a unit that has ended, id and all, so only
--- the journal can tell whether it ran.
--- @param call table as the probe gets it
--- @return table
local function outcome_from_journal(call)
  local intent, failure = call.intent, call.failure
  local exit = failure and failure.code == 'RB0612' and failure.detail.exit
  local since = intent.time or tostring(call.begun + 1) -- `begun` is rounded down
  local starts = run(intent, intent.unit, scripts.STARTS_SINCE, { since, reads = true, check = false })
  if starts.code == 0 and starts.text ~= '' then
    return outcome_of_start(call)
  elseif exit and not handles.interrupting_signal(exit) then
    return outcome.failed(failure)
  end
  return outcome.cannot_tell(('%s is not running, and the journal shows no start since the call began; check with: '
    .. 'journalctl%s --unit=%s --since=@%s'):format(intent.unit, intent.user and ' --user' or '', intent.unit, since))
end

-- Each start has its own invocation id, so a new one shows that the unit was restarted.
function M.probe.restart(call)
  if call.elsewhere then -- on another machine the id always differs
    return outcome.cannot_tell(('the restart began in another working directory (%s); check on that host with: '
      .. 'systemctl%s status %s'):format(call.elsewhere, call.intent.user and ' --user' or '', call.intent.unit))
  end
  local intent = call.intent
  local looked = run(intent, intent.unit, scripts.STATUS, { reads = true })
  local status, said = read_status(intent.unit, looked.stdout)
  local is_moving = status.state:find 'ating$' and status.sub ~= 'auto-restart'
  if is_moving or (said.Job or '0') ~= '0' and said.Job ~= '' then
    return outcome.in_progress(('%s is %s'):format(intent.unit, status.state))
  elseif status.invocation == '' then
    return outcome_from_journal(call)
  elseif status.invocation == intent.invocation then
    return outcome.not_done()
  end
  return outcome_of_start(call)
end

--- Returns the status of a unit. For a unit that does not exist, `exists` is false.
--- Effect: read
--- Errors: RB0612 systemd is not running · RB1404 the host cannot be reached
--- @param name string the unit name, such as "web"
--- @param options? systemd.PlaceOptions
--- @return systemd.status.Result
function M.status(name, options)
  name = full_name(name)
  return (read_status(name, run(options, name, scripts.STATUS, { reads = true }).stdout))
end

--- @class systemd.logs.Options: systemd.PlaceOptions
--- @field lines? integer the number of lines; default: 100

--- Returns a unit's last lines from the systemd journal.
--- Effect: read
--- Errors: RB0612 the journal cannot be read · RB1404 the host cannot be reached
--- @param name string the unit name, such as "web"
--- @param options? systemd.logs.Options
--- @return string[] lines with timestamps
function M.logs(name, options)
  name = full_name(name)
  return run(options, name, scripts.LOGS, { tostring(options.lines or 100), reads = true, decode = 'lines' }).value
end

return M
