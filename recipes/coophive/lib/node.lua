-- The local chain: geth in docker as CoopHive's document has it, geth or anvil of this machine, or what runs already.

local docker = require 'docker'
local fs = require 'fs'
local jsonrpc = require 'jsonrpc'
local running = require 'running'
local state = require 'state'

local node = {}

--- What the chain is called among the programs that run.
node.NAME = 'chain'

--- Its container, and the volume that holds the chain: `stop` and `clean` remove no other.
local CONTAINER = 'coophive-geth'
--- The folder in which a geth of this machine keeps the chain.
local FOLDER = '.runbook/coophive-geth'
local HAS_VOLUME = 'coophive/has_volume'

--- Newer images of geth have other opcodes and fees than CoopHive's contracts and programs expect.
local IMAGE = 'ethereum/client-go:v1.13.5'

local function geth_words(folder, address, port)
  return {
    '--datadir', folder, '--dev', '--http', '--http.api', 'web3,eth,net', '--http.addr', address, '--http.port',
    tostring(port), '--http.corsdomain', '*', '--http.vhosts', '*', '--ws', '--ws.api', 'web3,eth,net', '--ws.addr',
    address, '--ws.port', tostring(port + 1), '--ws.origins', '*',
  }
end

--- The address by which containers reach this machine, which reaches itself by it too; 127.0.0.1 where docker does not
--- run.
function node.address_for_containers()
  return step('find where containers reach this machine', function()
    local is_there, found = pcall(docker.command, {
      'network', 'inspect', 'bridge', '--format', '{{with index .IPAM.Config 0}}{{.Gateway}} {{.Subnet}}{{end}}',
      reads = true,
    })
    if not is_there then
      return '127.0.0.1'
    end
    local gateway, subnet = found.text:match '^([%d.]*) (%d+%.%d+%.%d+)%.'
    return gateway ~= '' and gateway or subnet .. '.1' -- docker names it only where somebody has chosen it
  end)
end

-- On the bridge and on this machine, not on the network: the chain's own account is unlocked.
local function start_container(port)
  local bridge = node.address_for_containers()
  step('start the chain', { timeout = '10m' }, function()
    local ports = {}
    for _, address in ipairs { '127.0.0.1', bridge } do
      ports[#ports + 1] = ('%s:%d:8545'):format(address, port)
      ports[#ports + 1] = ('%s:%d:8546'):format(address, port + 1)
    end
    state.put(HAS_VOLUME, true)
    running.container(node.NAME, {
      IMAGE, name = CONTAINER, ports = ports, volumes = { CONTAINER .. ':/data/geth' }, restart = 'always',
      replace = true, unpack(geth_words('/data/geth', '0.0.0.0', 8545)),
    })
  end)
end

--- Starts it, unless it runs, and waits until it answers.
--- @param p table parameters node, rpc_url, chain_id
--- @return string its URL for websockets
function node.start(p)
  local port = tonumber(p.rpc_url:match ':(%d+)/?$') or 8545
  if p.node == 'docker' then
    start_container(port)
  elseif p.node == 'geth' then
    running.up {
      name = node.NAME, restart = 'always', ready = { port = port }, 'geth', '--ipcdisable',
      unpack(geth_words(FOLDER, '127.0.0.1', port)),
    }
  elseif p.node == 'anvil' then
    running.up {
      'anvil', '--silent', '--host', '127.0.0.1', '--chain-id', tostring(p.chain_id), '--port', tostring(port),
      name = node.NAME, ready = { port = port }, -- without restart: it would begin an empty chain without a word
    }
  end
  local client = wait_until('the chain answers', {
    timeout = '1m',
    every = '500ms',
    why = function()
      return p.rpc_url .. ' is not responding'
    end,
  }, function()
    return jsonrpc.call { p.rpc_url, 'web3_clientVersion', reads = true }
  end)
  local url = p.rpc_url:gsub('^http', 'ws')
  return client:find '^Geth' and (url:gsub(':%d+', ':' .. port + 1)) or url -- others have one port for both
end

--- Removes the chain, which is stopped, for the body of a step.
function node.remove()
  if state.get(HAS_VOLUME) then
    docker.command { 'volume', 'rm', '--force', CONTAINER, idempotent = true }
    state.put(HAS_VOLUME, false)
  end
  fs.remove(FOLDER, { recursive = true })
end

return node
