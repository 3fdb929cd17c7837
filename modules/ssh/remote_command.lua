-- Commands on a host: runs them through the host script, and finds out what became of them.
local command, handles = ...
local crypto, json, process = require 'crypto', require 'json', require 'process'
local time, yaml = require 'time', require 'yaml'
local connection, pool = require 'runbook.ssh.connection', require 'runbook.ssh.pool'
local progress = require 'runbook.ssh.script_progress'
local QUIET, MARKER, refuse = connection.QUIET, connection.START_MARKER, handles.refuse

local END = 'runbook-end\n' -- follows an input that has arrived completely
local SHORT_TEXT = 2048 -- bytes; a shell reads them one at a time
local CHECK_LOGIN = 'runbook: the next command checks the login again\n'
local DECODERS = { json = json.decode, yaml = yaml.decode, lines = connection.lines_of }

--- An argument of a command, or a path below the home directory.
--- @alias ssh.Argument string|number|{ in_home: string }

--- Returns a path of a host as an argument of a command. The host replaces a leading ~ with the home directory.
--- @param path string
--- @return ssh.Argument
function command.remote_path(path)
  if path == '~' or path:find '^~/' then
    return { in_home = path:sub(3) }
  end
  if path:find '^~[%w_][%w_.-]*/' then
    refuse('RB0306', ("ssh: %s refers to another user's home directory, which is not supported"):format(path),
      ('give the absolute path, or ./%s for a directory with that name'):format(path))
  end
  return path
end

local function escape(character)
  return ('\\0%03o'):format(character:byte())
end

--- Quotes arguments so that sh, tcsh and fish all pass them on unchanged. The host script undoes the escapes.
--- @param words ssh.Argument[]
--- @return string
local function quoted(words)
  local line = {}
  for index, word in ipairs(words) do
    local prefix = ''
    if type(word) == 'table' then
      prefix, word = '~/', word.in_home
    end
    line[index] = ("%s'%s'"):format(prefix, (tostring(word):gsub("[\\'!\n]", escape)))
  end
  return table.concat(line, ' ')
end

-- Reads environment variables from the start of its input, then runs the command. It runs after sudo, which resets the
-- environment. The line $0 ends each value, and the list.
local READ_ENVIRONMENT = [[while IFS= read -r runbook_name && [ "$runbook_name" != "$0" ]; do
  case $runbook_name in -*) unset "${runbook_name#-}"; continue ;; esac
  IFS= read -r runbook_value
  while IFS= read -r runbook_line && [ "$runbook_line" != "$0" ]; do runbook_value="$runbook_value
$runbook_line"; done
  export "$runbook_name=$runbook_value"
done
exec "$@"]]

