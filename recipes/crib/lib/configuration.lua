-- The OCR3 configuration: the one that ocr_config.json asks for, and the one on the chain. Call these functions in a
-- step.

local bytecode = require 'keystone_bytecode'
local fs = require 'fs'
local json = require 'json'
local ocr3 = require 'ocr3'
local ocr3_check = require 'ocr3_check'
local process = require 'process'
local secrets = require 'ocr3_secrets'

local configuration = {}

local SIGNER_TYPES = { ['2024-06'] = 'address[]', ['2024-10'] = 'bytes[]' }
local DETAILS = 'latestConfigDetails() returns (uint32 configCount, uint32 blockNumber, bytes32 configDigest)'
local CONFIG_SET = 'ConfigSet(uint32 previousConfigBlockNumber, bytes32 configDigest, uint64 configCount, %s signers, '
  .. 'address[] transmitters, uint8 f, bytes onchainConfig, uint64 offchainConfigVersion, bytes offchainConfig)'
local SET_CONFIG = 'function setConfig(%s signers, address[] transmitters, uint8 f, bytes onchainConfig, '
  .. 'uint64 offchainConfigVersion, bytes offchainConfig)'

--- The parameters that determine a configuration.
--- @class crib.ConfigurationParameters
--- @field chain_id integer
--- @field era '2024-06'|'2024-10'
--- @field ocr_config string
--- @field ocr_seed? string
--- @field key? string

--- Returns the ABI of setConfig, which plans and error messages use.
--- @param era string
--- @return string[]
function configuration.abi(era)
  return { SET_CONFIG:format(SIGNER_TYPES[era]), 'error InvalidConfig(string message)' }
end

--- Reads ocr_config.json, and rejects unknown and missing keys.
--- @param path string
--- @return table settings
function configuration.read_file(path)
  if not fs.exists(path) then
    fail {
      ('the OCR3 configuration %s does not exist'):format(path),
      hint = ('to start with the shipped one, copy it and resume: cp %s %s'):format(
        process.quote(recipe_file 'templates/ocr_config.json'), process.quote(path)),
      exit = 2,
    }
  end
  local is_json, settings = pcall(json.decode, fs.text(path))
  if not is_json then
    fail {
      ('%s is not valid JSON: %s'):format(path, settings.message), hint = 'correct the file, then resume', exit = 2,
    }
  elseif type(settings) ~= 'table' or type(settings.OracleConfig or settings) ~= 'table' then
    fail { path .. ' is not a JSON object', hint = 'expected { "OracleConfig": { … } }', exit = 2 }
  end
  ocr3_check.keys(path, settings)
  return settings
end

--- Reads ocr_config.json, and rejects a configuration that these nodes would not accept.
--- @param p crib.ConfigurationParameters
--- @param oracles table[] the nodes' public keys
--- @return table settings
function configuration.read_valid_file(p, oracles)
  local settings = configuration.read_file(p.ocr_config)
  for _, note in ipairs(ocr3.check { config = settings, nodes = oracles, multichain = p.era ~= '2024-06' }) do
    log(note)
  end
  return settings
end

--- @param p crib.ConfigurationParameters
--- @param settings table the contents of ocr_config.json
--- @param oracles table[] the nodes' public keys
--- @param contract string
--- @return table wanted the result of ocr3.set_config
function configuration.wanted(p, settings, oracles, contract)
  local derived = secrets.of(p, contract)
  return ocr3.set_config {
    nodes = oracles, config = settings, multichain = p.era ~= '2024-06',
    shared_secret = derived.shared_secret, ephemeral_key = derived.ephemeral_key,
  }
end

--- Returns the last ConfigSet event of a block. Fails if the RPC node no longer has it.
--- @param chain eth.Chain
--- @param filter table the options of chain:logs, without the blocks
--- @param block integer
--- @return table arguments
function configuration.event(chain, filter, block)
  filter.from_block, filter.to_block = block, block
  local logs = chain:logs(filter)
  if #logs == 0 then
    fail {
      ('%s was configured in block %d, but the RPC node has no log of that event'):format(filter.address, block),
      hint = 'use an RPC node that still has the logs of that block: runbook resume -p rpc_url=URL',
    }
  end
  return logs[#logs].arguments
end

--- @param chain eth.Chain
--- @param contract string
--- @param era string
--- @return { block?: integer, set?: table } live `set` has the event's arguments; empty without a configuration
function configuration.on_chain(chain, contract, era)
  bytecode.check_era(chain:code(contract), contract, era)
  local details = chain:call { DETAILS, to = contract }
  if bigint(details.configCount) == 0 then
    return {}
  end
  local block = bigint(details.blockNumber):to_number()
  local filter = { CONFIG_SET:format(SIGNER_TYPES[era]), address = contract }
  return { block = block, set = configuration.event(chain, filter, block) }
end

--- @param live table the result of configuration.on_chain
--- @param changes string[] the result of secrets.changes
--- @return string
function configuration.describe(live, changes)
  if not live.set then
    return 'the contract has no configuration yet'
  end
  return ('the configuration from block %d %s'):format(live.block,
    changes[1] and 'differs in ' .. table.concat(changes, ', ') or 'is up to date')
end

--- Compares ocr_config.json with the contract. Fails if setConfig would replace a secret that it must keep.
--- @param p crib.ConfigurationParameters
--- @param chain eth.Chain
--- @param contract string
--- @param oracles table[] the nodes' public keys
--- @return { differs: boolean, text: string, settings: table, f: integer, block?: integer }
function configuration.compare(p, chain, contract, oracles)
  local settings = configuration.read_valid_file(p, oracles)
  local wanted = configuration.wanted(p, settings, oracles, contract)
  local live = configuration.on_chain(chain, contract, p.era)
  return {
    differs = secrets.must_send(p, contract, wanted, live.set),
    text = configuration.describe(live, live.set and secrets.changes(p, contract, wanted, live.set) or {}),
    settings = settings, f = wanted.f, block = live.block,
  }
end

--- Fails if the contract does not have this configuration, because someone else has configured it, or because the
--- nodes or the seed have changed between two sessions.
--- @param p crib.ConfigurationParameters
--- @param chain eth.Chain
--- @param contract string
--- @param wanted table the result of configuration.wanted
function configuration.verify(p, chain, contract, wanted)
  local live = configuration.on_chain(chain, contract, p.era)
  local changes = live.set and secrets.changes(p, contract, wanted, live.set) or {}
  if not live.set or changes[1] then
    fail {
      ('%s does not have the requested configuration: %s'):format(contract, configuration.describe(live, changes)),
      hint = 'the nodes, the seed or the contract have changed during this run. To apply the current values, run this '
        .. 'recipe again with --restart, and without fresh_contracts',
    }
  end
end

return configuration
