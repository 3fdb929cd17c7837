--- Evaluates, builds and runs flakes with the installed nix. A flake includes only the files that git tracks.
--- Program: nix --version (https://nixos.org/download)
--- @class nix
local M, handles = ...
local process = require 'process'
local joined = handles.joined

-- As handles.explained takes them.
local MEANINGS = {
  { 'cannot connect to socket', 'cannot connect to the Nix daemon', 'to start the daemon, run: systemctl start '
    .. 'nix-daemon', true },
  { 'unable to download', 'a download failed', 'check the URL in the output above', true },
  { 'could not find a flake.nix', 'flake.nix not found', 'set folder = "…" to the directory that contains flake.nix' },
  { 'does not provide attribute', 'the flake has no such attribute',
    "to list the attributes, run this in the flake's directory: nix flake show" },
}

--- @class nix.Options
--- @field folder? path directory of the flake; default: the project root
--- @field flake? string flake reference to use instead of a directory, such as "github:input-output-hk/bitte"
--- @field program? string nix executable, such as "/opt/nix/bin/nix"; default: nix on PATH
--- @field flags? string[] extra arguments for nix: { "--impure" }
--- @field env? table additional environment variables; a PATH given here is also used to find nix
--- @field timeout? duration timeout for each command

--- What nix misses because git does not track it: why, and the command that helps. Of a missing attribute nix names no
--- file; it may be any that is not tracked.
local function untracked(options, said)
  local missing = said:match "%-source/([^'\n]+)'" or said:match "[Pp]ath '([^'\n]+)'[^\n]* not tracked"
  if options.flake or not missing and not said:find 'does not provide attribute' then
    return
  end
  local function first(...)
    local found = process.run(joined({
      'git', 'ls-files', '--others', cwd = options.folder, env = options.env, reads = true, quiet = true,
      check = false, decode = 'lines',
    }, { ... })).value or {}
    return found[1] and (missing or found[1])
  end
  local add = { 'git', '-C', options.folder or '.', 'add', '-N' }
  local file = first('--exclude-standard', '--', missing or '.')
  if file then
    return ('git does not track %s, so nix does not see it'):format(file), handles.shell_line(joined(add, { file }))
  elseif missing and first('--', missing) then
    return ('.gitignore excludes %s, so nix does not see it'):format(missing),
      'if it is safe for every user on this machine to read the file, add '
        .. 'it: ' .. handles.shell_line(joined(add, { '--force', missing }))
  end
end

--- Runs nix in the words of process.run. A read must not complete flake.lock, which nix does by default.
--- @param options nix.Options
--- @param command string "eval"
--- @param call table
local function nix(options, command, call)
  local words = joined({
    options.program or 'nix', '--extra-experimental-features', 'nix-command flakes', command,
  }, call.reads and { '--no-write-lock-file' }, options.flags, call)
  local given = { cwd = options.folder, env = options.env, timeout = options.timeout }
  local is_done, result = pcall(process.run, handles.over(handles.over(given, call), words))
  if is_done then
    return result
  end
  local why, help = untracked(options, table.concat((result.detail or {}).lines or {}, '\n'))
  if why then
    result.message, result.hint = ('nix %s: %s'):format(command, why), help .. '; then runbook resume'
    error(result, 0)
  end
  error(handles.explained(result, 'nix ' .. command, MEANINGS, call.reads or call.idempotent), 0)
end

--- As nix names it on its command line.
local function installable(options, attribute)
  return (options.flake or '.') .. (attribute == '' and '' or '#' .. attribute)
end

--- @class nix.eval.Options: nix.Options
--- @field apply? string Nix function to apply to the value, such as "builtins.attrNames"

--- Evaluates an attribute of a flake.
--- Effect: read
--- Errors: RB0612 · RB0611 · RB0613
--- @param attribute string attribute path, such as "clusters.infra-production.name"
--- @param options? nix.eval.Options
--- @return any value of the attribute
function M.eval(attribute, options)
  return nix(options, 'eval', joined({ '--json', reads = true, decode = 'json' },
    options.apply and { '--apply', options.apply }, { installable(options, attribute) })).value
end

--- @class nix.build.Options: nix.Options
--- @field link? path path of a symlink to the build result; the link protects the result from garbage collection

--- Without a link in the options or the flags, a build creates none.
local function link_arguments(options)
  if options.link then
    return { '--out-link', options.link }
  end
  for _, flag in ipairs(options.flags or {}) do
    if flag == '--out-link' or flag == '-o' then
      return {}
    end
  end
  return { '--no-link' }
end

--- Builds an attribute of a flake. Returns immediately if it is already built.
--- Effect: idempotent
--- Replay: reverts nothing
--- Errors: RB0612 · RB0611 · RB0613
--- @param attribute string attribute path, such as "nomadJobs.web" or "openssl^bin"; "" builds the default package
--- @param options? nix.build.Options
--- @return string path in the Nix store
function M.build(attribute, options)
  local built = nix(options, 'build', joined({ '--json', idempotent = true, decode = 'json' },
    link_arguments(options), { installable(options, attribute) })).value
  local outputs = built[1].outputs
  local first, path = next(outputs)
  if not outputs.out and next(outputs, first) then
    handles.refuse('RB0306', ('nix build: %s has several outputs, and none is "out"'):format(attribute),
      ('select an output: "%s^%s"'):format(attribute, first))
  end
  return outputs.out or path
end

--- @class nix.run.Options: nix.Options, command.Options
--- @field [integer] string the attribute, followed by the arguments for its program

--- @class nix.Output
--- @field code integer exit status
--- @field stdout string
--- @field stderr string
--- @field text string stdout without the trailing newline
--- @field value any stdout parsed in the format given by the decode option
--- @field truncated? boolean true if stdout or stderr was truncated
--- @field replaced? boolean true if binary data in stdout or stderr was replaced
--- @field stdout_state? string with either flag: "truncated", "replaced" or "complete"; with stdout_file: "redirected"
--- @field ms integer duration in milliseconds

--- Runs a program from a flake, in the flake's directory.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614
--- @param options nix.run.Options
--- @return nix.Output
function M.run(options)
  local call = { installable(options, options[1] or ''), '--', remote = true, unpack(options, 2) }
  return nix(options, 'run', handles.over(call, handles.command_options(options)))
end

-- What `nix develop` does before it gives one the shell. Its temporary folder goes.
local SHELL = [[env -0
printf 'shell\0'
set +eu
eval "$(cat)" >&2
rm -rf "$NIX_BUILD_TOP"
env -0]]

-- Those of a build, which have no meaning outside of it.
local OF_BUILD = { NIX_BUILD_TOP = 1, TMP = 1, TMPDIR = 1, TEMP = 1, TEMPDIR = 1, OLDPWD = 1, shellHook = 1 }

--- Returns the environment variables that a flake's dev shell sets, including PATH. To use them in a command, pass
--- `env = nix.shell()`.
--- Effect: read
--- Errors: RB0612 · RB0611 · RB0613
--- @param options? nix.Options
--- @return table variables keyed by name
function M.shell(options)
  local script = nix(options, 'print-dev-env', { options.flake, reads = true, quiet = true }).stdout
  if situation().dry_run and (script:match '\nshellHook=([^\n]*)' or "''") ~= "''" then
    error({ code = 'RB1230', message = "nix.shell would run the dev shell's shellHook, which may change files" }, 0)
  end
  local before, after, variables = {}, {}, {}
  local said = process.sh { SHELL, stdin = script, cwd = options.folder, env = options.env, reads = true, quiet = true }
  local seen = before
  for name, value in said.stdout:gmatch '([^=%z]+)=?([^%z]*)%z' do
    if name == 'shell' and value == '' then
      seen = after
    else
      seen[name] = value
    end
  end
  if not next(after) then
    handles.refuse('RB0306', "nix print-dev-env: the dev shell's shellHook terminated the shell",
      'remove exit or exec from the shellHook, or use another flake')
  end
  for name, value in pairs(after) do
    variables[name] = before[name] ~= value and not OF_BUILD[name] and value or nil
  end
  return variables
end

return M
