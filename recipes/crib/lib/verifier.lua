-- The contracts that verify reports of prices: a proxy, behind it a verifier, in that a configuration for each feed.

local configuration = require 'configuration'
local crypto = require 'crypto'
local feeds = require 'feeds'
local identities = require 'identities'
local json = require 'json'
local ocr3 = require 'ocr3'
local secrets = require 'ocr3_secrets'

local verifier = {}

local SET_CONFIG = 'setConfig(bytes32 feedId, address[] signers, bytes32[] offchainTransmitters, uint8 f, '
  .. 'bytes onchainConfig, uint64 offchainConfigVersion, bytes offchainConfig, '
  .. '(address addr, uint64 weight)[] recipientAddressesAndWeights)'
local DETAILS = 'latestConfigDetails(bytes32 feedId) returns (uint32 configCount, uint32 blockNumber, '
  .. 'bytes32 configDigest)'
local INITIALIZE = 'initializeVerifier(address verifierAddress)'
local INITIALIZED = 'VerifierInitialized(address verifierAddress)'
local ABI = {
  SET_CONFIG,
  'error ExcessSigners(uint256 numSigners, uint256 maxSigners)',
  'error FaultToleranceMustBePositive()',
  'error InsufficientSigners(uint256 numSigners, uint256 minSigners)',
  'error NonUniqueSignatures()',
  'error ZeroAddress()',
}
local CONFIG_SET = 'ConfigSet(bytes32 indexed feedId, uint32 previousConfigBlockNumber, bytes32 configDigest, '
  .. 'uint64 configCount, address[] signers, bytes32[] transmitters, uint8 f, bytes onchainConfig, '
  .. 'uint64 offchainConfigVersion, bytes offchainConfig)'

--- Timings of feeds that report every 250 ms.
local TIMES = {
  DeltaProgressMillis = 10000,
  DeltaResendMillis = 10000,
  DeltaInitialMillis = 400,
  DeltaRoundMillis = 5000,
  DeltaGraceMillis = 0,
  DeltaCertifiedCommitRequestMillis = 1000,
  DeltaStageMillis = 0,
  MaxRoundsPerEpoch = 25,
  TransmissionSchedule = 'auto',
  MaxDurationQueryMillis = 0,
  MaxDurationObservationMillis = 250,
  MaxDurationAcceptMillis = 0,
  MaxDurationTransmitMillis = 0,
}
--- Version 1, and the prices that are believed: 0 to the most that 64 bits with a sign can say.
local ONCHAIN_CONFIG = ('0x%064x%064x%048x7fffffffffffffff'):format(1, 0, 0)
--- A day until a report expires, and no fee.
local REPORTING = crypto.hex_encode(json.encode { baseUSDFee = '0', expirationWindow = 86400 })

--- What all feeds of a DON are configured with.
--- @param keys table entries of PublicKeys.json of the nodes that take part
--- @param options table f; secrets = the result of secrets.of
--- @return table wanted in the form of ocr3.set_config, without calldata
function verifier.configuration(keys, options)
  local config = { MaxFaultyOracles = options.f }
  for name, value in pairs(TIMES) do
    config[name] = value
  end
  local set_config = ocr3.set_config {
    nodes = keys,
    config = config,
    shared_secret = options.secrets.shared_secret,
    ephemeral_key = options.secrets.ephemeral_key,
    reporting_plugin_config = REPORTING,
  }
  set_config.onchain_config, set_config.calldata = ONCHAIN_CONFIG, nil
  for index, node in ipairs(keys) do
    set_config.transmitters[index] = '0x' .. node.CSAPublicKey:gsub('^csa_', '')
  end
  return set_config
end

--- Registers the verifier with the proxy, unless it is registered. Runs steps.
--- @param chain eth.Chain
--- @param proxy { address: string, block?: any }
--- @param contract string the verifier
--- @return integer transactions
function verifier.register(chain, proxy, contract)
  local is_registered = step('check the verifier registration', function()
    for _, entry in ipairs(chain:logs { INITIALIZED, address = proxy.address, from_block = proxy.block or 0 }) do
      if entry.arguments.verifierAddress:lower() == contract:lower() then
        return true
      end
    end
    return false
  end)
  if is_registered then
    return 0
  end
  step('register the verifier with the proxy', function()
    return chain:send({ INITIALIZE, { contract }, to = proxy.address }).hash
  end)
  return 1
end

local function last_event(chain, contract, feed)
  local details = chain:call { DETAILS, { feed.id }, to = contract }
  if bigint(details.configCount) == 0 then
    return nil
  end
  local filter = { CONFIG_SET, address = contract, where = { feedId = feed.id } }
  return configuration.event(chain, filter, bigint(details.blockNumber):to_number())
end

--- Configures the feeds whose configuration differs, in one step for each.
--- @param p table<string, any> the parameters chain_id, key and ocr_seed
--- @param chain eth.Chain
--- @param contract string the verifier
--- @param don { f: integer, keys: table[] } the public keys are those of its oracles
--- @return integer transactions
function verifier.configure(p, chain, contract, don)
  local wanted = verifier.configuration(don.keys, { f = don.f, secrets = secrets.of(p, contract) })
  local outdated = step('list feeds to configure', function()
    local found = {}
    for _, feed in ipairs(feeds.KEYSTONE) do
      found[#found + 1] = secrets.must_send(p, contract, wanted, last_event(chain, contract, feed)) and feed or nil
    end
    return found
  end)
  each('configure the feed', outdated, { key = feeds.key }, function(feed)
    identities.verify()
    local arguments = {
      feed.id, wanted.signers, wanted.transmitters, wanted.f, wanted.onchain_config, wanted.offchain_config_version,
      wanted.offchain_config, {},
    }
    return chain:send({ SET_CONFIG, arguments, to = contract, abi = ABI }).hash
  end)
  return #outdated
end

--- Returns the block of each feed's configuration, by feed ID. A step.
function verifier.config_blocks(chain, list, contract)
  return step('read the configuration blocks', function()
    local blocks = {}
    for _, feed in ipairs(list) do
      blocks[feed.id] = bigint(chain:call({ DETAILS, { feed.id }, to = contract }).blockNumber):to_number()
    end
    return blocks
  end)
end

return verifier
