-- DONs: nodes of a cluster that agree on something together, as data:
--     { name, prefix, nodes = how many, bootstrap = which of them, f, accepts_workflows,
--       capabilities = { { id, type }, … } }

local artefact = require 'artefact'
local contracts = require 'contracts'
local data = require 'data'
local jobs = require 'jobs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local state = require 'state'

--- The two of keystone: one runs workflows and writes what they say, one watches prices.
--- capability_ids.resolve adapts their capability IDs to the chain and the nodes.
local KEYSTONE = data.array {
  {
    name = 'workflow',
    prefix = 'ks-wf-',
    nodes = 5,
    bootstrap = 1,
    f = 1,
    accepts_workflows = true,
    capabilities = data.array {
      { id = 'offchain_reporting@1.0.0', type = 'consensus' },
      { id = 'write_geth-testnet@1.0.0', type = 'target' },
    },
  },
  {
    name = 'streams-trigger',
    prefix = 'ks-str-trig-',
    nodes = 5,
    bootstrap = 1,
    f = 1,
    accepts_workflows = false,
    capabilities = data.array { { id = 'streams-trigger@1.1.0', type = 'trigger' } },
  },
}

local dons = {
  KEYSTONE = KEYSTONE,
}

local function is_whole(value, from, to)
  return type(value) == 'number' and value % 1 == 0 and value >= from and value <= to
end

