-- deployed_contracts.json in the documented form: a copy of what the project's state knows, for people and other tools.

local fs = require 'fs'
local json = require 'json'

local ZERO = '0x' .. ('0'):rep(40)

local artefact = {
  --- The address that the file has for a contract that does not exist.
  NONE = ZERO,
}

local NAMES = {
  ocr3 = 'ocrContract',
  forwarder = 'forwarderContract',
  registry = 'CapabilitiesRegistry',
  verifier = 'VerifierContract',
  verifier_proxy = 'VerifierProxy',
  receiver = 'ReportReceiver',
}

local function path_in(folder)
  return folder .. '/deployed_contracts.json'
end

local function address(text)
  return type(text) == 'string' and text:lower() ~= ZERO and text or nil
end

--- What the file says, for the body of a step.
--- @param folder string
--- @return table? { path, ocr3, forwarder, registry, verifier, verifier_proxy, receiver } where there is a file;
---   { path, unreadable = true } where it says nothing
function artefact.read(folder)
  local path = path_in(folder)
  if not fs.exists(path) then
    return nil
  end
  local ok, said = pcall(json.decode, fs.text(path))
  if not ok or type(said) ~= 'table' then
    return { path = path, unreadable = true }
  end
  local contracts = { path = path }
  for kind, name in pairs(NAMES) do
    contracts[kind] = address(said[name])
  end
  return contracts
end

--- The contracts with what the file has beyond them, if it is of the same OCR3 contract: 01 is not to lose what
--- provision deployed.
local function with_rest(folder, contracts)
  local ok, said = pcall(json.decode, fs.exists(path_in(folder)) and fs.text(path_in(folder)) or '')
  if not ok or type(said) ~= 'table' or tostring(said.ocrContract):lower() ~= contracts.ocr3:lower() then
    return contracts
  end
  local whole = { initialized_verifier = said.InitializedVerifierAddress }
  for kind, name in pairs(NAMES) do
    whole[kind] = said[name]
  end
  for kind, found in pairs(contracts) do
    whole[kind] = found
  end
  return whole
end

--- Writes the file, for the body of a step: one line of this order, readable by its owner alone.
--- @param folder string
--- @param contracts table ocr3, forwarder: addresses, and receiver if there is one; with registry in the form of the
---   late era, where a contract that there is none of has the zero address: verifier, verifier_proxy and
---   initialized_verifier too
--- @param block any of the configuration; 0 before there is one
--- @return string its path
function artefact.write(folder, contracts, block)
  contracts = with_rest(folder, contracts)
  local text = ('"ocrContract":"%s","forwarderContract":"%s","setConfigTxBlock":%s'):format(
    contracts.ocr3, contracts.forwarder, tostring(block))
  if contracts.registry then
    text = text .. (',"CapabilitiesRegistry":"%s","VerifierContract":"%s","VerifierProxy":"%s",'
      .. '"InitializedVerifierAddress":"%s"'):format(contracts.registry, contracts.verifier or ZERO,
      contracts.verifier_proxy or ZERO, contracts.initialized_verifier or ZERO)
  end
  if contracts.receiver then
    text = text .. (',"ReportReceiver":"%s"'):format(contracts.receiver)
  end
  return fs.write(path_in(folder), '{' .. text .. '}', { mode = '0600', parents = true }).path
end

--- Changes some addresses in the file, if it is the file of this OCR3 contract. For the body of a step.
--- @param folder string
--- @param ocr3? string
--- @param changes table<string, string> addresses by kind
function artefact.update(folder, ocr3, changes)
  local file = artefact.read(folder)
  if ocr3 and file and (file.ocr3 or ''):lower() == ocr3:lower() then
    local contracts = { ocr3 = file.ocr3, forwarder = file.forwarder }
    for kind, changed in pairs(changes) do
      contracts[kind] = changed
    end
    artefact.write(folder, contracts, json.decode(fs.text(file.path)).setConfigTxBlock or 0)
  end
end

--- Removes the file, for the body of a step.
function artefact.remove(folder)
  return fs.remove(path_in(folder))
end

return artefact
