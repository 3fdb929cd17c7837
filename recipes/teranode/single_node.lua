-- Runs a Teranode node with one container per service. The generated files also work without runbook.
--
--   runbook run recipes/teranode/single_node                        a private chain
--   runbook run recipes/teranode/single_node -p network=testnet     a listen-only node on the public test network

local configuration = require 'configuration'
local containers = require 'containers'
local final_check = require 'final_check'
local node = require 'node'
local services = require 'services'

local p = recipe {
  name = 'teranode/single_node',
  summary = 'Run a Teranode node with one container for each service',
  params = {
    network = param.enum {
      values = services.NETWORKS, default = 'regtest', help = 'network to join; regtest is a private chain',
    },
    image = param.string { default = services.IMAGE, may_change = true, help = 'Teranode image' },
    images = param.path { required = false, help = 'image archive created by `docker save`, or a directory of such '
      .. 'archives' },
    services = param.list {
      of = 'string', required = false, help = 'services to run (default: all that the network needs)',
    },
    archive = configuration.archive_parameter(),
    overrides = configuration.overrides_parameter(),
    folder = param.path { default = 'teranode', help = "directory for the node's files" },
    blockchain_store = param.url {
      env = 'BLOCKCHAIN_STORE', required = false,
      help = 'URL of the blockchain store: postgres://USER:PASSWORD@HOST:5432/NAME (default: the current store, or a '
        .. 'container)',
    },
    utxostore = param.url {
      env = 'UTXOSTORE', required = false,
      help = 'URL of the UTXO store: aerospike://HOST:3000/utxo-store?… or postgres://… (default: the current store, '
        .. 'or a container)',
    },
    queue = param.string { required = false, help = 'Kafka broker as HOST:9092 (default: start a container)' },
    ports = param.integer { default = 0, help = 'offset added to each port on this machine' },
    patience = param.duration { default = '10m', may_change = true, help = 'timeout for the services to become ready' },
  },
  needs = { docker = '*', compose = '>=2.22' },
  lock = function(p)
    return 'teranode ' .. p.folder
  end,
}

configuration.check_parameters(p)
local name = 'single-' .. p.network
local its = containers.project(p, name, { name })
containers.check_dependencies(its)
if p.images then
  containers.load_images(p.images)
end
local nodes = containers.write(its)
containers.up(its, nodes)
final_check.nodes(nodes, p.patience)

output(node.addresses(nodes[1]))
