-- The forwarder's configuration: the signers whose reports it accepts for a DON. Without one, it rejects every report.
-- Call these functions in a step.

local bytecode = require 'keystone_bytecode'
local state = require 'state'

local forwarder = {}

--- @class crib.ForwarderConfig
--- @field contract string
--- @field don_id integer
--- @field f integer
--- @field oracles table[] the public keys of the signers

local VERSION = 1
local SET_CONFIG = 'setConfig(uint32 donId, uint32 configVersion, uint8 f, address[] signers)'
local UNVERSIONED_SET_CONFIG = 'setConfig(uint32 donId, uint8 f, address[] signers)'
local CONFIG_SET = 'ConfigSet(uint32 indexed donId, uint32 indexed configVersion, uint8 f, address[] signers)'
local ERRORS = {
  'error FaultToleranceMustBePositive()',
  'error ExcessSigners(uint256 numSigners, uint256 maxSigners)',
  'error InsufficientSigners(uint256 numSigners, uint256 minSigners)',
  'error DuplicateSigner(address signer)',
  'error InvalidSigner(address signer)',
}

local function signers_of(config)
  local signers = {}
  for index, keys in ipairs(config.oracles) do
    signers[index] = '0x' .. keys.OCR2OnchainPublicKey
  end
  return signers
end

local function text_of(f, signers)
  return ('%s %s'):format(tostring(f), table.concat(signers, ' '):lower())
end

local function state_key(place, config)
  return ('%sforwarder_configuration/%s'):format(place.prefix, tostring(config.don_id))
end

--- The code decides, because @chainlink/contracts 1.2.0 combines a versioned forwarder with the OCR3 contract of
--- June 2024.
local function is_versioned(chain, config)
  return bytecode.era(chain:code(config.contract), 'forwarder') ~= '2024-06'
end

local function newest_event(chain, config, from_block)
  local logs = chain:logs {
    CONFIG_SET, address = config.contract, from_block = from_block,
    where = { donId = config.don_id, configVersion = VERSION },
  }
  return logs[1] and logs[#logs].arguments
end

--- Returns whether the forwarder is known to have this configuration. A forwarder of June 2024 has no event for it, so
--- only the project state can tell.
--- @param chain eth.Chain
--- @param place crib.Place
--- @param config crib.ForwarderConfig
--- @param blocks { likely: integer, first?: any } where the search for the event starts, and where it continues
--- @return boolean
function forwarder.has(chain, place, config, blocks)
  local wanted = text_of(config.f, signers_of(config))
  if not is_versioned(chain, config) then
    local recorded = state.get(state_key(place, config)) or {}
    return recorded.contract == config.contract and recorded.text == wanted
  end
  local event = newest_event(chain, config, blocks.likely) or newest_event(chain, config, blocks.first or 0)
  return event ~= nil and text_of(event.f, event.signers) == wanted
end

--- @param chain eth.Chain
--- @param config crib.ForwarderConfig
--- @return table options for chain:send
function forwarder.set_config(chain, config)
  local signature, arguments = UNVERSIONED_SET_CONFIG, { config.don_id, config.f, signers_of(config) }
  if is_versioned(chain, config) then
    signature = SET_CONFIG
    table.insert(arguments, 2, VERSION)
  end
  return { 'setConfig', arguments, to = config.contract, abi = { signature, unpack(ERRORS) } }
end

--- @param place crib.Place
--- @param config crib.ForwarderConfig
function forwarder.record(place, config)
  state.put(state_key(place, config), { contract = config.contract, text = text_of(config.f, signers_of(config)) })
end

return forwarder