--- Returns the input of READ_ENVIRONMENT.
--- @param variables table
--- @param delimiter string a line that no value contains
--- @return string
local function encode_environment(variables, delimiter)
  local parts = {}
  for name, value in pairs(variables) do
    if type(name) ~= 'string' or not name:find '^[%a_][%w_]*$' then
      refuse('RB0306', ('ssh: env: "%s" is not a valid name for an environment variable'):format(name),
        "use letters, digits and underscores: env = { APP_MODE = 'production' }")
    elseif value == false then
      parts[#parts + 1] = ('-%s\n'):format(name)
    elseif type(value) == 'number' or type(value) == 'string' and not value:find('\0', 1, true) then
      parts[#parts + 1] = name .. '\n' .. value .. '\n' .. delimiter .. '\n'
    else
      refuse('RB0306', ('ssh: env.%s must be a string without NUL bytes, a number or false'):format(name))
    end
  end
  return table.concat(parts) .. delimiter .. '\n'
end

--- @param options ssh.CommandOptions
--- @return 'read'|'idempotent'|'once'
local function effect_of(options)
  if options.reads then
    return 'read'
  elseif options.idempotent then
    return 'idempotent'
  end
  return 'once'
end

--- Returns how the host script receives the input: "no", "yes", "pipe" (it starts with environment variables), or the
--- number of lines of a short text. The lines of a secret cannot be counted here.
--- @param options ssh.CommandOptions
--- @return string
local function kind_of_input(options)
  local text = options.stdin or ''
  if options.env then
    return 'pipe'
  elseif type(options.sudo) == 'string' or options.stdin_file then
    return 'yes'
  elseif text == '' then
    return 'no'
  elseif #text > SHORT_TEXT or text:sub(-1) ~= '\n' or text:find('\0', 1, true) or text:find 'rbsecret%-' then
    return 'yes'
  end
  return tostring(select(2, text:gsub('\n', '')))
end

--- The host collects the output of a "text" command in files, unless it only reads. It must not store a kept secret.
--- @param options ssh.CommandOptions|{ is_internal: boolean? } internal: a file operation of this module
--- @return 'streamed'|'internal'|'kept'|'text'
local function kind_of_command(options)
  if options.stdout_file then
    return 'streamed'
  elseif options.is_internal then
    return 'internal'
  end
  return options.keep and 'kept' or 'text'
end

--- Returns the statuses after which ssh exits with 0. Only then is stdout_file written.
--- @param options ssh.CommandOptions
--- @return string
local function accepted_statuses(options)
  if options.check == false then
    return 'any'
  end
  return table.concat(options.expect or { 0 }, ',')
end

--- One call of the host script.
--- @class ssh.Request
--- @field words string[] ssh and its arguments
--- @field channel? table for process.run; nil if the call needs a separate ssh
--- @field password string for sudo: the first line of the input, or empty
--- @field record? string nil for a command that only reads
--- @field step? string the same for all commands of a step, in all its attempts
--- @field discarded string[] records whose output the host deletes first

--- @param link ssh.Link
--- @param options ssh.CommandOptions
--- @param words ssh.Argument[]
--- @param input_kind string
--- @return ssh.Request
local function new_request(link, options, words, input_kind)
  local effect = effect_of(options)
  local request = { words = {}, password = '', discarded = {} }
  if effect ~= 'read' then -- the engine starts these only when earlier results are durable
    request.record, request.step = pool.new_record(link), uuid 'ssh'
    for record in pairs(link.settled) do
      request.discarded[#request.discarded + 1] = record
    end
  end
  local sudo = 'no'
  if type(options.sudo) == 'string' then
    sudo, request.password = 'password', options.sudo .. '\n'
  elseif options.sudo then
    sudo = 'yes'
  end
  if input_kind == 'no' or tonumber(input_kind) then -- so no secret passes through a shell variable
    request.channel = pool.channel(link)
  end
  local limit = options.timeout and tostring(math.ceil(time.duration(options.timeout))) or '-'
  request.words = pool.script_words(link, handles.shell_line {
    'run', effect, kind_of_command(options), request.record or '-', request.step or '-',
    table.concat(request.discarded, ' '), sudo, limit, accepted_statuses(options), input_kind,
  } .. ' ' .. quoted(words))
  return request
end

--- Returns false for the result of a call that an operator has marked as done, which may be anything. A result with
--- `ms` has both streams, and reading its stdout would remove that from the screen.
--- @param result any
--- @return boolean
local function has_streams(result)
  return type(result) == 'table' and type(result.stderr) == 'string'
    and (result.ms ~= nil or type(result.stdout) == 'string')
end

--- Makes one call over a shared connection, and returns the result of the local ssh. An unknown outcome never returns
--- here, so its record stays open.
--- @param options ssh.CommandOptions
--- @param words ssh.Argument[]
--- @param shown string the command, for people
--- @param input_kind string
--- @param send fun(request: ssh.Request): table
--- @return table
local function exchange(options, words, shown, input_kind, send)
  local is_once = effect_of(options) == 'once'
  local arguments = handles.joined({ command.remote_path(options.cwd or '') }, words)
  local link = pool.acquire(options)
  local request = new_request(link, options, arguments, input_kind)
  local is_done, result = pcall(send, request)
  pool.release(link)
  if not is_done then
    result = connection.translated(result, options, shown)
  end
  local has_ended = is_done or type(result) == 'table' and (result.detail or {}).exit ~= nil
  if request.record and (has_ended or is_once) then
    pool.settle(link, request.record, is_once)
  end
  if has_ended then
    for _, record in ipairs(request.discarded) do
      link.settled[record] = nil
    end
  else
    pool.invalidate(link)
  end
  if not is_done then
    error(result, 0)
  end
  if not has_streams(result) then
    return result
  end
  if result.record then -- of an earlier attempt, which the probe found done
    pool.settle(link, result.record, true)
    result.record = nil
  end
  if result.stderr:sub(-#CHECK_LOGIN) == CHECK_LOGIN then
    result.stderr = result.stderr:sub(1, -#CHECK_LOGIN - 1)
    pool.invalidate(link)
  end
  return result
end

--- Returns `as` and `intent` of a once call. `identity` must stay as it is, or unfinished runs do not find their calls.
--- `keeps_running` makes the engine tell the operator that Ctrl-C does not end the command.
--- @param options ssh.CommandOptions
--- @param words ssh.Argument[]
--- @param shown string
--- @param request ssh.Request
--- @return table
local function intent_of(options, words, shown, request)
  local own = {
    text = ('on %s: %s'):format(options.host, shown), id = request.step, record = request.record, shown = shown,
    host = handles.over(pool.login_options(options), { timeout = options.timeout }), check = options.check ~= false,
    identity = {
      options.host, options.user or '', options.sudo and 'sudo' or '', words, options.stdin or '', options.env,
    },
    built_in = true, keeps_running = true, stdout_file = options.stdout_file, expect = options.expect,
    quiet = options.quiet,
  }
  if options.stdin_file or options.stdout_file then
    own.identity = { own.identity, options.stdin_file or '', options.stdout_file or '' }
  end
  if options.cwd then
    own.identity = { own.identity, options.cwd }
  end
  if options.as then
    return handles.over({ identity = own.identity, command = own, keeps_running = true }, options.intent)
  end
  return own
end

--- Takes the exit status out of stderr, where the host script reports an accepted failure, and decodes stdout.
--- @param result table of process.run
--- @param options ssh.CommandOptions
--- @param shown string
local function complete(result, options, shown)
  local accepts_failure = options.check == false or options.expect
  if result.truncated and (options.decode and result.stdout_state ~= 'complete' or accepts_failure) then
    refuse('RB0612', ('on %s, %s printed more than %d MiB'):format(options.host, shown, options.reads and 64 or 1),
      'write the output to a file with the stdout_file option')
  end
  if accepts_failure then
    local before, status = result.stderr:match '^(.*)runbook: exit status (%d+)\n$'
    if status then
      result.code, result.stderr = tonumber(status), before
    end
  end
  local warning = options.stdout_file and result.stderr:match 'warning: (a background process still has stdout[^\n]*)'
  if warning then -- only in a record that an earlier version left on the host
    handles.warn('open stdout', ('on %s, %s'):format(options.host, warning))
  end
  if not options.decode or not connection.is_expected(options, result.code) then
    return
  end
  if options.decode ~= 'lines' and result.replaced and result.stdout:find('\239\191\189', 1, true) then
    refuse('RB0815', ('on %s, the output of %s is not valid UTF-8'):format(options.host, shown),
      'convert it on the host, for example with iconv -f latin1 -t utf-8')
  end
  result.value = DECODERS[options.decode](result.stdout)
end

-- Sends $RUNBOOK_INPUT, its own stdin and END to ssh. The variable may contain secrets, so ssh does not inherit it.
local SEND_FILE = 'input=$RUNBOOK_INPUT; unset RUNBOOK_INPUT; { printf %%s "$input" && cat && printf %%s %s; } | %s'

--- Runs ssh with the command's input.
--- @param request ssh.Request
--- @param call table options of process.run
--- @param input string precedes the content of stdin_file
--- @param input_kind string
--- @return table
local function run_ssh(request, call, input, input_kind)
  if call.stdin_file then
    call.script = SEND_FILE:format(handles.shell_line { END }, handles.shell_line(request.words))
    if call.script:find 'rbsecret%-%x' then -- a script would be given its value
      refuse('RB0616', 'an argument of ssh contains a secret', 'pass the secret with the env option')
    end
    call.env = handles.over(call.env, { RUNBOOK_INPUT = request.password .. input })
    return process.sh(call)
  elseif tonumber(input_kind) then
    call.stdin = input
  elseif input_kind ~= 'no' then
    call.stdin = request.password .. input .. END
  end
  return process.run(handles.over(request.words, call))
end

--- Runs a command on the host, and waits for it to end.
--- @param options ssh.CommandOptions
--- @param words ssh.Argument[]
--- @param shown string the command, for people
--- @param name? string whose probe settles it; default: "ssh.run"
--- @return table
function command.run(options, words, shown, name)
  local is_once = effect_of(options) == 'once'
  if options.keep and is_once then
    refuse('RB0306', 'keep requires reads = true or idempotent = true, because otherwise the output, including the '
      .. 'secret, is saved on the host', 'reads = true')
  end
  local sent, input = words, options.stdin or ''
  if name == 'ssh.sh' and is_once and options.check ~= false then
    sent, input = progress.traced(words, input, options.expect)
  end
  if options.env then
    local delimiter = 'end-' .. crypto.random(16)
    sent = handles.joined({ 'sh', '-c', READ_ENVIRONMENT, delimiter }, sent)
    input = encode_environment(options.env, delimiter) .. input
  end
  local input_kind = kind_of_input(options)
  local result = exchange(options, sent, shown, input_kind, function(request)
    local call = {
      env = QUIET, start_marker = MARKER, reads = options.reads, idempotent = options.idempotent, keep = options.keep,
      channel = request.channel, changes = options.changes, quiet = options.quiet,
      stdin_file = options.stdin_file, stdout_file = options.stdout_file,
    }
    if is_once then
      call.as, call.intent = options.as or name or 'ssh.run', intent_of(options, words, shown, request)
    end
    return run_ssh(request, call, input, input_kind)
  end)
  if has_streams(result) then
    complete(result, options, shown)
  end
  return result
end

--- Runs an idempotent command on the host in a pipeline with a local one, for data of any size and encoding.
--- @param options ssh.CommandOptions
--- @param words ssh.Argument[]
--- @param shown string the command, for people
--- @param here { source?: string, sink?: string } the local shell command that writes its input, or reads its output
--- @return table result of the pipeline
function command.pipe(options, words, shown, here)
  return exchange(handles.over(options, { is_internal = true }), words, shown, 'yes', function(request)
    local call = { stdin = request.password, idempotent = true, env = QUIET, start_marker = MARKER }
    local ssh = handles.shell_line(request.words)
    if here.source then
      call[1] = ('{ cat && %s && printf %%s %s; } | %s'):format(here.source, handles.shell_line { END }, ssh)
    else -- if the host's side fails, so does the local one: the first has the reason
      local skip = ('while IFS= read -r line && [[ $line != *%s ]]; do :; done'):format(MARKER)
      call[1] = ('%s | { %s; %s; } || exit "${PIPESTATUS[0]/#0/1}"'):format(ssh, skip, here.sink)
      call.stdin = request.password .. END
    end
    return process.sh(call)
  end)
end

return command
