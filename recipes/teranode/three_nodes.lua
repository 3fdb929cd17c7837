-- Runs three Teranode nodes on a private chain, with one container per service (30 in all). The first node generates
-- blocks, and the others follow.
--
--   runbook run recipes/teranode/three_nodes

local configuration = require 'configuration'
local containers = require 'containers'
local final_check = require 'final_check'
local machine = require 'machine'
local node = require 'node'
local services = require 'services'

local p = recipe {
  name = 'teranode/three_nodes',
  summary = 'Run three Teranode nodes with one container for each service',
  params = {
    image = param.string { default = services.IMAGE, may_change = true, help = 'Teranode image' },
    images = param.path { required = false, help = 'image archive created by `docker save`, or a directory of such '
      .. 'archives' },
    overrides = configuration.overrides_parameter(),
    folder = param.path { default = 'teranode', help = "directory for the nodes' files" },
    ports = param.integer {
      default = 12000, help = 'offset added to each host port of the first node; each additional node adds another '
        .. '2000',
    },
    patience = param.duration { default = '15m', may_change = true, help = 'timeout for the services to become ready' },
  },
  needs = { docker = '*', compose = '>=2.22' },
  lock = function(p)
    return 'teranode ' .. p.folder
  end,
}

step('check system requirements', function()
  local has = machine.look('regtest', 3)
  if #has.lacks > 0 then
    log('This machine may be too small. To start three nodes with far fewer resources, run: runbook run '
      .. 'recipes/teranode/binary -p nodes=3' .. has.text)
  end
end)
local its = containers.project(p, 'three', { 'node1', 'node2', 'node3' })
its.network = 'regtest'
if p.images then
  containers.load_images(p.images)
end
local nodes = containers.write(its)
containers.up(its, nodes)
final_check.nodes(nodes, p.patience)

local found = { next = 'runbook run recipes/teranode/status' }
for _, one in ipairs(nodes) do
  local at = node.addresses(one)
  found[one.name] = ('dashboard %s, JSON-RPC %s (%s, %s/rpc_password), API %s, transactions %s'):format(
    at.dashboard, at.rpc, node.USER, one.folder, at.api, at.transactions)
end
output(found)
