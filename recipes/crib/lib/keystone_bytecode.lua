-- Reads bytecode files, and identifies a contract by the function selectors in its code. typeAndVersion() is not
-- enough: "Keystone 1.0.0" is the name of OCR3 contracts with two different setConfig functions.

local crypto = require 'crypto'
local fs = require 'fs'
local json = require 'json'

local bytecode = {}

--- For each kind of contract: its name, and the function that identifies it, by the era that introduced it.
bytecode.KINDS = {
  ocr3 = {
    name = 'OCR3 contract',
    signatures = {
      ['2024-06'] = 'setConfig(address[],address[],uint8,bytes,uint64,bytes)',
      ['2024-10'] = 'setConfig(bytes[],address[],uint8,bytes,uint64,bytes)',
    },
  },
  forwarder = {
    name = 'forwarder contract',
    signatures = {
      ['2024-06'] = 'setConfig(uint32,uint8,address[])', ['2024-10'] = 'setConfig(uint32,uint32,uint8,address[])',
    },
  },
  registry = {
    name = 'capabilities registry',
    signatures = { ['2024-10'] = 'addDON(bytes32[],(bytes32,bytes)[],bool,bool,uint8)' },
  },
  verifier = {
    name = 'verifier',
    signatures = {
      ['2024-10'] = 'setConfig(bytes32,address[],bytes32[],uint8,bytes,uint64,bytes,(address,uint64)[])',
    },
  },
  verifier_proxy = { name = 'verifier proxy', signatures = { ['2024-10'] = 'initializeVerifier(address)' } },
  receiver = { name = 'report receiver' },
}

local PUSH4 = '63'
--- PUSH32 with zeros, which the constructor replaces with the value of an immutable variable.
local IMMUTABLE = '7f' .. ('0'):rep(64)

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
local function read(file)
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
  for era, signature in pairs(bytecode.KINDS[kind].signatures) do
    if code:find(PUSH4 .. crypto.keccak256(signature):sub(3, 10), 1, true) then
      return era
    end
  end
  return nil
end

--- @param code string deployed code, as lowercase hex with 0x
--- @param kind string
--- @return boolean
function bytecode.is_kind(code, kind)
  return code ~= '0x' and (kind == 'receiver' or bytecode.era(code, kind) ~= nil)
end

--- Rejects an OCR3 contract whose setConfig function belongs to another era.
--- @param code string
--- @param subject string the file or address, for the message
--- @param era string
--- @param hint? string
function bytecode.check_era(code, subject, era, hint)
  local actual = bytecode.era(code, 'ocr3')
  if actual and actual ~= era then
    fail {
      ('%s is an OCR3 contract of era %s, but this run is for era %s'):format(subject, actual, era),
      hint = hint or ('runbook resume -p era=' .. actual),
    }
  end
end

--- Returns the bytecode file of a contract. Fails if it is missing, has other code, or lacks the pinned hash.
--- Call it in a step.
--- @param p table<string, any> the parameters KIND_bytecode_file and KIND_bytecode_sha256
--- @param kind string
--- @return string path
--- @return string code the creation code
function bytecode.file(p, kind)
  local file, pinned, name = p[kind .. '_bytecode_file'], p[kind .. '_bytecode_sha256'], bytecode.KINDS[kind].name
  local hint = ('recipes/crib/README.md shows how to compile it. Then run: runbook resume -p %s_bytecode_file=FILE')
    :format(kind)
  if not file then
    fail { ('no bytecode was given for the %s'):format(name), hint = hint, exit = 2 }
  end
  local code = read(file) or ''
  if code == '' then
    fail {
      ('%s does not contain creation code as hex'):format(file),
      hint = 'expected a single hex string, or a Hardhat or Foundry artifact', exit = 2,
    }
  elseif not bytecode.era(code, kind) then
    fail { ('%s does not contain the %s'):format(file, name), hint = hint, exit = 2 }
  end
  local actual = crypto.sha256 { code, hex = true }
  if pinned and actual ~= pinned:lower():gsub('^0x', '') then
    fail {
      ('%s has sha256 %s, but %s was expected'):format(file, actual, pinned),
      hint = 'the sha256 is computed over the decoded bytes, not over the hex text', exit = 2,
    }
  end
  return file, code
end

--- Returns whether creation code contains this deployed code, apart from the values of immutable variables.
--- @param creation string lowercase hex without 0x
--- @param deployed string likewise
--- @return boolean
function bytecode.creates(creation, deployed)
  local start = creation:find(deployed:sub(1, 10), 1, true)
  while start do
    local template = creation:sub(start, start + #deployed - 1)
    local filled = template:gsub('()' .. IMMUTABLE, function(position)
      return '7f' .. deployed:sub(position + 2, position + #IMMUTABLE - 1)
    end)
    if filled == deployed then
      return true
    end
    start = creation:find(deployed:sub(1, 10), start + 1, true)
  end
  return false
end

local function check_existing(p, kind, address, code)
  if not p[kind .. '_bytecode_file'] and not p[kind .. '_bytecode_sha256'] then
    return
  end
  local file, creation = bytecode.file(p, kind)
  if not bytecode.creates(creation, code:sub(3)) then
    fail {
      ('the %s %s has other code than %s'):format(bytecode.KINDS[kind].name, address, file),
      hint = ('run this recipe again with --restart. To keep the contract, omit %s_bytecode_file. To deploy new '
        .. 'contracts, pass -p %s=true')
        :format(kind, p.fresh_registry == nil and 'fresh_contracts' or 'fresh_registry'),
      exit = 12,
    }
  end
end

--- Checks that each missing contract can be deployed, and that each existing one has the code of its file, if a file
--- is given. Call it in a step.
--- @param p table<string, any> the recipe's parameters
--- @param chain eth.Chain
--- @param found table<string, any> the existing contracts by kind
--- @param kinds string[]
function bytecode.check(p, chain, found, kinds)
  for _, kind in ipairs(kinds) do
    local subject, code
    if found[kind] then
      subject, code = found[kind].address, chain:code(found[kind].address)
      check_existing(p, kind, subject, code)
    elseif p.only_set_config then
      fail {
        ('there is no %s, and only_set_config deploys nothing'):format(bytecode.KINDS[kind].name),
        hint = 'run this recipe again with --restart, and without only_set_config', exit = 2,
      }
    elseif kind ~= 'receiver' then
      subject, code = bytecode.file(p, kind)
    end
    if kind == 'ocr3' then
      bytecode.check_era(code, subject, p.era or '2024-10', not p.era and 'several DONs need the contracts of October '
        .. '2024: run this recipe again with -p ocr3_bytecode_file=FILE -p fresh_contracts=true --restart' or nil)
    end
  end
end

return bytecode
