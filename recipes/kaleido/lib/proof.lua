-- The final check of the chain: all nodes are connected, follow one leader and have the newest block. A chain without
-- blocks gets a test transaction. All methods used here exist in Quorum 2.1.1.

local jsonrpc = require 'jsonrpc'
local service = require 'service'

local proof = {}

--- What a method that only looks returns.
local function ask(url, method, ...)
  return jsonrpc.call { url, method, params = ... and { ... }, reads = true }
end

--- Waits until a look at each node has found nothing to complain about.
--- @param name string of the step
--- @param timeout string
--- @param urls table<string, string>
--- @param names string[]
--- @param complaint fun(url: string): string? what is wrong with this node
local function wait_for_all(name, timeout, urls, names, complaint)
  local seen
  wait_until(name, {
    timeout = timeout,
    every = '1s',
    why = function()
      return seen
    end,
  }, function()
    for _, node in ipairs(names) do
      local wrong = complaint(urls[node])
      if wrong then
        seen = node .. ' ' .. wrong
        return false
      end
    end
    return true
  end)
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
--- has sent one meanwhile.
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
    return { account = account, sent = sent_by(account, 'pending'), block = newest_block(urls, names) }
  end)
  if own.block then
    return own.block
  end
  local function is_sent()
    return sent_by(own.account, 'pending') > own.sent
  end
  step('send a transaction', {
    retry = { attempts = 60, max = '2s' }, -- a node answers before it has unlocked its account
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
  return wait_until('it is in a block', { timeout = '1m', every = '1s' }, function()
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
function proof.of(cluster, names)
  finally(function()
    for _, name in ipairs(names) do
      service.stop('pod-' .. name .. '-0')
    end
  end)
  local urls = each('reach', names, { jobs = 8 }, function(name)
    return 'http://' .. cluster:port_forward({ ('pod/%s-0'):format(name), port = 8545 }).address
  end)
  wait_for_all('the nodes agree on a leader', '5m', urls, names, function(url)
    local heard = tonumber(ask(url, 'net_peerCount')) + 1
    if heard < #names then
      return ('is connected to %d of %d nodes'):format(heard, #names)
    end
    -- raft_role is no evidence: Quorum 2.1.1 reports "verifier" without a leader too.
    local has_leader, leader = pcall(ask, url, 'raft_leader')
    if not has_leader then
      return 'has no raft leader: ' .. leader.message
    elseif leader ~= ask(urls[names[1]], 'raft_leader') then
      return 'follows a different raft leader than ' .. names[1]
    end
  end)
  local block = find_or_create_block(urls, names)
  wait_for_all('all nodes have this block', '1m', urls, names, function(url)
    local theirs = ask(url, 'eth_getBlockByNumber', block.number, false)
    return not theirs and 'does not have the block'
      or theirs.hash ~= block.hash and 'has a different block: ' .. theirs.hash or nil
  end)
  return block.hash
end

return proof
