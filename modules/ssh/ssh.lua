--- Commands and files of other machines, by ssh.
--- Program: ssh -V (apt-get install openssh-client)
--- Check login: ssh -T -o BatchMode=yes -o RemoteCommand=none -- {host} uname -n (ssh -v {host})
--- @class ssh
local M, handles = ...
M.probe = {}
local fs, service = require 'fs', require 'service'
local command, connection = require 'runbook.ssh.remote_command', require 'runbook.ssh.connection'
local files, pool = require 'runbook.ssh.file_scripts', require 'runbook.ssh.pool'
local QUIET, refuse = connection.QUIET, handles.refuse

--- @class ssh.HostOptions
--- @field host? string "web1": a name of ~/.ssh/config, or an address
--- @field user? string who logs in; as ssh has it if absent
--- @field port? integer that of ssh if absent
--- @field jump? string the hosts on the way, "ops@bastion"
--- @field key? path file of the private key; of others, also the agent's, none is tried then
--- @field host_key? string "SHA256:…": the one fingerprint that the host may show; known_hosts decides if absent
--- @field config? path a file instead of ~/.ssh/config
--- @field sudo? any true: as root, where sudo asks for nothing; or its password, a secret

--- A host. Each function of the module is a method of it: `web:run { 'uptime', reads = true }`.
--- @class ssh.Host
--- @field name string
local Host = handles.class(M, 'host')

--- A host: nothing happens before one of its methods is called.
--- ```lua
--- local ssh = require 'ssh'
--- local web = ssh.host { 'web1', user = 'deploy', sudo = true }
--- step('restart', function() return web:run { 'systemctl', 'restart', 'web' } end)
--- ```
--- @param options string|ssh.HostOptions its name, or a table that begins with it
--- @return ssh.Host
function M.host(options)
  local known = type(options) == 'table' and handles.over(options) or { options }
  known.host, known[1] = known.host or known[1], nil
  if type(known.host) ~= 'string' then
    refuse('RB0308', 'ssh.host: its name is missing', "ssh.host { 'web1', user = 'deploy' }")
  end
  return setmetatable({ name = known.host, options = known }, Host)
end

--- @class ssh.run.Result
--- @field code integer its exit status
--- @field stdout string the first MiB
--- @field stderr string as much
--- @field text string stdout without its last line end
--- @field value any what decode made of stdout
--- @field ms integer how long it took

--- @class ssh.CommandOptions: ssh.HostOptions
--- @field stdin? string what it reads; secrets too
--- @field env? table environment variables, sent through stdin, so they may be secrets; false removes one
--- @field timeout? duration after it the host ends the command; the outcome of a once command is then unknown
--- @field check? boolean false: a status other than 0 is a result, not an error
--- @field decode? 'json'|'yaml'|'lines' what stdout is; the result's value
--- @field reads? boolean it only looks: may run again at any time
--- @field idempotent? boolean to run it again is the same as once
--- @field keep? any name of a secret that holds all of stdout; of a command that reads or is idempotent
--- @field as? string "shelf.put": probe.put of the module shelf says what became of it, in place of the host's record
--- @field intent? table what that probe gets; its field command is what ssh.probe.run { intent = … } takes

--- @class ssh.run.Options: ssh.CommandOptions
--- @field [integer] string the program and its arguments, without a shell

--- Runs a command on a host, in the home folder, and waits for it. If the connection breaks, it runs on, and is found
--- again.
--- Effect: once
--- Errors: RB0612 it failed · RB0613 · RB0616 · RB1404 the host cannot be reached
--- @param options ssh.run.Options
--- @return ssh.run.Result
function M.run(options)
  local words = { unpack(options) }
  if #words == 0 then
    refuse('RB0308', 'ssh.run: the command is missing', "web:run { 'uptime', reads = true }")
  end
  return command.run(options, words, handles.shell_line(words))
end

function M.probe.run(call)
  return command.outcome_of(call)
end

-- Reads a script up to the line $0, and runs it with the rest of the input.
local READ_SCRIPT = [[script=; while IFS= read -r line && [ "$line" != "$0" ]; do script+=$line$'\n'; done; ]]
  .. [[exec bash -euo pipefail /dev/fd/3 3< <(printf %s "$script")]]

--- @class ssh.sh.Result: ssh.run.Result

--- Runs a bash script on a host, strictly: it ends at the first command that fails. The script may hold secrets.
--- Effect: once
--- Errors: RB0612 it failed · RB0613 · RB1404 the host cannot be reached
--- @param script string its text
--- @param options? ssh.CommandOptions
--- @return ssh.sh.Result
function M.sh(script, options)
  local first, more = script:match '^%s*([^\n]*)(.*)$'
  -- bash reads it as descriptor 3, so that no command in it reads the rest of it.
  local input = 'exec 3<&-; ' .. script .. '\n'
  local words = { 'bash', '-c', 'exec 3<&0 </dev/null; exec bash -euo pipefail /dev/fd/3' }
  if (options.stdin or '') ~= '' then
    local delimiter = 'stdin-' .. uuid 'ssh.sh'
    words, input = { 'bash', '-c', READ_SCRIPT, delimiter }, input .. delimiter .. '\n' .. options.stdin
  end
  options.stdin = input
  return command.run(options, words, ('sh [[%s%s]]'):format(first, more:find '%S' and ' …' or ''), 'ssh.sh')
