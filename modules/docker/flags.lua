-- Reads the `flags` of a container where they affect runbook: above all the env files, whose content can change.
local flags, handles = ...
local crypto, fs, json = require 'crypto', require 'fs', require 'json'
local client = require 'runbook.docker.client'

local LABEL = 'runbook.env-files'

--- Returns the values of a flag, given as `--flag value` or as `--flag=value`.
--- @param list? string[]
--- @param name string
--- @return string[]
function flags.values(list, name)
  local arguments, values = list or {}, {}
  for index, argument in ipairs(arguments) do
    if argument == name then
      values[#values + 1] = arguments[index + 1]
    elseif argument:sub(1, #name + 1) == name .. '=' then
      values[#values + 1] = argument:sub(#name + 2)
    end
  end
  return values
end

--- Returns the flags of docker run that its input and output need.
--- @param options docker.run.Options
--- @return string[]
function flags.for_streams(options)
  local needed, has_log_flag = {}, false
  for _, flag in ipairs(options.flags or {}) do
    if options.stdout_file and (flag == '--tty' or flag:find '^%-i?ti?$') then
      handles.refuse('RB0306', ('docker.run: %s would corrupt stdout_file, because a terminal changes line endings')
        :format(flag), 'remove the flag')
    end
    has_log_flag = has_log_flag or flag:find '^%-%-log%-' ~= nil
  end
  if options.stdin or options.stdin_file then
    needed[#needed + 1] = '--interactive'
  end
  if options.stdout_file and not has_log_flag then -- the daemon would copy all of the data into its log
    needed[#needed + 1] = '--log-driver=none'
  end
  return needed
end

--- @class docker.EnvFiles
--- @field variables table<string, string> those that reach the container
--- @field inherited table<string, boolean> true for a name without a value
--- @field hash string
--- @field label string for docker run --label

--- Reads the files of --env-file. Returns nil if there are none, or if one is missing: docker reports that if it has to
--- create the container.
--- @param list? string[]
--- @return docker.EnvFiles?
function flags.env_files(list)
  local paths, variables, inherited = flags.values(list, '--env-file'), {}, {}
  if #paths == 0 then
    return nil
  end
  for _, path in ipairs(paths) do
    if not fs.exists(path) then
      return nil
    end
    for line in fs.text(path):gmatch '[^\n]+' do
      local name, value = line:match '^%s*([^#=%s][^=]*)=(.-)\r?$'
      if name then
        variables[name], inherited[name] = value, false
      elseif line:find '^%s*[%w_]+\r?$' then
        inherited[line:match '[%w_]+'] = true
      end
    end
  end
  for _, flag in ipairs { '--env', '-e' } do
    for _, override in ipairs(flags.values(list, flag)) do
      variables[override:match '^[^=]*'] = nil
    end
  end
  local hash = crypto.sha256(json.encode(variables))
  return { variables = variables, inherited = inherited, hash = hash, label = LABEL .. '=' .. hash }
end

--- Returns the names of the variables whose values docker takes from its own environment, as with `--env TAG`.
--- @param list? string[]
--- @param env_files? docker.EnvFiles
--- @return string[]
function flags.inherited_variables(list, env_files)
  local inherited, names = handles.over({}, env_files and env_files.inherited), {}
  local previous = ''
  for _, argument in ipairs(list or {}) do
    local setting = (previous == '--env' or previous:find '^%-[dit]*e$') and argument
      or argument:match '^%-%-env=(.+)' or argument:match '^%-[dit]*e=?(.+)'
    if setting then
      inherited[setting:match '^[^=]*'] = not setting:find '='
    end
    previous = argument
  end
  for name, is_inherited in pairs(inherited) do
    names[#names + 1] = is_inherited and name or nil
  end
  return names
end

--- Returns whether a container was created with the current content of the env files.
--- @param options docker.Options
--- @param container table as containers.inspect returns it
--- @param env_files? docker.EnvFiles
--- @return boolean
function flags.has_env_files(options, container, env_files)
  if not env_files then
    return true
  elseif container.labels[LABEL] then
    return container.labels[LABEL] == env_files.hash
  end
  -- Earlier versions of runbook set no label. Comparing values finds every change except a removed variable.
  local actual = {}
  for _, entry in ipairs(client.run(options, {
    'container', 'inspect', '--format', '{{json .Config.Env}}', container.id, reads = true, quiet = true,
    decode = 'json',
  }).value or {}) do
    actual[entry] = true
  end
  for name, value in pairs(env_files.variables) do
    if not actual[name .. '=' .. value] then
      return false
    end
  end
  return true
end

return flags
