-- Runs Teranode without containers, as one supervised process with the services of your choice.
--
--   runbook run recipes/teranode/binary                        a private node, which generates a block
--   runbook run recipes/teranode/binary -p network=testnet     a listen-only node on the public test network

local configuration = require 'configuration'
local dependencies = require 'dependencies'
local final_check = require 'final_check'
local folder = require 'folder'
local node = require 'node'
local order = require 'order'
local program = require 'program'
local seed = require 'seed'
local services = require 'services'
local starting = require 'starting'
local stores = require 'stores'

local function refuse(message, hint)
  fail { message, hint = hint, exit = 2, final = true }
end

--- Ends the run where a parameter that the journal has as it is holds a login, or a query that may be one.
local function refuse_login(name, text, hint)
  if text:find '^https?://[^/?#]*@' or text:find '^https?://[^#]*%?' then
    refuse(('the URL in the %s parameter contains credentials or a query, which would be readable in the '
      .. 'journal'):format(name),
      hint)
  end
end

local p = recipe {
  name = 'teranode/binary',
  summary = 'Run Teranode as a local process, without containers',
  params = {
    network = param.enum {
      values = services.NETWORKS, default = 'regtest', help = 'network to join; regtest is a private chain',
    },
    from = param.string {
      default = services.IMAGE,
      help = 'where to get Teranode: a container image, a source checkout, a release archive, or a directory that '
        .. 'contains teranode.run',
    },
    services = param.list {
      of = 'string', required = false, help = 'services to run (default: all that the network needs)',
    },
    archive = configuration.archive_parameter(),
    overrides = configuration.overrides_parameter(),
    supervisor = param.enum {
      'runbook', 'systemd', default = 'runbook', help = 'supervisor that restarts processes when they exit',
    },
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    blockchain_store = param.secret {
      env = 'BLOCKCHAIN_STORE', required = false,
      help = 'URL of the blockchain store: postgres://USER:PASSWORD@HOST:5432/NAME (default: the current store, or a '
        .. 'local file)',
    },
    utxostore = param.secret {
      env = 'UTXOSTORE', required = false,
      help = 'URL of the UTXO store: aerospike://HOST:3000/utxo-store?… or postgres://… (default: the current store, '
        .. 'or a local file)',
    },
    queue = param.string { required = false, help = 'Kafka broker as HOST:9092 (default: an in-memory queue)' },
    seed = param.string {
      required = false,
      help = 'snapshot to start from: a directory that contains a HASH.utxo-set file, or the URL of a .zip archive '
        .. 'that contains such a file',
    },
    seed_url = param.url {
      env = 'SEED_URL', required = false, may_change = true,
      help = 'URL of the snapshot; use it instead of the seed parameter if the URL contains credentials or a signature',
    },
    apart = param.boolean { default = false, help = 'run each service as a separate process' },
    nodes = param.integer { default = 1, min = 1, max = 3, help = 'number of interconnected nodes (regtest only)' },
    ports = param.integer { required = false, help = 'offset added to each port of the first node' },
    patience = param.duration { default = '5m', may_change = true, help = 'timeout for a service to become ready' },
  },
  lock = function(p) -- it is asked before anything is written down
    refuse_login('from', p.from, 'download the file with your credentials, and pass it: -p from=./FILE.tar.gz')
    refuse_login('seed', p.seed or '', 'omit the seed parameter, and pass the URL in the environment: export '
      .. 'SEED_URL=https://…')
    return 'teranode ' .. p.folder
  end,
}

local first_node = p.nodes > 1 and p.network .. '1' or p.network
p = stores.with_current(p, p.folder .. '/' .. first_node, 'processes')

local snapshot = p.seed or p.seed_url
configuration.check_parameters(p)
if p.apart and not (p.queue and p.utxostore) then
  refuse('separate processes cannot share an in-memory queue or a file store',
    'set both the queue and utxostore parameters, or omit -p apart=true')
elseif p.nodes > 1 and p.network ~= 'regtest' then
  refuse('several nodes on one machine are supported only on regtest', 'omit the nodes parameter')
elseif p.nodes > 1 and snapshot then
  refuse('a snapshot can seed only one node', 'omit the nodes parameter, or start without a snapshot: omit the seed '
    .. 'parameter and unset SEED_URL')
end

local config = step('check dependencies', function()
  local resolved = configuration.resolve(p, {
    kind = p.apart and 'processes' or 'one process', network = p.network,
    existing = configuration.existing_services(p.folder .. '/' .. p.network),
  })
  for _, one in ipairs(dependencies.given(p, {
    blockchain_store = 'postgres sqlite', utxostore = p.apart and 'aerospike postgres' or 'aerospike postgres sqlite',
  })) do
    for index = 1, one.is_store and p.nodes or 1 do
      dependencies.check(one, one.is_store and p.nodes > 1 and p.network .. index or nil)
    end
  end
  return resolved
end)
local place = program.get(p.folder, p.from)

local nodes = step('write the settings', { on_replay = 'repeat' }, function()
  local described = folder.describe(p, config.services, place)
  for _, one in ipairs(described) do
    one.settings = config.settings
  end
  starting.refuse_others(described)
  folder.write(described, p)
  return described
end)

--- Identifies the nodes' settings and program. If they change before a resume, the resume restarts the nodes.
local function read_stamps()
  local stamps = {}
  for index, one in ipairs(nodes) do
    stamps[index] = folder.stamp(one, node.processes(one)[1])
  end
  return table.concat(stamps, '; ')
end

local stamps = starting.is_done(nodes) and step('record the file times', read_stamps)
if snapshot then
  seed.plant(nodes[1], snapshot, p)
end
starting.all(nodes, order.stages(config.services), p.patience)
local is_unchanged = stamps and stamps == step('check for changes', read_stamps)
starting.wait_for_blocks(nodes, p.patience, is_unchanged)
final_check.nodes(nodes, p.patience)

output(node.addresses(nodes[1]))