end

function M.probe.sh(call)
  return command.outcome_of(call)
end

--- Returns a path of a host as an argument of a command. The host replaces a leading ~ with the home directory.
--- @param path string
--- @return ssh.Argument
local function remote_path(path)
  if path == '~' or path:find '^~/' then
    return { in_home = path:sub(3) }
  end
  if path:find '^~[%w_][%w_.-]*/' then
    refuse('RB0306', ("ssh: %s refers to another user's home directory, which is not supported"):format(path),
      ('give the absolute path, or ./%s for a directory with that name'):format(path))
  end
  return path
end

--- @class ssh.read.Options: ssh.HostOptions
--- @field keep? any name of a secret that the content is

--- Reads a text file of a host.
--- Effect: read
--- Errors: RB0612 it cannot be read · RB0804 more than 1 MiB · RB0815 not UTF-8 · RB1404 the host cannot be reached
--- @param path string relative to the home folder
--- @param options? ssh.read.Options
--- @return string content
function M.read(path, options)
  options.reads = true
  local result = command.run(options, { 'cat', '--', remote_path(path) }, 'cat ' .. path)
  if result.truncated then
    refuse('RB0804', ('%s of %s has more than 1 MiB'):format(path, options.host), 'copy_from')
  end
  if result.replaced then
    refuse('RB0815', ('%s of %s is not valid UTF-8'):format(path, options.host),
      'copy_from transfers any bytes; to edit the file in place, run sed on the host')
  end
  return result.stdout
end

--- @class ssh.write.Options: ssh.HostOptions
--- @field mode? string "0600"; that of the file if there is one, else 0644

--- Writes a file of a host: whoever reads it sees the old or the new content, never half.
--- Effect: idempotent
--- Errors: RB0612 it cannot be written · RB1404 the host cannot be reached
--- @param path string relative to the home folder
--- @param content string secrets too
--- @param options? ssh.write.Options
--- @return string path
function M.write(path, content, options)
  options.idempotent, options.stdin = true, content
  command.run(options, { 'sh', '-c', files.WRITE, 'write', remote_path(path), options.mode or '' }, 'write ' .. path)
  return path
end

--- @class ssh.copy_to.Options: ssh.HostOptions
--- @field mode? string "0640", for every copied file; default: the source's, but never more open than a replaced file
--- @field owner? string "www-data:www-data", for every copied file and new directory; default: unchanged, else the user

--- Copies a file or a folder to a host. Links are copied as links; what the target has besides stays.
--- Effect: idempotent
--- Errors: RB0612 it cannot be written · RB0801 · RB1404 the host cannot be reached
--- @param from path here, relative to the project's root
--- @param to string there, relative to the home folder
--- @param options? ssh.copy_to.Options
--- @return string to
function M.copy_to(from, to, options)
  if not fs.exists(from) then
    refuse('RB0801', 'there is no ' .. from, 'relative paths begin at the root of the project')
  end
  if options.mode and not options.mode:find '^0?[0-7]?[0-7][0-7][0-7]$' then
    refuse('RB0306', ('ssh.copy_to: mode "%s" is not an octal mode'):format(options.mode), "mode = '0640'")
  end
  options.idempotent = true
  local place = { 'sh', '-c', files.PLACE, 'place', pool.STATE, remote_path(to) }
  handles.joined(place, { options.mode or '', options.owner or '' })
  command.pipe(options, place, ('copy %s to %s'):format(from, to),
    { source = handles.shell_line { 'sh', '-c', files.PACK, 'pack', from } })
  return to
end

--- Copies a file or a folder from a host. Links are copied as links; what the target has besides stays.
--- Effect: idempotent
--- Errors: RB0612 it cannot be read or written · RB1404 the host cannot be reached
--- @param from string there, relative to the home folder
--- @param to path here, relative to the project's root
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
    error(problem, 0)
  end
  return to
end

--- @class ssh.forward.Options: ssh.HostOptions
--- @field to? string the host, as seen from there, whose port it is; "localhost" if absent
--- @field local_port? any on 127.0.0.1: a number; a free one if absent
--- @field name? string of the service; "web1-5432" if absent

--- @class ssh.forward.Result
--- @field name string of the service
--- @field port integer on this machine
--- @field address string "127.0.0.1:<port>"
--- @field pid integer
--- @field log string the path of its log

--- Makes a port that a host reaches reachable on 127.0.0.1, as a service of the run with a connection of its own, and
--- waits until it is; service.stop ends it.
--- Effect: idempotent
--- Errors: RB0901 · RB0903 · RB0905 · RB1404 the host cannot be reached
--- @param remote_port integer as the host reaches it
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
