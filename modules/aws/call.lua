-- The parts of aws.call: reads its arguments, builds the command, and decodes the output.
local call, handles = ...
local json, process = require 'json', require 'process'
local command, secrets = require 'runbook.aws.command', require 'runbook.aws.secrets'

-- Common binary parameters, by service. AWS CLI 1 sends their bytes; AWS CLI 2 decodes them from base64 first.
local BINARY_PARAMETERS = {
  acm = { 'Certificate', 'CertificateChain', 'Passphrase', 'PrivateKey' },
  ec2 = { 'PublicKeyMaterial' },
  kinesis = { 'Data' },
  kms = { 'CiphertextBlob', 'Mac', 'Message', 'Plaintext', 'Signature' },
  lambda = { 'Payload', 'ZipFile' },
  secretsmanager = { 'SecretBinary' },
}

--- Returns the arguments that make the installed CLI read binary parameters as the option `binary` specifies.
--- @param service string
--- @param options aws.call.Options
--- @return string[]
local function binary_arguments(service, options)
  if not options.binary then
    for _, parameter in ipairs(BINARY_PARAMETERS[service] or {}) do
      if (options.input or {})[parameter] then
        log(('aws.call: AWS CLI 2 reads %s as base64, but AWS CLI 1 reads it as raw bytes; set binary = "base64" or '
          .. '"raw"'):format(
          parameter))
      end
    end
    return {}
  end
  local version = process.run { 'aws', '--version', env = options.env, reads = true, quiet = true }
  if not (version.stdout .. version.stderr):find 'aws%-cli/1%.' then
    return { '--cli-binary-format=' .. (options.binary == 'raw' and 'raw-in-base64-out' or 'base64') }
  elseif options.binary == 'base64' then
    handles.refuse('RB0306', 'aws.call: binary = "base64" needs AWS CLI 2, and version 1 is installed',
      'install AWS CLI 2, or pass the value as an argument: "--plaintext", "fileb://FILE"')
  end
  return {}
end

--- Returns the recipe's own `keep` with the field rules added.
--- @param keep string|table
--- @param rules table[]
--- @return string|table
local function with_rules(keep, rules)
  if type(keep) == 'string' then -- all output is one secret already
    return keep
  elseif keep[1] then
    return handles.joined({}, keep, rules)
  end
  local both = handles.over(keep)
  for index, rule in ipairs(rules) do
    both['rule ' .. index] = rule
  end
  return both
end

local FLAGS_OF_OPTIONS = { endpoint = '--endpoint-url', input = '--cli-input-json', profile = '--profile' }

--- Returns the options for command.run, with the region of the arguments. Rejects other arguments that the module's
--- own flags would override.
--- @param options aws.call.Options
--- @return aws.Options
function call.resolve_options(options)
  for option, flag in pairs(FLAGS_OF_OPTIONS) do
    local value = command.option_value(options, flag)
    if value and options[option] and value ~= options[option] then
      handles.refuse('RB0306',
        ('aws.call: the argument %s conflicts with the %s option, which overrides it'):format(flag, option),
        ('remove the argument, and set the %s option to the intended value'):format(option))
    end
  end
  local format = command.option_value(options, '--output')
  if format and format ~= 'json' then
    handles.refuse('RB0306', ('aws.call always requests JSON, so --output %s has no effect'):format(format),
      "remove --output, and read the result's value field")
  end
  return handles.over(options, { region = options.region and command.option_value(options, '--region') })
end

--- Returns the call as command.run takes it.
--- @param options aws.call.Options
--- @return table
function call.prepare(options)
  local service, operation = command.name_in(options)
  local prepared = handles.joined({
    input = options.input, missing = options.missing, reads = options.reads, idempotent = options.idempotent,
    stdin_file = options.stdin_file, stdout_file = options.stdout_file, quiet = options.quiet,
  }, options, binary_arguments(service, options))
  local rules = secrets.rules(service, operation, options)
  if options.keep then
    prepared.keep, prepared.decode = with_rules(options.keep, rules or {}), 'json'
  elseif not options.stdout_file then
    prepared.rules, prepared.decode = rules, 'lines'
  end
  if not options.reads and not options.idempotent then
    prepared.as = 'aws.call'
    prepared.intent = {
      text = ('aws %s %s'):format(service, operation), built_in = true, missing = options.missing, identity = {
        options.id or options.profile or '', options.region or '', { unpack(options) }, options.input or {},
      },
    }
    if options.stdin_file or options.stdout_file then
      handles.joined(prepared.intent.identity, { options.stdin_file or '', options.stdout_file or '' })
    end
  end
  return prepared
end

--- Returns the decoded response; nil if the command printed no JSON.
--- @param options aws.call.Options
--- @param result table of process.run
--- @return any
function call.response(options, result)
  -- Earlier releases recorded a decoded response with secrets without setting `decoded`.
  local is_object = type(result.value) == 'table' and type(next(result.value)) == 'string'
  if options.keep or result.decoded or is_object then
    return result.value
  elseif result.stdout:find '^%s*[%[{"]' then
    return json.decode(result.stdout)
  end
  return nil
end

return call
