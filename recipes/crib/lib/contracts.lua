-- Finds the contracts of a namespace. They are named deployments. A contract that only deployed_contracts.json or a
-- record of runbook 0.7 lists is imported, so that it is not deployed again. Call these functions in a step.

local artefact = require 'artefact'
local bytecode = require 'keystone_bytecode'
local crypto = require 'crypto'
local eth = require 'eth'
local jobs = require 'jobs'
local state = require 'state'

local contracts = {}

--- A namespace on a chain.
--- @class crib.Place
--- @field namespace string
--- @field chain_id integer
--- @field genesis string
--- @field chain string the prefix of the state keys of all namespaces on the chain
--- @field prefix string the prefix of the namespace's state keys

--- @class crib.Record
--- @field namespace string
--- @field kind string
--- @field address string
--- @field pending boolean whether the deployment is unconfirmed
--- @field number? integer of a named deployment
--- @field old? table the value that runbook 0.7 stored, if there is no named deployment

local HOW_TO_REPLACE = 'To deploy new contracts instead, run crib/01_deploy_contracts or crib/provision with '
  .. '-p fresh_contracts=true --restart'

local function chain_prefix(chain_id, genesis)
  return ('crib/%d/%s/'):format(chain_id, genesis:sub(3, 18))
end

--- Runs a step.
--- @param chain eth.Chain
--- @param namespace string
--- @return crib.Place
function contracts.place(chain, namespace)
  return step('identify the chain', function()
    local options = (chain --[[@as table]]).options
    local found = eth.connect { url = options.url, chain_id = options.chain_id }
    local chain_id = bigint(found.chain_id):to_number()
    local prefix = chain_prefix(chain_id, found.genesis)
    return {
      namespace = namespace, chain_id = chain_id, genesis = found.genesis, chain = prefix,
      prefix = prefix .. namespace .. '/',
    }
  end)
end

--- Returns the name of a deployment, such as crib/crib-henry/ocr3. Unchanged code is never deployed twice under one
--- name, so contracts.forget adds a suffix.
--- @param place crib.Place
--- @param kind string a key of bytecode.KINDS
--- @return string
function contracts.name(place, kind)
  return ('crib/%s/%s%s'):format(place.namespace, kind, (state.get(place.prefix .. kind) or {}).suffix or '')
end

--- Returns the current record of each contract, without asking the chain.
--- @param chain_id integer
--- @return table<string, crib.Record> records by `place.prefix .. kind`
local function read_records(chain_id)
  local records, suffixes = {}, {}
  for key, entry in pairs(state.list(('crib/%d/'):format(chain_id))) do
    local namespace, kind = key:match '^crib/%d+/%x*/(.-)/([%w_]+)$'
    local value = bytecode.KINDS[kind] and entry.value or {}
    suffixes[key] = value.suffix
    if value.address then
      records[key] = {
        namespace = namespace, kind = kind, address = value.address, pending = value.expected == true, old = value,
      }
    end
  end
  for key, entry in pairs(state.list(('eth/deployments/%d/crib/'):format(chain_id))) do
    local namespace, kind, suffix, number = key:match '^eth/deployments/%d+/crib/(.+)/([%w_]+)(%-?%x*)/(%d+)$'
    local own = kind and ('%s%s/%s'):format(chain_prefix(chain_id, entry.value.genesis or ''), namespace, kind)
    if own and suffix == (suffixes[own] or '') and tonumber(number) > ((records[own] or {}).number or 0) then
      records[own] = {
        namespace = namespace, kind = kind, address = entry.value.address, pending = entry.value.pending ~= nil,
        number = tonumber(number),
      }
    end
  end
  return records
end

--- Lists a namespace's contracts on every chain with this ID, which may no longer exist.
--- @param chain_id integer
--- @param namespace string
--- @return table<string, crib.Record>
function contracts.known(chain_id, namespace)
  local known = {}
  for key, record in pairs(read_records(chain_id)) do
    known[key] = record.namespace == namespace and record or nil
  end
  return known
end

