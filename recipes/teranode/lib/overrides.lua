-- Reads and validates an overrides file (teranode.yaml). README.md describes its format.

local data = require 'data'
local definitions = require 'definitions'
local services = require 'services'
local yaml = require 'yaml'

local overrides = {}

local SERVICE_KEYS = { 'addresses', 'flag', 'needs', 'ports', 'published', 'says', 'settings' }
local SIDECAR_KEYS = { image = true, command = true }

-- Settings that the recipes own, with what to do instead.
local RESERVED = {
  network = 'use -p network=NAME',
  SETTINGS_CONTEXT = 'remove it: the recipes choose the context that matches the deployment',
  rpc_user = 'remove it: the recipes call JSON-RPC as the user teranode',
  blockchain_store = 'export the environment variable BLOCKCHAIN_STORE instead',
  utxostore = 'export the environment variable UTXOSTORE instead',
}

-- Patterns for the lowercase names of settings that hold credentials.
local CREDENTIALS = {
  'pass$', 'password', 'passphrase', 'secret', 'private_?key', 'api_?key', 'access_?key', 'shared_?key', 'token$',
  '^pk%d', '_pk$',
}

--- Ends the run. `path` locates the problem in the file. Messages never include a setting's value.
local function reject(path, message, hint)
  fail { ('%s: %s'):format(path, message), hint = hint, exit = 2, final = true }
end

