-- The overrides of a cluster have two layers: the file that the recipes generate, and the user's file.
-- A new file replaces only its own layer, and devspace gets both as one file.

local data = require 'data'
local json = require 'json'
local overrides = require 'overrides'
local yaml = require 'yaml'

local layers = {}

--- @class crib.Layers
--- @field generated? string
--- @field user? string

--- The fields of a deployment in devspace.yaml.
local DEPLOYMENT_FIELDS = { helm = true, kubectl = true, name = true, namespace = true, updateImageTags = true }
--- The pipeline recognizes the nodes of several DONs by such names.
local DON_NODE = '%d+%-[%w-]*node%d*'

local function is_map(value)
  return type(value) == 'table' and not data.is_null(value) and not data.is_array(value)
end

--- Returns the map at a path of keys, or an empty one.
--- @param value any
--- @param ... string
--- @return table
function layers.map_at(value, ...)
  for _, key in ipairs { ... } do
    value = is_map(value) and value[key]
  end
  return is_map(value) and value or {}
end

--- @param text? string an overrides file
--- @return table values its helm values
function layers.values(text)
  return layers.map_at(yaml.decode(text or ''), 'helm', 'values')
end

--- @param name string
--- @return boolean
function layers.is_don_node(name)
  return name:find('^' .. DON_NODE .. '$') ~= nil
end

--- Rejects a file that devspace cannot merge into a deployment.
--- @param path string
--- @param text string
function layers.check_format(path, text)
  local document = yaml.decode { text = text, name = path } or {}
  local is_valid = is_map(document)
  for key in pairs(layers.map_at(document)) do
    is_valid = is_valid and DEPLOYMENT_FIELDS[key]
  end
  if not is_valid then
    fail {
      ('%s does not have the format of a devspace deployment'):format(path),
      hint = 'wrap the helm values in "helm: { values: … }", then resume',
      exit = 2,
    }
  end
end

--- Preprovision files and the files of Chainlink's scripts have no header, so they are recognized by their content.
local function is_generated(text)
  if overrides.namespace(text) then
    return true
  end
  local values = layers.values(text)
  local nodes = layers.map_at(values, 'chainlink', 'nodes')
  for name, node in pairs(nodes) do
    if name:find '^0%-.*bt%-node%d+$' and layers.map_at(node).image and layers.map_at(values, 'ingress').hosts then
      return true
    end
  end
  return layers.map_at(nodes, 'node1').image == '${runtime.images.app}' and text:find 'ForwarderAddress' ~= nil
end

--- Returns the layers after a file has replaced the one that it belongs to.
--- @param current crib.Layers
--- @param text? string
--- @return crib.Layers
function layers.with(current, text)
  if text and is_generated(text) then
    return { generated = text, user = current.user }
  end
  return { generated = current.generated, user = text or current.user }
end

local function reject_toml(node)
  fail {
    ('your overrides set overridesToml for %s, but that node needs the generated one'):format(node),
    hint = 'remove overridesToml from your file, and pass that file with -p overrides=FILE. To change the TOML, edit '
      .. 'the generated file, and pass it to crib/deploy as overrides',
    exit = 2,
  }
end

--- Rejects a user's file that sets overridesToml, for a run that will generate it for every node.
--- @param text string
function layers.check_no_toml(text)
  for name, node in pairs(is_generated(text) and {} or layers.map_at(layers.values(text), 'chainlink', 'nodes')) do
    if layers.map_at(node).overridesToml then
      reject_toml(name)
    end
  end
end

--- Merges maps and replaces other values, as devspace does. Each value is encoded in the table that it was decoded
--- into, because in another table, a scalar such as 0644 or `yes` would be quoted and become a string.
--- @return string text a YAML map
local function merge(generated, user, parent)
  local parts, shared = {}, {}
  for key, value in pairs(user) do
    if key == 'overridesToml' and generated[key] and generated[key] ~= value then
      reject_toml(parent)
    elseif is_map(value) and is_map(generated[key]) then
      local nested = merge(generated[key], value, key):gsub('[^\n]+', '  %0')
      table.insert(parts, ('%s:\n%s'):format(key:find '^%a+$' and key or json.encode(key), nested))
      table.insert(shared, key)
    end
    generated[key] = nil
  end
  for _, key in ipairs(shared) do
    user[key] = nil
  end
  for _, rest in ipairs { generated, user } do
    table.insert(parts, next(rest) and yaml.encode(rest) or '')
  end
  local text = table.concat(parts)
  return text == '' and '{}\n' or text
end

--- Returns the file for devspace. A single layer is returned unchanged.
--- @param current crib.Layers
--- @return string? text
function layers.merged(current)
  if not (current.generated and current.user) then
    return current.generated or current.user
  end
  local document, user = layers.map_at(yaml.decode(current.generated)), layers.map_at(yaml.decode(current.user))
  user.helm = layers.map_at(user, 'helm') -- an empty wrapper is null, which would remove all values
  user.helm.values = layers.map_at(user.helm, 'values')
  -- The pipeline expects the names of nodes without quotes.
  local text = merge(document, user):gsub('(\n +)"(' .. DON_NODE .. ')":', '%1%2:')
  local namespace = overrides.namespace(current.generated)
  return namespace and overrides.of(namespace, text) or text
end

return layers
