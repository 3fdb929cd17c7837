-- Reads the recipients and settings of an encrypted file, and writes them as a creation rule.
local metadata, handles = ...
local json, yaml = require 'json', require 'yaml'

--- @class sops.Metadata
--- @field groups table[] key groups, as in a creation rule
--- @field threshold? integer the number of groups that are needed to decrypt
--- @field recipients string describes the groups; equal if the same keys can decrypt
--- @field settings table selects the values that are encrypted and authenticated, as in a creation rule

--- @param text string
--- @param format 'dotenv'|'ini'
--- @return table values as in sops's JSON output: those of an INI file by section
function metadata.decode_lines(text, format)
  local values = {}
  local section = values
  if format == 'ini' then
    section = {}
    values.DEFAULT = section
  end
  for line in text:gmatch '[^\n]+' do
    local title, name, value = line:match '^%[(.*)%]%s*$', line:match '^([^#;=]-)%s*=%s*(.*)$'
    if title and format == 'ini' then
      values[title] = values[title] or {}
      section = values[title]
    elseif name then
      section[name] = value
    end
  end
  return values
end

--- Restores the nesting of names such as "age__list_0__map_recipient".
--- @param values table<string, string>
--- @param prefix string of the names that belong to the metadata
--- @return table
local function unflatten(values, prefix)
  local root = {}
  for name, value in pairs(values) do
    if name:sub(1, #prefix) == prefix then
      local path = name:sub(#prefix + 1):gsub('__map_', '\n'):gsub('__list_', '\n#')
      --- @type table, string|integer
      local parent, key = root, 'sops'
      for part in path:gmatch '[^\n]+' do
        parent[key] = parent[key] or {}
        parent = parent[key]
        key = part:find '^#%d+$' and tonumber(part:sub(2)) + 1 or part
      end
      parent[key] = value
    end
  end
  return root.sops
end

--- @param text string
--- @param format string
--- @return any section nil if the text is not a sops file of this format
local function sops_section(text, format)
  if format == 'dotenv' then
    return unflatten(metadata.decode_lines(text, format), 'sops_')
  elseif format == 'ini' then
    return unflatten(metadata.decode_lines(text, format).sops or {}, '')
  elseif format == 'yaml' then
    text = ('\n' .. text .. '\n.'):match '\n(sops:.-\n)[^%s#]' or text
  end
  local is_decoded, values = pcall(format == 'yaml' and yaml.decode or json.decode, text)
  return is_decoded and type(values) == 'table' and values.sops or nil
end

--- For each type of key, a function that returns a stored key's name and, if that differs, its entry in a rule.
--- @type table<string, fun(key: table): string, table?>
local KEY_TYPES = {
  age = function(key) return key.recipient end,
  azure_kv = function(key)
    return ('%s/keys/%s'):format(key.vault_url, key.name),
      { vaultUrl = key.vault_url, key = key.name, version = key.version }
  end,
  gcp_kms = function(key) return key.resource_id, { resource_id = key.resource_id } end,
  hc_vault = function(key) return ('%s/v1/%s/keys/%s'):format(key.vault_address, key.engine_path, key.key_name) end,
  hckms = function(key) return key.key_id, { key_id = key.key_id } end,
  kms = function(key)
    local name = key.arn .. (key.role and '+' .. key.role or '') .. (key.context and json.encode(key.context) or '')
    return name, { arn = key.arn, role = key.role, context = key.context, aws_profile = key.aws_profile }
  end,
  pgp = function(key) return key.fp end,
}

--- @param stored table a key group of a file
--- @return table group for a creation rule
--- @return string names of its keys
local function read_group(stored)
  local group, names = {}, {}
  for key_type, read_key in pairs(KEY_TYPES) do
    local field = key_type == 'azure_kv' and 'azure_keyvault' or key_type
    for _, key in ipairs(stored[key_type] or {}) do
      local name, entry = read_key(key)
      group[field] = handles.joined(group[field] or {}, { entry or name })
      names[#names + 1] = name
    end
  end
  table.sort(names)
  return group, table.concat(names, ', ')
end

--- @param section table
--- @return table settings without those that have their default value
local function read_settings(section)
  local settings = { mac_only_encrypted = tostring(section.mac_only_encrypted) == 'true' or nil }
  for _, selector in ipairs { 'suffix', 'regex', 'comment_regex' } do
    settings['encrypted_' .. selector] = section['encrypted_' .. selector]
    settings['unencrypted_' .. selector] = section['unencrypted_' .. selector]
  end
  if settings.unencrypted_suffix == '_unencrypted' then
    settings.unencrypted_suffix = nil
  end
  return settings
end

--- Returns the metadata of an encrypted file; nil for any other text.
--- @param text string
--- @param format string
--- @return sops.Metadata?
function metadata.read(text, format)
  local section = sops_section(text, format)
  if type(section) ~= 'table' or not section.mac then
    return nil
  end
  local groups, names = {}, {}
  for index, stored in ipairs(section.key_groups or { section }) do
    groups[index], names[index] = read_group(stored)
  end
  local found = { groups = groups, recipients = names[1], settings = read_settings(section) }
  if #groups > 1 then
    table.sort(names)
    found.threshold = tonumber(section.shamir_threshold) or #groups
    found.recipients = ('%d of the groups (%s)'):format(found.threshold, table.concat(names, '), ('))
  end
  return found
end

--- Returns a .sops.yaml with one rule for all files.
--- @param keys sops.Metadata supplies the recipients
--- @param settings table
--- @return string
function metadata.configuration(keys, settings)
  local rule = handles.over(settings, { key_groups = keys.groups, shamir_threshold = keys.threshold })
  return yaml.encode { creation_rules = { rule } }
end

return metadata