--- @return crib.Record? record the confirmed record that has this address, on the chain of `place`
local function record_at(place, address)
  for key, record in pairs(read_records(place.chain_id)) do
    if key:sub(1, #place.chain) == place.chain and not record.pending and record.address:lower() == address:lower() then
      return record
    end
  end
end

--- Returns the address that the file lists. Several namespaces may share the file, so it may be that of another one.
local function listed_address(place, file, kind)
  local address = file and file[kind]
  local owner = address and record_at(place, address)
  if owner and owner.namespace ~= place.namespace then
    return nil
  end
  return address
end

local function disagree(message, ...)
  fail {
    message:format(...),
    hint = 'correct or move deployed_contracts.json, or point rpc_url at the intended chain, then resume. '
      .. HOW_TO_REPLACE,
    exit = 12,
  }
end

--- Registers an existing contract as a named deployment.
local function import(place, kind, address, code, block)
  local prefix, last = ('eth/deployments/%d/%s/'):format(place.chain_id, contracts.name(place, kind)), 0
  for key in pairs(state.list(prefix)) do
    last = math.max(last, tonumber(key:sub(#prefix + 1)) or 0)
  end
  log(('importing the %s %s'):format(bytecode.KINDS[kind].name, address))
  return state.put(prefix .. last + 1, {
    address = eth.to_checksum_address(address:lower()), genesis = place.genesis, block = block,
    code_hash = crypto.keccak256 { code, hex = true },
  })
end

--- Waits while a transaction of the sender that is not mined yet may create one of these addresses.
local function wait_for_creation(chain, kind, addresses)
  local candidates = jobs.set_of(addresses)
  local function is_settled()
    for nonce = chain:nonce(chain.sender), chain:nonce(chain.sender, 'pending') - 1 do
      if candidates[eth.create_address({ from = chain.sender, nonce = nonce }):lower()] then
        return false
      end
    end
    return true
  end
  if (chain.options.key or chain.options.signer) and not is_settled() then
    wait_until('wait for the pending ' .. bytecode.KINDS[kind].name, { timeout = '10m', every = '2s' }, is_settled)
  end
end

--- runbook 0.7 stored the address that a deployment would get before it sent the transaction.
local function import_old_record(chain, place, kind, old)
  if not old.expected then
    local code = chain:code(old.address)
    if crypto.keccak256 { code, hex = true } ~= old.code_hash then
      disagree('%s no longer has the code of the %s that was deployed there', old.address, bytecode.KINDS[kind].name)
    end
    return import(place, kind, old.address, code, old.block)
  end
  local addresses = { old.address, unpack(old.earlier or {}) }
  wait_for_creation(chain, kind, addresses)
  for _, address in ipairs(addresses) do
    local code = chain:code(address)
    if bytecode.is_kind(code, kind) and not record_at(place, address) then
      return import(place, kind, address, code)
    end
  end
end

--- Returns a contract that exists, and imports it if necessary. Fails if the state, the file and the chain disagree.
--- @param chain eth.Chain
--- @param place crib.Place
--- @param kind string
--- @param file? table the result of artefact.read, or a table of that form
--- @return { address: string, block?: any }?
function contracts.find_one(chain, place, kind, file)
  local record, name = read_records(place.chain_id)[place.prefix .. kind] or {}, bytecode.KINDS[kind].name
  if record.number and record.pending then
    return nil -- chain:deploy finishes or replaces it
  end
  local found = chain:deployed(contracts.name(place, kind))
    or record.old and import_old_record(chain, place, kind, record.old)
  local listed = listed_address(place, file, kind)
  if not file or not listed then
    return found
  elseif found then
    if listed:lower() ~= found.address:lower() then
      disagree('%s lists the %s %s, but this project deployed %s', file.path, name, listed, found.address)
    end
    return found
  end
  local code = chain:code(listed)
  if not bytecode.is_kind(code, kind) then
    disagree('%s lists the %s %s, but this chain has %s contract there', file.path, name, listed,
      code == '0x' and 'no' or 'another kind of')
  end
  return import(place, kind, listed, code)
end

--- Returns whether this project has ever recorded an OCR3 contract for the namespace, even one that it has forgotten.
--- @param place crib.Place
--- @return boolean
function contracts.has_history(place)
  local key = place.prefix .. 'ocr3'
  return state.get(key) ~= nil or read_records(place.chain_id)[key] ~= nil
end

--- Rejects nodes that serve an OCR3 contract which was deployed from another project directory.
local function check_served_contracts(chain, place, folder, list)
  for address in pairs(jobs.contracts(list)) do
    if bytecode.is_kind(chain:code(address), 'ocr3') and not record_at(place, address) then
      fail {
        ('the nodes have jobs for the OCR3 contract %s, which is unknown to this project'):format(address),
        hint = ('copy deployed_contracts.json to %s from the project that deployed the contract, then resume. %s')
          :format(folder, HOW_TO_REPLACE),
        exit = 12,
      }
    end
  end
end

--- Returns the contracts that exist. Fails if the state, the file, the chain and the nodes disagree.
--- @param chain eth.Chain
--- @param place crib.Place
--- @param folder string the directory of deployed_contracts.json
--- @param list table[] the namespace's nodes
--- @param kinds string[] starting with 'ocr3'
--- @return table<string, any> found the results of find_one, by kind
function contracts.find(chain, place, folder, list, kinds)
  local file, found = artefact.read(folder), {}
  if file and file.unreadable then
    disagree('%s is corrupt: it is not a JSON object', file.path)
  end
  for _, kind in ipairs(kinds) do
    found[kind] = contracts.find_one(chain, place, kind, file)
  end
  if not found.ocr3 and not contracts.has_history(place) then
    check_served_contracts(chain, place, folder, list)
  end
  return found
end

--- Like contracts.find, but fails if a contract is missing.
--- @return table<string, any>
function contracts.require_all(chain, place, folder, list, kinds)
  local found = contracts.find(chain, place, folder, list, kinds)
  for _, kind in ipairs(kinds) do
    if not found[kind] then
      fail {
        ('%s has no %s on this chain'):format(place.namespace, bytecode.KINDS[kind].name),
        hint = 'run "runbook cancel @last", then deploy it with crib/'
          .. (kind == 'registry' and 'provision' or '01_deploy_contracts'),
        exit = 2,
      }
    end
  end
  return found
end

--- Returns the address of a contract according to the state or the file, without checking or importing it.
--- @param place crib.Place
--- @param folder string
--- @param kind string
--- @return string?
function contracts.address(place, folder, kind)
  local record = read_records(place.chain_id)[place.prefix .. kind]
  return record and not record.pending and record.address or listed_address(place, artefact.read(folder), kind)
end

--- Returns whether the namespace's OCR3 contract has the interface of June 2024.
--- @return boolean
function contracts.is_first_era(chain, place, folder)
  local address = contracts.address(place, folder, 'ocr3')
  return address ~= nil and bytecode.era(chain:code(address), 'ocr3') == '2024-06'
end

--- Makes the next deployment of these kinds create new contracts. The old ones keep their names and records.
--- @param prefix string `place.prefix`
--- @param kinds string[]
function contracts.forget(prefix, kinds)
  local suffix = '-' .. uuid(prefix .. table.concat(kinds, ' ')):gsub('%-', ''):sub(-12)
  for _, kind in ipairs(kinds) do
    state.put(prefix .. kind, { suffix = suffix })
  end
end

return contracts
