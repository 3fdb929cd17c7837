-- For the tests of these recipes alone: the pods of a CRIB cluster, and a devspace that deploys them to test.cluster.

local fs = require 'fs'
local test = require 'test'
local yaml = require 'yaml'

local M = {}

--- Adds what devspace.yaml is told by the environment.
--- @param env table
--- @return table the same
function M.settings(env)
  env.DEVSPACE_IMAGE = 'example.test/chainlink'
  env.DEVSPACE_INGRESS_CIDRS = '10.0.0.0/8'
  env.DEVSPACE_INGRESS_BASE_DOMAIN = 'example.test'
  env.DEVSPACE_INGRESS_CERT_ARN = 'arn:example'
  env.CHAINLINK_CLUSTER_HELM_CHART_URI = 'oci://example.test/chart'
  env.KEYSTONE_ETH_WS_URL = 'ws://chain.test'
  return env
end

--- A node as the chart of CRIB makes it.
local NODE = [[
apiVersion: apps/v1
kind: Deployment
metadata: { name: app-NAME }
spec:
  selector: { matchLabels: { instance: NAME } }
  template:
    metadata: { labels: { app: app, instance: NAME } }
    spec:
      containers: [{ name: node, image: "example.test/chainlink:TAG" }]
      volumes:
      - { name: toml, configMap: { name: toml } }
      - { name: creds, configMap: { name: app-NAME-cm } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: app-NAME-cm }
data: { apicredentials: "admin@chain.link\nlong password of NAME\n", node-password: "keystore of NAME" }
---
apiVersion: v1
kind: Service
metadata: { name: app-NAME }
spec:
  selector: { instance: NAME }
  ports: [{ name: api, port: 6688 }, { name: p2p, port: 6690 }, { name: capabilities, port: 6691 }]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: app-NAME }
spec:
  rules:
  - host: SPACE-NAME.example.test
    http:
      paths: [{ path: /, pathType: Prefix, backend: { service: { name: app-NAME, port: { number: 6688 } } } }]
]]

--- The objects of a node.
--- @param name string 'node-1'
--- @return table[] Deployment, ConfigMap, Service, Ingress
function M.node(name, space, tag)
  return yaml.decode_all((NODE:gsub('NAME', name):gsub('SPACE', space):gsub('TAG', tag or 'v7')))
end

--- As in the README's pipeline, the nodes of several DONs replace the default nodes.
local function node_names(overrides, defaults)
  local names = {}
  for line in overrides:gmatch '[^\n]+' do
    names[#names + 1] = line:match '^ *(%d+%-.*node%d*):$'
  end
  return names[1] and names or defaults
end

--- A node's database. It mounts the node's ConfigMaps, and has no volume for its data.
local function database(name, space, overrides)
  local values = ((yaml.decode(overrides) or {}).helm or {}).values or {}
  local deployment = M.node(name, space)[1]
  local labels = { app = 'app-db', instance = name .. '-db' }
  deployment.metadata.name = ('app-%s-db'):format(name)
  deployment.spec.selector.matchLabels, deployment.spec.template.metadata.labels = labels, labels
  deployment.spec.template.spec.containers = { { name = 'db', image = (values.db or {}).image or 'postgres' } }
  return deployment
end

--- What devspace.yaml of CRIB says, with these lines in the pipeline `deploy`.
local function config(line, create)
  return { path = 'devspace.yaml', config = { pipelines = {
    deploy = { run = line .. '\n' .. create }, purge = { run = 'purge_deployments --all' },
  } } }
end

--- @class crib.Pods
--- @field cluster table test.cluster
--- @field names string[] of the nodes that are deployed
--- @field offers_p2p boolean whether the nodes' Services have the ports at which nodes find each other
--- @field line string that the pipeline `deploy` of devspace.yaml begins with
--- @field create string the line of that pipeline that deploys the chart
--- @field hook_fails? boolean the pipeline fails after helm has deployed the chart
--- @field fixed_tag? string the tag of a pipeline that ignores its flag
--- @field deploys table[] what devspace was called with to deploy, and the overrides that it found

--- A cluster, and a devspace that deploys nodes to it.
--- @param options? test.ClusterOptions
--- @return table answers for `calls`
--- @return crib.Pods
function M.new(options)
  local pods = { cluster = test.cluster(options), names = { 'node-1' }, line = 'true', deploys = {}, offers_p2p = true }
  pods.create = 'create_deployments app --from-file "$CRIB_CLUSTER_OVERRIDES"'
  local function ask(name, call, more)
    more.context, more.at, more.folder = call.context, call.at, call.folder
    return pods.cluster['kubectl.' .. name](more)
  end
  local devspace = { state = function()
    return #pods.deploys
  end }
  devspace['devspace.print'] = function()
    return config(pods.line, pods.create)
  end
  local function remove_other_nodes(call, names)
    local kept = ',' .. table.concat(names, ',') .. ','
    for _, found in ipairs(ask('list', call, { namespace = call.namespace, kind = 'deployments' })) do
      local name = found.spec.template.metadata.labels.instance:gsub('%-db$', '')
      if not kept:find(',' .. name .. ',', 1, true) then
        ask('delete', call, { namespace = call.namespace, object = 'deployment/' .. found.metadata.name })
      end
    end
  end
  devspace['devspace.deploy'] = function(call)
    local file = call.env.CRIB_CLUSTER_OVERRIDES
    local told = file and fs.read((file:find '^/' and '' or call.folder .. '/') .. file) or ''
    local tag = call.override_image_tag or 'latest'
    pods.deploys[#pods.deploys + 1] = { tag = tag, clean = call.clean, told = told, env = call.env }
    ask('create_namespace', call, { name = call.namespace })
    local objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'toml' }, data = {
      toml = told, ws_url = call.env.KEYSTONE_ETH_WS_URL,
    } } }
    local names = node_names(told, pods.names)
    remove_other_nodes(call, names)
    for _, name in ipairs(names) do
      objects[#objects + 1] = database(name, call.namespace, told)
      for _, object in ipairs(M.node(name, call.namespace, pods.fixed_tag or tag)) do
        if object.kind == 'Service' and not pods.offers_p2p then
          object.spec.ports = { object.spec.ports[1] }
        end
        objects[#objects + 1] = object
      end
    end
    ask('apply', call, { namespace = call.namespace, objects = objects })
    if pods.hook_fails then
      return test.failure('RB3202', 'the ingress hook failed')
    end
    return { namespace = call.namespace, ms = 1, deployments = {
      app = { outcome = 'deployed', with = 'helm', revision = #pods.deploys },
    } }
  end
  devspace['devspace.purge'] = function(call)
    if not pods.cluster.state()['namespace/' .. call.namespace] then
      return test.failure('RB3202', ('namespaces "%s" not found'):format(call.namespace))
    end
    return { purged = { 'app' }, ms = 1 }
  end
  return { devspace, pods.cluster }, pods
end

return M
