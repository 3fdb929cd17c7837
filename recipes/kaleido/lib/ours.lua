-- Our chain in a cluster, of one public image. Keys come as Secrets, and all else that nodes read as a ConfigMap, so no
-- file has to be copied into the cluster's machine.

local existing = require 'existing'
local fs = require 'fs'
local json = require 'json'
local network = require 'network'

local ours = {}

ours.IMAGES = { network.IMAGE }

-- What all nodes read, in the cluster: it also tells which chain is there.
local SHARED = 'quorum'

local function metadata(name)
  return { name = name, labels = { app = 'quorum', node = name } }
end

--- The Service of a node, whose address stays: raft knows nodes by address, and a pod gets another one each time.
local function service_of(node)
  return {
    apiVersion = 'v1', kind = 'Service', metadata = metadata(node.name),
    spec = {
      clusterIP = node.ip, selector = { node = node.name },
      publishNotReadyAddresses = true, -- they are ready after they have found each other, and they do it by this
      ports = {
        { name = 'rpc', port = 8545 }, { name = 'websocket', port = 8546 }, { name = 'peers', port = 30303 },
        { name = 'raft', port = 50400 },
      },
    },
  }
end

local function stateful_set_of(node)
  return {
    apiVersion = 'apps/v1', kind = 'StatefulSet', metadata = metadata(node.name),
    spec = {
      replicas = 1, serviceName = node.name, selector = { matchLabels = { node = node.name } },
      template = {
        metadata = { labels = { app = 'quorum', node = node.name } },
        spec = {
          containers = { {
            name = 'quorum', image = network.IMAGE, command = { '/bin/sh', '-c', network.START },
            env = { { name = 'ACCOUNT', value = node.account } },
            ports = { { containerPort = 8545 } },
            readinessProbe = { tcpSocket = { port = 8545 }, periodSeconds = 2 },
            resources = { requests = { cpu = '100m', memory = '350Mi' } },
            volumeMounts = {
              { name = 'data', mountPath = '/data' }, { name = 'own', mountPath = '/own' },
              { name = 'network', mountPath = '/network' },
            },
          } },
          volumes = {
            { name = 'data', hostPath = { path = '/data/quorum/' .. node.name, type = 'DirectoryOrCreate' } },
            { name = 'own', secret = { secretName = node.name } },
            { name = 'network', configMap = { name = SHARED } },
          },
        },
      },
    },
  }
end

--- All that the chain consists of, but for its Secrets.
--- @param nodes table[] of network.nodes
--- @return table[] manifests
function ours.objects(nodes)
  local objects = {
    { apiVersion = 'v1', kind = 'ConfigMap', metadata = metadata(SHARED), data = network.files(nodes) },
  }
  for _, node in ipairs(nodes) do
    objects[#objects + 1] = service_of(node)
    objects[#objects + 1] = stateful_set_of(node)
  end
  return objects
end

--- Fails if the chain has another number of nodes, be it one that is there or the one that this run has begun.
--- @return string? the list of nodes of the chain that is there
local function see_chain(cluster, p)
  local chain = step('check for an existing chain', function()
    local there = cluster:get('configmap/' .. SHARED)
    local list = there and there.data['static-nodes.json']
    return { list = list, count = list and #json.decode(list) or p.nodes }
  end)
  if chain.count ~= p.nodes then
    fail {
      ('the chain has %d nodes, and this recipe cannot add or remove nodes'):format(chain.count),
      hint = ('to continue with the existing chain, run: runbook resume -p nodes=%d. '
        .. '%s'):format(chain.count, existing.deletion_hint(p.profile)),
      exit = 12,
    }
  end
  return chain.list
end

--- Brings the chain up.
--- @param cluster kubectl.Cluster
--- @param p table parameters nodes, keys
--- @param range string how addresses of Services begin
--- @return string[] names of the nodes' StatefulSets
--- @return string where the web application finds a node
function ours.up(cluster, p, range)
  local there = see_chain(cluster, p)
  local nodes, names = network.nodes(p.keys, p.nodes, range, there ~= nil), {}
  for index, node in ipairs(nodes) do
    names[index] = node.name
  end
  if there and there ~= network.files(nodes)['static-nodes.json'] then
    fail {
      'the existing chain was created with different keys than those in ' .. p.keys,
      hint = "run: runbook cancel @last, then start a new run with the chain's keys: -p keys=FOLDER. "
        .. existing.deletion_hint(p.profile),
      exit = 12,
    }
  end
  step('create the key Secrets', function()
    for _, node in ipairs(nodes) do
      cluster:create_secret(node.name, {
        key = node.key, password = node.password, ['account.json'] = fs.read(node.keystore),
      })
    end
  end)
  step('apply the manifests', function()
    return cluster:apply { objects = ours.objects(nodes) }
  end)
  each('wait for the workloads', names, { jobs = #names }, function(name)
    return cluster:rollout_status { 'statefulset/' .. name, timeout = '10m' }
  end)
  return names, ('http://%s:8545'):format(names[1])
end

return ours
