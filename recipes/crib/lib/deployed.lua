-- The contracts of a namespace on a chain. The project's state says which they are, the chain whether they are there
-- still; deployed_contracts.json is a copy. Where these disagree somebody has to choose.

local artefact = require 'artefact'
local crypto = require 'crypto'
local eth = require 'eth'
local jobs = require 'jobs'
local state = require 'state'

local deployed = {}

--- For each kind of contract: its name, the step that deploys it, and the prefixes of typeAndVersion() in all versions.
local KINDS = {
  ocr3 = { name = 'OCR3 contract', step = 'deploy the OCR3 contract', types = { 'Keystone ', 'OCR3Capability ' } },
  forwarder = {
    name = 'forwarder contract', step = 'deploy the forwarder contract',
    types = { 'KeystoneForwarder ', 'Forwarder and Router ' },
  },
  verifier_proxy = { name = 'verifier proxy', step = 'deploy the verifier proxy', types = { 'VerifierProxy ' } },
  verifier = { name = 'verifier', step = 'deploy the verifier', types = { 'Verifier ' } },
  registry = {
    name = 'capabilities registry', step = 'deploy the capabilities registry', types = { 'CapabilitiesRegistry ' },
  },
  receiver = { name = 'receiver of reports', step = 'deploy the report receiver', types = { '' } }, -- any type
}
local NAMES = { 'ocr3', 'forwarder' }

--- Where the state keeps what belongs to this namespace on this chain. A step: the chain is the run's target, so it
--- stays the same.
--- @param chain eth.Chain
--- @param namespace string
--- @return table { chain, namespace, prefix }: another namespace's key begins with chain too
function deployed.place(chain, namespace)
  return step('identify the chain', function()
    local found = eth.connect { url = chain.options.url, chain_id = chain.options.chain_id }
    local of_chain = ('crib/%s/%s/'):format(tostring(found.chain_id), found.genesis:sub(3, 18))
    return { chain = of_chain, namespace = namespace, prefix = of_chain .. namespace .. '/' }
  end)
end

