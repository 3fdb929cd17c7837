-- Checks and records the parameters of `boot` that select the local chain.

local jsonrpc = require 'jsonrpc'
local process = require 'process'
local service = require 'service'
local state = require 'state'

local node_options = {}

--- @class coophive.BootParameters
--- @field coophive string directory of the checkout
--- @field node string 'docker', 'geth', 'anvil' or 'running'
--- @field rpc_url string
--- @field chain_id integer

-- { boot, node, rpc_url }: the latest `boot` that got a chain running, and its parameters.
local KEY = 'coophive/node'

-- Identifies this run in the project state, across resumes.
local this_boot

--- Returns the node parameter that this run must keep, if it differs from `p.node`.
--- @param p coophive.BootParameters
--- @return string?
local function conflicting_node(p)
  local recorded = state.get(KEY)
  if recorded and recorded.boot == this_boot then
    if recorded.node ~= p.node then
      return recorded.node
    end
    return nil
  end
  if p.node == 'geth' or p.node == 'anvil' then
    return nil
  end
  -- The run may have been interrupted after it started geth or anvil, but before it recorded that.
  local is_known, status = pcall(service.status, 'chain')
  if not is_known and (status --[[@as Error]]).code ~= 'RB0904' then
    error(status, 0)
  end
  if is_known and status.running then
    local client = jsonrpc.call { url = p.rpc_url, method = 'web3_clientVersion', reads = true }
    return client:find '^Geth' and 'geth' or 'anvil'
  end
  return nil
end

--- Rejects a URL with credentials, and a change of `node` after this run has started a chain.
--- Errors: RB1212, exit 2
--- @param p coophive.BootParameters
function node_options.check(p)
  if p.rpc_url:find 'rbsecret%-%x' then -- runbook replaces the credentials in a URL with such a placeholder
    fail {
      'rpc_url contains a secret, which this run cannot pass on to the other recipes',
      hint = 'use the URL of a node that needs no credentials', exit = 2, final = true,
    }
  end
  this_boot = uuid()
  local is_read, started = unpack(setup(function()
    return { pcall(conflicting_node, p) } -- an error inside setup would also prevent a cancel
  end))
  if not is_read then
    error(started, 0)
  elseif started then
    fail {
      ('this run has already started its chain with node=%s, so it cannot continue with node=%s')
        :format(started, p.node),
      hint = ('to continue, run: runbook resume -p node=%s. To use another chain, run: runbook cancel @last, then boot '
        .. 'again'):format(started),
      exit = 2,
    }
  end
end

--- Records that the chain is running, so that `check` rejects another node from here on.
--- @param p coophive.BootParameters
function node_options.record(p)
  step('record the node type', function()
    state.put(KEY, { boot = this_boot, node = p.node, rpc_url = p.rpc_url })
  end)
end

--- Returns the command that boots the same chain again, for hints. With another node, `boot` would replace the chain.
--- @param p coophive.BootParameters
--- @return string
function node_options.boot_command(p)
  local words = { 'runbook run recipes/coophive/boot' }
  for _, name in ipairs { 'coophive', 'node', 'rpc_url', 'chain_id' } do
    local value = tostring(p[name])
    if value:find '[^%w_./:-]' then
      value = process.quote(value)
    end
    words[#words + 1] = ('-p %s=%s'):format(name, value)
  end
  return table.concat(words, ' ')
end

return node_options
