-- For the tests of these recipes alone: the cluster that minikube starts, and the nodes in it.

local crypto = require 'crypto'
local eth = require 'eth'
local fs = require 'fs'
local test = require 'test'

local M = {
  --- That of the node which sends.
  ACCOUNT = eth.address_of('0x' .. ('0'):rep(63) .. '1'),
}

--- A cluster with an ingress.
--- @param broken? string[] images that cannot be pulled
--- @param ... table what else is there
function M.cluster(broken, ...)
  return test.cluster {
    broken = broken,
    exec = function(call) -- the web application's request for a block
      assert(call.argv[1] == 'node', 'unknown command in a container: ' .. call.argv[1])
      return call.argv[#call.argv]
    end,
    objects = {
      {
        apiVersion = 'v1', kind = 'Service', metadata = { name = 'kubernetes' },
        spec = { clusterIP = '10.96.0.1', ports = { { port = 443 } } },
      },
      {
        apiVersion = 'v1', kind = 'Pod',
        metadata = {
          name = 'controller', namespace = 'ingress-nginx', labels = { ['app.kubernetes.io/component'] = 'controller' },
        },
        spec = { containers = { { name = 'controller', image = 'controller' } } },
      },
      ...
    },
  }
end

--- Plays the nodes. With each look they hear one more of the others, the first transaction comes before the account is
--- unlocked, and one node has the block later. `state().sent` counts transactions.
--- @param most integer how many others a node hears at last
function M.nodes(most)
  local heard, sent, is_unlocked, is_late = 0, 0, false, true
  local methods = {
    net_peerCount = function()
      heard = math.min(heard + 1, most)
      return ('0x%x'):format(heard)
    end,
    raft_role = function()
      return 'verifier'
    end,
    raft_leader = function()
      return ('96'):rep(64)
    end,
    eth_accounts = function()
      return { M.ACCOUNT }
    end,
    eth_getTransactionCount = function()
      return ('0x%x'):format(sent)
    end,
    eth_sendTransaction = function(transaction)
      if not is_unlocked then
        is_unlocked = true
        return test.failure('RB0711', 'the node refused eth_sendTransaction: authentication needed: password or unlock')
      end
      assert(tonumber(transaction.nonce) == sent, 'nonce too low')
      sent = sent + 1
      return '0x' .. ('ab'):rep(32)
    end,
    eth_getBlockByNumber = function(number)
      if number ~= 'latest' and is_late then
        is_late = false
        return nil
      end
      return { number = ('0x%x'):format(sent), hash = ('0xb1%062x'):format(sent) }
    end,
  }
  return {
    ['jsonrpc.call'] = function(call)
      local method = assert(methods[call.method], 'unknown method ' .. call.method)
      return method(unpack(call.params or {}))
    end,
    state = function()
      return { sent = sent }
    end,
  }
end

--- Mocks tar, and minikube's machine, whose kernel lacks 9p. `state()` has the files in /data, by relative path.
--- @return table
function M.machine()
  local packed, uploaded, files = nil, nil, {}
  local function ssh(command)
    local directory = command:match '^sudo tar .* (qdata_%d+)$'
    if directory then
      for path, text in pairs(assert(uploaded, 'the archive is missing')) do
        if path:match '^[^/]+' == directory then
          files[path] = text
        end
      end
    elseif command:find '^sudo rm ' then
      uploaded = nil
    elseif command:find '^sudo find .* sha256sum' then
      local lines = {}
      for path, text in pairs(files) do
        if path:find '/nodekey$' then
          table.insert(lines, ('%s  /data/%s\r\n'):format(crypto.sha256(text), path))
        end
      end
      return { stdout = table.concat(lines) }
    else
      error('unknown command on the machine: ' .. command)
    end
    return {}
  end
  return {
    ['process.run'] = function(call)
      assert(call.argv[1] == 'tar', 'unknown command ' .. call.argv[1])
      local root = call.folder .. '/.runbook/kaleido-files'
      packed = {}
      for _, path in ipairs(fs.glob('**/*', { root = root })) do
        if fs.stat(root .. '/' .. path).type == 'file' then
          packed[path] = fs.read(root .. '/' .. path)
        end
      end
      return {}
    end,
    ['minikube.mount'] = test.failure('RB0903', 'minikube mount: The host does not support filesystem 9p.'),
    ['minikube.run'] = function(call)
      local command = call.list[1]
      if command == 'ip' then
        return { text = '192.168.49.2' }
      elseif command == 'image' then
        return { stdout = '' }
      elseif command == 'status' then -- after the deletion
        return { code = 85 }
      elseif command == 'cp' then
        uploaded = packed
        return {}
      end
      assert(command == 'ssh', 'unknown minikube command ' .. command)
      return ssh(call.list[3])
    end,
    state = function()
      return files
    end,
  }
end

return M
