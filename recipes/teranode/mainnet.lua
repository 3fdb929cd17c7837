-- Brings up one production node on Kubernetes, with externally managed stores and queue. Syncing takes days: run the
-- same command again at any time to see the progress and, once synced, the address for miners.
--
--   export BLOCKCHAIN_STORE=postgres://… UTXOSTORE=aerospike://… MINER_WALLET_PRIVATE_KEYS=…
--   runbook run recipes/teranode/mainnet -p queue=kafka:9092 -p storage_class=nfs

local cluster = require 'cluster'
local cluster_services = require 'cluster_services'
local configuration = require 'configuration'
local definitions = require 'definitions'
local final_check = require 'final_check'
local helm = require 'helm'
local looking = require 'looking'
local miner = require 'miner'
local node = require 'node'
local operator = require 'operator'
local pending_restart = require 'pending_restart'
local reachable = require 'reachable'
local services = require 'services'
local snapshot = require 'snapshot'
local storage = require 'storage'
local timeouts = require 'timeouts'
local transactions = require 'transactions'

local p = recipe {
  name = 'teranode/mainnet',
  summary = 'Bring up one node for production on Kubernetes, with managed stores',
  params = miner.parameters(operator.parameters {
    network = param.enum { 'mainnet', 'testnet', 'teratestnet', default = 'mainnet', help = 'network to join' },
    name = param.string { required = false, help = "name of the node and its namespace (default: the network's name)" },
    image = param.string { required = false, help = "image to run; defaults to the node's current image or, for a new "
      .. 'node, to ' .. services.IMAGE },
    blockchain_store = param.secret {
      env = 'BLOCKCHAIN_STORE', may_change = true,
      help = 'URL of the blockchain store: postgres://USER:PASSWORD@HOST:5432/DATABASE',
    },
    utxostore = param.secret {
      env = 'UTXOSTORE', may_change = true,
      help = 'URL of the UTXO store: aerospike://HOST:3000/utxo-store?set=utxo&externalStore=… or postgres://…',
    },
    queue = param.string { may_change = true, help = 'Kafka brokers as HOST:9092, separated by commas' },
    wallet_keys = param.secret {
      env = 'MINER_WALLET_PRIVATE_KEYS', may_change = true,
      help = "private key (WIF) that receives the mining rewards; required because Teranode's default key is publicly "
        .. 'known',
    },
    public_url = param.url {
      required = false, may_change = true,
      help = 'public URL of the asset service, from which peers fetch blocks: https://HOST/api/v1',
    },
    public_address = param.string {
      required = false, may_change = true, help = 'public address of the peer service: /dns4/HOST/tcp/9905',
    },
    settings = param.json { default = {}, may_change = true, help = 'additional Teranode settings, by name' },
    archive = configuration.archive_parameter(),
    overrides = configuration.overrides_parameter(),
    seed = param.url {
      env = 'SEED_URL', required = false, may_change = true,
      help = 'snapshot to start from: https://HOST/…/HASH.utxo-set',
    },
    storage_class = param.string {
      required = false,
      help = "StorageClass for the node's shared disk; must support ReadWriteMany (default: the cluster's default "
        .. 'StorageClass)',
    },
    storage = param.string {
      required = false, help = "size of a new node's shared disk; an archive needs several TB more (default: 2400Gi)",
    },
  }),
  needs = { kubectl = '>=1.27', helm = '>=3.15' },
  lock = 'teranode/environment',
}

if p.seed then
  snapshot.check(p.seed)
end
local name = p.name or p.network
local home = miner.home(p)
local releases = helm.cluster { kubeconfig = p.kubeconfig, context = p.context, namespace = miner.HOME }

