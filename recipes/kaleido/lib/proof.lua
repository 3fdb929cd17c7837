-- The final check of the chain: all nodes are connected, follow one leader and have the newest block. A chain without
-- blocks gets a test transaction. All methods used here exist in Quorum 2.1.1.

local http = require 'http'
local jsonrpc = require 'jsonrpc'
local service = require 'service'

local proof = {}

--- What a method that only looks returns.
local function ask(url, method, ...)
  return jsonrpc.call { url, method, params = ... and { ... }, reads = true }
end

--- Fails if a node has been deleted, because waiting would not bring it back.
--- @param cluster kubectl.Cluster
--- @param names string[]
local function reject_deleted(cluster, names)
  local exists, deleted = {}, {}
  for _, set in ipairs(cluster:list 'statefulsets') do
    exists[set.metadata.name] = true
  end
  for _, name in ipairs(names) do
    deleted[#deleted + 1] = not exists[name] and name or nil
  end
  if #deleted > 0 then
    fail {
      'the StatefulSets of these nodes have been deleted: ' .. table.concat(deleted, ', '),
      hint = 'to restore them, run: runbook cancel @last, then run this recipe again',
    }
  end
end

--- Waits until there is no problem.
--- @param name string of the step
--- @param timeout string
--- @param find_problem fun(): string?
local function wait_for(name, timeout, find_problem)
  local problem
  wait_until(name, {
    timeout = timeout,
    every = '1s',
    why = function()
      return problem
    end,
  }, function()
    problem = find_problem()
    return not problem
  end)
end

--- Describes the first node that does not respond, lacks a peer, or does not follow the common leader.
--- @param urls table<string, string>
--- @param names string[]
--- @return string?
local function consensus_problem(urls, names)
  local first_leader
  for _, name in ipairs(names) do
    local responds, peers = pcall(ask, urls[name], 'net_peerCount')
    if not responds then
      return ('%s is not responding: %s'):format(name, peers.message)
    elseif tonumber(peers) + 1 < #names then
      return ('%s is connected to %d of %d nodes'):format(name, tonumber(peers) + 1, #names)
    end
    -- raft_role is no evidence: Quorum 2.1.1 reports "verifier" without a leader too.
    local has_leader, leader = pcall(ask, urls[name], 'raft_leader')
    if not has_leader then
      return ('%s has no raft leader: %s'):format(name, leader.message)
    end
    first_leader = first_leader or leader
    if leader ~= first_leader then
      return ('%s follows a different raft leader than %s'):format(name, names[1])
    end
  end
end

--- Describes the first node that lacks a block.
--- @param urls table<string, string>
--- @param names string[]
--- @param block { number: string, hash: string }
--- @return string?
local function block_problem(urls, names, block)
  for _, name in ipairs(names) do
    local theirs = ask(urls[name], 'eth_getBlockByNumber', block.number, false)
    if not theirs then
      return name .. ' does not have the block'
    elseif theirs.hash ~= block.hash then
      return ('%s has a different block: %s'):format(name, theirs.hash)
    end
  end
end

--- The highest block of any node, or nil if they have only the genesis block.
--- @param urls table<string, string>
--- @param names string[]
--- @return { number: string, hash: string }?
local function newest_block(urls, names)
  local newest, height = nil, 0
  for _, name in ipairs(names) do
    local block = ask(urls[name], 'eth_getBlockByNumber', 'latest', false)
    if tonumber(block.number) > height then
      newest, height = { number = block.number, hash = block.hash }, tonumber(block.number)
    end
  end
  return newest
end

--- Returns the newest block. If there is none, the first node sends one empty transaction, unless the web application
--- or an earlier run has sent one that is still pending.
--- @param urls table<string, string>
--- @param names string[]
--- @return { number: string, hash: string }
local function find_or_create_block(urls, names)
  local url = urls[names[1]]
  local function sent_by(account, block)
    return tonumber(ask(url, 'eth_getTransactionCount', account, block))
  end
  local own = step('find an account', function()
    local account = ask(url, 'eth_accounts')[1]
    return { account = account, sent = sent_by(account, 'latest'), block = newest_block(urls, names) }
  end)
  if own.block then
    return own.block
  end
  local function is_sent()
    return sent_by(own.account, 'pending') > own.sent
  end
  step('send a transaction', {
    retry = { attempts = 60, max = '2s' }, -- a node answers before it has unlocked its account
    on_replay = 'repeat',
    evidence = 'remote',
    probe = function()
      return is_sent() and outcome.done() or outcome.not_done()
    end,
  }, function()
    if is_sent() then
      return
    end
    jsonrpc.call { url, 'eth_sendTransaction', params = { {
      from = own.account, to = own.account, value = '0x0', gasPrice = '0x0', nonce = ('0x%x'):format(own.sent),
    } } }
  end)
  return wait_until('wait for the transaction', { timeout = '1m', every = '1s' }, function()
    if sent_by(own.account, 'latest') > own.sent then
      local block = ask(url, 'eth_getBlockByNumber', 'latest', false)
      return { number = block.number, hash = block.hash }
    end
  end)
end

--- Waits until the nodes agree on a leader and on the newest block.
--- @param cluster kubectl.Cluster
--- @param names string[] of the nodes' StatefulSets
--- @return string hash of a block that all nodes have
--- @return fun(web?: string) a last step that checks the nodes again, and the web application's URL. It sends nothing
function proof.of(cluster, names)
  finally(function()
    for _, name in ipairs(names) do
      service.stop('pod-' .. name .. '-0')
    end
  end)
  local urls = each('forward RPC ports', names, { jobs = 8 }, function(name)
    return 'http://' .. cluster:port_forward({ ('pod/%s-0'):format(name), port = 8545 }).address
  end)
  wait_for('wait for a raft leader', '5m', function()
    return consensus_problem(urls, names)
  end)
  local block = find_or_create_block(urls, names)
  wait_for('wait for the block on all nodes', '1m', function()
    return block_problem(urls, names, block)
  end)
  return block.hash, function(web)
    wait_for('check the nodes', '5m', function()
      reject_deleted(cluster, names)
      if web then
        http.get(web)
      end
      return consensus_problem(urls, names) or block_problem(urls, names, block)
    end)
  end
end

return proof
