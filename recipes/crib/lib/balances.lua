-- What a cluster has on the chain: the accounts of its nodes, and those that its OCR3 contracts know.

local bytecode = require 'keystone_bytecode'
local contracts = require 'contracts'
local eth = require 'eth'
local jsonrpc = require 'jsonrpc'
local nodes = require 'nodes'
local tolerant = require 'tolerant'

local balances = {}

--- For how long a chain may not answer until it counts as gone.
local PATIENCE = '10s'
local CONFIG_DETAILS = 'latestConfigDetails() returns (uint32 configCount, uint32 blockNumber, bytes32 configDigest)'
local CONFIG_SET = 'ConfigSet(uint32 previousConfigBlockNumber, bytes32 configDigest, uint64 configCount, '
  .. 'bytes[] signers, address[] transmitters, uint8 f, bytes onchainConfig, uint64 offchainConfigVersion, '
  .. 'bytes offchainConfig)'

local function add(addresses, list)
  for _, address in ipairs(list or {}) do
    addresses[address] = true
  end
end

local function accounts_of(node, chain_id)
  local list = {}
  for index, key in ipairs(nodes.api(node):eth_keys { chain_id = chain_id }) do
    list[index] = key.address
  end
  return list
end

--- The OCR3 contract of October 2024 has no transmitters() function, so they are read from its last ConfigSet event.
local function transmitters_of(options, contract)
  local function read(request)
    request.url, request.chain_id, request.patience = options.url, options.chain_id, PATIENCE
    return request
  end
  if bytecode.era(eth.code(read { contract }), 'ocr3') ~= '2024-10' then
    return eth.call(read { 'transmitters() returns (address[])', to = contract })
  end
  local block = eth.call(read { CONFIG_DETAILS, to = contract }).blockNumber
  local events = eth.logs(read { CONFIG_SET, address = contract, from_block = block, to_block = block })
  if #events > 0 then
    return events[#events].arguments.transmitters
  elseif bigint(block) > 0 then
    fail(('the RPC node has no log of its configuration in block %s'):format(tostring(block)))
  end
  return {}
end

--- Looks at them, for the body of a step.
--- @param p table parameters namespace, rpc_url, chain_id
--- @param list table nodes
--- @param unknown table to which sentences are added about what could not be looked at
--- @return table ether by address
function balances.look(p, list, unknown)
  local addresses, found = {}, {}
  tolerant(unknown, 'the chain', function()
    local chain = eth.connect { url = p.rpc_url, chain_id = p.chain_id, patience = PATIENCE }
    local options = { url = p.rpc_url, chain_id = chain.chain_id }
    for _, node in ipairs(list) do
      add(addresses, tolerant(unknown, node.name, function()
        return accounts_of(node, p.chain_id)
      end))
    end
    for _, contract in pairs(contracts.known(chain.chain_id, p.namespace)) do
      if contract.kind == 'ocr3' and not contract.pending then
        add(addresses, tolerant(unknown, 'the OCR3 contract', function()
          return transmitters_of(options, contract.address)
        end))
      end
    end
    for address in pairs(addresses) do
      local wei = eth.balance { address, url = options.url, chain_id = options.chain_id, patience = PATIENCE }
      found[address] = wei:format 'ether' .. ' ether'
    end
  end)
  return found
end

--- What the accounts of the nodes can send, but for what that may cost. For the body of a step.
--- @param p table parameters rpc_url, chain_id
--- @param list table nodes
--- @return table list of { node = its name, from, value }
function balances.sendable(p, list)
  local served = eth.connect({ url = p.rpc_url }).chain_id
  if bigint(served) ~= bigint(p.chain_id) then -- the nodes would list no accounts, and their funds would be lost
    fail {
      ('cannot return the funds: rpc_url serves chain %s, but chain_id is %s'):format(
        tostring(served), tostring(p.chain_id)),
      hint = ('correct rpc_url, then runbook resume, or run "runbook cancel @last" and run this recipe again with '
        .. '-p chain_id=%s'):format(tostring(served)),
    }
  end
  local price = bigint(jsonrpc.call { p.rpc_url, 'eth_gasPrice', reads = true })
  local fee = price * 21000 * 5 -- nodes want more than the price of now, since that may rise
  local found = {}
  for _, node in ipairs(list) do
    for _, key in ipairs(nodes.api(node):eth_keys { chain_id = p.chain_id }) do
      local balance = key.balance or eth.balance { key.address, url = p.rpc_url, chain_id = p.chain_id }
      if balance > fee * 2 then
        found[#found + 1] = { node = node.name, from = key.address, value = balance - fee }
      end
    end
  end
  return found
end

--- Has the nodes send it. For the body of a step.
--- @param p table parameters chain_id, return_to
--- @param list table nodes
--- @param coins table of balances.sendable
function balances.send(p, list, coins)
  for _, node in ipairs(list) do
    for _, one in ipairs(coins) do
      if one.node == node.name then
        nodes.api(node):transfer { from = one.from, to = p.return_to, value = one.value, chain_id = p.chain_id }
      end
    end
  end
end

--- Whether the chain has taken it from the accounts: a node that is removed sends nothing again.
function balances.have_left(p, coins)
  for _, one in ipairs(coins) do
    if eth.balance { one.from, url = p.rpc_url, chain_id = p.chain_id } >= one.value then
      return false
    end
  end
  return true
end

return balances
