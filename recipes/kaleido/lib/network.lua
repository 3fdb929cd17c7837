-- A chain of Quorum nodes that agree by raft: its keys, its genesis, and what a cluster is told of it.

local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'

local network = {}

network.IMAGE = 'quorumengineering/quorum:21.4.2'

-- Of the chain and of the network.
local ID = 2018

local IGNORE_RULES = 'node-*.key\nnode-*.password\nnode-*.json\n'

--- Adds the key files to the directory's .gitignore, for the body of a step. Other files there are not affected.
--- @param folder string of the keys
local function ignore_keys(folder)
  local file = folder .. '/.gitignore'
  if not fs.exists(file) then
    fs.write(file, '/.gitignore\n' .. IGNORE_RULES, { parents = true })
    return
  end
  local rules = fs.read(file)
  if not rules:find(IGNORE_RULES, 1, true) then
    fs.write(file, rules .. '\n' .. IGNORE_RULES)
  end
end

--- The nodes of a chain. Keys that are missing are made, and never written again. Where a new one would not fit, since
--- the chain is there already or the keystore that a password opens, it fails before any is made.
--- @param folder string of the keys
--- @param count integer
--- @param range string how the nodes' addresses begin: with "10.96.0." the first is 10.96.0.101
--- @param is_there boolean whether the chain is
--- @return table[] { name, ip, id, key, account, keystore, password }
function network.nodes(folder, count, range, is_there)
  local function password_of(name)
    return secret(name .. ' password', { file = ('%s/%s.password'):format(folder, name) })
  end
  local missing = step('list missing keys', function()
    local files, lost = {}, {}
    for index = 1, count do
      local name = 'node-' .. index
      for _, kind in ipairs { '.key', '.password', '.json' } do
        if not fs.exists(folder .. '/' .. name .. kind) then
          files[#files + 1] = name .. kind
          local is_lost = is_there or kind == '.password' and fs.exists(folder .. '/' .. name .. '.json')
          lost[#lost + 1] = is_lost and name .. kind or nil
        end
      end
    end
    if lost[1] then
      fail {
        ('%s is missing %s. The keys cannot be regenerated, because new keys would not match the existing chain or '
          .. 'keystore')
          :format(folder, table.concat(lost, ', ')),
        hint = 'restore the files, then runbook resume. To use another key directory, run: runbook cancel @last, then '
          .. 'start a new run with -p keys=FOLDER',
        exit = 12,
      }
    end
    return files
  end)
  step('add the keys to .gitignore', { on_replay = 'repeat' }, function()
    local is_written, problem = pcall(ignore_keys, folder)
    if not is_written and #missing > 0 then
      error(problem, 0)
    elseif not is_written then -- existing keys may be in a read-only directory
      log(('note: cannot add the existing keys to %s/.gitignore: %s'):format(folder, problem.message))
    end
  end)
  each('generate keys', missing, function(file)
    local path, name = folder .. '/' .. file, file:match '^node%-%d+'
    if file:find '%.json$' then
      return eth.keystore_write { path = path, password = password_of(name) }
    end
    return eth.random_key { path = path }
  end)
  local nodes = {}
  for index = 1, count do
    local name = 'node-' .. index
    local path = folder .. '/' .. name
    local key = secret(name .. ' key', { file = path .. '.key' })
    nodes[index] = {
      name = name, ip = range .. (100 + index), id = eth.public_key(key), key = key,
      account = eth.sender_of { keystore = path .. '.json' }, keystore = path .. '.json', password = password_of(name),
    }
  end
  return nodes
end

local function static_nodes(nodes)
  local list = {}
  for index, node in ipairs(nodes) do
    list[index] = ('enode://%s@%s:30303?discport=0&raftport=50400'):format(node.id, node.ip)
  end
  return json.encode(list)
end

local function genesis(nodes)
  local rich = {}
  for _, node in ipairs(nodes) do
    rich[node.account] = { balance = '1000000000000000000000000000' }
  end
  return json.encode {
    alloc = rich,
    coinbase = '0x' .. ('0'):rep(40),
    config = {
      byzantiumBlock = 0, chainId = ID, eip150Block = 0, eip155Block = 0, eip158Block = 0, homesteadBlock = 0,
      isQuorum = true,
    },
    difficulty = '0x0',
    extraData = '0x' .. ('0'):rep(64),
    gasLimit = '0x2FEFD800',
    mixhash = '0x' .. ('0'):rep(38) .. '647572616c65787365646c6578',
    nonce = '0x0',
    parentHash = '0x' .. ('0'):rep(64),
    timestamp = '0x00',
  }
end

--- What all nodes read, by the names of the files.
function network.files(nodes)
  return { ['genesis.json'] = genesis(nodes), ['static-nodes.json'] = static_nodes(nodes) }
end

--- What a node runs. /own has its key, keystore and password, /network what all read, and /data its chain, which stays
--- when the pod goes. Where the chain is there already, `init` changes nothing, or says that it is another one.
network.START = [[
set -eu
export PRIVATE_CONFIG=ignore
mkdir -p /data/keystore
cp /own/account.json /data/keystore/
cp /network/static-nodes.json /data/
sed 's/^0x//' /own/key | tr -d '\n' >/data/nodekey
geth --datadir /data init /network/genesis.json
exec geth --datadir /data --nodekey /data/nodekey --nodiscover --networkid ]] .. ID .. [[ --raft --raftport 50400 \
  --rpc --rpcaddr 0.0.0.0 --rpcvhosts '*' --rpcapi eth,net,web3,raft \
  --ws --wsaddr 0.0.0.0 --wsapi eth,net,web3,raft \
  --unlock "$ACCOUNT" --password /own/password --allow-insecure-unlock
]]

return network
