-- What runs a node: `way` in its node.json names the library. Each has, for the body of a step, look, logs and stop;
-- and what `clean` needs: keeps, which says in words what would be lost, and remove.

local fs = require 'fs'
local node = require 'node'

local ways = {
  containers = require 'containers',
  processes = require 'processes',
  units = require 'units',
}

--- Ends a node, for the body of a step: first its state machine rests, so that nothing is cut off half-way.
--- @param one teranode.Node
function ways.stop(one)
  if one.way == 'containers' or fs.exists(one.cli[1]) then -- an interrupted `clean` may have removed the script
    node.rest(one)
  end
  ways[one.way].stop(one)
end

return ways