--- What this project knows of a namespace's contracts, without asking the chain: it may be gone. For setup or the body
--- of a step.
--- @return table list of { key, kind, address, expected = true if its deployment is unconfirmed }; it includes earlier
---   chains with the same ID
function deployed.known(chain_id, namespace)
  local found = {}
  for key, entry in pairs(state.list(('crib/%d/'):format(chain_id))) do
    local of, kind = key:match '^crib/%d+/%x+/(.-)/([%w_]+)$'
    if of == namespace and KINDS[kind] and entry.value then
      found[#found + 1] = { key = key, kind = kind, address = entry.value.address, expected = entry.value.expected }
    end
  end
  return found
end

local function type_of(chain, address)
  local ok, said = pcall(chain.call, chain, { 'typeAndVersion() returns (string)', to = address })
  if not ok and said.transient then
    error(said, 0)
  end
  return ok and said or ''
end

local function is_kind(kind, said)
  for _, beginning in ipairs(KINDS[kind].types) do
    if said:sub(1, #beginning) == beginning then
      return true
    end
  end
  return false
end

--- What is at an address now: the hash of the code, and what the contract says it is.
local function look_at(chain, address)
  local code = chain:code(address)
  if code == '0x' then
    return nil
  end
  return { address = address, code_hash = crypto.keccak256 { code, hex = true }, type = type_of(chain, address) }
end

local function disagree(sentence, ...)
  fail {
    sentence:format(...),
    hint = 'correct or move deployed_contracts.json, or point rpc_url at the intended chain, then runbook resume. '
      .. 'To deploy new contracts instead, run "runbook cancel @last", then crib/01_deploy_contracts or '
      .. 'crib/provision with -p fresh_contracts=true',
    exit = 12,
  }
end

--- A contract that this project deployed, if it is still what it was.
local function check_recorded(chain, kind, recorded)
  local found = look_at(chain, recorded.address)
  local name = KINDS[kind].name
  if not found then
    disagree('the %s %s no longer has code on this chain', name, recorded.address)
  elseif found.code_hash ~= recorded.code_hash or found.type ~= recorded.type then
    disagree('%s is not the %s that was deployed: found type "%s" and code hash %s, expected "%s" and %s',
      recorded.address, name, found.type, found.code_hash, recorded.type, recorded.code_hash)
  end
  return recorded
end

--- Another namespace of this chain that has the contract.
local function owner_of(place, kind, address)
  for key, entry in pairs(state.list(place.chain)) do
    local namespace, of = key:sub(#place.chain + 1):match '^(.-)/(.*)$'
    local known = of == kind and namespace ~= place.namespace and entry.value
    if known and known.address:lower() == address:lower() then
      return namespace
    end
  end
end

--- A contract that a run was about to deploy, which was killed and never resumed: recorded now if it is there.
local function settle(chain, place, kind, recorded)
  for _, address in ipairs { recorded.address, unpack(recorded.earlier or {}) } do
    local found = look_at(chain, address)
    if found and is_kind(kind, found.type) and not owner_of(place, kind, address) then
      log(('found the %s %s, which an interrupted run deployed'):format(KINDS[kind].name, address))
      return state.put(place.prefix .. kind, found)
    end
  end
  return nil
end

--- A contract of which only the file tells: taken over, if it is what the file says.
local function take_over(chain, place, kind, file)
  local address, name = file[kind], KINDS[kind].name
  local found = look_at(chain, address)
  if not found then
    disagree('%s lists the %s %s, but this chain has no contract there: the file is for another chain, or the chain '
      .. 'was reset', file.path, name, address)
  elseif not is_kind(kind, found.type) then
    disagree('%s lists the %s %s, but that contract reports type "%s"', file.path, name, address, found.type)
  end
  log(('importing %s from %s'):format(address, file.path))
  return state.put(place.prefix .. kind, found)
end

--- A contract that is deployed already, for the body of a step.
--- Errors: RB1212, exit 12: state, file and chain disagree
--- @param kind string 'ocr3', 'forwarder', 'registry'
--- @param file? table { path, <kind> = address }: where else the contract is named
--- @return table? { address, code_hash, type, block }
function deployed.look_for(chain, place, kind, file)
  local recorded = state.get(place.prefix .. kind)
  if recorded and recorded.expected then
    recorded = settle(chain, place, kind, recorded)
  end
  local named = file and file[kind]
  local owner = named and owner_of(place, kind, named)
  if owner then
    log(('ignoring an address in %s: that %s belongs to another namespace, '
      .. '%s'):format(file.path, KINDS[kind].name, owner))
    named = nil
  end
  if recorded and named and named:lower() ~= recorded.address:lower() then
    disagree('%s lists the %s %s, but this project deployed %s', file.path, KINDS[kind].name, named, recorded.address)
  end
  if recorded then
    return check_recorded(chain, kind, recorded)
  end
  return named and take_over(chain, place, kind, file) or nil
end

--- Whether state or file have ever told of a namespace's OCR3 contract; for the body of a step. One that was forgotten
--- on purpose counts.
--- @param file? table of artefact.read
function deployed.is_known(place, file)
  return state.get(place.prefix .. 'ocr3') ~= nil or file ~= nil and file.ocr3 ~= nil
end

--- Refuses nodes that work for an OCR3 contract of which nothing here tells: somebody deployed it from another folder.
local function check_jobs(chain, place, folder, list)
  for address in pairs(jobs.contracts(list)) do
    local found = look_at(chain, address)
    if found and is_kind('ocr3', found.type) and not owner_of(place, 'ocr3', address) then
      fail {
        ('the nodes have jobs for the OCR3 contract %s, which is unknown to this project'):format(address),
        hint = ('copy deployed_contracts.json to %s from the project that deployed the contract, then '
          .. 'runbook resume. To deploy a new contract instead, run "runbook cancel @last", then '
          .. 'crib/01_deploy_contracts or crib/provision with -p fresh_contracts=true'):format(folder),
        exit = 12,
      }
    end
  end
end

--- What is deployed already, for the body of a step.
--- Errors: RB1212, exit 12: state, file, chain and nodes disagree
--- @param folder string of deployed_contracts.json
--- @param list table the namespace's nodes
--- @param kinds? string[] ocr3 and forwarder if absent
--- @return table by kind { address, code_hash, type, block }, each absent if it is to be deployed
function deployed.look(chain, place, folder, list, kinds)
  local file = artefact.read(folder)
  if file and file.unreadable then
    disagree('%s is corrupt: it is not a JSON object', file.path)
  end
  local found = {}
  for _, kind in ipairs(kinds or NAMES) do
    found[kind] = deployed.look_for(chain, place, kind, file)
  end
  if not deployed.is_known(place, file) then
    check_jobs(chain, place, folder, list)
  end
  return found
end

--- Returns the address of a contract according to the state or the file, without checking or importing it. Call it in a
--- step.
--- @return string?
function deployed.address(place, folder, kind)
  local recorded = state.get(place.prefix .. kind)
  if recorded and not recorded.expected then -- an expected contract may never have been deployed
    return recorded.address
  end
  local named = (artefact.read(folder) or {})[kind]
  if named and not owner_of(place, kind, named) then
    return named
  end
  return nil
end

--- Returns whether the namespace's OCR3 contract has the interface of June 2024. Call it in a step.
function deployed.is_first_era(chain, place, folder)
  local address = deployed.address(place, folder, 'ocr3')
  if not address then
    return false
  end
  local era = require('keystone_bytecode').era(chain:code(address), 'ocr3')
  if era then
    return era == '2024-06'
  end
  return type_of(chain, address):find '^Keystone ' ~= nil
end

--- The contracts, for recipes that build on them; for the body of a step.
function deployed.find(chain, place, folder, list, kinds)
  local found = deployed.look(chain, place, folder, list, kinds)
  for _, kind in ipairs(kinds or NAMES) do
    if not found[kind] then
      fail {
        ('%s has no %s on this chain'):format(place.namespace, KINDS[kind].name),
        hint = 'run "runbook cancel @last", then deploy it with crib/'
          .. (kind == 'registry' and 'provision' or '01_deploy_contracts'),
        exit = 2,
      }
    end
  end
  return found
end

--- Forgets what is deployed: the next run deploys anew. For the body of a step.
--- @param folder string of deployed_contracts.json
function deployed.forget(chain_id, namespace, folder)
  for _, contract in ipairs(deployed.known(chain_id, namespace)) do
    state.put(contract.key, false)
    state.put(contract.key:gsub('[^/]+$', 'dons'), false)
  end
  return artefact.remove(folder)
end

--- Rejects a bytecode file that is missing, contains another kind of contract, or does not have the pinned hash.
--- @param p table parameters <kind>_bytecode_file and <kind>_bytecode_sha256
function deployed.check_bytecode(p, kind)
  local bytecode = require 'keystone_bytecode'
  local file, pinned = p[kind .. '_bytecode_file'], p[kind .. '_bytecode_sha256']
  if not file then
    fail {
      ('cannot deploy the %s: no bytecode was given'):format(KINDS[kind].name),
      hint = ('recipes/crib/README.md shows how to compile it. Then run: runbook resume -p %s_bytecode_file=FILE')
        :format(kind),
      exit = 2,
    }
  end
  local digits = bytecode.read(file)
  if not digits then
    fail {
      ('%s does not contain creation code as hex'):format(file),
      hint = 'expected a single hex string, or a Hardhat or Foundry artifact', exit = 2,
    }
  end
  local other = bytecode.other_kind(digits, kind)
  if other then
    fail {
      ('%s contains the %s, not the %s'):format(file, KINDS[other].name, KINDS[kind].name),
      hint = ('runbook resume -p %s_bytecode_file=FILE'):format(kind), exit = 2,
    }
  end
  local actual = crypto.sha256 { digits, hex = true }
  if pinned and actual ~= pinned:lower():gsub('^0x', '') then
    fail {
      ('%s has sha256 %s, but %s was '
        .. 'expected'):format(file, actual, pinned), hint = 'the sha256 is computed over the decoded '
        .. 'bytes, not over the hex text',
      exit = 2,
    }
  end
end

--- Records the address that the sender's next deployment gets. An earlier attempt may have deployed the contract and
--- advanced the nonce, so the addresses that were recorded before remain candidates.
--- @param chain eth.Chain
--- @param key string the contract's key in the project state
local function record_expected_address(chain, key)
  local address = eth.create_address { from = chain.sender, nonce = chain:nonce(chain.sender, 'pending') }
  local recorded = state.get(key) or {}
  local earlier = recorded.earlier
  if recorded.address and recorded.address ~= address then
    earlier = { recorded.address, unpack(earlier or {}) }
  end
  state.put(key, { address = address, expected = true, earlier = earlier })
end

--- Deploys a contract and remembers it, for the body of a step: first where it will be, should this be the last that
--- the run does.
--- @param owner? string address that its constructor takes, if it takes one
--- @return table { address, code_hash, type, block }
function deployed.deploy(chain, place, kind, bytecode_file, owner)
  record_expected_address(chain, place.prefix .. kind)
  local created = chain:deploy {
    artifact = bytecode_file,
    abi = owner and { 'constructor(address)' } or nil,
    args = owner and { owner } or nil,
  }
  state.put(place.prefix .. kind, { address = created.address, expected = true })
  local found = look_at(chain, created.address) or fail {
    ('%s has no code, although its transaction succeeded in block %s'):format(created.address, tostring(created.block)),
    hint = 'the RPC nodes that serve rpc_url are out of sync. Wait until they have caught up, then resume',
  }
  if not is_kind(kind, found.type) then
    if not require('keystone_bytecode').era(chain:code(found.address), kind) then
      state.put(place.prefix .. kind, false)
      fail {
        ('%s does not contain the %s: the contract that it created at %s reports type "%s"'):format(
          bytecode_file, KINDS[kind].name, found.address, found.type),
        hint = ('run "runbook cancel @last", then run this recipe again with the correct %s_bytecode_file')
          :format(kind),
        exit = 2,
      }
    end
    log(('the contract %s has the expected interface, but reports the unknown type "%s"'):format(
      found.address, found.type))
  end
  found.block = created.block
  return state.put(place.prefix .. kind, found)
end

--- What is deployed where nobody says who takes the reports: a contract that takes them all, and keeps nothing.
deployed.RECEIVER_FILE = recipe_file 'templates/receiver.bin'

--- Returns the contract that was found, or deploys it in a step.
function deployed.ensure(chain, place, kind, found, bytecode_file, owner)
  if found then
    return found
  end
  return step(KINDS[kind].step, { on_replay = 'repeat' }, function()
    return deployed.deploy(chain, place, kind, bytecode_file, owner)
  end)
end

return deployed
