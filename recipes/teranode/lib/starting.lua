-- Starts the nodes of this machine: blockchain, the state machine out of IDLE, then the others, stage by stage. What
-- runs is left alone. Each wait tells what the health page and the log say.

local fs = require 'fs'
local hints = require 'hints'
local json = require 'json'
local node = require 'node'
local ports = require 'ports'
local processes = require 'processes'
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
  return step('see what runs already', function()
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
  node.wait_for({ name }, title, { timeout = patience, every = '500ms' }, function()
    local is_there, why = look()
    local last = not is_there and WAYS[one.way].logs(one, name, 1)[1]
    return is_there, ('%s.%s: %s. Last log line: %s'):format(one.name, name, why, last or 'none')
  end)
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
  each('start blockchain', nodes, { key = 'name', jobs = #nodes }, function(one)
    local name = node.processes(one, 'blockchain')[1]
    WAYS[one.way].start(one, name)
    wait_for(one, name, patience, 'its state machine answers', function()
      return node.state(one) ~= nil, 'its state machine is not responding'
    end)
    log('the state machine is in ' .. node.leave_idle(one))
  end)
  local rounds = rounds_of(nodes, stages)
  for index, items in ipairs(rounds) do
    each(('start %d of %d'):format(index, #rounds), items, {
      key = 'key', jobs = #items, keep_going = true,
    }, function(item)
      WAYS[item.node.way].start(item.node, item.name)
      wait_for(item.node, item.name, patience, 'its health page is green', function()
        return node.health(item.node, item.service)
      end)
    end)
  end
end

--- Waits until the chain grows, or has all that the peers have. On regtest the first node makes a block, and the others
--- have to reach it.
--- @param nodes teranode.Node[]
--- @param patience? string timeout for each wait (default: 1h for the first node, and 5m for each other node)
function starting.wait_for_blocks(nodes, patience)
  local first = nodes[1]
  local before = step('see the height', function()
    return node.height(first)
  end)
  if not before or first.network == 'regtest' and not first.rpc then
    return log 'without the rpc service, this node cannot generate blocks or report its height'
  elseif first.network == 'regtest' then
    step('make a block', function()
      if node.height(first).blocks == before.blocks then
        node.rpc(first, 'generate', { 1 }, { idempotent = true })
      end
    end)
  end
  local seen = before
  wait_until('the height rises', {
    timeout = patience or '1h',
    every = '1s',
    why = function()
      return ('%s is at height %d; for details, run: %s'):format(first.name, seen.blocks, hints.status(first))
    end,
  }, function()
    seen = node.height(first)
    if seen.blocks > before.blocks then
      return true
    end
    local _, best = node.peers(first)
    return best > 0 and seen.blocks >= best -- it has all that there is
  end)
  for index = 2, #nodes do
    local hash
    wait_until(nodes[index].name .. ' has the same chain', {
      timeout = patience or '5m',
      every = '500ms',
      why = function()
        return ("this node's newest block, %s, differs from the newest block of %s"):format(hash, first.name)
      end,
    }, function()
      hash = node.height(nodes[index]).hash
      return hash == node.height(first).hash
    end)
  end
end

return starting
