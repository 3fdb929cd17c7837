-- Brings the OCR3 contract to the configuration of ocr_config.json.

local configuration = require 'configuration'
local identities = require 'identities'
local ocr3_settings = require 'ocr3_settings'
local signers = require 'signers'
local strictness = require 'strictness'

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

--- Whether version 0.4 or earlier started the run, and found the configuration up to date. Such a run has no step that
--- sets it, and adding one on a resume could revert the configuration of a later step.
--- @param contracts crib.ContractSteps
--- @return boolean
local function was_kept_by_earlier_version(contracts)
  if contracts.found.compares_late then
    return false
  end
  local options = config_options(contracts, contracts.ocr_config)
  options.on_chain = contracts.found.on_chain
  return not configuration.compare(options).send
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
  -- A new record counts as a change in a dry run, which would fail the drift checks of existing projects.
  if on_chain.count > contracts.found.on_chain.count or strictness.is_strict() then
    signers.record(contracts)
  end
  on_chain.f = options.set_config.f
  return on_chain
end

--- Sets the configuration if it differs. May run a step.
--- @param contracts crib.ContractSteps
--- @return table<string, any> on_chain the result of configuration.on_chain afterwards
function ocr3_update.run(contracts)
  if was_kept_by_earlier_version(contracts) then
    return contracts.found.on_chain
  end
  return step('set the OCR3 configuration', function()
    return apply(contracts)
  end)
end

return ocr3_update
