-- What a miner is to Kubernetes, rendered from lib/services.lua: a Cluster, which Teranode's operator makes into one
-- deployment for each service, and the settings and secrets that all its pods get as their environment. Each miner has
-- a namespace of its own, since the operator gives the deployments of all Clusters the same names.

local peers = require 'peers'
local process = require 'process'
local services = require 'services'
local settings = require 'settings'

local cluster = {}

cluster.KIND = 'cluster.teranode.bsvblockchain.org'

--- By which the objects of these recipes are known.
cluster.LABELS = { ['app.kubernetes.io/managed-by'] = 'runbook' }

--- The image that a miner had before the newest one.
cluster.PREVIOUS = 'runbook/previous-image'

-- Of the Secret: the name by which others know the miner.
local PEER_ID = 'runbook/peer-id'

--- The Secret's annotation with the kind of its UTXO store, such as "postgres".
cluster.UTXO_STORE = 'runbook/utxo-store'

-- The operator refuses a Cluster that does not mention them.
local UNUSED = { 'alertSystem', 'bootstrap', 'coinbase', 'validator' }

-- What the operator asks for by itself is meant for a public network: 30 GB of memory for each miner.
local SMALL = { requests = { cpu = '50m', memory = '256Mi' }, limits = { memory = '2Gi' } }

--- @class teranode.ClusterOptions
--- @field image string
--- @field storage_class string of the disk that all services of the miner share: ReadWriteMany
--- @field storage string its size
--- @field is_small? boolean for a chain without much on it
--- @field secrets string[] names of those that the pods get

--- Returns the manifest of a miner none of whose services runs yet.
--- @param name string
--- @param options teranode.ClusterOptions
--- @return table
function cluster.manifest(name, options)
  local spec = {
    image = options.image,
    configMapName = 'teranode-config',
    envFrom = {},
    sharedStorage = {
      storageClass = options.storage_class, storageResources = { requests = { storage = options.storage } },
    },
  }
  for index, secret_name in ipairs(options.secrets) do
    spec.envFrom[index] = { secretRef = { name = secret_name } }
  end
  for _, key in ipairs(UNUSED) do
    spec[key] = { enabled = false, spec = {} }
  end
  for _, one in ipairs(services.all) do
    local overrides = { replicas = 1, resources = options.is_small and SMALL or nil }
    if not one.kubernetes.scales then -- a second pod beside the old one would lose blocks, during an upgrade too
      overrides.strategy = { type = 'Recreate' }
    end
    spec[one.kubernetes.spec] = { enabled = false, spec = { deploymentOverrides = overrides } }
  end
  return {
    apiVersion = 'teranode.bsvblockchain.org/v1alpha1', kind = 'Cluster',
    metadata = { name = name, namespace = name, labels = cluster.LABELS }, spec = spec,
  }
end

--- Returns the patch of a Cluster that starts services. It stops none.
--- @param list teranode.Service[]
--- @return table
function cluster.enabling(list)
  local spec = { enabled = true }
  for _, one in ipairs(list) do
    spec[one.kubernetes.spec] = { enabled = true }
  end
  return { spec = spec }
end

--- Returns the ConfigMap with the settings of a miner.
--- @param name string
--- @param values table<string, string> over those that every miner has
--- @return table
function cluster.config(name, values)
  local network = values.network
  local data = settings.of(network)
  data.SETTINGS_CONTEXT = network == 'regtest' and 'operator' or 'operator.' .. network
  data.clientName = name -- by which the services of a miner find each other
  data.asset_httpPublicAddress = ('http://asset.%s.svc.cluster.local:8090/api/v1'):format(name)
  for key, value in pairs(values) do
    data[key] = value
  end
  return {
    apiVersion = 'v1', kind = 'ConfigMap',
    metadata = { name = 'teranode-config', namespace = name, labels = cluster.LABELS }, data = data,
  }
end

-- Prints the secrets of a miner, and the public half of the key by which others know it.
local MAKE = peers.NEW_KEY .. [[
random() { head -c "$1" /dev/urandom | hex; }
peer=$(new_key)
printf '{"rpc": "%s", "admin": "%s", "postgres": "%s", "wallet": "%s", "peer": "%s", "public": "%s"}' \
  "$(random 24)" "$(random 32)" "$(random 24)" "$(random 32)" "$peer" "${peer:64}"
]]

--- Returns the id by which others know a miner, for the body of a step. Where the miner has no secrets yet they are
--- made, and kept in its namespace alone.
--- @param place kubectl.Cluster the namespace of the miner
--- @param name string
--- @param own? fun(password: string): table<string, string> more of them, with the password of its PostgreSQL
--- @return string peer_id
function cluster.secrets(place, name, own)
  local there = place:get 'secret/teranode'
  if there then
    return there.metadata.annotations[PEER_ID]
  end
  local kept = {}
  for _, what in ipairs { 'rpc', 'admin', 'postgres', 'wallet', 'peer' } do
    kept[('%s key of %s'):format(what, name)] = '/' .. what
  end
  local made = process.sh({ MAKE, reads = true, quiet = true, decode = 'json', keep = kept }).value
  local data = {
    rpc_user = 'teranode', rpc_pass = made.rpc, grpc_admin_api_key = made.admin, p2p_private_key = made.peer,
    miner_wallet_private_keys = settings.wallet_key(made.wallet), postgres_password = made.postgres,
  }
  for key, value in pairs(own and own(made.postgres) or {}) do
    data[key] = value
  end
  local peer_id = peers.id(made.public)
  local annotations = { [PEER_ID] = peer_id, [cluster.UTXO_STORE] = data.utxostore and data.utxostore:match '^%l+' }
  place:apply {
    server_side = true, -- the other way leaves a copy in an annotation
    objects = { {
      apiVersion = 'v1', kind = 'Secret', stringData = data,
      metadata = { name = 'teranode', labels = cluster.LABELS, annotations = annotations },
    } },
  }
  return peer_id
end

return cluster
