--- Runs commands and copies files on remote hosts over SSH.
--- Program: ssh -V (apt-get install openssh-client, or dnf install openssh-clients)
--- Check login: ssh -T -o BatchMode=yes -o RemoteCommand=none -- {host} uname -n (ssh -v {host})
--- @class ssh
local M, handles = ...
M.probe = {}
M.preview, M.describe = {}, {}
local fs, service = require 'fs', require 'service'
local command, connection = require 'runbook.ssh.remote_command', require 'runbook.ssh.connection'
local files, pool = require 'runbook.ssh.file_scripts', require 'runbook.ssh.pool'
local preview, recovery = require 'runbook.ssh.preview', require 'runbook.ssh.recovery'
local QUIET, refuse, remote_path = connection.QUIET, handles.refuse, command.remote_path

local LOGIN_TESTS = {
  [':'] = true, date = true, echo = true, exit = true, hostname = true, id = true, pwd = true, ['true'] = true,
  uptime = true, whoami = true,
}

--- @class ssh.HostOptions
--- @field host? string a host alias from ~/.ssh/config, a host name or an address
--- @field user? string the login name; default: from the ssh configuration
--- @field port? integer default: from the ssh configuration
--- @field jump? string jump hosts, as for ssh -J: "ops@bastion"
--- @field key? path the private key file; no other keys are tried, not even those of ssh-agent
--- @field host_key? string the expected host key fingerprint ("SHA256:…"); default: check known_hosts
--- @field config? path a configuration file to use instead of ~/.ssh/config
--- @field sudo? any run commands as root: true for passwordless sudo, or the sudo password as a secret

--- A remote host. Every function of the module is also a method: `web:run { 'uptime', reads = true }`.
--- @class ssh.Host
--- @field name string
local Host = handles.class(M, 'host')

--- Returns a handle for a host. It does not connect until a method is called.
--- ```lua
--- local ssh = require 'ssh'
--- local web = ssh.host { 'web1', user = 'deploy', sudo = true }
--- step('restart', function() return web:run { 'systemctl', 'restart', 'web' } end)
--- ```
--- @param options string|ssh.HostOptions the host name, or a table of options with the host name first
--- @return ssh.Host
function M.host(options)
  local known = type(options) == 'table' and handles.over(options) or { options }
  known.host, known[1] = known.host or known[1], nil
  if type(known.host) ~= 'string' then
    refuse('RB0308', 'ssh.host: the host name is missing', "ssh.host { 'web1', user = 'deploy' }")
  end
  return setmetatable({ name = known.host, options = known }, Host)
end

--- @class ssh.run.Result
--- @field code integer the exit status
--- @field stdout string standard output, up to 1 MiB (64 MiB with reads)
--- @field stderr string standard error, with the same limit
--- @field text string stdout without the trailing newline
--- @field value any stdout, parsed as the decode option specifies
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"
--- @field ms integer the duration in milliseconds

--- @class ssh.CommandOptions: ssh.HostOptions, command.Options
--- @field cwd? string the working directory on the host; default: the home directory
--- @field env? table environment variables; may contain secrets (they are sent through stdin); false unsets one
--- @field timeout? duration kill the command after this time; a non-idempotent command then has an unknown outcome
--- @field keep? any store stdout as a secret with this name; requires reads = true or idempotent = true
--- @field as? string a custom probe to run after an interruption; as = "MODULE.NAME" calls MODULE.probe.NAME
--- @field intent? table data for the `as` probe. To get the result, the probe can pass intent.command to ssh.probe.run

--- Returns a line that describes a call in a dry run.
--- @param options ssh.HostOptions|ssh.CommandOptions
--- @param action string
--- @return string
local function described(options, action)
  local place = options.host
  if options.cwd then
    place = ('%s, in %s'):format(place, options.cwd)
  end
  if options.sudo then
    return ('on %s, as root: %s'):format(place, action)
  end
  return ('on %s: %s'):format(place, action)
end