local function edit_distance(first, second)
  local previous = {}
  for column = 0, #second do
    previous[column] = column
  end
  for row = 1, #first do
    local current = { [0] = row }
    for column = 1, #second do
      local substitution = previous[column - 1]
      if first:byte(row) ~= second:byte(column) then
        substitution = substitution + 1
      end
      current[column] = math.min(substitution, previous[column] + 1, current[column - 1] + 1)
    end
    previous = current
  end
  return previous[#second]
end

--- Rejects a name that is not in `allowed`, and suggests the closest one.
local function expect_among(path, kind, name, allowed)
  local closest, distance = nil, math.huge
  for _, candidate in ipairs(allowed) do
    if candidate == name then
      return
    end
    local candidate_distance = edit_distance(name:lower(), candidate)
    if candidate_distance < distance then
      closest, distance = candidate, candidate_distance
    end
  end
  local hint = 'available: ' .. table.concat(allowed, ', ')
  if distance <= 2 then
    hint = ('did you mean "%s"? %s'):format(closest, hint)
  end
  reject(path, ('unknown %s "%s"'):format(kind, name), hint)
end

--- Returns a YAML mapping. A key without a value counts as an empty mapping.
local function mapping(path, value)
  if data.is_null(value) then
    return {}
  elseif type(value) ~= 'table' or data.is_array(value) then
    reject(path, 'expected a mapping of names to values')
  end
  return value
end

--- Returns a YAML list whose items must be in `allowed`.
local function list_of(path, kind, value, allowed)
  if type(value) ~= 'table' or not data.is_array(value) then
    reject(path, 'expected a list, such as [a, b]')
  end
  local items = {}
  for index, item in ipairs(value) do
    items[index] = tostring(item)
    expect_among(path, kind, items[index], allowed)
  end
  return items
end

local function sorted_keys(map)
  local keys = {}
  for key in pairs(map) do
    keys[#keys + 1] = key
  end
  table.sort(keys)
  return keys
end

--- Returns a new table with the entries of both. Those of `second` take precedence.
local function merged(first, second)
  local result = {}
  for _, map in ipairs { first, second } do
    for key, value in pairs(map) do
      result[key] = value
    end
  end
  return result
end

--- Formats a number without an exponent: tostring(0.00000001) is "1e-08".
local function decimal(number)
  for digits = 0, 20 do
    local text = ('%.' .. digits .. 'f'):format(number)
    if tonumber(text) == number then
      return text
    end
  end
  return tostring(number)
end

local function is_credential(key, text)
  if text == 'true' or text == 'false' then
    return false
  end
  for _, pattern in ipairs(CREDENTIALS) do
    if key:lower():find(pattern) then
      return true
    end
  end
  return text:find '://[^/]*@' ~= nil
end

--- Validates one setting, and returns its value as a string.
local function read_setting(path, key, value)
  if key:find '%.' then
    reject(path, ('"%s" has a context suffix, which Teranode ignores in environment variables'):format(key),
      ('write "%s". For one network only, put it under networks: NAME: settings:'):format(key:match '^[^.]*'))
  elseif not key:find '^[%a_][%w_]*$' then
    reject(path, ('"%s" is not a valid setting name'):format(key), 'use letters, digits and underscores')
  elseif RESERVED[key] then
    reject(path, key .. ' cannot be set in this file', RESERVED[key])
  elseif type(value) == 'table' or data.is_null(value) then
    reject(path, key .. ' must be a string, a number or a boolean', "for an empty value, write ''")
  end
  local text = tostring(value)
  if type(value) == 'number' then
    text = decimal(value)
  end
  if is_credential(key, text) then
    reject(path, key .. ' holds credentials, which would be readable in the journal or in a ConfigMap',
      "put it in the node's local.env or, on Kubernetes, in its Secret \"teranode\"")
  elseif text:find "['\n]" then
    reject(path, key .. ' contains a single quote or a newline', 'in a URL, encode a single quote as %27')
  end
  return text
end

local function read_settings(path, value)
  local settings = {}
  for key, setting in pairs(mapping(path, value)) do
    settings[key] = read_setting(path, key, setting)
  end
  return settings
end

local function read_ports(path, value, service)
  for use, port in pairs(mapping(path, value)) do
    expect_among(path, 'port', use, sorted_keys(service.ports))
    if type(port) ~= 'number' or port % 1 ~= 0 or port < 1 or port > 65535 then
      reject(path, use .. ' must be an integer from 1 to 65535')
    end
  end
  return merged(service.ports, mapping(path, value))
end

local function read_addresses(path, value, service)
  local addresses = read_settings(path, value)
  for key, address in pairs(addresses) do
    for use in address:gmatch '{(%w+)}' do
      expect_among(path .. '.' .. key, 'port', use, sorted_keys(service.ports))
    end
  end
  return merged(service.addresses, addresses)
end

local function read_published(path, value, service)
  local published = list_of(path, 'port', value, sorted_keys(service.ports))
  for _, use in ipairs(published) do
    if use == 'http' then
      return published
    end
  end
  return reject(path, 'the list must include the http port')
end

--- The names of all services that the Teranode program can run.
local function service_names()
  local names = definitions.names(services.all)
  for _, service in ipairs(definitions.OPTIONAL) do
    if not definitions.named(services.all, service.name) then
      names[#names + 1] = service.name
    end
  end
  return names
end

--- Returns a service's definition with an entry of the file merged into it.
local function read_service(path, entry, base)
  local service = merged(base, {})
  if entry.flag ~= nil and entry.flag ~= base.flag then
    reject(path, ('Teranode starts %s with the flag "%s", not "%s"'):format(base.name, base.flag, tostring(entry.flag)),
      'remove the flag key: the flags are compiled into Teranode')
  end
  if entry.says ~= nil then
    service.says = tostring(entry.says):gsub('%s+', ' ')
  end
  if entry.needs ~= nil then
    local allowed = service_names()
    for _, name in ipairs(sorted_keys(services.DEPENDENCIES)) do
      allowed[#allowed + 1] = name
    end
    service.needs = list_of(path .. '.needs', 'service', entry.needs, allowed)
  end
  service.ports = read_ports(path .. '.ports', entry.ports, base)
  service.addresses = read_addresses(path .. '.addresses', entry.addresses, base)
  if entry.published ~= nil then
    service.published = read_published(path .. '.published', entry.published, base)
  end
  service.own_settings = merged(base.own_settings or {}, read_settings(path .. '.settings', entry.settings))
  return service
end

--- @class teranode.Overrides
--- @field settings table<string, string> node-wide settings
--- @field services teranode.Service[] complete definitions of the services that the file names, sorted by name

--- Returns `base` with the `settings` and `services` of a section merged into it.
local function read_section(prefix, section, base)
  local by_name = {}
  for _, service in ipairs(base.services) do
    by_name[service.name] = service
  end
  for name, value in pairs(mapping(prefix .. 'services', section.services)) do
    local path = prefix .. 'services.' .. name
    local entry = mapping(path, value)
    for key in pairs(entry) do
      if SIDECAR_KEYS[key] then
        reject(path, ('"%s" is not supported: every service runs the Teranode program'):format(key),
          'run sidecars separately, for example in their own compose project or Deployment')
      end
      expect_among(path, 'key', key, SERVICE_KEYS)
    end
    expect_among(prefix .. 'services', 'service', name, service_names())
    by_name[name] = read_service(path, entry, by_name[name] or definitions.default(name))
  end
  local list = {}
  for index, name in ipairs(sorted_keys(by_name)) do
    list[index] = by_name[name]
  end
  return { settings = merged(base.settings, read_settings(prefix .. 'settings', section.settings)), services = list }
end

--- Validates a whole file, and returns the overrides for one network. An invalid file ends the run with exit code 2.
--- @param text string the file's content
--- @param file string the file's name, for messages
--- @param network string
--- @return teranode.Overrides
function overrides.parse(text, file, network)
  local is_yaml, document = pcall(yaml.decode, text, { name = file })
  if not is_yaml then
    fail { document.message, hint = 'correct the file, then run the same command again', exit = 2, final = true }
  end
  document = mapping(file, document)
  for key in pairs(document) do
    expect_among(file, 'key', key, { 'networks', 'services', 'settings' })
  end
  local common = read_section(file .. ': ', document, { settings = {}, services = {} })
  local result = common
  for name, value in pairs(mapping(file .. ': networks', document.networks)) do
    local path = ('%s: networks.%s'):format(file, name)
    expect_among(file .. ': networks', 'network', name, services.NETWORKS)
    local section = mapping(path, value)
    for key in pairs(section) do
      expect_among(path, 'key', key, { 'services', 'settings' })
    end
    local specific = read_section(path .. '.', section, common)
    if name == network then
      result = specific
    end
  end
  return result
end

return overrides
