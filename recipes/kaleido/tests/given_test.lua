-- The user's own manifests, in the form of kaleido-project: what becomes of them, and of the files that nodes read.
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local kaleido = require 'for_tests'
local test = require 'test'
local yaml = require 'yaml'

local KEY = ('5'):rep(64)
local AUTHORS = 'enode://' .. ('28'):rep(64) .. '@10.96.0.100:30301'

--- @param claim string of the volume
local function set(name, app, service, claim, containers)
  return {
    apiVersion = 'apps/v1', kind = 'StatefulSet', metadata = { name = name },
    spec = {
      replicas = 1, serviceName = service, selector = { matchLabels = { app = app } },
      template = {
        metadata = { labels = { app = app } },
        spec = {
          containers = containers, volumes = { { name = 'qdata', persistentVolumeClaim = { claimName = claim } } },
        },
      },
    },
  }
end

local function service(name, address, app, ports)
  return {
    apiVersion = 'v1', kind = 'Service', metadata = { name = name },
    spec = { clusterIP = address, ports = ports, selector = { app = app } },
  }
end

--- The volume of a node, and its claim.
local function volume(number, class)
  local size = { storage = '5Gi' }
  return {
    apiVersion = 'v1', kind = 'PersistentVolume', metadata = { name = 'qdata-' .. number },
    spec = {
      storageClassName = class, accessModes = { 'ReadWriteOnce' }, capacity = size,
      hostPath = { path = ('/data/qdata_%d/'):format(number) },
    },
  }, {
    apiVersion = 'v1', kind = 'PersistentVolumeClaim', metadata = { name = class .. '-pv-claim' },
    spec = { storageClassName = class, accessModes = { 'ReadWriteOnce' }, resources = { requests = size } },
  }
end

local WEB = [[
apiVersion: v1
kind: Service
metadata: {name: racecourse-service}
spec:
  selector: {app: racecourse}
  ports:
  - port: 3000
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: racecourse-deployment}
spec:
  replicas: 1
  selector: {matchLabels: {app: racecourse}}
  template:
    metadata: {labels: {app: racecourse}}
    spec:
      containers:
      - name: racecourse
        image: test/racecourse:latest
        ports:
        - containerPort: 3000
          containerPort: 443
]]

local INGRESS = [[
apiVersion: extensions/v1beta1
kind: Ingress
metadata:
  name: racecourse-ingress
  annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}
spec:
  backend: {serviceName: racecourse-service, servicePort: 3000}
  rules:
  - http:
      paths:
      - path: /
        backend: {serviceName: racecourse-service, servicePort: 3000}
]]

--- Their 23 objects, and the files that setup.sh makes for five nodes.
local function files()
  local volumes, claims, nodes = {}, {}, {
    service('node-service', '10.96.0.99', 'node', { { name = 'rpc', port = 8545 } }),
  }
  local all = { ['tmp/qdata_0/nodekey'] = KEY }
  for number = 0, 5 do
    volumes[number + 1], claims[number + 1] = volume(number, number == 0 and 'bootnode' or 'node-' .. number)
  end
  for number = 1, 5 do
    nodes[number + 1] = set('node-set-' .. number, 'node', 'node-service', ('node-%d-pv-claim'):format(number), {
      {
        name = 'quorum', image = 'jpmorganchase/quorum:latest', command = { '/bin/sh' },
        args = { '-c', ('start.sh --bootnode="%s" --raftInit  --networkid 2018'):format(AUTHORS) },
      },
      { name = 'constellation', image = 'jpmorganchase/constellation:latest' },
    })
    local folder = ('tmp/qdata_%d/'):format(number)
    all[folder .. 'ethereum/static-nodes.json'] = '["enode://ab@172.13.0.3:30303","enode://cd@172.13.0.11:30303"]'
    all[folder .. 'ethereum/permissioned-nodes.json'] = all[folder .. 'ethereum/static-nodes.json']
    all[folder .. 'constellation/tm.conf'] = ('url = "http://172.13.0.%d:9000/"\n'):format(2 * number)
  end
  local last = nodes[6].spec.template.spec.containers[1] -- some write all in `command`
  last.command, last.args = { '/bin/sh', unpack(last.args) }, nil
  all['project/nodes_pv.yaml'], all['project/nodes_pvc.yaml'] = yaml.encode_all(volumes), yaml.encode_all(claims)
  all['project/node_statefulsets.yaml'] = yaml.encode_all(nodes)
  all['project/bootnode_statefulset.yaml'] = yaml.encode_all {
    service('bootnode-service', '10.96.0.100', 'bootnode', { { name = 'discovery', port = 30301 } }),
    set('bootnode-set', 'bootnode', 'bootnode-service', 'bootnode-pv-claim', {
      { name = 'bootnode', image = 'jpmorganchase/quorum:latest', command = { '/bin/sh' } },
    }),
  }
  all['project/racecourse_deployment.yaml'], all['project/racecourse_ingress.yaml'] = WEB, INGRESS
  return all
