-- Reads a node's keys, and makes those that it needs and has not.

local _, handles = ...
local keys = require 'keys'
local nodes = require 'nodes'
local state = require 'state'

local node_keys = {}

local function lists_of(api, multichain)
  return {
    eth = api:eth_keys(),
    p2p = api:p2p_keys(),
    ocr2 = api:ocr2_keys(),
    csa = api:csa_keys(),
    aptos = multichain and api:aptos_keys() or nil,
  }
end

--- Where a node has several bundles: that of the job it has for the contract.
local function bundle_of_job(api, contract)
  for _, job in ipairs(contract and api:jobs() or {}) do
    if job.type == 'offchainreporting2' and (job.contract_id or ''):lower() == contract:lower() then
      return api:job({ id = job.id }).spec.ocrKeyBundleID
    end
  end
end

local make = {
  evm = function(api)
    api:create_ocr2_key { chain_type = 'evm' }
  end,
  aptos = function(api)
    api:create_ocr2_key { chain_type = 'aptos' }
  end,
  aptos_key = function(api)
    api:create_aptos_key()
  end,
}

local function select(node, api, options)
  local of_node = lists_of(api, options.multichain)
  of_node.node = node.name
  of_node.chain_id = options.chain_id
  of_node.signers = options.signers
  of_node.bundle_id = options.bundles and options.bundles[node.name]
  of_node.job_bundle_id = #of_node.ocr2 > 1 and bundle_of_job(api, options.contract) or nil
  return keys.select(of_node)
end

--- Creates the evm bundle of a node that also lacks the Aptos bundle.
--- A step must repeat its finished once calls before it makes another call of the same function. An attempt that
--- follows an interruption sees only the Aptos bundle missing, so the state records that this step created the evm
--- bundle. The repeated call returns its recorded result and sends nothing.
--- @param marker string the state key, which holds `step_id` until both bundles exist
--- @param step_id string the same for all attempts of the step
local function create_first_bundle(api, marker, step_id)
  state.put(marker, step_id)
  local ok, problem = pcall(make.evm, api)
  if not ok then -- no bundle was created: pcall does not catch an unknown outcome
    state.put(marker, false)
    error(problem, 0)
  end
end

local function lacks_aptos_bundle(api)
  for _, bundle in ipairs(api:ocr2_keys()) do
    if bundle.chain_type == 'aptos' then
      return false
    end
  end
  return true
end

--- By what other nodes know it, for the body of a step.
function node_keys.peer_id(node)
  return keys.peer_id { node = node.name, p2p = nodes.api(node):p2p_keys() }
end

--- The keys of a node, for the body of a step. What is missing is created, each thing once.
--- @param node table of nodes.of
--- @param options table chain_id; multichain; include_bootstrap; of the contract that is configured already: contract,
---   signers; bundles = the parameter ocr2_bundles
--- @return table entry of PublicKeys.json; of a bootstrap node that does not take part only P2PPeerID
function node_keys.read(node, options)
  local api = nodes.api(node)
  if node.bootstrap and not options.include_bootstrap then
    return { P2PPeerID = node_keys.peer_id(node) }
  end
  local chosen = select(node, api, options)
  local made = {}
  local marker = ('crib/creating_bundles/%s'):format(chosen.keys.P2PPeerID)
  if options.multichain and #chosen.missing > 0 and lacks_aptos_bundle(api) then
    local step_id = uuid()
    if chosen.missing[1] == 'evm' or state.get(marker) == step_id then
      create_first_bundle(api, marker, step_id)
      made.evm = true
      chosen = select(node, api, options)
    end
  end
  while #chosen.missing > 0 do
    local kind = chosen.missing[1]
    if made[kind] then
      fail {
        ('%s created a key (%s) but does not list it'):format(node.name, kind),
        hint = "check the node's log before you retry, because each retry creates another key",
      }
    end
    make[kind](api)
    made[kind] = true
    chosen = select(node, api, options)
  end
  if state.get(marker) then
    state.put(marker, false)
  end
  for _, note in ipairs(chosen.notes) do
    log(note)
  end
  return chosen.keys
end

--- The keys that a node has, for the body of a step: nothing is made.
--- @param options table as those of read
--- @return table entry of PublicKeys.json, without what is missing
function node_keys.look(node, options)
  return select(node, nodes.api(node), options).keys
end

--- A resume may change ocr2_bundles after the node's keys were read.
local function check_bundle(node, recorded, chosen)
  if recorded and chosen and recorded ~= chosen then
    fail {
      ('this run has already read the bundle %s of %s, but ocr2_bundles names %s'):format(recorded, node.name, chosen),
      hint = 'run this recipe again with --restart, and without fresh_contracts',
      exit = 12,
    }
  end
end

--- The keys of several nodes, a step for each.
--- @return table entries of PublicKeys.json by name of the node
function node_keys.by_name(list, options)
  local session = handles.session().id
  local entries = each('read node keys', list, { key = 'name', jobs = 8, on_replay = 'repeat' }, function(node)
    local entry = node_keys.read(node, options)
    entry.session = session
    return entry
  end)
  for _, node in ipairs(list) do
    if entries[node.name] and entries[node.name].session ~= session then
      require('identities').expect(node, entries[node.name].P2PPeerID)
      check_bundle(node, entries[node.name].OCR2BundleID, (options.bundles or {})[node.name])
    end
  end
  return entries
end

--- @return table the same in the order of the nodes
function node_keys.of(list, options)
  local by_name, entries = node_keys.by_name(list, options), {}
  for index, node in ipairs(list) do
    entries[index] = by_name[node.name]
  end
  return entries
end

return node_keys
