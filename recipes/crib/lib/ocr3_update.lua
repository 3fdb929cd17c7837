-- Brings the OCR3 contract to the configuration of ocr_config.json.

local configuration = require 'configuration'
local identities = require 'identities'
local ocr3_settings = require 'ocr3_settings'
local signers = require 'signers'

local ocr3_update = {}

--- @param contracts crib.ContractSteps
--- @return table<string, any> config the validated contents of ocr_config.json
function ocr3_update.read(contracts)
  local config = ocr3_settings.read(contracts.p.ocr_config)
  ocr3_settings.check(config, contracts.oracles, contracts.multichain)
  return config
end

--- @param contracts crib.ContractSteps
--- @param config table<string, any> the contents of ocr_config.json
--- @return table<string, any> options for configuration.compare, without `on_chain`
local function config_options(contracts, config)
  local options = {
    chain_id = contracts.p.chain_id, contract = contracts.addresses.ocr3, multichain = contracts.multichain,
  }
  options.set_config = ocr3_settings.set_config(contracts.p, config, contracts.oracles, options)
  return options
end

--- Calls setConfig unless the contract already has the configuration of ocr_config.json. Call it in a step.
--- @param contracts crib.ContractSteps
--- @return table<string, any> on_chain the result of configuration.on_chain afterwards, and `f`
local function apply(contracts)
  identities.verify()
  local options = config_options(contracts, ocr3_update.read(contracts))
  options.on_chain = configuration.on_chain(contracts.chain, options.contract, contracts.multichain)
  local choice = configuration.compare(options)
  log(choice.why)
  local on_chain = choice.send and configuration.send(contracts.chain, options) or options.on_chain
  signers.record(contracts)
  on_chain.f = options.set_config.f
  return on_chain
end

--- Sets the configuration if it differs. Runs a step.
--- @param contracts crib.ContractSteps
--- @return table<string, any> on_chain the result of configuration.on_chain afterwards
function ocr3_update.run(contracts)
  return step('set the OCR3 configuration', { on_replay = 'repeat' }, function()
    return apply(contracts)
  end)
end

return ocr3_update
