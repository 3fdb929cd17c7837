-- The shared connections of this session, and the directory that each has on its host.
local pool, handles = ...
local crypto, fs, process = require 'crypto', require 'fs', require 'process'
local connection = require 'runbook.ssh.connection'
local SCRIPT = require('runbook.ssh.host_script'):gsub('\n *#[^\n]*', ''):gsub('\n +', '\n') -- every call parses it
local QUIET, shell_line = connection.QUIET, handles.shell_line

pool.STATE = '.local/state/runbook' -- relative to the home directory on the host

-- sshd allows 10 sessions per connection by default (MaxSessions). Beyond that, each ssh logs in on its own, and sshd
-- drops some of many simultaneous logins (MaxStartups). An idle channel is one more session.
local CALLS_PER_LINK = 8

--- One shared connection.
--- @class ssh.Link
--- @field options ssh.HostOptions
--- @field lock string names the lock that serialises the logins to its host
--- @field prefix string the start of `socket`, which all sessions of the run share
--- @field socket string the end of its control socket's name
--- @field calls integer how many calls use it now
--- @field directory? string the name of its directory below pool.STATE; nil until it has logged in, or must again
--- @field sockets string[] the control sockets that existed after that login
--- @field directories string[] all that it has created
--- @field settled table<string, true> records whose outcome is in the journal, and whose output is still on the host

--- @type ssh.Link[]
local links = {}
--- @type table<string, ssh.Link[]>
local links_by_lock = {}
--- Records of commands that may still run, or whose outcome a later session may ask for.
--- @type table<string, true>
local open_records = {}
local record_count, finished_links = 0, 0

--- Returns the options that select the host and the user.
--- @param options ssh.HostOptions
--- @return table
function pool.login_options(options)
  local login = {}
  for _, name in ipairs { 'host', 'user', 'port', 'jump', 'key', 'host_key', 'config' } do
    login[name] = options[name]
  end
  return login
end

--- Returns ssh and its arguments for a shared connection, which closes at most ten minutes after its last call.
--- @param link ssh.Link
--- @param line? string for the host's login shell
--- @param overrides? string[] arguments of ssh
--- @return string[]
local function words_of(link, line, overrides)
  -- %C is the host that the configuration means by the name, so another one is never taken for it.
  return connection.words(link.options, handles.joined({}, overrides, {
    '-o', 'ControlPath=/tmp/runbook-%i/%C-' .. link.socket, '-o', 'ControlMaster=auto', '-o', 'ControlPersist=600',
  }), line)
end

