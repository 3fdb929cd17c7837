-- Brings up a testing environment on Kubernetes: miners on a private chain, each in its own namespace. A second run
-- does only the work that is missing, and stops nothing.
--
--   runbook run recipes/teranode/environment

local cluster = require 'cluster'
local cluster_services = require 'cluster_services'
local configuration = require 'configuration'
local definitions = require 'definitions'
local final_check = require 'final_check'
local helm = require 'helm'
local hints = require 'hints'
local miner = require 'miner'
local operator = require 'operator'
local peers = require 'peers'
local pending_restart = require 'pending_restart'
local services = require 'services'
local starting = require 'starting'
local storage = require 'storage'
local transactions = require 'transactions'

local p = recipe {
  name = 'teranode/environment',
  summary = 'Bring up miners that share a chain, on Kubernetes',
  params = miner.parameters(operator.parameters {
    miners = param.integer { default = 3, min = 1, max = 50, may_change = true, help = 'number of miners' },
    image = param.string {
      required = false, help = 'image for new miners; defaults to the image of the existing miners or, if there are '
        .. 'none, to ' .. services.IMAGE,
    },
    services = param.list { required = false, help = 'services of each miner (default: all)' },
    overrides = configuration.overrides_parameter(),
    utxo_store = param.enum {
      'postgres', 'aerospike', required = false,
      help = 'UTXO store of new miners (default: postgres)',
    },
    storage_class = param.string {
      required = false,
      help = "StorageClass for each miner's shared disk; must support ReadWriteMany (default: the cluster's default "
        .. 'StorageClass)',
    },
    storage = param.string { required = false, help = 'size of the shared disk of new miners (default: 10Gi)' },
  }),
  needs = { kubectl = '>=1.27', helm = '>=3.15' },
  lock = 'teranode/environment',
}

-- The address from Teranode's own manifests: it limits the connections of each service, and spreads large transactions
-- over subdirectories.
local AEROSPIKE = 'aerospike://aerospike:3000/utxo-store?WarmUp=0&ConnectionQueueSize=16'
  .. '&LimitConnectionsToQueueSize=true&MinConnectionsPerNode=8&set=utxo'
  .. '&externalStore=file:///data/external%3FhashPrefix=2'

configuration.check_parameters(p)
local home = miner.home(p)
local releases = helm.cluster { kubeconfig = p.kubeconfig, context = p.context, namespace = miner.HOME }
local names = {}
for index = 1, p.miners do
  names[index] = 'miner' .. index
end

--- Returns a text that changes when a miner gets a new or changed deployment.
local function read_deployments()
  local found = {}
  for _, name in ipairs(names) do
    for _, deployment in ipairs(home:in_namespace(name):list { 'deployments' }) do
      found[#found + 1] = ('%s/%s %d'):format(name, deployment.metadata.name, deployment.metadata.generation)
    end
  end
  return table.concat(found, ', ')
end

--- Returns the UTXO store that a miner already has. After a cancelled run, it may have only its Secret.
local function existing_utxo_store(name)
  local release = releases:in_namespace(name):status 'dependencies'
  if release and release.status == 'deployed' then
    return (release.values.aerospike or {}).enabled and 'aerospike' or 'postgres'
  end
  local credentials = home:in_namespace(name):get 'secret/teranode'
  return credentials and credentials.metadata.annotations[cluster.UTXO_STORE]
end

--- Returns a miner's UTXO store. Fails if the parameter asks for another one.
local function utxo_store_of(name)
  local store = existing_utxo_store(name) or p.utxo_store
  if p.utxo_store and p.utxo_store ~= store then
    local removal = hints.cluster_recipe(home, 'remove_miner -p miner=' .. name)
    if not cluster_services.find(home:in_namespace(name), name) then
      removal = 'finish it by running this recipe without utxo_store; then ' .. removal
    end
    fail {
      ('%s already uses %s as its UTXO store'):format(name, store), exit = 2, final = true,
      hint = ('to change the store, first remove the miner: %s; then run this recipe again'):format(removal),
    }
  end
  return store
end

local place = step('inspect the cluster', function()
  local found = storage.classes(home, p.storage_class)
  found.image = miner.image(home, names, p.image)
  found.config = configuration.resolve(p, { kind = 'kubernetes', network = 'regtest' })
  found.deployments = read_deployments()
  for _, name in ipairs(names) do
    local one = miner.of(home, name, 'regtest', found.config.services)
    local existing = cluster_services.find(one.place, name)
    if existing then
      storage.reject_change(existing, p)
      cluster_services.reject_dropped(one, existing, found.config.custom)
    end
    transactions.check_settings(one, found.config.settings)
    if p.utxo_store then
      utxo_store_of(name)
    end
  end
  log 'note: this recipe creates volumes and pods, and has not been tested on a cloud cluster'
  return found
end)
local config = place.config
local miners = {}
for index, name in ipairs(names) do
  miners[index] = miner.of(home, name, 'regtest', config.services)
end

operator.watch(home, releases, p, names)
local ids = each('create secrets', names, { on_replay = 'repeat' }, function(name)
  return cluster.secrets(home:in_namespace(name), name, function(password)
    local postgres = ('postgres://teranode:%s@postgres:5432/teranode'):format(password)
    return { blockchain_store = postgres, utxostore = p.utxo_store == 'aerospike' and AEROSPIKE or postgres }
  end)
end)
local members = {}
for index, name in ipairs(names) do
  members[index] = { host = ('peer.%s.svc.cluster.local'):format(name), port = 9905, id = ids[name] }
end
each('write the settings', miners, { key = 'name', on_replay = 'repeat' }, function(one)
  local values = peers.settings({ id = ids[one.name] }, members)
  values.network, values.KAFKA_HOSTS = 'regtest', 'queue:9092'
  values.KAFKA_REPLICATION_FACTOR, values.KAFKA_PARTITIONS_HIGH = '1', '1' -- there is one broker
  definitions.add_settings(values, config.services, config.settings)
  -- A new miner connects to the running ones, so they need no restart to learn its address.
  miner.configure(one, values, {
    p2p_static_peers = not config.settings.p2p_static_peers,
    p2p_bootstrap_peers = not config.settings.p2p_bootstrap_peers,
  })
end)
each('install dependencies', names, { jobs = #names, timeout = '30m', on_replay = 'repeat' }, function(name)
  local store = utxo_store_of(name)
  local there = releases:in_namespace(name):status 'dependencies'
  if there and there.status == 'deployed' then
    return log(name .. ' already has its dependencies; this recipe does not upgrade them')
  end
  releases:in_namespace(name):upgrade {
    'dependencies', recipe_file 'chart',
    values = { storageClass = place.own, aerospike = { enabled = store == 'aerospike' } },
  }
end)

each('start', miners, { key = 'name', jobs = #miners, timeout = '2h', on_replay = 'repeat' }, function(one)
  miner.make(one, {
    image = place.image, is_small = true, secrets = { 'teranode' },
    storage_class = place.shared, storage = p.storage or '10Gi',
  })
  cluster_services.store(one, config.custom, true, p.patience)
  miner.bring_up(one, config.services, p.patience, true)
end)
transactions.check(miners, p.patience, config.settings)
local is_unchanged = step('check for changes', function()
  return read_deployments() == place.deployments
end)
starting.wait_for_blocks(miners, p.patience, is_unchanged)
final_check.miners(miners, p.patience)
pending_restart.check(miners)
output {
  miners = table.concat(names, ', '),
  dashboard = 'kubectl --namespace miner1 port-forward service/asset 8090, then http://localhost:8090',
}
