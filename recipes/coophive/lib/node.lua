-- The local chain: geth in docker as CoopHive's document has it, geth or anvil of this machine, or what runs already.

local docker = require 'docker'
local docker_daemon = require 'docker_daemon'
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
--- 'created' once Docker has created the volume; true if it may have.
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

--- Returns the address of Docker's bridge, or 127.0.0.1 if Docker is not running.
local function bridge_address()
  local is_there, found = pcall(docker.command, {
    'network', 'inspect', 'bridge', '--format', '{{with index .IPAM.Config 0}}{{.Gateway}} {{.Subnet}}{{end}}',
    reads = true,
  })
  if not is_there then
    return '127.0.0.1'
  end
  local gateway, subnet = found.text:match '^([%d.]*) (%d+%.%d+%.%d+)%.'
  return gateway ~= '' and gateway or subnet .. '.1' -- Docker reports a gateway only if one was configured
end

--- The address by which containers reach this machine, which reaches itself by it too; 127.0.0.1 where docker does not
--- run.
function node.address_for_containers()
  return step('find the Docker bridge address', bridge_address)
end

-- On the bridge and on this machine, not on the network: the chain's own account is unlocked.
local function start_container(port)
  local bridge = node.address_for_containers()
  step('start the chain', { timeout = '10m', on_replay = 'repeat' }, function()
    local problem = docker_daemon.problem()
    if problem then
      problem.hint = 'make Docker available, then runbook resume. If you change DOCKER_HOST, run: runbook resume '
        .. '--may-change DOCKER_HOST. To run the chain without Docker, run: runbook resume -p node=anvil (or node=geth)'
      error(problem, 0)
    end
    if bridge == '127.0.0.1' then -- Docker was not running when that step recorded its result
      bridge = bridge_address()
    end
    local ports = {}
    for _, address in ipairs { '127.0.0.1', bridge } do
      ports[#ports + 1] = ('%s:%d:8545'):format(address, port)
      ports[#ports + 1] = ('%s:%d:8546'):format(address, port + 1)
    end
    if not state.get(HAS_VOLUME) then
      state.put(HAS_VOLUME, true)
    end
    running.container(node.NAME, {
      IMAGE, name = CONTAINER, ports = ports, volumes = { CONTAINER .. ':/data/geth' }, restart = 'always',
      replace = true, unpack(geth_words('/data/geth', '0.0.0.0', 8545)),
    })
    state.put(HAS_VOLUME, 'created')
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
  local client = wait_until('wait for the chain', {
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

--- Removes the chain's volume. Docker is required only if it is known to have created the volume.
local function remove_volume()
  local problem = docker_daemon.problem()
  if not problem then
    docker.command { 'volume', 'rm', '--force', CONTAINER, idempotent = true }
    state.put(HAS_VOLUME, false)
  elseif state.get(HAS_VOLUME) == 'created' then
    problem.hint = 'make Docker available, then runbook resume. If Docker was uninstalled, first run: runbook state '
      .. 'remove ' .. HAS_VOLUME
    error(problem, 0)
  else
    log(('warning: Docker is not available, and there is no record that it created the volume %s. If that volume '
      .. 'exists, run clean again when Docker is available'):format(CONTAINER))
  end
end

--- Removes the chain, which is stopped, for the body of a step.
function node.remove()
  if state.get(HAS_VOLUME) then
    remove_volume()
  end
  fs.remove(FOLDER, { recursive = true })
end

return node
