-- Checks that the nodes of a private chain have the same blocks, without generating a block.

local node = require 'node'

local private_chain = {}

-- How long a new block may take to reach a node.
local PROPAGATION = '15s'

--- Returns a name that is shared by the local nodes that were started together, or nil for a single node.
--- @param one teranode.Node
--- @return string?
function private_chain.group(one)
  if one.way == 'containers' and one.prefix ~= '' then
    return one.project
  elseif one.name:find '^regtest%d$' then
    return 'regtest'
  end
end

--- Returns whether a node has the block `tip` or is catching up, and otherwise the problem.
local function follows(one, first_height, leader, tip)
  local blocks = node.height(one).blocks
  if blocks < tip.blocks then
    return blocks > first_height,
      ('%s is stuck at height %d, but %s is at %d'):format(one.name, blocks, leader.name, tip.blocks)
  end
  return node.rpc(one, 'getblockhash', { tip.blocks }) == tip.hash,
    ('%s and %s have different blocks at height %d'):format(one.name, leader.name, tip.blocks)
end

--- Compares each node with the highest node of its group, and returns the problems.
--- @param nodes teranode.Node[] nodes that are ready
--- @return string[]
function private_chain.compare(nodes)
  local compared = {}
  for _, one in ipairs(nodes) do
    if one.rpc and private_chain.group(one) then
      compared[#compared + 1] = one
    end
  end
  if #compared < 2 then
    return {}
  end
  local tips, leaders = each('read chain tips', compared, { key = 'name' }, node.height), {}
  for _, one in ipairs(compared) do
    local group = assert(private_chain.group(one))
    if not leaders[group] or tips[one.name].blocks > tips[leaders[group].name].blocks then
      leaders[group] = one
    end
  end
  local problems = {}
  local found = each('compare chain tips', compared, { key = 'name', jobs = #compared }, function(one)
    local leader = leaders[private_chain.group(one)]
    if tips[one.name].hash == tips[leader.name].hash then
      return nil
    end
    sleep('wait for the newest block', PROPAGATION)
    local is_following, problem = follows(one, tips[one.name].blocks, leader, tips[leader.name])
    if not is_following then
      return problem
    end
  end)
  for _, problem in pairs(found) do
    problems[#problems + 1] = problem
  end
  return problems
end

return private_chain
