--- Encrypts and decrypts files with the installed sops.
--- Program: sops --version --disable-version-check (https://github.com/getsops/sops/releases)
--- @class sops
local M, handles = ...
M.preview = {}
local crypto, fs, process = require 'crypto', require 'fs', require 'process'
local json, yaml = require 'json', require 'yaml'
local metadata, scalars = require 'runbook.sops.metadata', require 'runbook.sops.scalars'
local plaintext = require 'runbook.sops.plaintext'
local joined = handles.joined

-- As handles.explained takes them.
local MEANINGS = {
  { 'failed to get the data key', 'no key that can decrypt {file} is available',
    'the file\'s sops metadata lists the keys that can decrypt it. For an age key, set env = { SOPS_AGE_KEY_FILE = "…" '
      .. '}; for a KMS key, set env = { AWS_PROFILE = "…" }' },
  { 'could not decrypt value', '{file} was modified outside sops', 'to see the changes, run: git log -p {file}' },
  { 'mac mismatch', '{file} was modified outside sops', 'to see the changes, run: git log -p {file}' },
  { 'non-existent file', '{file} does not exist', 'relative paths are resolved from the project root' },
  { 'metadata not found', '{file} is not encrypted', 'encrypt it with sops.encrypt' },
  { 'already being encrypted', 'the data for {file} is already encrypted', 'write it unchanged with fs.write' },
  { 'expected json object start', 'the top level of {file} cannot be a list', 'wrap it in a table: { items = … }' },
  { 'with a top-level object', 'the top level of {file} cannot be a list', 'wrap it in a table: { items = … }' },
  { 'cannot unmarshal !!seq', 'the top level of {file} cannot be a list', 'wrap it in a table: { items = … }' },
  { 'no matching creation rules', 'no creation rule in .sops.yaml matches {file}',
    'add a rule, set the kms or age option, or keep the keys of an existing file with recipients = "file"' },
  { 'no keys provided', 'no recipients are specified for {file}',
    'set kms = "arn:aws:kms:…" or age = "age1…", add a .sops.yaml, or keep the keys of an existing file with '
      .. 'recipients = "file"' },
  { 'not defined: -filename-override', 'this sops version is too old to use .sops.yaml',
    'set the kms or age option, or upgrade to sops 3.9' },
  { 'could not generate data key', 'cannot encrypt with the master key',
    "check the key's ARN and your permission to use it; see the output above" },
}

-- By the ending of a file's name; sops treats all others as bytes.
local TYPES = { json = 'json', yaml = 'yaml', yml = 'yaml', env = 'dotenv', ini = 'ini' }

local function type_of(file, options)
  return options.type or TYPES[file:match '%.(%w+)$'] or 'binary'
end

-- Environment variables that would silently change who can decrypt a new file.
local READERS = {
  SOPS_KMS_ARN = false, SOPS_AGE_RECIPIENTS = false, SOPS_PGP_FP = false, SOPS_GCP_KMS_IDS = false,
  SOPS_AZURE_KEYVAULT_URLS = false, SOPS_VAULT_URIS = false, SOPS_HUAWEICLOUD_KMS_IDS = false, SOPS_CONFIG = false,
}

--- @class sops.Options
--- @field program? string sops executable, such as "/opt/sops"; default: sops on PATH
--- @field env? table additional environment variables, such as SOPS_AGE_KEY_FILE, AWS_PROFILE or PATH
--- @field type? 'json'|'yaml'|'dotenv'|'ini'|'binary' format of the plaintext; default: from the file extension
--- @field timeout? duration timeout for each command

--- Runs sops in the words of process.run.
local function sops(options, file, call)
  local words = joined({ options.program or 'sops' }, call)
  local given = { env = options.env, timeout = options.timeout, reads = true, quiet = true }
  local is_done, result = pcall(process.run, handles.over(handles.over(given, call), words))
  if is_done then
    return result
  end
  local problem = handles.explained(result, 'sops', MEANINGS)
  problem.message = problem.message:gsub('{file}', function() return file end)
  problem.hint = problem.hint and problem.hint:gsub('{file}', function() return file end)
  error(problem, 0)
end

--- Decodes a file without decrypting it. If that fails, the result is empty: every field then counts as encrypted, and
--- sops reports the cause.
--- @param text string
--- @param format string
--- @return table values of the first document
--- @return boolean has_more_documents
local function stored_values(text, format)
  if format == 'dotenv' or format == 'ini' then
    return metadata.decode_lines(text, format), false
  end
  -- sops writes its metadata at the end of each document.
  local first = format == 'yaml' and text:match '^(.-\nsops:.-\n)%-%-%-%s'
  local is_decoded, values = pcall(format == 'yaml' and yaml.decode or json.decode, first or text)
  if not is_decoded or type(values) ~= 'table' then
    values = {}
  end
  return values, type(first) == 'string'
end

--- Appends the JSON pointers of the strings that sops has left unencrypted.
--- @param value any
--- @param pointer string
--- @param pointers string[]
--- @return string[] pointers
local function unencrypted(value, pointer, pointers)
  if type(value) == 'table' then
    local comments = 0 -- an encrypted comment is an item of the stored list, but not of the decrypted one
    for key, part in pairs(value) do
      if type(key) == 'number' and type(part) == 'string' and part:find '^ENC%[.*,type:comment%]$' then
        comments = comments + 1
      else
        local token = type(key) == 'number' and key - 1 - comments or key:gsub('[~/]', { ['~'] = '~0', ['/'] = '~1' })
        unencrypted(part, pointer .. '/' .. token, pointers)
      end
    end
  elseif type(value) == 'string' and not value:find('ENC[', 1, true) then
    pointers[#pointers + 1] = pointer
  end
  return pointers
end

--- Whether sops has encrypted the file as bytes. A JSON file with an unknown ending has other fields.
--- @param stored table
--- @return boolean
local function holds_bytes(stored)
  for name in pairs(stored) do
    if name ~= 'data' and name ~= 'sops' then
      return false
    end
  end
  return type(stored.data) == 'string' and (stored.data == '' or stored.data:find ',type:str]$' ~= nil)
end

--- @class sops.decrypt.Options: sops.Options
--- @field key? any return only this value, by name or path: "encrypt", or { "acl", "tokens", "master" }
--- @field plain? string[] fields that are not secret, by name or path: { "host", "database.port" }
--- @field raw? boolean return the whole decrypted file as one secret, in its own format and with all its documents

--- Decrypts a file. Its strings become secrets of the run, except for the fields listed in the `plain` option. Secrets
--- can be compared with each other using ==.
--- Effect: read
--- Input: file
--- Errors: RB0612 · RB0611 · RB0613 · RB0306 no such key, or several YAML documents
--- @param file path file encrypted by sops
--- @param options? sops.decrypt.Options
--- @return any values in the file, or the value selected by `key`; raw bytes if the file is binary or `raw` is set
function M.decrypt(file, options)
  if options.raw and (options.key ~= nil or options.plain) then
    handles.refuse('RB0306', 'sops.decrypt: the raw option returns the whole file, so it cannot be combined with key '
      .. 'or plain',
      'remove the raw option, or remove the key and plain options')
  end
  local format = type_of(file, options)
  local is_read, text = pcall(fs.read, file)
  local stored, has_more_documents = stored_values(is_read and text or '', format)
  local call = joined({ '--decrypt', keep = { '' } }, options.type and { '--input-type', options.type })
  if options.raw or (format == 'binary' and options.key == nil and holds_bytes(stored)) then
    call.bytes = true -- sops's JSON output replaces bytes that are not UTF-8
    return crypto.base64_decode(sops(options, file, joined(call, { '--output-type', format, file })).value)
  end
  local function refuse_documents(problem)
    handles.refuse('RB0306', ('sops.decrypt: %s has several YAML documents, %s'):format(file, problem),
      'keep one document per file, or set raw = true to get all documents as one secret, which can be passed to a '
        .. "command's stdin")
  end
  if has_more_documents and options.key == nil then
    refuse_documents 'but only one can be returned as a table'
  end
  stored.sops = nil
  call.decode, call.plain, call.unencrypted = 'json', options.plain, unencrypted(stored, '', {})
  local value = sops(options, file, joined(call, { '--output-type', 'json', file })).value
  scalars.remember(file, value, stored, text)
  for _, name in ipairs(type(options.key) == 'table' and options.key or { options.key }) do
    if type(value) == 'table' and value[name] ~= nil then
      value = value[name]
    elseif has_more_documents then
      refuse_documents(('and the first has no key %s'):format(name))
    else
      handles.refuse('RB0306', ('sops.decrypt: %s has no key %s'):format(file, name))
    end
  end
  if format == 'binary' and type(value) == 'table' and value.data then
    return value.data
  end
  return value
end

--- @class sops.encrypt.Options: sops.Options
--- @field kms? any ARN of a KMS key, or a list of them
--- @field age? any age public key, or a list of them; if neither `kms` nor `age` is set, .sops.yaml selects the keys
--- @field recipients? 'file'|'rule' for an existing file: keep its keys and settings, or use those of .sops.yaml

--- Returns the ciphertext.
--- @param file string
--- @param data any
--- @param options sops.encrypt.Options
--- @param arguments string[] select the keys and the configuration
--- @return string
local function encrypt_with(file, data, options, arguments)
  local format = type_of(file, options)
  local call, input = { cwd = file:match '^(.*)/', env = handles.over(READERS, options.env) }, format
  if type(data) == 'string' then
    call.stdin = data
  elseif format == 'json' or format == 'binary' then
    call.stdin, input = scalars.encode(file, data, json.encode), 'json'
    call.json = not call.stdin and data or nil
  else -- sops reads the numbers of JSON as floats, which the other formats print as 1.048576e+07
    call.stdin, input = scalars.encode(file, data, yaml.encode) or yaml.encode(data), 'yaml'
  end
  joined(call, { '--encrypt', '--input-type', input, '--output-type', format }, arguments, { '/dev/stdin' })
  local encrypted = sops(options, file, call)
  if encrypted.stdout_state == 'truncated' then
    handles.refuse('RB0804', ('sops.encrypt: %s would be larger than 64 MiB'):format(file),
      'run sops with process.run and its stdout_file option')
  end
  return encrypted.stdout
end

local NO_RULE = { { 'no matching creation rules' }, { 'not defined: -filename-override' } }

--- Returns the ciphertext of a new file. The options replace only the keys of a creation rule.
local function encrypt_new(file, data, options)
  local keys = {}
  for _, flag in ipairs { 'kms', 'age' } do
    local value = options[flag]
    joined(keys, value and { '--' .. flag, type(value) == 'table' and table.concat(value, ',') or value })
  end
  local is_encrypted, result = pcall(encrypt_with, file, data, options, joined({ '--filename-override', file }, keys))
  if is_encrypted then
    return result
  elseif #keys == 0 or not handles.meaning((result.detail or {}).lines or {}, NO_RULE) then
    error(result, 0)
  end
  return encrypt_with(file, data, options, joined(keys, { '--config', '/dev/null' }))
end

--- Returns the ciphertext for the given content of a .sops.yaml.
local function encrypt_configured(file, data, options, configuration)
  local folder = fs.temp()
  fs.write(folder .. '/sops.yaml', configuration)
  local encrypted = encrypt_with(file, data, options, { '--config', folder .. '/sops.yaml' })
  fs.remove(folder, { recursive = true })
  return encrypted
end

--- Whether the call itself selects the recipients.
local function names_keys(options)
  for variable in pairs(READERS) do
    if variable ~= 'SOPS_CONFIG' and (options.env or {})[variable] then
      return true
    end
  end
  return options.kms ~= nil or options.age ~= nil
end

local ABSENT_OR_BINARY = { RB0801 = true, RB0815 = true }

--- Returns the text of the file that is about to be replaced; empty if it has none.
local function existing_text(file, options)
  local is_read, result = pcall(fs.read, file)
  if is_read then
    return result
  elseif options.recipients == 'file' and not ABSENT_OR_BINARY[result.code] then
    error(result, 0)
  elseif not options.recipients and not ABSENT_OR_BINARY[result.code] then
    handles.refuse(result.code, 'sops.encrypt cannot compare the recipients: ' .. result.message,
      'make the file readable, or remove it first')
  end
  return ''
end

--- Warns about values that lose their type: the recipe has replaced them, or an earlier session decrypted them.
local function report_new_strings(file, format, before, after)
  if format ~= 'yaml' and format ~= 'json' or before == '' then
    return
  end
  local old, new = stored_values(before, format), stored_values(after, format)
  local paths = scalars.turned_into_strings(old, new)
  if paths[1] then
    handles.warn('sops types', ('sops.encrypt stores these numbers or timestamps of %s as strings: %s. An unchanged '
      .. 'value keeps its type if the same step decrypts the file'):format(file, table.concat(paths, ', ')))
  end
end

--- Returns the ciphertext that replaces a file with the metadata `old`. If the rule in .sops.yaml selects other values
--- than the file does, it also returns the ciphertext of that rule.
local function encrypt_existing(file, data, options, old)
  if type(data) ~= 'string' then
    old.settings.encrypted_comment_regex = nil -- a table has no comments, so nothing would be encrypted
  end
  if options.recipients == 'file' then
    return encrypt_configured(file, data, options, metadata.configuration(old, old.settings))
  end
  local encrypted = encrypt_new(file, data, options)
  local new = assert(metadata.read(encrypted, type_of(file, options)), 'the output of sops has no metadata')
  if new.recipients ~= old.recipients and not names_keys(options) then
    handles.refuse('RB0306',
      ('sops.encrypt: .sops.yaml changes the recipients of %s from %s to %s'):format(
        file, old.recipients, new.recipients),
      'set recipients = "file" to keep the keys, or recipients = "rule" to replace them')
  end
  if json.encode(old.settings) == json.encode(new.settings) then
    return encrypted
  end
  return encrypt_configured(file, data, options, metadata.configuration(new, old.settings)),
    next(new.settings) and encrypted
end

--- Fails if the new text of a file would expose a value.
--- @param file string
--- @param format string
--- @param data any
--- @param texts { old: string, new: string, by_rule: string? }
local function reject_plaintext(file, format, data, texts)
  local versions = { given = data }
  for name, text in pairs(texts) do
    versions[name] = stored_values(text, format)
  end
  for name in pairs(versions.new) do
    if name == 'sops' or format == 'dotenv' and name:find '^sops_' then
      versions.new[name] = nil
    end
  end
  local fields = plaintext.exposed_fields(versions)
  if not fields[1] and type(data) == 'string' and plaintext.exposes_secret(data, texts.old, texts.new) then
    fields[1] = 'a secret'
  end
  if not fields[1] then
    return
  end
  local hint = 'extend a setting such as encrypted_regex in .sops.yaml, and apply it to an existing file with '
    .. 'recipients = "rule". If a field is not secret, list it in the plain option of the call that reads it'
  if texts.by_rule then
    hint = 'the file and .sops.yaml select different values for encryption. Choose with recipients = "rule" or '
      .. 'recipients = "file"; then runbook resume'
  end
  handles.refuse('RB0306', ('sops.encrypt would store %s in plain text in %s'):format(table.concat(fields, ', '), file),
    hint)
end

--- Writes an encrypted file atomically. The plaintext is never written to disk. Fails if a setting such as
--- encrypted_regex would leave a new secret unencrypted.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB0613 · RB0804 more than 64 MiB · RB0306 other recipients, or a plain secret
--- @param file path file to write
--- @param data any a table, or the file's contents as a string; may contain secrets
--- @param options? sops.encrypt.Options
--- @return string file
function M.encrypt(file, data, options)
  if options.recipients and names_keys(options) then
    handles.refuse('RB0306', 'sops.encrypt: the recipients option cannot be combined with keys in kms, age or env',
      'remove the recipients option, or the keys')
  end
  local format, before = type_of(file, options), existing_text(file, options)
  local old = options.recipients ~= 'rule' and metadata.read(before, format)
  local after, by_rule
  if old then
    after, by_rule = encrypt_existing(file, data, options, old)
  else
    after = encrypt_new(file, data, options)
  end
  -- A file that is not encrypted yet does not show which of its values may stay readable.
  local stored = metadata.read(before, format) and before or ''
  reject_plaintext(file, format, data, { old = stored, new = after, by_rule = by_rule })
  if type(data) ~= 'string' then
    report_new_strings(file, format, before, after)
  end
  fs.write(file, after)
  return file
end

--- sops generates a new data key each time, so the file changes even if its plaintext does not.
--- @param file string
--- @return table
function M.preview.encrypt(file)
  local note = 'creates the file; its content is not shown'
  if fs.exists(file) then
    note = 'replaces the file; its content is not shown'
  end
  local text = handles.shell_line { 'sops', '--encrypt', '--output', file }
  return { changes = true, text = text, note = note, result = file }
end

return M