--- Returns whether the purpose of a command line is to find out if the login works.
--- @param line string
--- @return boolean
local function tests_login(line)
  local program = line:gsub('^%s*sudo %-n ', ''):gsub('^%s*sudo ', ''):match '^%s*(%S+)[^\n;&|<>`(]*%s*$'
  return LOGIN_TESTS[program and program:match '[^/]*$'] ~= nil
end

--- @class ssh.run.Options: ssh.CommandOptions
--- @field [integer] string the program and its arguments, without a shell

--- Runs a command on a host and waits for it. If the connection is lost, the command keeps
--- running and its result is recovered.
--- Effect: once
--- Role: command
--- Errors: RB0612 the command failed · RB0613 · RB0616 · RB0618 · RB1404 the host cannot be reached
--- @param options ssh.run.Options
--- @return ssh.run.Result
function M.run(options)
  local words = { unpack(options) }
  if #words == 0 then
    refuse('RB0308', 'ssh.run: the command is missing', "web:run { 'uptime', reads = true }")
  end
  local line = handles.shell_line(words)
  if tests_login(line) then
    pool.require_new_login(options)
  end
  return command.run(options, words, line)
end

--- @param options ssh.CommandOptions
--- @return table
local function preview_command(options)
  if options.idempotent then
    return { unknown = 'will run; it may or may not change anything', will_run = true }
  end
  return { changes = true }
end

M.preview.run = preview_command

function M.describe.run(options)
  return described(options, handles.shell_line { unpack(options) })
end

--- Evidence: remote
function M.probe.run(call)
  return recovery.outcome_of(call)
end

-- Reads a script up to the line $0, and runs it with the rest of the input.
local READ_SCRIPT = [[script=; while IFS= read -r line && [ "$line" != "$0" ]; do script+=$line$'\n'; done; ]]
  .. [[exec bash -euo pipefail /dev/fd/3 3< <(printf %s "$script")]]

--- @class ssh.sh.Result: ssh.run.Result

--- Runs a bash script on a host. The script stops at the first failed command, and may contain secrets.
--- Effect: once
--- Role: command
--- Errors: RB0612 the script failed · RB0613 · RB0618 · RB1404 the host cannot be reached
--- @param script string the text of the script
--- @param options? ssh.CommandOptions
--- @return ssh.sh.Result
function M.sh(script, options)
  if tests_login(script) then
    pool.require_new_login(options)
  end
  local first, more = script:match('^%s*(' .. ('[^\n]*%s*'):rep(5) .. ')(.*)$') -- one line is often just a `cd`
  first = first:gsub('%s+$', ''):gsub('%s*\n%s*', '; ')
  -- bash reads it as descriptor 3, so that no command in it reads the rest of it.
  local input = 'exec 3<&-; ' .. script .. '\n'
  local words = { 'bash', '-c', 'exec 3<&0 </dev/null; exec bash -euo pipefail /dev/fd/3' }
  if (options.stdin or '') ~= '' or options.stdin_file then
    local delimiter = 'stdin-' .. uuid 'ssh.sh'
    words, input = { 'bash', '-c', READ_SCRIPT, delimiter }, input .. delimiter .. '\n' .. (options.stdin or '')
  end
  options.stdin = input
  return command.run(options, words, ('sh [[%s%s]]'):format(first, more:find '%S' and ' …' or ''), 'ssh.sh')
end

function M.preview.sh(_, options)
  return preview_command(options)
end

function M.describe.sh(script, options)
  return described(options, script:match '^%s*(.-)%s*$')
end

--- Evidence: remote
function M.probe.sh(call)
  return recovery.outcome_of(call)
end

--- @class ssh.read.Options: ssh.HostOptions
--- @field keep? any store the content as a secret with this name

--- Reads a text file from a host.
--- Effect: read
--- Errors: RB0612 the read failed · RB0804 more than 64 MiB · RB0815 not UTF-8 · RB1404 the host cannot be reached
--- @param path string relative to the home directory
--- @param options? ssh.read.Options
--- @return string content
function M.read(path, options)
  options.reads, options.is_internal = true, true
  local result = command.run(options, { 'cat', '--', remote_path(path) }, 'cat ' .. path)
  if result.truncated and result.stdout_state ~= 'complete' then
    refuse('RB0804', ('%s on %s is larger than 64 MiB'):format(path, options.host), 'use copy_from for large files')
  end
  if result.replaced and result.stdout_state ~= 'complete' then
    refuse('RB0815', ('%s on %s is not valid UTF-8'):format(path, options.host),
      'use copy_from, which also transfers binary files; to edit the file in place, run sed on the host')
  end
  return result.stdout