local function problems_of(don)
  local capabilities = require 'capabilities'
  local found = {}
  local function expect(holds, sentence, ...)
    if not holds then
      found[#found + 1] = ('DON %s: '):format(tostring(don.name)) .. sentence:format(...)
    end
  end
  expect(type(don.name) == 'string' and don.name ~= '', 'name is required')
  expect(type(don.prefix) == 'string', "prefix is required; it is used to name the DON's nodes")
  expect(is_whole(don.nodes, 2, 32), 'nodes must be from 2 to 32 (this count includes the bootstrap node)')
  expect(is_whole(don.bootstrap, 1, don.nodes or 1), 'bootstrap must be the position of the bootstrap node within the '
    .. 'DON, starting at 1')
  expect(is_whole(don.f, 1, ((don.nodes or 2) - 2) / 3),
    'f must be at least 1, and the DON needs 3f + 1 nodes in addition to the bootstrap node')
  expect(type(don.capabilities) == 'table' and #don.capabilities > 0, 'capabilities is required')
  for _, capability in ipairs(don.capabilities or {}) do
    expect(capabilities.TYPES[capability.type], 'the type of %s must be trigger, action, consensus or target',
      tostring(capability.id))
    capabilities.parts(tostring(capability.id))
  end
  return found
end

--- Refuses what is no list of DONs, with a sentence for each reason.
local function check(list)
  local problems, seen = {}, {}
  for _, don in ipairs(list) do
    for _, problem in ipairs(problems_of(don)) do
      problems[#problems + 1] = problem
    end
    if seen[don.name] then
      problems[#problems + 1] = ('two DONs are named %s'):format(tostring(don.name))
    end
    seen[don.name or ''] = true
  end
  if #list == 0 or #problems > 0 then
    fail {
      #list == 0 and 'the dons parameter is empty' or table.concat(problems, '; '),
      hint = 'run "runbook cancel @last", and start again with a corrected copy of recipes/crib/dons.yaml',
      exit = 2,
    }
  end
end

--- The DONs with their nodes: of all nodes in their order the first so many are the first DON's.
--- @param list? table the parameter dons; those of keystone if absent
--- @param everybody table nodes of nodes.of
--- @return table list of { name, prefix, f, accepts_workflows, capabilities, nodes, boot = its bootstrap node,
---   part = its other nodes }
function dons.of(list, everybody)
  list = list or KEYSTONE
  check(list)
  local populated, used, required = {}, 0, 0
  for _, don in ipairs(list) do
    required = required + don.nodes
  end
  if #everybody < required then
    fail {
      ('not enough nodes to populate all DONs: required %d, got %d'):format(required, #everybody),
      hint = 'add the nodes, then runbook resume, or run "runbook cancel @last" and start again with -P FILE.yaml, '
        .. 'a copy of recipes/crib/dons.yaml that has the node count of each DON',
      exit = 2,
    }
  end
  for index, don in ipairs(list) do
    local own = {}
    for position = 1, don.nodes do
      own[position] = everybody[used + position]
      own[position].bootstrap = position == don.bootstrap
    end
    used = used + don.nodes
    populated[index] = {
      name = don.name,
      prefix = don.prefix,
      bootstrap = don.bootstrap,
      f = don.f,
      accepts_workflows = don.accepts_workflows == true,
      capabilities = don.capabilities,
      nodes = own,
      boot = own[don.bootstrap],
      part = nodes.taking_part(own, false),
    }
  end
  return populated
end

--- The sizes of DONs, before there are nodes: list of { prefix, size, bootstrap }.
--- @param list? table the parameter dons
function dons.sizes(list)
  list = list or KEYSTONE
  check(list)
  local sizes = {}
  for index, don in ipairs(list) do
    sizes[index] = { prefix = don.prefix, size = don.nodes, bootstrap = don.bootstrap }
  end
  return sizes
end

--- The DON that runs workflows.
--- @param list table of dons.of
function dons.workflow_don(list)
  local found = {}
  for _, don in ipairs(list) do
    found[#found + 1] = don.accepts_workflows and don or nil
  end
  if #found ~= 1 then
    fail {
      ('%d DONs accept workflows, but exactly one is required'):format(#found),
      hint = 'run "runbook cancel @last", and start again with accepts_workflows on one DON',
      exit = 2,
    }
  end
  return found[1]
end

--- All nodes of DONs.
function dons.members(list)
  local members = {}
  for _, don in ipairs(list) do
    for _, node in ipairs(don.nodes) do
      members[#members + 1] = node
    end
  end
  return members
end

--- Reads the keys of nodes, in a group for each DON. Those that run workflows sign on several chains; of a bootstrap
--- node only the peer id is read.
--- @param list table of dons.of
--- @param answering table nodes
--- @param options table as those of node_keys.read
--- @return table entries of PublicKeys.json by name of the node
function dons.keys(list, answering, options)
  local is_up, keys = {}, {}
  for _, node in ipairs(answering) do
    is_up[node.name] = true
  end
  for _, don in ipairs(list) do
    local own, up = {}, {}
    for name, value in pairs(options) do
      own[name] = value
    end
    own.multichain = options.multichain and don.accepts_workflows
    for _, node in ipairs(don.nodes) do
      up[#up + 1] = is_up[node.name] and node or nil
    end
    group(don.name, function()
      for name, entry in pairs(node_keys.by_name(up, own)) do
        keys[name] = entry
      end
    end)
  end
  return keys
end

--- Entries of PublicKeys.json in the order of nodes.
function dons.in_order(list, keys)
  local entries = {}
  for _, node in ipairs(list) do
    entries[#entries + 1] = keys[node.name]
  end
  return entries
end

--- The overrides of all nodes' configuration, once contracts and keys are known.
--- @param list table of dons.of
--- @param keys table entries of PublicKeys.json by name of the node
--- @param options table registry, forwarder (addresses), chain_id, capabilities_port
function dons.overrides(list, keys, options)
  local described = {}
  for index, don in ipairs(list) do
    described[index] = {
      prefix = don.prefix,
      bootstrap = don.bootstrap,
      nodes = dons.in_order(don.nodes, keys),
      accepts_workflows = don.accepts_workflows,
    }
  end
  return require('overrides').late_post {
    dons = described,
    registry = options.registry,
    forwarder = options.forwarder,
    chain_id = options.chain_id,
    capabilities_port = options.capabilities_port,
  }
end

--- Remembers which DONs a namespace has, for the body of a step.
--- @param list? table the parameter dons
function dons.remember(place, list)
  return state.put(place.prefix .. 'dons', list or KEYSTONE)
end

--- The position of the one node that the registry does not know: the bootstrap node. Where that does not answer now, it
--- is the first that does not.
--- @param ids table p2pId of the others
local function bootstrap_of(members, ids)
  local known, silent = jobs.set_of(ids), nil
  for position, node in ipairs(members) do
    local id = nodes.if_it_answers(function()
      return require('capabilities').p2p_id(node_keys.peer_id(node))
    end)
    if id and not known[id] then
      return position
    end
    silent = silent or not id and position or nil
  end
  return silent or 1
end

--- The DONs that a registry has, in the order in which they were added.
--- @param everybody table nodes of nodes.of
local function of_registry(held, everybody)
  local types, known, list, used = {}, {}, {}, 0
  for name, number in pairs(require('capabilities').TYPES) do
    types[number] = name
  end
  for _, capability in ipairs(held.capabilities) do
    known[capability.hashedId] = {
      id = ('%s@%s'):format(capability.labelledName, capability.version),
      type = types[tonumber(tostring(capability.capabilityType))],
    }
  end
  for index, don in ipairs(held.dons) do
    local able = {}
    for at, capability in ipairs(don.capabilityConfigurations) do
      able[at] = known[capability.capabilityId]
    end
    local usual, size = KEYSTONE[index] or {}, #don.nodeP2PIds + 1
    list[index] = {
      name = usual.name or 'DON ' .. tostring(don.id),
      prefix = usual.prefix or '',
      nodes = size,
      bootstrap = bootstrap_of({ unpack(everybody, used + 1, used + size) }, don.nodeP2PIds),
      f = tonumber(tostring(don.f)),
      accepts_workflows = don.acceptsWorkflows,
      capabilities = able,
    }
    used = used + size
  end
  return list
end

--- Refuses nodes whose jobs are for several contracts, or of which some have none: only some of them run workflows.
local function check_jobs(folder, list)
  local counts, answered = jobs.contracts(list)
  local is_one_don = next(counts) == nil
  for _, count in pairs(counts) do
    is_one_don = is_one_don or count == answered
  end
  if not is_one_don then
    fail {
      'the cluster appears to have several DONs, but this project has no record of them (no single contract has a job '
        .. 'on every node)',
      hint = ('copy deployed_contracts.json to %s from the project that provisioned the cluster, then resume. '
        .. 'Alternatively, cancel this run and start a new one with the dons parameter (see the example in '
        .. 'recipes/crib/README.md)'):format(folder),
      exit = 12,
    }
  end
end

--- Which DONs the cluster has: as the parameter says, or as it was provisioned. This project has put that down; where
--- somebody else has provisioned it, the registry tells.
--- Errors: RB1212, exit 12: there are several, and nothing tells which
--- @param p table parameters dons, artefacts, fresh_contracts
--- @param everybody table nodes of nodes.of
--- @param options? { check_file: boolean } check_file: reject a wrong deployed_contracts.json here instead of in a
---   later step, so that a resume finds the DONs from the corrected file
--- @return table? as the parameter dons; nil if all nodes are one DON
function dons.known(p, chain, place, everybody, options)
  return p.dons or step('list node groups', { on_replay = 'repeat' }, function()
    local recorded = state.get(place.prefix .. 'dons')
    if recorded or p.fresh_contracts then
      return recorded or nil
    end
    local file = artefact.read(p.artefacts)
    if options and options.check_file and file and (file.unreadable or file.ocr3) then
      contracts.find(chain, place, p.artefacts, everybody, { 'ocr3', 'forwarder' })
    end
    if file and file.registry and chain:code(file.registry:lower()) == '0x' then
      return nil -- of another chain: not ours
    end
    local contract = contracts.find_one(chain, place, 'registry', file)
    local list = contract and of_registry(require('registry').read(chain, contract.address), everybody) or {}
    if #list == 0 and not contracts.has_history(place) and not (file and file.ocr3) then
      check_jobs(p.artefacts, everybody)
    end
    return #list > 0 and list or nil
  end)
end

--- The nodes of the DON that runs workflows, with their bootstrap node.
--- @param list? table of dons.known
--- @param everybody table nodes of nodes.of
--- @return table nodes
--- @return number? the place of their DON among the others, which is its id in the registry; nil if there is no other
function dons.that_run_workflows(list, everybody)
  if not list then
    return everybody
  end
  local populated = dons.of(list, everybody)
  local chosen = dons.workflow_don(populated)
  for id, don in ipairs(populated) do
    if don == chosen then
      return don.nodes, id
    end
  end
end

--- The nodes that a workflow is put on: of DONs those that accept workflows; without DONs all. Never a bootstrap node.
--- @param list? table of dons.known
--- @param everybody table nodes of nodes.of
function dons.workflow_nodes(list, everybody)
  if not list then
    return nodes.taking_part(everybody, false)
  end
  local chosen = {}
  for _, don in ipairs(dons.of(list, everybody)) do
    for _, node in ipairs(don.accepts_workflows and don.part or {}) do
      chosen[#chosen + 1] = node
    end
  end
  return chosen
end

return dons
