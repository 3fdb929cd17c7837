-- Stops nodes gracefully. Their data is kept, and the recipe that started them continues from it.
--
--   runbook run recipes/teranode/stop

local node = require 'node'
local teardown = require 'teardown'
local ways = require 'ways'

local p = recipe {
  name = 'teranode/stop',
  summary = 'Stop the nodes, and keep their data',
  params = {
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    node = param.string { required = false, help = 'node name (default: all nodes)' },
  },
  lock = function(p)
    return 'teranode ' .. p.folder
  end,
}

local nodes = node.find(p.folder, p.node)
each('stop', nodes, { key = 'name', jobs = 3, on_replay = 'repeat' }, ways.stop)
step('verify the stop', function()
  for _, one in ipairs(nodes) do
    teardown.check_stopped(one)
  end
end)