end

--- @class ssh.write.Options: ssh.HostOptions
--- @field mode? string such as "0600"; default: the mode of the existing file, or 0644. A new file with a secret
---   gets 0600, and requires this option with sudo
--- @field in_place? boolean true: overwrite the file, so that a container that mounts it sees the change; not atomic
--- @field details? boolean true: write only if the content or mode differs, and return { path, size, changed }
--- @field diff? boolean false: a plan does not show the content

--- @param path string
--- @param content string
--- @param options ssh.write.Options
local function write_file(path, content, options)
  local method = options.in_place and 'in_place' or 'rename'
  local new_mode = ''
  if content:find 'rbsecret%-%x' then
    new_mode = options.sudo and 'required' or '0600'
  end
  local is_done, problem = pcall(command.run,
    handles.over(options, { idempotent = true, is_internal = true, stdin = content }),
    { 'sh', '-c', files.WRITE, 'write', remote_path(path), options.mode or '', method, new_mode }, 'write ' .. path)
  if is_done then
    return
  elseif files.failure_line(problem, '^a new file needs a mode$') then
    files.require_mode(path, options.host)
  end
  error(problem, 0)
end

--- Writes a file on a host atomically: readers see either the old or the new content.
--- Effect: idempotent
--- Errors: RB0612 the write failed · RB0308 mode is required · RB1404 the host cannot be reached
--- @param path string relative to the home directory
--- @param content string may contain secrets
--- @param options? ssh.write.Options
--- @return string|table the path; with details = true, { path, size, changed }
function M.write(path, content, options)
  if not options.details then
    write_file(path, content, options)
    return path
  end
  -- A file that cannot be compared counts as changed.
  local found = preview.write(path, remote_path(path), content, handles.over(options, { diff = false }))
  local changed = found.changes ~= false
  if changed then
    write_file(path, content, handles.over(options, { changes = 'ssh.write' }))
  end
  -- Only the host knows the size of content that has a secret.
  local size = command.run(handles.over(options, { reads = true }),
    { 'stat', '-L', '-c', '%s', '--', remote_path(path) }, 'stat ' .. path)
  return { path = path, size = tonumber(size.stdout), changed = changed }
end

function M.describe.write(path, _, options)
  return described(options, 'write ' .. path)
end

function M.preview.write(path, content, options)
  local found = preview.write(path, remote_path(path), content, options)
  found.result = path
  if options.details then
    found.result = { path = path, changed = found.changes ~= false }
    if not content:find 'rbsecret%-%x' then
      found.result.size = #content
    end
  end
  return found
end

--- @class ssh.copy_to.Options: ssh.HostOptions
--- @field mode? string such as "0640"; default: the source's mode (a replaced file gains no read or write access)
--- @field owner? string "user:group" for each copy and new directory; default: the existing owner, or the remote user
--- @field diff? boolean false: a plan does not show the content

--- @param from string
--- @param options ssh.copy_to.Options
local function check_copy(from, options)
  if not fs.exists(from) then
    refuse('RB0801', 'no such file or directory: ' .. from, 'relative paths are resolved from the project root')
  end
  if options.mode and not options.mode:find '^0?[0-7]?[0-7][0-7][0-7]$' then
    refuse('RB0306', ('ssh.copy_to: mode "%s" is not an octal mode'):format(options.mode), "mode = '0640'")
  end
end

--- Raises the error of a failed copy.
--- @param problem any
--- @param from string
--- @param host? string where the destination is; nil for this machine
local function fail_copy(problem, from, host)
  local link = files.failure_line(problem, '^(.+) is a link, and so is the source$')
  if link then
    files.reject_two_links(from, link, host)
  end
  error(problem, 0)
end

