-- The connection to a host: ssh and its arguments, and in our words why a call has failed.
local connection, handles = ...
local data, process = require 'data', require 'process'
local progress = require 'runbook.ssh.script_progress'
local joined, refuse = handles.joined, handles.refuse

-- ssh on the way to a jump host knows no BatchMode: without a terminal to ask on it fails instead of waiting.
connection.QUIET = { SSH_ASKPASS = '/bin/false', SSH_ASKPASS_REQUIRE = 'force' }

-- The host script prints this line on both streams before the command's output.
connection.START_MARKER = 'runbook-output'

--- Returns ssh and who logs in where, as people type it too.
local function login_words(options)
  if not options.host then
    refuse('RB0308', 'no host was specified', "local web = ssh.host { 'web1' }")
  end
  local words = { 'ssh' }
  for _, pair in ipairs {
    { '-F', options.config }, { '-l', options.user }, { '-p', options.port }, { '-J', options.jump },
    { '-i', options.key },
  } do
    joined(words, pair[2] and { pair[1], tostring(pair[2]) })
  end
  return words
end

--- Returns ssh and the arguments that identify the host and the user. They are part of the identity of the call that
--- ssh.forward records, so a change here breaks unfinished runs.
--- @param options ssh.HostOptions
--- @return string[]
function connection.base_words(options)
  local words = joined(login_words(options), options.key and { '-o', 'IdentitiesOnly=yes' },
    { '-o', 'BatchMode=yes', '-o', 'StrictHostKeyChecking=yes', '-o', 'ServerAliveInterval=15' })
  if options.host_key then
    if not options.host_key:find '^SHA256:[%w+/]+=*$' then
      refuse('RB0306', ('"%s" is not a host key fingerprint'):format(options.host_key), 'host_key = "SHA256:…"')
    end
    joined(words, {
      '-o', 'UserKnownHostsFile=/dev/null', '-o', 'GlobalKnownHostsFile=/dev/null',
      '-o', ('KnownHostsCommand=/bin/sh -c "test %%f != %s || echo %%H %%t %%K"'):format(options.host_key),
    })
  end
  return words
end

--- Returns ssh and its arguments for a command. A terminal or a command in the user's configuration is overridden.
--- @param options ssh.HostOptions
--- @param more string[] other arguments of ssh
--- @param line? string for the host's login shell
--- @return string[]
function connection.words(options, more, line)
  return joined(connection.base_words(options), { '-T', '-o', 'RemoteCommand=none' }, more,
    { '--', options.host, line })
end

--- Returns the fingerprint that a host shows.
local function shown_key(options)
  local ask = handles.shell_line(connection.words(options, { '-v', '-o', 'ControlPath=none' }, 'true'))
  local find = "2>&1 </dev/null | sed -n 's/^debug1: Server host key: //p' | tail -n 1"
  return process.sh({ ('set +o pipefail; %s %s'):format(ask, find), reads = true, env = connection.QUIET }).text
end

-- Why ssh did not get through: its words, what they mean, what helps, detail.reason, and whether the host may be back
-- in a moment. HOST is its name, SSH what logs in there by hand, FORGET what removes a key that is known.
local WAYS = {
  { 'identification has changed',
    'the host key of HOST has changed: the host was reinstalled, or the connection is being intercepted',
    'if the host was reinstalled, remove its old key: FORGET; then accept the new key by running SSH manually, then '
      .. 'runbook resume', 'host key' },
  { 'host key verification failed', 'HOST presents the host key KEY, which WHY',
    'check the fingerprint by running this on HOST: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub; if it matches, '
      .. 'ACCEPT host_key = "PRINT"',
    'host key' },
  { 'unprotected private key', 'ssh ignores the private key because other users can read it', 'chmod 600 FILE',
    'login' },
  { 'not accessible: no such file', 'the private key for HOST does not exist', 'correct the key option', 'login' },
  { 'permission denied (', 'HOST rejected the login',
    'to see which keys are tried, run: SSH -v; if the key has a passphrase, load it with ssh-add; then runbook '
      .. 'resume', 'login' },
  { 'could not resolve', 'cannot resolve the host name '
    .. 'HOST', 'correct the name in the recipe or in ~/.ssh/config', 'unreachable' },
  { 'connection refused', 'HOST refused the connection',
    'check that the port option is correct and that sshd is running on the host (systemctl status ssh); then runbook '
      .. 'resume', 'unreachable', true },
  { 'timed out', 'the connection to HOST timed '
    .. 'out', 'check that the host is up and reachable (it may need a VPN or the jump option); then runbook resume',
    'unreachable', true },
  { 'no route to host', 'HOST cannot be reached', 'check the route to the host (it may need a VPN or the jump option); '
    .. 'then runbook resume',
    'unreachable', true },
  { 'configuration option', 'ssh is too old', 'install OpenSSH 8.4 or later (8.5 for the host_key option)' },
  { '', 'the connection to HOST was lost', 'check the last lines of output; then runbook resume', 'unreachable', true },
}

--- Puts into an error why ssh did not get through.
local function explain_way(problem, options, said)
  local _, why, hint, reason, may_pass = unpack(handles.meaning(said, WAYS), 1, 5)
  local names = {
    HOST = options.host, SSH = handles.shell_line(joined(login_words(options), { options.host })),
    FORGET = said:match 'ssh%-keygen %-f [^\n]+' or 'ssh-keygen -R ' .. options.host,
    FILE = said:match "Permissions %d+ for '([^\n]+)' are too open" or 'the key file',
  }
  if options.host_key then -- known_hosts is then ignored
    names.WHY, names.ACCEPT = 'does not match the host_key option', 'set'
  else
    names.WHY = 'is not in known_hosts'
    names.ACCEPT = ('accept the key by running %s manually, or set'):format(names.SSH)
  end
  if why:find 'KEY' then
    names.KEY = shown_key(options)
    names.PRINT = names.KEY:match 'SHA256:%S+' or 'SHA256:…'
  end
  problem.code, problem.transient, problem.detail.reason = 'RB1404', may_pass, reason
  problem.message, problem.hint = why:gsub('%f[%w]%u%u%u+', names), hint:gsub('%f[%w]%u%u%u+', names)
