-- Starts the nodes of this machine: blockchain, the state machine out of IDLE, then the others, stage by stage. What
-- runs is left alone. Each wait tells what the health page and the log say.

local fs = require 'fs'
local hints = require 'hints'
local json = require 'json'
local node = require 'node'
local node_log = require 'node_log'
local ports = require 'ports'
local processes = require 'processes'
local timeouts = require 'timeouts'
local units = require 'units'

local starting = {}

local WAYS = { processes = processes, units = units }

--- Ends the run where a node has processes that it would not have by its new description: another supervisor has them,
--- or other services share one. For the body of a step, before the old description is replaced.
--- @param nodes teranode.Node[]
function starting.refuse_others(nodes)
  for _, one in ipairs(nodes) do
    local path = one.folder .. '/node.json'
    local old = fs.exists(path) and json.decode(fs.read(path))
    for name, its in pairs(old and WAYS[old.way].look(old) or {}) do
      if (its.runs or its.supervised) and (old.way ~= one.way or not one.processes[name]) then
        fail {
          ('%s.%s is running, and runbook would lose track of it if the process layout or supervisor '
            .. 'changed'):format(one.name, name),
          exit = 12,
          final = true,
            hint = ('runbook run recipes/teranode/stop -p folder=%s -p node=%s; then run this recipe again'):format(
            one.folder:match '^(.*)/', one.name),
        }
      end
    end
  end
end

--- Returns whether all processes run, with their present settings and program. Where one does not, its ports are free.
--- @param nodes teranode.Node[]
--- @return boolean
function starting.is_done(nodes)
  return step('check running services', function()
    local is_done, stopped = true, {}
    for _, one in ipairs(nodes) do
      local found = WAYS[one.way].look(one)
      for _, name in ipairs(node.processes(one)) do
        is_done = is_done and found[name].runs and WAYS[one.way].runs(one, name)
        if not found[name].runs and not found[name].supervised then
          stopped[#stopped + 1] = { node = one, name = name }
        end
      end
    end
    ports.refuse_taken(stopped)
    return is_done
  end)
end

--- Waits until a process answers as it should.
--- @param one teranode.Node
--- @param name string of the process
--- @param patience string
--- @param title string
--- @param look fun(): boolean, string whether it does, and why not
local function wait_for(one, name, patience, title, look)
  local explain = node_log.explainer(WAYS[one.way], one, name)
  node.wait_for({ name }, title, { timeout = patience, every = '500ms' }, function()
    local is_ready, why = look()
    if is_ready then
      return true, ''
    end
    return false, ('%s.%s: %s'):format(one.name, name, explain(why))
  end)
end

--- Starts the process with the blockchain service, and moves its state machine out of IDLE.
local function start_blockchain(one, patience)
  local way, name, responses = WAYS[one.way], node.processes(one, 'blockchain')[1], 0
  way.start(one, name)
  wait_for(one, name, patience, 'wait for the state machine', function()
    responses = node.state(one) and responses + 1 or 0 -- a process that crashes at startup may respond once
    return responses >= 2, 'its state machine is not ready'
  end)
  local has_left, result = pcall(node.leave_idle, one)
  if not has_left then
    log(node_log.summary(way, one, name) or 'its log is empty')
    error(result, 0)
  end
  log('the state machine is in ' .. result)
end

--- Returns which processes become ready together: those of a stage, unless an earlier one has them.
local function rounds_of(nodes, stages)
  local rounds, is_listed = {}, {}
  for _, stage in ipairs(stages) do
    local items = {}
    for _, one in ipairs(nodes) do
      for _, its in ipairs(stage.services) do
        local name = node.processes(one, its.name)[1]
        local key = one.name .. '.' .. name
        if not is_listed[key] then
          items[#items + 1], is_listed[key] = { key = key, node = one, name = name, service = its.name }, true
        end
      end
    end
    rounds[#rounds + 1] = items[1] and items
  end
  return rounds
end

--- Starts what does not run yet, and waits until all is ready.
--- @param nodes teranode.Node[]
--- @param stages teranode.Stage[] of order.stages
--- @param patience string how long a process may take to get ready
function starting.all(nodes, stages, patience)
  each('start blockchain', nodes, { key = 'name', jobs = #nodes, on_replay = 'repeat' }, function(one)
    start_blockchain(one, patience)
  end)
  local rounds = rounds_of(nodes, stages)
  for index, items in ipairs(rounds) do
    each(('start %d of %d'):format(index, #rounds), items, {
      key = 'key', jobs = #items, keep_going = true, on_replay = 'repeat',
    }, function(item)
      WAYS[item.node.way].start(item.node, item.name)
      wait_for(item.node, item.name, patience, 'wait for the health check', function()
        return node.health(item.node, item.service)
      end)
    end)
  end
end

--- Waits until a node's height is above `before`. On a public network, it may instead have all blocks of its peers.
local function wait_for_height(one, before, patience)
  local at
  node.wait_for({ one }, 'wait for new blocks', { timeout = patience, every = '1s' }, function()
    local blocks = node.height(one).blocks
    local reason = ('%s is at height %d; for details, run: %s'):format(one.name, blocks, hints.status(one))
    if blocks > before or one.network == 'regtest' then
      return blocks > before, reason
    end
    at = at or now()
    local _, best = node.peers(one, at)
    return best > 0 and blocks >= best, reason
  end)
end

--- Waits until a node has the newest block of `first`. If that block is not new, the node must also be connected.
local function wait_for_same_chain(one, first, is_new_block, patience)
  local at
  node.wait_for({ one }, one.name .. ' has the same chain', { timeout = patience, every = '500ms' }, function()
    local own, expected = node.height(one), node.height(first)
    if own.hash ~= expected.hash then
      return false, ('%s (height %d) does not have the newest block of %s (height %d)'):format(
        one.name, own.blocks, first.name, expected.blocks)
    elseif is_new_block then
      return true, ''
    end
    at = at or now()
    return node.peers(one, at) > 0, one.name .. ' is not connected to the other nodes'
  end)
end

--- Checks that the nodes process blocks. On regtest the first node generates one, which must reach the others.
--- A public node is only observed.
--- @param nodes teranode.Node[]
--- @param patience? string timeout for each wait on regtest (default: 5m); a public node gets an hour to find peers
--- @param is_unchanged? boolean the run started nothing, so it generates a block only if the chain has none
function starting.wait_for_blocks(nodes, patience, is_unchanged)
  patience = patience or '5m'
  local first, retry = nodes[1], timeouts.retry(patience)
  local before = step('read the block height', { retry = retry }, function()
    return node.height(first)
  end)
  if not before or first.network == 'regtest' and not first.rpc then
    return log 'without the rpc service, this node cannot generate blocks or report its height'
  elseif first.network ~= 'regtest' then
    return wait_for_height(first, before.blocks, '1h')
  end
  local needs_block = not is_unchanged or before.blocks == 0
  if needs_block then
    step('mine a block', { retry = retry, on_replay = 'repeat' }, function()
      if node.height(first).blocks == before.blocks then
        node.rpc(first, 'generate', { 1 }, { idempotent = true })
      end
    end)
    wait_for_height(first, before.blocks, patience)
  end
  for index = 2, #nodes do
    wait_for_same_chain(nodes[index], first, needs_block, patience)
  end
end

return starting