--- Rejects -p archive=false for a node that runs the archive, because this recipe never stops a service.
local function check_archive(existing)
  local running = {}
  for _, service in ipairs(existing or {}) do
    if configuration.ARCHIVE[service] then
      running[#running + 1] = services.find(service)
    end
  end
  if p.archive == false and #running > 0 then
    local command = cluster_services.disable_command(miner.of(home, name, p.network, running), running)
    fail {
      name .. ' runs the archive services, and this recipe does not stop services', exit = 2, final = true,
      hint = ('to stop them, run: %s; then run this recipe again'):format(command),
    }
  end
end

--- Returns the public addresses, or nil for a listen-only node. A public node keeps those that the parameters omit.
local function public_addresses()
  local url, address = p.public_url, p.public_address
  local current = (home:in_namespace(name):get 'configmap/teranode-config' or {}).data or {}
  if current.listen_mode == 'full' and current.p2p_advertise_addresses then
    url, address = url or current.asset_httpPublicAddress, address or current.p2p_advertise_addresses
  end
  if url and address then
    return { url = url, address = address }
  elseif url or address then
    fail {
      'the public_url and public_address parameters take effect only together', exit = 2, final = true,
      hint = 'to announce blocks, pass both; for a listen-only node, pass neither',
    }
  end
end

local found = step('inspect the cluster', function()
  local object = cluster_services.find(home:in_namespace(name), name)
  local existing = object and cluster_services.enabled(object)
  check_archive(existing)
  public_addresses()
  local config = configuration.resolve(p, { kind = 'kubernetes', network = p.network, existing = existing })
  local one = miner.of(home, name, p.network, config.services)
  if object then
    storage.reject_change(object, p)
    cluster_services.reject_dropped(one, object, config.custom)
  end
  transactions.check_settings(one, p.settings, config.settings)
  log 'note: this recipe creates volumes and pods, and has not been tested with the peers of a public network'
  return {
    class = storage.classes(home, p.storage_class).shared, image = miner.image(home, { name }, p.image),
    config = config,
  }
end)
local config = found.config
local one = miner.of(home, name, p.network, config.services)
operator.watch(home, releases, p, { name })
-- The check has its own Secret, so that a wrong address does not replace that of a running node.
step('check store and queue connectivity', { timeout = '10m', on_replay = 'repeat' }, function()
  local function given(key)
    return { valueFrom = { secretKeyRef = { name = 'teranode-check', key = key } } }
  end
  one.place:create_secret('teranode-check', { blockchain_store = p.blockchain_store, utxostore = p.utxostore })
  reachable.check(one.place, {
    { name = 'blockchain-store', url = given 'blockchain_store', schemes = 'postgres' },
    { name = 'utxostore', url = given 'utxostore', schemes = 'aerospike postgres' },
    { name = 'queue', url = { value = 'kafka://' .. p.queue:match '^[^,]+' }, schemes = 'kafka' },
  })
  one.place:delete 'secret/teranode-check'
end)
local id = step('create secrets', { on_replay = 'repeat' }, function()
  miner.write_settings(one, 'secret/teranode-given', function()
    one.place:create_secret('teranode-given', {
      blockchain_store = p.blockchain_store, utxostore = p.utxostore, miner_wallet_private_keys = p.wallet_keys,
    })
  end)
  return cluster.secrets(one.place, name)
end)

local function node_settings(public)
  local values = { network = p.network, p2p_peer_id = id, KAFKA_HOSTS = p.queue }
  if public then
    values.listen_mode, values.asset_httpPublicAddress = 'full', public.url
    values.p2p_advertise_addresses = public.address
  end
  definitions.add_settings(values, config.services, config.settings)
  for key, value in pairs(p.settings) do
    values[key] = tostring(value)
  end
  return values
end
local is_public = step('write the settings', { on_replay = 'repeat' }, function()
  local values = node_settings(public_addresses())
  miner.configure(one, values)
  return values.listen_mode == 'full'
end)
local made = {
  image = found.image, storage_class = found.class, storage = p.storage or '2400Gi',
  secrets = { 'teranode', 'teranode-given' },
}
if p.seed then
  snapshot.plant(one, made, p.seed)
end
step('start', { timeout = '3h', on_replay = 'repeat' }, function()
  snapshot.expect_whole(one)
  miner.make(one, made)
  cluster_services.store(one, config.custom, false, p.patience)
  miner.bring_up(one, config.services, p.patience, true)
end)
transactions.check({ one }, p.patience, node_settings())
if p.seed then
  snapshot.forget(one)
end

local seen = step('check sync progress', { retry = timeouts.retry(p.patience) }, function()
  one.folder = ('kubernetes/%s/%s'):format(home.options.context, name) -- heights are remembered by it
  local words, problem, is_behind = looking.progress(one, '1h')
  return { words = problem or words, is_synced = not is_behind and node.state(one) == 'RUNNING' }
end)
if not seen.is_synced then
  output { syncing = seen.words, next = 'run the same command again at any time to see the progress' }
else
  step('request a mining candidate', { retry = timeouts.retry(p.patience) }, function()
    node.rpc(one, 'getminingcandidate')
  end)
  local password = 'kubectl --namespace %s get secret teranode --output jsonpath={.data.rpc_pass} | base64 -d'
  output {
    address = one.rpc, login = node.USER, password = password:format(name),
    announces = is_public and 'its blocks' or 'nothing: set public_url and public_address',
  }
end
final_check.miners({ one }, p.patience)
pending_restart.check { one }