end

--- @param ... table what the cluster has before
local function mocks(...)
  return {
    kaleido.cluster({ 'wrong:latest' }, ...), kaleido.machine(), kaleido.nodes(4),
    ['minikube.start'] = { context = 'minikube' },
    ['minikube.images'] = {},
    ['http.get'] = {},
  }
end

--- @param without? string[]
--- @param manifests? string one more file of theirs
--- @param ... table what the cluster has before
local function bring_up(without, manifests, ...)
  local all, calls = files(), mocks(...)
  local cluster, machine = unpack(calls)
  all['project/more.yaml'] = manifests
  local run = test.run('../cluster.lua', {
    params = { manifests = 'project', files = 'tmp', without = without }, files = all, calls = calls,
  })
  return run, cluster.state(), machine.state()
end

test('their manifests are corrected, and the files get the addresses of Services', function()
  local run, objects, seen = bring_up()
  test.equal({ run.status, run.outputs.web }, { 'ok', 'http://192.168.49.2' })
  test.equal(seen['qdata_5/ethereum/static-nodes.json'],
    '["enode://ab@10.96.0.101:30303","enode://cd@10.96.0.105:30303"]')
  test.equal(seen['qdata_5/constellation/tm.conf'], 'url = "http://10.96.0.105:9000/"\n')
  local own = objects['default/service/node-5'].spec
  test.equal({ own.clusterIP, own.selector['statefulset.kubernetes.io/pod-name'] }, { '10.96.0.105', 'node-set-5-0' })
  for _, name in ipairs { 'node-set-3', 'node-set-5' } do
    local words = json.encode(objects['default/statefulset.apps/' .. name])
    assert(words:find('enode://' .. eth.public_key(KEY) .. '@10.96.0.100:30301', 1, true), words)
  end
  local ingress = objects['default/ingress.networking.k8s.io/racecourse-ingress']
  test.equal(ingress.spec.rules[1].http.paths[1].backend.service.port.number, 3000)
  test.equal(objects['default/service/bootnode-service'].spec.ports[1].protocol, 'UDP')
end)

test('a correction can be left out', function()
  local run, objects, seen = bring_up { 'udp', 'one-node', 'addresses' }
  test.equal(run.status, 'ok')
  test.equal(objects['default/service/bootnode-service'].spec.ports[1].protocol, 'TCP')
  test.equal(objects['default/service/node-service'].spec.selector.app, 'node')
  test.equal(seen['qdata_5/constellation/tm.conf'], 'url = "http://172.13.0.10:9000/"\n')
end)

test('what is corrected after a failure is read again', function()
  local run, _, seen = bring_up { 'ingress' }
  assert(run.error.message:find('no matches for kind "Ingress"', 1, true), run.error.message)
  test.equal(run:resume({ params = { without = { 'udp', 'addresses' } } }).status, 'ok')
  test.equal(seen['qdata_5/constellation/tm.conf'], 'url = "http://172.13.0.10:9000/"\n')
end)

--- Replaces more.yaml, and resumes. The resume must ask, and every undecided step is kept.
local function resume_with(run, manifests)
  fs.write(run.folder .. '/project/more.yaml', manifests)
  run = run:resume()
  test.equal({ run.exit, run.error.message:match '^%S+ has changed' }, { 11, 'project/more.yaml has changed' })
  local steps = {}
  for _, name in run.error.hint:gsub('\n', ' '):gsub('$', ' '):gmatch "%-%-ANSWER ('?)([^']-)%1 " do
    table.insert(steps, name)
  end
  return run:resume { reuse = steps }
