-- What runs a node: `way` in its node.json names the library. Each has, for the body of a step, look, logs and stop;
-- and what `clean` needs: keeps, which says in words what would be lost, and remove.

local fs = require 'fs'
local node = require 'node'

local ways = {
  containers = require 'containers',
  processes = require 'processes',
  units = require 'units',
}

--- Returns whether teranode-cli reaches this node. If the node is stopped, another one may be using its ports.
local function is_reachable(one)
  if one.way == 'containers' then
    return true
  end
  local has_script = fs.exists(one.cli[1]) -- an interrupted `clean` may have removed it
  return has_script and ways[one.way].look(one)[node.processes(one, 'blockchain')[1]].runs
end

--- Ends a node, for the body of a step: first its state machine rests, so that nothing is cut off half-way.
--- @param one teranode.Node
function ways.stop(one)
  if is_reachable(one) then
    node.rest(one)
  end
  ways[one.way].stop(one)
end

return ways
