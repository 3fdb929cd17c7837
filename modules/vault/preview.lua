-- Previews for dry runs. They show the names of a secret's fields, never the values.
local previews, handles = ...
local client = require 'runbook.vault.client'

-- Auth methods whose credentials are not spent by a login.
local REUSABLE_METHODS = {
  alicloud = true, aws = true, azure = true, cert = true, gcp = true, github = true, kubernetes = true, ldap = true,
  userpass = true,
}
local SINGLE_USE_FIELDS = { 'secret_id', 'nonce', 'passcode', 'totp', 'pkcs7', 'identity' }

--- Abandons the step if the login could spend its credentials.
--- @param method string
--- @param fields table login parameters
function previews.require_reusable_login(method, fields)
  local is_reusable = REUSABLE_METHODS[method]
  for _, name in ipairs(SINGLE_USE_FIELDS) do
    is_reusable = is_reusable and fields[name] == nil
  end
  if not is_reusable then
    handles.refuse('RB1230', ('vault.login "%s" could spend a single-use secret; if the credentials can be used '
      .. 'repeatedly, set reusable = true'):format(method))
  end
end

--- @return boolean is_readable false if the token lacks the permission
--- @return table? fields
--- @return integer? version
local function read_if_allowed(options, place, metadata)
  local is_read, there, version = pcall(client.read, options, place, metadata)
  if is_read then
    return true, there, version
  elseif type(there) ~= 'table' or (there.detail or {}).reason ~= 'right' then
    error(there, 0)
  end
  return false
end

--- @return string lines one for each field that is added (+), changed (~) or removed (-)
local function changed_fields(before, after)
  local names, lines = {}, {}
  for name in pairs(handles.over(before, after)) do
    names[#names + 1] = name
  end
  table.sort(names)
  for _, name in ipairs(names) do
    if before[name] == nil then
      lines[#lines + 1] = '+ ' .. name
    elseif after[name] == nil then
      lines[#lines + 1] = '- ' .. name
    elseif client.print_of(before[name]) ~= client.print_of(after[name]) then
      lines[#lines + 1] = '~ ' .. name
    end
  end
  return table.concat(lines, '\n')
end

--- @param path string
--- @param before table
--- @param after table
--- @return string[]
local function deleted_fields(path, before, after)
  local fields = {}
  for name in pairs(before) do
    if after[name] == nil then
      fields[#fields + 1] = ('field %s of %s'):format(name, path)
    end
  end
  table.sort(fields)
  return fields
end

--- @param path string
--- @param data table
--- @param options vault.put.Options
--- @return table
function previews.put(path, data, options)
  local preview = { changes = true, text = 'vault kv put ' .. path }
  local place, metadata = client.places(options, path, 'PUT')
  local is_readable, there, version = read_if_allowed(options, place, metadata)
  if not is_readable then
    if not metadata then
      client.reject_check(options, path, place)
    end
    preview.note, version = 'the token may not read the secret, so it is always written', options.check
  elseif there and client.print_of(there) == client.print_of(data) then
    client.verify_unchanged(options, path, version)
    return { changes = false, text = preview.text, result = version }
  else
    client.require_version(options, path, there, version)
    preview.note = changed_fields(there or {}, data)
    preview.deletes = deleted_fields(path, there or {}, data)
  end
  if not metadata then
    preview.result = 0
  elseif version then
    preview.result = version + 1
  end
  return preview
end

--- @param path string
--- @param options vault.Options
--- @return table
function previews.delete(path, options)
  local text = 'vault kv delete ' .. path
  local is_readable, there = read_if_allowed(options, client.places(options, path, 'DELETE'))
  if not is_readable then
    return { unknown = 'the token may not read the secret', text = text }
  end
  return { changes = there ~= nil, text = text, note = changed_fields(there or {}, {}) }
end

return previews