end

test('corrected manifests stop the resume, and are applied even after --reuse', function()
  local more = WEB:gsub('racecourse', 'more')
  local run = bring_up(nil, (more:gsub('test/more', 'wrong')))
  test.equal(run.status, 'failed')
  test.equal(resume_with(run, more).status, 'ok')
end)

test('manifests that return to an earlier version are applied again', function()
  local broken = WEB:gsub('racecourse', 'more'):gsub('test/more', 'wrong')
  local function manifests(value)
    return broken .. '\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: notes}\ndata: {a: ' .. value .. '}\n'
  end
  local run = bring_up(nil, manifests 'first')
  for _, value in ipairs { 'second', 'first' } do
    run = resume_with(run, manifests(value))
  end
  run = run:resume()
  local applied = {}
  for _, call in ipairs(run.calls) do
    if call.name == 'kubectl.apply' and call.step:find 'apply the supplied manifests' then
      table.insert(applied, json.encode(call.options):match '"a":"(%a+)"')
    end
  end
  test.equal(applied, { 'first', 'second', 'first' })
end)

test('a resume does not apply the manifests of two finished calls again', function()
  local all = files()
  for path, content in pairs(files()) do
    all[path:gsub('^project/', 'next/')] = content
  end
  all['next/more.yaml'] = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: notes}\n'
  local run = test.run('lib/two_calls_for_tests.lua', { files = all, calls = mocks() })
  test.equal(run.status, 'waiting')
  run = run:resume { answers = { finish = true } }
  local applied = 0
  for _, call in ipairs(run.calls) do
    applied = applied + (call.name == 'kubectl.apply' and call.step:find 'apply the supplied manifests' and 1 or 0)
  end
  test.equal({ run.status, applied }, { 'ok', 2 })
end)

test('a cancel needs readable manifests to find its handlers, and then leaves no keys', function()
  local run = bring_up { 'ingress' }
  fs.write(run.folder .. '/project/more.yaml', 'a: {')
  test.equal(run:resume().status, 'failed')
  test.equal(run:cancel().error.code, 'RB1228')
  fs.remove(run.folder .. '/project/more.yaml')
  test.equal(run:cancel().status, 'cancelled')
  test.equal(fs.exists(run.folder .. '/.runbook/kaleido-files'), false)
end)

test('their other objects are applied, and volumes of others stay', function()
  local function released(name)
    local object = volume(1, 'node-1')
    object.metadata.name, object.status, object.spec.claimRef = name, { phase = 'Released' }, { name = 'gone' }
    return object
  end
  local notes = '---\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: notes}\ndata: {a: b}\n'
  local run, objects = bring_up(nil, notes, released 'qdata-1', released 'shop')
  test.equal(run.status, 'ok')
  test.equal(objects['default/configmap/notes'].data.a, 'b')
  test.equal(objects['persistentvolume/qdata-1'].spec.claimRef, nil)
  test.equal(objects['persistentvolume/shop'].spec.claimRef.name, 'gone')
end)

test('the manifests are not applied beside the built-in chain', function()
  local node = set('node-1', 'quorum', 'node-1', 'data', { { name = 'quorum', image = 'quorum:1' } })
  node.metadata.labels = { app = 'quorum' }
  local run, objects, seen = bring_up(nil, nil, node)
  test.equal({ run.exit, run.error.path }, { 12, 'check for another chain' })
  test.equal({ seen, objects['default/service/node-1'] }, { {} })
end)

test('the built-in chain is not started beside that of the manifests', function()
  local run = test.run('../cluster.lua', { after = bring_up(), params = {} })
  test.equal({ run.exit, run.error.path }, { 12, 'check for another chain' })
  test.equal(fs.exists(run.folder .. '/keys'), false)
end)

test('a rerun accepts the keys of the running chain, and no others', function()
  local params = { manifests = 'project', files = 'tmp' }
  local run, _, seen = bring_up()
  run = test.run('../cluster.lua', { after = run, params = params })
  test.equal(run.status, 'ok')
  run = test.run('../cluster.lua', {
    after = run, params = params, files = { ['tmp/qdata_0/nodekey'] = ('6'):rep(64) },
  })
  test.equal({ run.exit, seen['qdata_0/nodekey'] }, { 12, KEY })
end)
