-- Which nodes there are, of a file and of Kubernetes; and that nobody sees their passwords.
local fs = require 'fs'
local process = require 'process'
local test = require 'test'
local crib = require 'for_tests'
local pods = require 'pods_for_tests'

--- A run that says which nodes it finds.
local function list(options)
  local folder = fs.temp()
  fs.copy('recipes/crib/lib', folder .. '/lib')
  fs.copy('tests/recipes/crib/list_nodes.lua', folder .. '/list_nodes.lua')
  options.params.namespace = 'crib-test'
  return test.run(folder .. '/list_nodes.lua', options)
end

local function of_file(lines)
  return list { params = { node_list = 'nodes.txt' }, files = { ['nodes.txt'] = lines } }
end

--- Expects that nothing of a run, neither journal nor logs, has this in it.
local function hides(run, secret)
  local found = process.run { 'grep', '-rlaF', secret, run.home .. '/state', check = false, reads = true }
  test.equal({ found.code, found.stdout }, { 1, '' })
  assert(run.outputs.secret:find '^rbsecret%-')
end

test('a NodeList file is read in each of its three forms, in its order', function()
  local run = of_file('https://crib-boot.example:443/ a@chain.link first-secret\n\n'
    .. 'https://crib-node10.example app-node-10:6688 b@chain.link other-secret\n'
    .. 'localhost:6688 app-node-2:6688 c@chain.link third-secret')
  test.equal(run.outputs.nodes,
    'crib-boot.example:443 https://crib-boot.example:443/ crib-boot.example a@chain.link bootstrap; '
    .. 'crib-node10.example https://crib-node10.example app-node-10 b@chain.link oracle; '
    .. 'localhost:6688 http://localhost:6688 app-node-2 c@chain.link oracle')
  hides(run, 'first-secret')
  hides(run, 'third-secret')
end)

test('a NodeList file says the same whichever program of Windows has saved it', function()
  local lines = 'http://a u@chain.link first-secret\r\nhttp://b\tv@chain.link\tother-secret\r\n'
  local folder = fs.temp()
  fs.write(folder .. '/utf-8.txt', '\239\187\191' .. lines)
  process.run { 'iconv', '-f', 'UTF-8', '-t', 'UTF-16LE', '-o', folder .. '/utf-16.txt', folder .. '/utf-8.txt' }
  for _, name in ipairs { 'utf-8', 'utf-16' } do
    local run = list { params = { node_list = ('%s/%s.txt'):format(folder, name) } }
    test.equal(run.outputs.nodes, 'a http://a a u@chain.link bootstrap; b http://b b v@chain.link oracle')
  end
end)

test('a NodeList file that nodes cannot be told from is refused', function()
  for lines, sentence in pairs {
    ['http://a u@chain.link first-secret\nhttp://b u@chain.link\n'] = 'wrong nodes list format: node 2 of ',
    ['http://a u@chain.link first-secret\nhttp://boot u@chain.link other-secret\n'] =
      'the single boot node must come first, but boot is listed later in ',
    ['http://a u@chain.link first-secret\nhttp://a u@chain.link other-secret\n'] = 'a is listed in ',
    ['http:// u@chain.link first-secret\n'] = 'node 1 of',
    ['http:///x u@chain.link first-secret\n'] = 'has no host',
    ['http://u:first-secret@a u@chain.link first-secret\n'] = 'contains credentials',
    ['\n\n'] = 'nodes.txt has no nodes',
  } do
    local run = of_file(lines)
    test.equal(run.exit, 2)
    crib.says(run, sentence)
  end
  local run = list { params = {} }
  test.equal(run.exit, 2)
  crib.says(run, 'either node_list or context is required')
end)

--- Finds the nodes of a cluster that has these objects.
local function of_cluster(objects)
  for _, object in ipairs(objects) do
    object.metadata.namespace = 'crib-test'
  end
  local cluster = test.cluster { objects = objects, namespaces = { 'crib-test' } }
  return list { params = { context = 'crib' }, calls = { cluster } }
end

--- The objects of these nodes, without those of some kinds.
local function objects_of(names, left_out)
  local objects = {}
  for _, name in ipairs(names) do
    for _, object in ipairs(pods.node(name, 'crib')) do
      objects[#objects + 1] = not (left_out or {})[object.kind] and object or nil
    end
  end
  return objects
end

test('nodes are found in Kubernetes in natural order, with logins that nobody sees', function()
  local objects = objects_of { 'node-10', 'node-2', 'node-1' }
  objects[#objects + 1] = pods.node('database', 'crib')[1] -- is no node
  objects[#objects].spec.template.metadata.labels.app = nil
  local run = of_cluster(objects)
  test.equal(run.outputs.nodes, 'node-1 https://crib-node-1.example.test app-node-1 in credentials bootstrap; '
    .. 'node-2 https://crib-node-2.example.test app-node-2 in credentials oracle; '
    .. 'node-10 https://crib-node-10.example.test app-node-10 in credentials oracle')
  hides(run, 'long password')
  hides(run, 'keystore of')
end)

test('of pods that nothing makes again one is a node, although it was evicted and made under another name', function()
  local objects = objects_of { 'node-1' }
  local template = objects[1].spec.template
  for index, name in ipairs { 'app-node-1-old', 'app-node-1-0' } do
    objects[index == 1 and 1 or #objects + 1] = {
      apiVersion = 'v1', kind = 'Pod', spec = template.spec,
      metadata = { name = name, labels = template.metadata.labels },
    }
  end
  test.equal(of_cluster(objects).outputs.nodes,
    'node-1 https://crib-node-1.example.test app-node-1 in credentials bootstrap')
end)

test('nodes of the later era are told apart by their whole names', function()
  test.equal(of_cluster(objects_of { '0-ks-wf-node2', '0-ks-wf-bt-node1' }).outputs.nodes,
    '0-ks-wf-bt-node1 https://crib-0-ks-wf-bt-node1.example.test app-0-ks-wf-bt-node1 in credentials bootstrap; '
    .. '0-ks-wf-node2 https://crib-0-ks-wf-node2.example.test app-0-ks-wf-node2 in credentials oracle')
end)

test('a node never gets the URL of another node', function()
  local objects = objects_of { '0-ks-wf-node2', 'node2' }
  objects[8].spec.rules[1].host = objects[4].spec.rules[1].host
  crib.says(of_cluster(objects), 'app-0-ks-wf-node2 and app-node2 have the same URL')
  objects[8] = nil
  crib.says(of_cluster(objects), 'could not find host for app-node2')
end)

test('a misspelt namespace or context names its parameter', function()
  assert(of_cluster({}).error.hint:find('check the parameters namespace and context', 1, true))
  local calls = { ['kubectl.connect'] = test.failure('RB3108', 'the kubeconfig has no such context') }
  local run = list { params = { context = 'crip' }, calls = calls }
  test.equal({ run.exit, run.error.code }, { 2, 'RB3108' })
  assert(run.error.hint:find('check the parameters context', 1, true), run.error.hint)
end)

test('a namespace without a cluster, or with half of one, says what is missing', function()
  local function says(sentence, objects)
    local run = of_cluster(objects)
    test.equal(run.exit, 1)
    crib.says(run, sentence)
  end
  says('no chainlink node crib pods found in crib-test, is your crib cluster deployed?', {})
  says('no ingress found in crib-test, is your crib cluster deployed?', objects_of({ 'node-1' }, { Ingress = true }))
  local objects = objects_of({ 'node-1' }, { Ingress = true })
  objects[#objects + 1] = pods.node('node-10', 'crib')[4]
  says('could not find host for app-node-1', objects)
end)
