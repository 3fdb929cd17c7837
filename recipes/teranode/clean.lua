-- Removes local nodes and all their data, after showing what would be lost and asking for approval.
--
--   runbook run recipes/teranode/clean

local fs = require 'fs'
local node = require 'node'
local teardown = require 'teardown'
local ways = require 'ways'

local p = recipe {
  name = 'teranode/clean',
  summary = 'Remove the nodes and their data',
  params = {
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    node = param.string { required = false, help = 'node name (default: all nodes)' },
  },
  lock = function(p)
    return 'teranode ' .. p.folder
  end,
}

local nodes = node.find(p.folder, p.node)
local lost = each('list data to delete', nodes, { key = 'name' }, function(one)
  return ways[one.way].keeps(one)
end)
local is_agreed, problem = pcall(gate, 'remove the nodes', {
  text = 'This permanently deletes these nodes, with their chain data, settings and wallet keys. '
    .. 'Their coins will be lost. External databases are kept.',
  show = lost,
})
if not is_agreed then
  fail { 'nothing was removed: ' .. problem.message, final = true }
end

each('remove', nodes, { key = 'name', on_replay = 'repeat' }, function(one)
  ways.stop(one)
  teardown.check_unused(one)
  ways[one.way].remove(one)
  fs.remove(one.folder, { recursive = true })
end)
step('remove the program and snapshots', { on_replay = 'repeat' }, function()
  for _, one in ipairs(nodes) do -- several had one compose file
    if one.place and fs.exists(one.place) and #fs.glob('**/node.json', { root = one.place }) == 0 then
      fs.remove(one.place, { recursive = true })
    end
  end
  if #node.all(p.folder) == 0 then
    fs.remove(p.folder .. '/program', { recursive = true })
    fs.remove(p.folder .. '/seed', { recursive = true })
  end
end)
