-- The contracts in the checkout: compiles them, and finds those that differ from the deployed ones.
--
-- The comparison is between Hardhat's artifacts and the creation code in hardhat-deploy's records, which hardhat.deploy
-- verifies against the chain. Creation code includes the constructor, and does not depend on the values of immutables.

local fs = require 'fs'
local hardhat = require 'hardhat'
local json = require 'json'

local sources = {}

--- The result of deployment.at.
--- @class coophive.Network
--- @field network string its name in Hardhat
--- @field cwd string the Hardhat project
--- @field folder string directory of hardhat-deploy's records
--- @field env table<string, string> environment variables for Hardhat
--- @field solver string address of the solver

-- The hash of the source text, which the compiler embeds in each contract. It changes even with a comment.
local METADATA_HASH = '646970667358221220' .. ('%x'):rep(64)

-- In an artifact, this takes the place of the address of a library.
local LIBRARY_PLACEHOLDER = '()__%$%x+%$__()'

--- @param compiled string creation code from an artifact
--- @param deployed string creation code from a record, with the addresses of its libraries
--- @return boolean
local function is_same_code(compiled, deployed)
  compiled, deployed = compiled:lower(), deployed:lower()
  for first, after in compiled:gmatch(LIBRARY_PLACEHOLDER) do
    --- @cast first any
    local last = after - 1
    deployed = deployed:sub(1, first - 1) .. compiled:sub(first, last) .. deployed:sub(last + 1)
  end
  return compiled:gsub(METADATA_HASH, '') == deployed:gsub(METADATA_HASH, '')
end

--- Returns the source file and contract of a record. A deployment may have another name, such as NAME_Implementation.
--- @param name string of the deployment
--- @param record { metadata: string?, sourceName: string?, contractName: string? }
--- @return string? source nil if the record does not specify it
--- @return string? contract
local function origin_of(name, record)
  if record.metadata then
    return next(json.decode(record.metadata).settings.compilationTarget)
  end
  return record.sourceName, record.contractName or name
end

--- @param at coophive.Network
--- @param name string of the deployment
--- @return boolean
local function has_changed(at, name)
  local record = json.decode(fs.read(('%s/%s.json'):format(at.folder, name)))
  if not record.bytecode then
    return false -- a script saved only the address of a contract that it did not deploy
  end
  local source, contract = origin_of(name, record)
  local file = ('%s/artifacts/%s/%s.json'):format(at.cwd, source or ('contracts/%s.sol'):format(contract), contract)
  if fs.exists(file) then
    return not is_same_code(json.decode(fs.read(file)).bytecode, record.bytecode)
  end
  -- Either the contract was removed from the checkout, or it never came from there, like hardhat-deploy's proxies.
  return source ~= nil and source:find '^contracts/' ~= nil
end

--- Compiles the contracts. Call it inside a step.
--- @param at coophive.Network
function sources.compile(at)
  local env = {}
  for name, value in pairs(at.env) do
    env[name] = value
  end
  env.NETWORK = 'hardhat' -- the default network must be one that hardhat.config defines
  hardhat.compile { cwd = at.cwd, env = env }
end

--- Whether this is the runtime code of the checkout's contract. Call it inside a step.
--- @param at coophive.Network
--- @param name string
--- @param code string
--- @return boolean
function sources.is_code_of(at, name, code)
  local file = ('%s/artifacts/contracts/%s.sol/%s.json'):format(at.cwd, name, name)
  return fs.exists(file) and is_same_code(json.decode(fs.read(file)).deployedBytecode, code)
end

--- Describes the deployed contracts that differ from the compiled ones. Call it inside a step.
--- @param at coophive.Network
--- @return string? nil if there are none
function sources.changes(at)
  if not fs.exists(at.folder) then
    return nil
  end
  local changed = {}
  for _, file in ipairs(fs.glob { pattern = '*.json', root = at.folder }) do
    local name = file:match '^(.*)%.json$'
    if has_changed(at, name) then
      changed[#changed + 1] = name
    end
  end
  if #changed == 0 then
    return nil
  end
  return 'these contracts have changed in the checkout since they were deployed: ' .. table.concat(changed, ', ')
end

--- Ends the run if a deployed contract differs from the compiled one. Call it inside a step.
--- Errors: RB1212, exit 12
--- @param at coophive.Network
--- @param hint string
function sources.reject_changes(at, hint)
  local changes = sources.changes(at)
  if changes then
    fail { changes, hint = hint, exit = 12, final = true }
  end
end

return sources