end

-- Hints for the reasons that the host script gives when it does not start a command; true if a retry may help.
local REJECTIONS = {
  { 'cannot enter', 'create it, or correct the cwd option, which is relative to the home directory; then runbook '
    .. 'resume' },
  { 'sudo refuses', 'pass the correct password, as a secret, in the sudo option; the password was tried only once' },
  { 'no sudo', 'install sudo on the host, or log in as root' },
  { 'still runs', 'wait for that process to end, or kill it on the host; then runbook resume' },
  { 'home directory', 'give the user a writable home directory (mkhomedir_helper USER); then runbook resume' },
  { 'cannot write', 'check the free space and the permissions of that directory on the host; then runbook resume' },
  { 'login shell', 'the user needs a login shell that runs commands: chsh -s /bin/sh USER; then runbook resume' },
  { 'another user', 'remove that directory on this machine; then runbook resume' },
  { '', 'runbook resume', true },
}

-- Hints for the last lines of a command that failed.
local HINTS = {
  { 'sudo: a password', 'sudo = secret("SUDO_PASSWORD", { env = "SUDO_PASSWORD" })' },
  { ': not found', 'check that the program is installed on the host; a non-interactive login may have a different '
    .. 'PATH, so use an absolute path. run takes each argument as a separate string; for a command line, use sh' },
  { '', 'see the last lines of its output; for the full output: runbook logs' },
}

--- Removes the host script's final report from the lines and returns it: "exit status 3" or "did not begin: …". Returns
--- nil unless ssh's exit status confirms the report, because the command itself may print such a line.
--- @param lines string[]
--- @param exit? integer status of ssh
--- @return string?
function connection.take_report(lines, exit)
  for index = #lines, 1, -1 do
    local before, report = lines[index]:match '^(.*)runbook: (.*)$'
    local is_status = report == ('exit status %s'):format(exit) and exit ~= 255
      or report == 'exit status 255' and exit == 254
    local is_rejection = report and report:find '^did not begin: ' and (exit == 1 or exit == 127)
    if is_status or is_rejection then
      lines[index] = before -- the command's last line, if it had no newline
      if before == '' then
        table.remove(lines, index)
      end
      return report
    end
  end
end

--- Returns the exit status in a report of the host script; nil for any other report.
--- @param report string
--- @return number?
function connection.status_in(report)
  return tonumber(report:match '^exit status (%d+)$')
end

--- Returns whether an exit status counts as success.
--- @param options { expect: integer[]? }
--- @param status? number
--- @return boolean
function connection.is_expected(options, status)
  for _, expected in ipairs(options.expect or { 0 }) do
    if expected == status then
      return true
    end
  end
  return false
end

--- Returns the error of a call that has printed these lines last.
--- @param options ssh.CommandOptions|ssh.HostOptions
--- @param shown string the command, for people
--- @param lines string[]
--- @param report? string of the host script; nil if the connection failed
--- @return table
function connection.explained(options, shown, lines, report)
  local finished = progress.take_finished(lines)
  finished = finished and data.array(finished)
  local problem = { code = 'RB0612', detail = { host = options.host, lines = data.array(lines), finished = finished } }
  local said = table.concat(lines, '\n')
  if not report then
    explain_way(problem, options, said)
    return problem
  end
  local status = connection.status_in(report)
  if not status then
    local _, hint, is_transient = unpack(handles.meaning(report, REJECTIONS), 1, 3)
    problem.message = ('on %s, %s %s'):format(options.host, shown, report)
    problem.hint, problem.transient = hint, is_transient
    return problem
  end
  local how = 'exited with status ' .. status
  if status == 124 and options.timeout then
    problem.code, how = 'RB0613', 'did not finish within ' .. options.timeout
  end
  problem.message = ('on %s, %s %s'):format(options.host, shown, how)
  problem.hint = handles.meaning(said, HINTS)[2]
  problem.detail.exit = status
  return problem
end

--- Returns the error of process.run or process.sh as an error of the command on the host.
--- @param problem any
--- @param options ssh.HostOptions
--- @param shown string the command, for people
--- @return any
function connection.translated(problem, options, shown)
  local detail = type(problem) == 'table' and problem.code == 'RB0612' and problem.detail
  if not detail or detail.host or not detail.exit then
    return problem -- ssh is not installed, a secret in an argument; or the probe has explained it
  end
  local lines = detail.lines or {} -- none of a call that keeps a secret
  local report = connection.take_report(lines, detail.exit)
  if not report and detail.exit ~= 255 then
    report = 'exit status ' .. detail.exit
  end
  local explained = connection.explained(options, shown, lines, report)
  explained.detail.file, explained.detail.line = detail.file, detail.line
  return explained
end

--- Splits text into lines, without their newlines.
--- @param text string
--- @return string[]
function connection.lines_of(text)
  local lines = {}
  for line in text:gmatch '([^\n]*)\n?' do
    lines[#lines + 1] = line
  end
  lines[#lines] = nil -- the empty match at the end
  return lines
end

return connection