-- Control sockets need a short path in a directory that no other user can write to.
local LOG_IN = [[folder=/tmp/runbook-$UID
[ -d "$folder" ] || mkdir -m 700 "$folder" 2>/dev/null || :
if [ -L "$folder" ] || [ ! -O "$folder" ]; then
  echo "runbook: did not begin: the local directory $folder belongs to another user" >&2
  exit 1
fi
shopt -s nullglob
pattern=$folder/*-%s reused=no
for socket in $pattern; do reused=yes; done
status=0
flock --close "$folder/%s.lock" %s $reused || status=$?
for socket in "$folder"/*-%s-????????; do echo "socket $socket"; done
exit $status]]

-- Both pass through the login shell, which may be tcsh or fish: no newlines and no exclamation marks.
local INSTALL = 'umask 077; if mkdir -p "${0%/*}" && cat >"$0"; then . "$0"; fi; '
  .. 'echo "runbook: did not begin: cannot create ~/' .. pool.STATE .. ' in the home directory $HOME" >&2; exit 1'
local LAUNCH = 'test -r "$0" && . "$0"; echo "runbook: did not begin: ~/${0%/*} was removed" >&2; exit 1'

--- Returns the name of the link's socket in this session. Another session may have other addresses, keys or agents.
--- @param prefix string
--- @return string
local function own_socket(prefix)
  return prefix .. '-' .. crypto.sha256(handles.session().id):sub(1, 8)
end

-- A connection closes once its running commands have ended. It may have closed already.
local CLOSE = 'for socket in %s; do ssh -F none -S "$socket" -O stop -- host || :; done >/dev/null 2>&1 %s'

--- @param sockets string[]
--- @param in_background? boolean
local function close(sockets, in_background)
  if #sockets > 0 then
    process.sh { script = CLOSE:format(shell_line(sockets), in_background and '&' or ''), reads = true }
  end
end

--- Installs the host script in a new directory. A failure here has started no command.
--- @param link ssh.Link
--- @param name string of the socket
--- @return { problem: table?, earlier: string[], has_new_groups: boolean? } `earlier`: the run's other sockets
local function install(link, name)
  local directory = crypto.random(8)
  local line = shell_line { 'exec', 'sh', '-c', INSTALL, ('%s/%s/call'):format(pool.STATE, directory), 'hello' }
  local ssh = shell_line(words_of(handles.over(link, { socket = name }), line))
  local result = process.sh {
    script = LOG_IN:format(name, link.lock, ssh, link.prefix),
    stdin = SCRIPT, env = QUIET, reads = true, check = false, quiet = true, start_marker = connection.START_MARKER,
  }
  local own, earlier = {}, {}
  local output = result.stdout:gsub('socket (/[^\n]+)\n', function(socket)
    table.insert(socket:sub(-#name) == name and own or earlier, socket)
    return ''
  end)
  if result.code ~= 0 then
    local lines = connection.lines_of(output .. result.stderr)
    local report = connection.take_report(lines, result.code)
    if not report and result.code ~= 255 then
      report = ('did not begin: the login shell could not run sh (exit status %d)'):format(result.code)
    end
    return { problem = connection.explained(link.options, 'the command', lines, report), earlier = earlier }
  end
  link.directory, link.socket, link.sockets = directory, name, own
  link.directories[#link.directories + 1] = directory
  return { earlier = earlier, has_new_groups = output:find '^new groups\n' ~= nil }
end

--- Logs in. If the run has locked itself out, the connection of its earlier session lets it repair that.
--- @param link ssh.Link
--- @return boolean? is_outdated the user has joined a group since the connection was opened
local function log_in(link)
  local name = own_socket(link.prefix)
  local login = install(link, name)
  if not login.problem then
    close(situation().dry_run and {} or login.earlier)
    return login.has_new_groups
  end
  local reason, earlier = login.problem.detail.reason, login.earlier[1]
  local is_locked_out = reason == 'login' or reason == 'unreachable'
  if not is_locked_out or not earlier or install(link, earlier:sub(-#name)).problem then
    error(login.problem, 0)
  end
  handles.warn('earlier connection',
    login.problem.message .. ', so the commands use the connection that this run opened before it was resumed')
end

--- Logs in unless the connection is still open; ssh removes the socket when it closes.
--- @param link ssh.Link
--- @return string directory
local function connect(link)
  for _, socket in ipairs(link.sockets) do
    if link.directory and not fs.exists(socket) then
      link.directory = nil
    end
  end
  if not link.directory and log_in(link) then
    close(link.sockets)
    log_in(link)
  end
  return assert(link.directory)
end

--- Returns the command line that calls the host script.
--- @param link ssh.Link
--- @param arguments string of the script, quoted
--- @return string
local function script_line(link, arguments)
  local script = ('%s/%s/call'):format(pool.STATE, link.directory)
  return shell_line { 'exec', 'sh', '-c', LAUNCH, script } .. ' ' .. arguments
end

--- Returns the option `channel` of process.run. Each login has another directory, and so replaces the idle channel.
--- @param link ssh.Link
--- @return { name: string, server: string }?
function pool.channel(link)
  if not link.directory then
    return nil
  end
  return { name = 'ssh ' .. link.socket, server = script_line(link, 'serve') }
end

--- Returns the paths on the host that no later session needs.
--- @param link ssh.Link
--- @return string[]
local function obsolete_paths(link)
  local needed, paths = {}, {}
  for record in pairs(open_records) do
    needed[record:match '^[^/]*'] = true
  end
  for _, directory in ipairs(link.directories) do
    if not needed[directory] then
      paths[#paths + 1] = pool.STATE .. '/' .. directory
    end
  end
  for record in pairs(link.settled) do
    handles.joined(paths, { ('%s/%sout'):format(pool.STATE, record), ('%s/%serr'):format(pool.STATE, record) })
  end
  return paths
end

--- Removes this session's directories from the host. A host that has become unreachable must not delay the session.
--- @param link ssh.Link
local function clean_up(link)
  local paths = obsolete_paths(link)
  if #paths == 0 then
    return
  end
  local words = words_of(link, shell_line(handles.joined({ 'exec', 'rm', '-rf', '--' }, paths)),
    { '-o', 'ControlMaster=no', '-o', 'ConnectTimeout=3' })
  local is_done = pcall(process.run, handles.over(words, {
    channel = pool.channel(link), env = QUIET, reads = true, quiet = true, timeout = '5s', grace = '1s',
  }))
  if not is_done and next(link.settled) then
    log(('ssh: could not connect to %s to remove the output of its last command from ~/%s')
      :format(link.options.host, pool.STATE))
  end
end

--- Cleans up a link. The last one closes all connections, unless a resume may need them; the session does not wait.
--- @param link ssh.Link
local function finish(link)
  clean_up(link)
  finished_links = finished_links + 1
  if finished_links < #links or handles.session().may_resume then
    return
  end
  local sockets = {}
  for _, finished in ipairs(links) do
    handles.joined(sockets, finished.sockets)
  end
  close(sockets, true)
end

--- Returns a name for the user, the host and the key. A key or configuration that is replaced gets another connection.
--- @param options ssh.HostOptions
--- @return string
local function lock_name(options)
  local words = connection.words(options, {})
  for _, option in ipairs { 'key', 'config' } do
    if options[option] and not situation().dry_run then
      local is_readable, file = pcall(fs.stat, options[option]) -- ssh reports an unreadable file
      words[#words + 1] = is_readable and file and tostring(file.modified) or nil
    end
  end
  return crypto.sha256(table.concat(words, '\n')):sub(1, 12)
end

--- Fails unless the host accepts a new login. A shared connection outlives a revoked key, a broken sshd and a new
--- firewall rule.
--- @param options ssh.HostOptions
function pool.require_new_login(options)
  local words = connection.words(options, { '-o', 'ControlPath=none' }, 'exit 0')
  local result = process.run(handles.over(words, { env = QUIET, reads = true, check = false, quiet = true }))
  if result.code == 255 then
    error(connection.explained(options, 'the command', connection.lines_of(result.stderr)), 0)
  end
end

--- @param options ssh.HostOptions
--- @param lock string
--- @param index integer among the connections with this lock
--- @return ssh.Link
local function new_link(options, lock, index)
  local prefix = crypto.sha256(('%s %s %d'):format(run_id(), lock, index)):sub(1, 12)
  local link = {
    options = pool.login_options(options), lock = lock, prefix = prefix, socket = own_socket(prefix), calls = 0,
    sockets = {}, directories = {}, settled = {},
  }
  links[#links + 1] = link
  handles.at_session_end(function() finish(link) end)
  return link
end

--- Returns a connection that has logged in and has room for one more call. Pass it to pool.release afterwards.
--- @param options ssh.HostOptions
--- @return ssh.Link
function pool.acquire(options)
  local lock = lock_name(options)
  local of_host = links_by_lock[lock] or {}
  links_by_lock[lock] = of_host
  local index = 1
  while of_host[index] and of_host[index].calls >= CALLS_PER_LINK do
    index = index + 1
  end
  if not of_host[index] then
    of_host[index] = new_link(options, lock, index)
  end
  local link = of_host[index]
  link.calls = link.calls + 1
  local is_connected, problem = pcall(connect, link)
  if not is_connected then
    pool.release(link)
    error(problem, 0)
  end
  return link
end

--- @param link ssh.Link
function pool.release(link)
  link.calls = link.calls - 1
end

--- Makes the next call of every user of this host check its connection and install the script again.
--- @param link ssh.Link
function pool.invalidate(link)
  local host = link.options.host:match '[^@]*$'
  for _, other in ipairs(links) do
    if other.options.host:match '[^@]*$' == host then
      other.directory = nil
    end
  end
end

--- Returns ssh and its arguments to call the host script. Call it directly after pool.acquire.
--- @param link ssh.Link
--- @param arguments string of the script, quoted
--- @return string[]
function pool.script_words(link, arguments)
  return words_of(link, script_line(link, arguments))
end

--- Returns the name of a new record. Its directory stays on the host until pool.settle is called for it.
--- @param link ssh.Link
--- @return string
function pool.new_record(link)
  record_count = record_count + 1
  local record = ('%s/%d.'):format(link.directory, record_count)
  if not situation().dry_run then -- a dry run starts no such command, and may abandon the step before pool.settle
    open_records[record] = true
  end
  return record
end

--- Notes that a command has ended, and that its outcome is in the journal.
--- @param link ssh.Link
--- @param record string
--- @param has_output boolean the host has recorded its output
function pool.settle(link, record, has_output)
  open_records[record] = nil
  if has_output then
    link.settled[record] = true
  end
end

return pool
