-- Reads bytecode files, and identifies a contract by the function selectors in its code. typeAndVersion() is not
-- enough: "Keystone 1.0.0" is the name of OCR3 contracts with two different setConfig functions.

local crypto = require 'crypto'
local fs = require 'fs'
local json = require 'json'

local bytecode = {}

--- The function that identifies each kind of contract, by the era that introduced it.
local SIGNATURES = {
  ocr3 = {
    ['2024-06'] = 'setConfig(address[],address[],uint8,bytes,uint64,bytes)',
    ['2024-10'] = 'setConfig(bytes[],address[],uint8,bytes,uint64,bytes)',
  },
  forwarder = {
    ['2024-06'] = 'setConfig(uint32,uint8,address[])',
    ['2024-10'] = 'setConfig(uint32,uint32,uint8,address[])',
  },
  registry = { ['2024-10'] = 'addDON(bytes32[],(bytes32,bytes)[],bool,bool,uint8)' },
}
local PUSH4 = '63'

--- @param text string
--- @return any code the creation code of a Hardhat or Foundry artifact; `text` itself if it is not a JSON object
local function code_in(text)
  local is_json, artifact = pcall(json.decode, text)
  if not is_json or type(artifact) ~= 'table' then
    return text
  end
  if type(artifact.bytecode) == 'table' then
    return artifact.bytecode.object
  end
  return artifact.bytecode
end

--- Reads creation code from a hex file or from a Hardhat or Foundry artifact. Call it in a step.
--- @param file string
--- @return string? digits lowercase hex without 0x; nil if the file contains no creation code
function bytecode.read(file)
  local code = code_in(fs.text(file))
  if type(code) ~= 'string' then
    return nil
  end
  local digits = code:gsub('%s', ''):gsub('^0[xX]', ''):lower()
  return digits:match '^%x+$'
end

--- @param code string creation code or deployed code, as lowercase hex
--- @param kind string 'ocr3', 'forwarder' or 'registry'
--- @return string? era '2024-06' or '2024-10'; nil if the code does not have the interface of this kind
function bytecode.era(code, kind)
  for era, signature in pairs(SIGNATURES[kind] or {}) do
    if code:find(PUSH4 .. crypto.keccak256(signature):sub(3, 10), 1, true) then
      return era
    end
  end
  return nil
end

--- @param code string creation code or deployed code, as lowercase hex
--- @param kind string the expected kind
--- @return string? other the kind of contract that the code implements instead; nil if there is no evidence of one
function bytecode.other_kind(code, kind)
  if bytecode.era(code, kind) then
    return nil
  end
  for other in pairs(SIGNATURES) do
    if bytecode.era(code, other) then
      return other
    end
  end
  return nil
end

return bytecode