--- Copies a file or directory to a host. Links inside a directory are preserved; other files are kept.
--- Effect: idempotent
--- Errors: RB0612 the copy failed · RB0801 · RB0803 both paths are links · RB1404 the host cannot be reached
--- Input: from
--- @param from path the local path, relative to the project root
--- @param to string the remote path, relative to the home directory; with a trailing slash, always a directory
--- @param options? ssh.copy_to.Options
--- @return string to
function M.copy_to(from, to, options)
  check_copy(from, options)
  options.idempotent = true
  local place = { 'sh', '-c', files.PLACE, 'place', pool.STATE, remote_path(to) }
  handles.joined(place, { options.mode or '', options.owner or '' })
  local is_done, problem = pcall(command.pipe, options, place, ('copy %s to %s'):format(from, to),
    { source = handles.shell_line { 'sh', '-c', files.PACK, 'pack', from } })
  if not is_done then
    fail_copy(problem, from, options.host)
  end
  return to
end

function M.preview.copy_to(from, to, options)
  check_copy(from, options)
  return handles.over(preview.copy_to(from, remote_path(to), options), { result = to })
end

function M.describe.copy_to(from, to, options)
  return described(options, ('copy %s to %s'):format(from, to))
end

--- Copies a file or directory from a host. Links inside a directory are preserved; other files are kept.
--- Effect: idempotent
--- Errors: RB0612 the copy failed · RB0803 both paths are links · RB1404 the host cannot be reached
--- @param from string the remote path, relative to the home directory
--- @param to path the local path, relative to the project root; with a trailing slash, always a directory
--- @param options? ssh.HostOptions
--- @return string to
function M.copy_from(from, to, options)
  options.idempotent = true
  local pack = { 'sh', '-c', files.PACK, 'pack', remote_path(from) }
  local folder = fs.temp()
  local is_done, problem = pcall(command.pipe, options, pack, ('copy %s to %s'):format(from, to),
    { sink = handles.shell_line { 'sh', '-c', files.PLACE, 'place', folder, to, '', '' } })
  fs.remove(folder, { recursive = true })
  if not is_done then
    fail_copy(problem, from)
  end
  return to
end

function M.describe.copy_from(from, to, options)
  return described(options, ('download %s to %s'):format(from, to))
end

function M.preview.copy_from(from, to, options)
  preview.check_download(from, to, options)
  return { unknown = 'a dry run does not download the files, so it cannot compare them', result = to }
end

--- @class ssh.forward.Options: ssh.HostOptions
--- @field to? string the destination host, as resolved on the remote host; default: "localhost"
--- @field local_port? any the port on 127.0.0.1; default: a free port
--- @field name? string the service name; default: HOST-PORT, such as "web1-5432"

--- @class ssh.forward.Result
--- @field name string the service name
--- @field port integer the local port
--- @field address string "127.0.0.1:<port>"
--- @field pid integer
--- @field log string the path of the log file

--- Forwards a local port to a remote port, like ssh -L, and waits until it accepts connections. The tunnel runs as a
--- service and uses its own SSH connection. Close it with service.stop.
--- Effect: idempotent
--- Role: temporary
--- Replay: reverts nothing
--- Dry run: execute
--- Errors: RB0901 · RB0903 · RB0905 · RB1404 the host cannot be reached
--- @param remote_port integer the destination port
--- @param options? ssh.forward.Options
--- @return ssh.forward.Result
function M.forward(remote_port, options)
  pool.release(pool.acquire(options)) -- explains a failed login
  local words = handles.joined(connection.base_words(options), {
    '-N', '-L', ('127.0.0.1:{port}:%s:%d'):format(options.to or 'localhost', remote_port),
    '-o', 'ControlPath=none', '-o', 'ExitOnForwardFailure=yes', '--', options.host,
  })
  words.name = options.name or (options.host .. '-' .. remote_port):gsub('[^%w._-]', '-')
  words.port, words.env, words.restart, words.ready = options.local_port or 'auto', QUIET, 'always', { port = true }
  local started = service.start(words)
  started.address = '127.0.0.1:' .. started.port
  return started
end

return M
