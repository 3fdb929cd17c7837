-- The configuration of an OCR3 contract on its chain, and whether ours is to be sent.

local bytecode = require 'keystone_bytecode'
local bytes_or_addresses = { [true] = 'bytes[]', [false] = 'address[]' }
local ocr3 = require 'ocr3'

local configuration = {}

local DETAILS = 'latestConfigDetails() returns (uint32 configCount, uint32 blockNumber, bytes32 configDigest)'
local CONFIG_SET = 'ConfigSet(uint32 previousConfigBlockNumber, bytes32 configDigest, uint64 configCount, %s signers, '
  .. 'address[] transmitters, uint8 f, bytes onchainConfig, uint64 offchainConfigVersion, bytes offchainConfig)'
local SET_CONFIG = 'function setConfig(%s signers, address[] transmitters, uint8 f, bytes onchainConfig, '
  .. 'uint64 offchainConfigVersion, bytes offchainConfig)'
local INVALID_CONFIG = 'error InvalidConfig(string message)'

--- @param hint string with %s for the contract's era
local function check_era(chain, contract, multichain, hint)
  local era = bytecode.era(chain:code(contract), 'ocr3')
  if era and (era == '2024-10') ~= multichain then
    fail {
      ('%s is an OCR3 contract of era %s, but this run is for another era'):format(contract, era),
      hint = hint:format(era),
    }
  end
end

--- What is on chain, for the body of a step.
--- @return table { count, block, digest, set = arguments of the event }; count = 0 and no more where nothing was set
function configuration.on_chain(chain, contract, multichain)
  local details = chain:call { DETAILS, to = contract }
  local count, block = bigint(details.configCount):to_number(), bigint(details.blockNumber):to_number()
  if count == 0 then
    return { count = 0 }
  end
  local logs = chain:logs {
    CONFIG_SET:format(bytes_or_addresses[multichain]),
    address = contract, from_block = block, to_block = block,
  }
  if #logs == 0 then
    check_era(chain, contract, multichain, 'runbook resume -p era=%s')
    fail {
      ('%s was configured in block %d, but the RPC node has no log of that event'):format(contract, block),
      hint = 'use an RPC node that still has the logs of that block: runbook resume -p rpc_url=URL',
    }
  end
  return { count = count, block = block, digest = details.configDigest, set = logs[#logs].arguments }
end

local function digest_of(options, count)
  return ocr3.config_digest {
    chain_id = options.chain_id,
    contract = options.contract,
    config_count = count,
    set_config = options.set_config,
    multichain = options.multichain,
  }
end

--- Whether the configuration on chain will do.
--- @param options table on_chain, set_config (of ocr3.set_config), chain_id, contract, multichain
--- @return table { send = true or false, why = a sentence }
function configuration.compare(options)
  local on_chain = options.on_chain
  if on_chain.count == 0 then
    return { send = true, why = 'the contract has no configuration yet' }
  elseif digest_of(options, on_chain.count) == on_chain.digest then
    return { send = false, why = ('the configuration from block %d is up to date'):format(on_chain.block) }
  end
  local difference = ocr3.difference(options.set_config, on_chain.set)
  local fields = table.concat(difference.fields, ', ')
  if difference.kept then
    return {
      send = false,
      why = ('keeping the configuration from block %d: only %s differs, and every node can decrypt either value')
        :format(on_chain.block, fields),
    }
  end
  return { send = true, why = ('the configuration from block %d differs in %s'):format(on_chain.block, fields) }
end

--- Sends our configuration, for the body of a step.
--- @param options table as those of compare
--- @return table { count, block, digest, set }
function configuration.send(chain, options)
  -- The keys were read for this run's era, so a resume cannot change it any more.
  check_era(chain, options.contract, options.multichain,
    'run "runbook cancel @last", then crib/01_deploy_contracts with -p era=%s')
  local abi = { SET_CONFIG:format(bytes_or_addresses[options.multichain]), INVALID_CONFIG } -- for plans and errors
  chain:send { to = options.contract, data = options.set_config.calldata, abi = abi }
  local on_chain = configuration.on_chain(chain, options.contract, options.multichain)
  if on_chain.count == 0 or digest_of(options, on_chain.count) ~= on_chain.digest then
    fail {
      ('the configuration of %s differs from the one that was just sent'):format(options.contract),
      hint = 'another user or process is also configuring the contract. Stop it, run "runbook cancel @last", and run '
        .. 'this recipe again',
    }
  end
  return on_chain
end

return configuration
