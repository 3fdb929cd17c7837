-- The local chain: geth in Docker, geth or anvil on this machine, or a node that someone else has started.
-- Except for boot_command, call these functions inside a step.

local docker = require 'docker'
local docker_daemon = require 'docker_daemon'
local eth = require 'eth'
local fs = require 'fs'
local jsonrpc = require 'jsonrpc'
local process = require 'process'
local running = require 'running'
local state = require 'state'

local node = {}

--- @class coophive.BootParameters
--- @field coophive string directory of the checkout
--- @field node string 'docker', 'geth', 'anvil' or 'running'
--- @field rpc_url string
--- @field chain_id integer

--- The chain's name among the running programs.
node.NAME = 'chain'

--- The name of the container, and of the volume with its data.
local CONTAINER = 'coophive-geth'
--- The data directory of a local geth.
local FOLDER = '.runbook/coophive-geth'
--- Set if Docker may have created the volume.
local HAS_VOLUME = 'coophive/has_volume'
--- { node, rpc_url }: the parameters with which the chain was started.
local STARTED = 'coophive/node'

--- Newer images of geth have other opcodes and fees than CoopHive's contracts and programs expect.
local IMAGE = 'ethereum/client-go:v1.13.5'

local function port_of(url)
  return tonumber(url:match ':(%d+)/?$') or 8545
end

local function geth_arguments(folder, address, port)
  return {
    '--datadir', folder, '--dev', '--http', '--http.api', 'web3,eth,net', '--http.addr', address, '--http.port',
    tostring(port), '--http.corsdomain', '*', '--http.vhosts', '*', '--ws', '--ws.api', 'web3,eth,net', '--ws.addr',
    address, '--ws.port', tostring(port + 1), '--ws.origins', '*',
  }
end

--- Returns the address at which both containers and this machine reach this machine.
--- @return string
function node.bridge_address()
  local found = docker.command {
    'network', 'inspect', 'bridge', '--format', '{{with index .IPAM.Config 0}}{{.Gateway}} {{.Subnet}}{{end}}',
    reads = true,
  }
  local gateway, subnet = found.text:match '^([%d.]*) (%d+%.%d+%.%d+)%.'
  return gateway ~= '' and gateway or subnet .. '.1' -- Docker reports a gateway only if one was configured
end

--- Returns the parameters with which the chain was last started.
--- @return { node: string, rpc_url: string }?
function node.parameters()
  return state.get(STARTED)
end

--- Returns the command that boots this chain, for hints.
--- @param p coophive.BootParameters
--- @return string
function node.boot_command(p)
  local words = { 'runbook run recipes/coophive/boot' }
  for _, name in ipairs { 'coophive', 'node', 'rpc_url', 'chain_id' } do
    local value = tostring(p[name])
    words[#words + 1] = ('-p %s=%s'):format(name, value:find '[^%w_./:-]' and process.quote(value) or value)
  end
  return table.concat(words, ' ')
end

--- Returns the parameter of the running chain that `p` contradicts, as NAME=VALUE.
--- @param p coophive.BootParameters
--- @return string?
local function conflict(p)
  local started = node.parameters()
  if not started then
    return nil
  elseif p.node ~= started.node and p.node ~= 'running' then
    return 'node=' .. started.node
  elseif port_of(p.rpc_url) ~= port_of(started.rpc_url) then
    return 'rpc_url=' .. started.rpc_url
  end
  local chain_id = eth.connect({ url = p.rpc_url }).chain_id
  return chain_id ~= p.chain_id and ('chain_id=%d'):format(chain_id) or nil
end

--- Whether this project's chain is running.
--- Errors: RB1212, exit 12: it runs with other parameters
--- @param p coophive.BootParameters
--- @return boolean
function node.is_running(p)
  if not running.is_alive(node.NAME) then
    return false
  end
  local parameter = conflict(p)
  if parameter then
    fail {
      ('the chain is already running with %s'):format(parameter),
      hint = ('to keep that chain, pass -p %s. To discard it, first run: runbook run recipes/coophive/clean')
        :format(parameter),
      exit = 12, final = running.entry(node.NAME).run ~= run_id(), -- the end of its own run would stop the chain
    }
  end
  log 'the chain is already running'
  return true
end

-- The ports are published only to this machine and its containers, because the node's own account is unlocked.
local function start_container(port)
  local problem = docker_daemon.problem()
  if problem then
    problem.hint = 'make Docker available, then runbook resume. If you change DOCKER_HOST, run: runbook resume '
      .. '--may-change DOCKER_HOST. To do without Docker, run: runbook resume -p node=anvil --may-change node'
    error(problem, 0)
  end
  local ports = {}
  for _, address in ipairs { '127.0.0.1', node.bridge_address() } do
    ports[#ports + 1] = ('%s:%d:8545'):format(address, port)
    ports[#ports + 1] = ('%s:%d:8546'):format(address, port + 1)
  end
  state.put(HAS_VOLUME, true)
  running.container(node.NAME, {
    IMAGE, name = CONTAINER, ports = ports, volumes = { CONTAINER .. ':/data/geth' }, restart = 'always',
    replace = true, unpack(geth_arguments('/data/geth', '0.0.0.0', 8545)),
  })
end

--- Starts the chain, unless the node parameter is 'running'.
--- @param p coophive.BootParameters
function node.start(p)
  if p.rpc_url:find 'rbsecret%-%x' then -- runbook replaces the credentials in a URL with such a placeholder
    fail {
      'rpc_url contains a secret, which this run cannot pass on to the other recipes',
      hint = 'use the URL of a node that needs no credentials', exit = 2, final = true,
    }
  end
  state.put(STARTED, { node = p.node, rpc_url = p.rpc_url })
  local port = port_of(p.rpc_url)
  local hint = 'to use a node that you have started yourself, run: runbook resume -p node=running --may-change node'
  if p.node == 'docker' then
    start_container(port)
  elseif p.node == 'geth' then
    running.start({
      name = node.NAME, port = port, ready = { port = true }, restart = 'always', 'geth', '--ipcdisable',
      unpack(geth_arguments(FOLDER, '127.0.0.1', port)),
    }, hint)
  elseif p.node == 'anvil' then
    running.start({
      'anvil', '--silent', '--host', '127.0.0.1', '--chain-id', tostring(p.chain_id), '--port', tostring(port),
      name = node.NAME, port = port, ready = { port = true }, -- a restart would silently begin an empty chain
    }, hint)
  end
end

--- Stops the chain if this run has started it.
function node.undo_start()
  local entry = running.entry(node.NAME)
  if entry and entry.run == run_id() then
    running.stop(node.NAME)
  end
end

--- Returns the node's WebSocket URL. Only geth has a separate port for it.
--- @param rpc_url string
--- @return string
function node.websocket_url(rpc_url)
  local client = jsonrpc.call { rpc_url, 'web3_clientVersion', reads = true }
  local url = rpc_url:gsub('^http', 'ws')
  return client:find '^Geth' and (url:gsub(':%d+', ':' .. port_of(rpc_url) + 1)) or url
end

--- Deletes the data of the stopped chain.
function node.remove()
  if state.get(HAS_VOLUME) then
    docker_daemon.check(HAS_VOLUME)
    docker.command { 'volume', 'rm', '--force', CONTAINER, idempotent = true }
    state.put(HAS_VOLUME, false)
  end
  fs.remove(FOLDER, { recursive = true })
end

return node
