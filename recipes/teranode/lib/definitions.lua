-- Service definitions beyond the list in lib/services.lua: the services that an overrides file can add, and lookups in
-- the definitions that are stored with a node.

local services = require 'services'

local definitions = {}

--- Services that the Teranode program contains, but that run only if an overrides file adds them. The operator
--- fixes `kubernetes.spec`, a camel-case key like blockPersister or utxoPersister that can differ from the name.
--- @type teranode.Service[]
definitions.OPTIONAL = {
  {
    name = 'alert',
    flag = 'alert',
    says = 'receives and applies the messages of the BSV alert system',
    needs = { 'blockchain', 'blockassembly' },
    ports = { p2p = 9908 },
    addresses = { ALERT_P2P_PORT = '{p2p}' },
    kubernetes = { spec = 'alertSystem', deployment = 'alert' },
  },
  {
    name = 'validator',
    flag = 'validator',
    says = 'validates transactions for the services that have useLocalValidator=false',
    needs = { 'blockchain', 'blockassembly' },
    ports = { grpc = 8081, http = 8834 },
    addresses = {
      validator_grpcListenAddress = '127.0.0.1:{grpc}',
      validator_grpcAddress = 'localhost:{grpc}',
      validator_httpListenAddress = '127.0.0.1:{http}',
      validator_httpAddress = 'http://localhost:{http}',
    },
    kubernetes = { spec = 'validator', deployment = 'validator', scales = true },
  },
}

--- Returns the service with this name, or nil.
--- @param list teranode.Service[]
--- @param name string
--- @return teranode.Service?
function definitions.named(list, name)
  for _, service in ipairs(list) do
    if service.name == name then
      return service
    end
  end
  return nil
end

--- Returns the names of the services, in order.
--- @param list teranode.Service[]
--- @return string[]
function definitions.names(list)
  local names = {}
  for index, service in ipairs(list) do
    names[index] = service.name
  end
  return names
end

--- Returns the default definition of a shipped or optional service, or nil.
--- @param name string
--- @return teranode.Service?
function definitions.default(name)
  return definitions.named(services.all, name) or definitions.named(definitions.OPTIONAL, name)
end

--- Returns the definition that is stored with a node. For a node that stores none, returns the shipped definition.
--- @param one teranode.Node
--- @param name string
--- @return teranode.Service
function definitions.of(one, name)
  return definitions.named(one.definitions or {}, name) or services.find(name)
end

--- Returns the shipped list with these definitions in place of those of the same name. Other definitions are appended,
--- because a service's health port depends on its position.
--- @param custom teranode.Service[]
--- @return teranode.Service[]
function definitions.merge(custom)
  local merged = {}
  for index, service in ipairs(services.all) do
    merged[index] = definitions.named(custom, service.name) or service
  end
  for _, service in ipairs(custom) do
    if not definitions.named(merged, service.name) then
      merged[#merged + 1] = service
    end
  end
  return merged
end

--- Calls services.choose on the shipped list merged with custom definitions.
--- @param custom teranode.Service[]
--- @param names? string[] default: all services that the network needs
--- @param network string
--- @return teranode.Service[]
function definitions.choose(custom, names, network)
  local shipped = services.all
  services.all = definitions.merge(custom)
  local is_valid, result = pcall(services.choose, names, network)
  services.all = shipped
  if not is_valid then
    error(result, 0)
  end
  return result
end

--- Returns copies that may be stored in the journal and with a node. They omit the `settings` of lib/services.lua,
--- which are not checked for credentials.
--- @param list teranode.Service[]
--- @return teranode.Service[]
function definitions.storable(list)
  local copies = {}
  for index, service in ipairs(list) do
    copies[index] = {}
    for key, value in pairs(service) do
      if key ~= 'settings' then
        copies[index][key] = value
      end
    end
  end
  return copies
end

--- Adds node-wide settings to `values`: those that lib/services.lua defines for these services, then `overriding`.
--- @param values table<string, string>
--- @param list teranode.Service[]
--- @param overriding? table<string, string>
function definitions.add_settings(values, list, overriding)
  for _, service in ipairs(list) do
    local shipped = definitions.named(services.all, service.name) or service
    for key, value in pairs(shipped.settings or {}) do
      values[key] = tostring(value)
    end
  end
  for key, value in pairs(overriding or {}) do
    values[key] = value
  end
end

--- Returns the settings that apply only to these services, as sorted KEY='value' lines.
--- @param list teranode.Service[] the services of one process or container
--- @return string
function definitions.own_settings_text(list)
  local values, lines = {}, {}
  for _, service in ipairs(list) do
    for key, value in pairs(service.own_settings or {}) do
      values[key] = value
    end
  end
  for key, value in pairs(values) do
    lines[#lines + 1] = ("%s='%s'\n"):format(key, value)
  end
  table.sort(lines)
  return table.concat(lines)
end

return definitions
