-- Decides which services a node runs, and with which settings: from lib/services.lua, the parameters `services`,
-- `archive` and `overrides`, and the services that the node already has. A recipe resolves this once, and returns it
-- from a step, so that editing the overrides file does not affect a resumed run.

local definitions = require 'definitions'
local fs = require 'fs'
local json = require 'json'
local overrides = require 'overrides'
local services = require 'services'

local configuration = {}

local DEFAULT_FILE = 'teranode.yaml'

--- The services that keep every block. On mainnet they need several TB in addition to the node's own 2 TB.
local ARCHIVE = { blockpersister = true, utxopersister = true }
configuration.ARCHIVE = ARCHIVE

local UTXOPERSISTER_NOTE = 'note: this node runs utxopersister. In Teranode versions from before June 2026, that '
  .. 'service exits with "unknown magic" at its second UTXO set, and at every start after that'

--- @class teranode.Configuration
--- @field services teranode.Service[] the services to run
--- @field custom teranode.Service[] the definitions that the overrides file adds or changes
--- @field settings table<string, string> node-wide settings, which take precedence over the generated ones

--- @class teranode.Deployment
--- @field kind 'one process'|'processes'|'containers'|'kubernetes'
--- @field network string
--- @field existing? string[] the services that the node already has

local function reject(message, hint)
  fail { message, hint = hint, exit = 2, final = true }
end

--- Returns the declaration of the `overrides` parameter.
--- @return any
function configuration.overrides_parameter()
  return param.path {
    required = false,
    help = 'YAML file with your own settings and services (default: teranode.yaml in the project root, if it exists)',
  }
end

--- Returns the declaration of the `archive` parameter.
--- @return any
function configuration.archive_parameter()
  return param.boolean {
    required = false,
    help = 'run blockpersister and utxopersister, which keep every block and need several more TB on mainnet '
      .. '(default: those that the node already runs, and blockpersister on regtest)',
  }
end

--- Rejects parameters that no overrides file could make valid. Needs no step.
--- @param p { services: string[]?, archive: boolean? }
function configuration.check_parameters(p)
  for _, name in ipairs(p.services or {}) do
    if not definitions.default(name) then
      services.find(name) -- fails, and lists the services
    end
  end
  if p.services and p.archive ~= nil then
    reject('the services and archive parameters cannot be combined',
      'omit archive, and list blockpersister and utxopersister in services if you want them')
  end
end

local function find_file(p)
  if p.overrides and not fs.exists(p.overrides) then
    reject('the overrides file does not exist: ' .. p.overrides)
  elseif not p.overrides and fs.glob(DEFAULT_FILE)[1] then -- unlike fs.exists, a resume notices a new file
    return DEFAULT_FILE
  elseif not p.overrides then
    for _, name in ipairs(fs.list '.') do
      if name:lower():find '^teranode%.ya?ml$' then
        reject(('%s would be ignored, because the overrides file must be named %s'):format(name, DEFAULT_FILE),
          ('rename it, or pass -p overrides=%s'):format(name))
      end
    end
  end
  return p.overrides
end

--- Rejects port changes that the deployment cannot make: containers and pods listen on Teranode's default ports.
local function check_ports(file, service, kind)
  local is_movable = {}
  if kind == 'containers' then
    for _, use in ipairs(service.published or {}) do
      is_movable[use] = true
    end
  end
  for use, port in pairs(definitions.default(service.name).ports) do
    if service.ports[use] ~= port and not is_movable[use] then
      local reason = "Teranode's operator uses fixed ports"
      if kind == 'containers' then
        reason = 'in containers, only published ports can be changed'
      end
      reject(('%s: cannot change the %s port of %s: %s'):format(file, use, service.name, reason),
        'remove the port, or pass another file with -p overrides=FILE')
    end
  end
end

local function check_operator_support(file, custom)
  local propagation = definitions.named(custom, 'propagation')
  if propagation and next(propagation.own_settings or {}) then
    reject(file .. ": services.propagation.settings is not supported on Kubernetes: Teranode's operator would replace "
      .. 'the propagation pods endlessly', 'move these settings to the node-wide `settings`')
  end
end

local function check_shared_process(file, list)
  local set_by = {}
  for _, service in ipairs(list) do
    for key, value in pairs(service.own_settings or {}) do
      local other = set_by[key]
      if other and other.own_settings[key] ~= value then
        reject(('%s: %s and %s share one process, but have different values for %s'):format(file, other.name,
          service.name, key), 'use one value, or run each service as a separate process with -p apart=true')
      end
      set_by[key] = service
    end
  end
end

--- Returns the archive services to keep when the `archive` parameter is not set, as a set.
--- utxopersister is not a default, because many versions of it crash; see UTXOPERSISTER_NOTE.
local function default_archive(list, deployment, custom)
  local kept = {}
  if deployment.network == 'regtest' then
    kept.blockpersister = true
    kept.utxopersister = definitions.named(custom, 'utxopersister') ~= nil
  end
  for _, name in ipairs(deployment.existing or {}) do
    kept[name] = true
  end
  for _, service in ipairs(list) do
    for _, need in ipairs(service.needs) do
      if ARCHIVE[need] and not ARCHIVE[service.name] and not (deployment.network == 'regtest' and kept[need]) then
        return ARCHIVE
      end
    end
  end
  return kept
end

local function select_archive(list, archive, deployment, custom)
  local kept = {}
  if archive == nil then
    kept = default_archive(list, deployment, custom)
  elseif archive then
    kept = ARCHIVE
  end
  local selected = {}
  for _, service in ipairs(list) do
    if kept[service.name] or not ARCHIVE[service.name] then
      selected[#selected + 1] = service
    end
  end
  return services.check(selected)
end

--- Reads the overrides file and selects the services. Call it inside a step, before anything is changed.
--- @param p { services: string[]?, archive: boolean?, overrides: string? }
--- @param deployment teranode.Deployment
--- @return teranode.Configuration
function configuration.resolve(p, deployment)
  local file, custom = find_file(p), { settings = {}, services = {} }
  if file then
    log('using the overrides in ' .. file)
    custom = overrides.parse(fs.read(file), file, deployment.network)
  end
  local list = definitions.choose(custom.services, p.services, deployment.network)
  if not p.services then
    list = select_archive(list, p.archive, deployment, custom.services)
  end
  if definitions.named(list, 'utxopersister') then
    log(UTXOPERSISTER_NOTE)
  end
  if deployment.kind == 'kubernetes' then
    check_operator_support(file, custom.services)
  end
  if deployment.kind == 'one process' then
    check_shared_process(file, list)
  elseif deployment.kind ~= 'processes' then
    for _, service in ipairs(custom.services) do
      check_ports(file, service, deployment.kind)
    end
  end
  if not p.services and deployment.network ~= 'regtest' then
    if definitions.named(list, 'blockpersister') then
      log 'this node archives every block, which needs several more TB on mainnet'
    else
      log 'this node does not archive blocks; to keep every block, pass -p archive=true'
      -- By default the pruner waits for blockpersister, so the UTXO store would grow without limit.
      custom.settings.pruner_block_trigger = custom.settings.pruner_block_trigger or 'OnBlockMined'
    end
  end
  return {
    services = definitions.storable(list), custom = definitions.storable(custom.services), settings = custom.settings,
  }
end

--- Returns the services of the node in a directory, or nil if there is no node. Call it inside a step.
--- @param directory string
--- @return string[]?
function configuration.existing_services(directory)
  local path = directory .. '/node.json'
  if not fs.exists(path) then
    return nil
  end
  return json.decode(fs.read(path)).services
end

return configuration
