-- One node in containers: its files, what is found again, images from files, and dependencies that are given.
local fs = require 'fs'
local test = require 'test'
local teranode = require 'for_tests'

local PLACE = '/teranode/single-regtest/'

test('a node comes up, makes a block, and is found again, through crashes', function()
  local docker = teranode.docker()
  local run = test.run('../single_node.lua', teranode.options(docker))
  test.equal({ run.status, docker.state().height, run.outputs.dashboard }, { 'ok', 1, 'http://127.0.0.1:8090' })
  test.equal(#docker.state().up['teranode-single-regtest'], 10)
  local again = test.run('../single_node.lua', { after = run })
  test.equal({ again.status, docker.state().height }, { 'ok', 1 })
end)

test('passwords are for one owner, stay the same, and stand in no compose file', function()
  local run = test.run('../single_node.lua', teranode.options(teranode.docker()))
  local place, before = run.folder .. PLACE, {}
  for _, name in ipairs { 'settings.env', 'local.env', 'rpc_password', 'admin_key', 'postgres_password' } do
    test.equal(fs.stat(place .. name).mode, '0600')
    before[name] = fs.read(place .. name)
  end
  assert(not fs.read(place .. 'compose.yaml'):find(before.postgres_password:match '%S+', 1, true))
  test.equal(test.run('../single_node.lua', { after = run }).status, 'ok')
  for name, text in pairs(before) do
    test.equal(fs.read(place .. name), text)
  end
end)

test('a public network has older nodes to fetch from, a store for its coins, and waits for neither', function()
  local docker = teranode.docker()
  local height = 0
  docker['jsonrpc.call'] = function(call)
    height = height + 1
    return teranode.rpc(call, height)
  end
  local run = test.run('../single_node.lua', teranode.options(docker, { network = 'testnet' }))
  test.equal({ run.status, #docker.state().up['teranode-single-testnet'] }, { 'ok', 10 })
  local place = run.folder .. '/teranode/single-testnet/'
  local function store()
    return fs.read(place .. 'settings.env'):match "\nutxostore='aerospike://aerospike:3000/utxo%-store%?([^']*)'"
  end
  assert(store():find 'ConnectionQueueSize=16&.*/external%%3FhashPrefix=2$', store())
  assert(fs.read(place .. 'compose.yaml'):find('for state in legacysyncing catchingblocks running', 1, true))
  test.equal(fs.exists(place .. 'aerospike.conf'), true)

  -- A node whose transactions are stored without a hash prefix would not find them with one.
  fs.write(place .. 'settings.env', (fs.read(place .. 'settings.env'):gsub('%%3FhashPrefix=2', '')))
  test.equal(test.run('../single_node.lua', { after = run, params = { network = 'testnet' } }).status, 'ok')
  assert(store():find '/external$', store())
end)

test('images come from files, one or a folder of them', function()
  for _, path in ipairs { 'images', 'images/teranode.tar.gz' } do
    local docker = teranode.docker()
    local options = teranode.options(docker, { images = path })
    options.files['images/teranode.tar.gz'] = 'layers'
    test.equal({ test.run('../single_node.lua', options).status, docker.state().loaded },
      { 'ok', { 'teranode.tar.gz' } })
  end
  local options = teranode.options(teranode.docker(), { images = 'images' })
  options.files['images/README'] = 'nothing'
  assert(test.run('../single_node.lua', options).error.message:find '^there is no image in ')
end)

test('dependencies that are given are asked first, and have no container', function()
  local docker, asked = teranode.docker(), {}
  docker['process.sh'] = function(call)
    asked[#asked + 1] = call.env.SCHEMES
    if call.env.FILE then
      fs.write(call.env.FILE, ('a'):rep(48), { mode = '0600', parents = true })
    end
    return {}
  end
  local url = 'postgres://teranode:hunter2-hunter2@db.test:5432/teranode'
  local given = { queue = 'kafka.test:9092', blockchain_store = url, utxostore = url }
  local run = test.run('../single_node.lua', teranode.options(docker, given))
  test.equal({ run.status, asked }, { 'ok', { 'postgres', 'aerospike postgres', 'kafka' } })
  local text = fs.read(run.folder .. PLACE .. 'compose.yaml')
  assert(not text:find 'postgres:17' and not text:find 'redpanda', text)
  for _, wrong in ipairs { { queue = 'localhost:9092' }, { utxostore = 'postgres://a:hunter2@127.0.0.1:5432/b' } } do
    local refused = test.run('../single_node.lua', teranode.options(teranode.docker(), wrong))
    assert(refused.error.message:find(
      '^containers cannot reach .*: inside a container, localhost is the container itself$'))
  end
end)

test('a service that is not healthy is named, with what its page says', function()
  local options = teranode.options(teranode.docker { unwell = { ['8002'] = 'no such namespace' } }, { patience = '3s' })
  local run = test.run('../single_node.lua', options)
  assert(run.error.message:find('asset of single-regtest: ', 1, true), run.error.message)
end)

test('a node is shown, stopped and removed, through crashes', function()
  local docker = teranode.docker()
  local run = test.run('../single_node.lua', teranode.options(docker))
  local shown = test.run('../status.lua', { after = run })
  assert(shown.outputs.nodes:find('single-regtest on regtest: RUNNING, height 1', 1, true), shown.outputs.nodes)
  local logs = test.run('../logs.lua', { after = run, params = { service = 'rpc' } }).outputs.logs
  test.equal(logs, '\nsingle-regtest.rpc\n   the last line of rpc')
  test.equal({ test.run('../stop.lua', { after = run }).status, docker.state().up }, { 'ok', {} })
  test.equal(test.run('../clean.lua', { after = run, answers = { ['remove the nodes'] = true } }).status, 'ok')
  test.equal(fs.exists(run.folder .. PLACE), false)
end)

test("a service's own settings reach only its container, and local.env comes last", function()
  local options = teranode.options(teranode.docker())
  options.files['teranode.yaml'] = [[
settings: { useLocalValidator: false }
services:
  validator:
  rpc: { ports: { http: 9393 }, settings: { rpc_max_clients: 10 } }
]]
  local run = test.run('../single_node.lua', options)
  test.equal({ run.status, run.outputs.rpc }, { 'ok', 'http://127.0.0.1:9393' })
  local place = run.folder .. PLACE
  local text = fs.read(place .. 'compose.yaml')
  assert(text:find("[-all=0, -validator=1]\n    ports: ['127.0.0.1:8011:8000']\n    depends_on", 1, true), text)
  assert(text:find("'127.0.0.1:9393:9292']\n    env_file: [settings.env, settings.rpc.env, local.env]", 1, true), text)
  test.equal(fs.read(place .. 'settings.rpc.env'), "rpc_max_clients='10'\n")
  assert(fs.read(place .. 'settings.env'):find "\nuseLocalValidator='false'\n")

  fs.write(run.folder .. '/teranode.yaml', 'services: { blockchain: { ports: { grpc: 1 } } }')
  test.equal(test.run('../single_node.lua', { after = run }).error.message,
    'teranode.yaml: cannot change the grpc port of blockchain: in containers, only published ports can be changed')
  fs.remove(run.folder .. '/teranode.yaml')
  test.equal(test.run('../single_node.lua', { after = run }).status, 'ok')
  test.equal(fs.exists(place .. 'settings.rpc.env'), false)
end)

test('a failed start shows the last error, and a resume applies the corrected setting', function()
  local text = '12:00 | ERROR | a.go:1 | p2p| UNKNOWN (0): invalid address\n12:01 | INFO  | a.go:2 | p2p| shutdown\n'
  local told = { unwell = { ['8009'] = 'down' }, log = text }
  local docker = teranode.docker(told)
  local run = test.run('../single_node.lua', teranode.options(docker, { patience = '2s' }))
  assert(run.error.message:find 'peer of .* Last error: invalid address %(12:00%)', run.error.message)
  fs.write(run.folder .. PLACE .. 'local.env', "corrected='true'\n")
  told.unwell = nil
  test.equal({ run:resume().status, docker.state().settings, docker.state().height }, { 'ok', "corrected='true'\n", 1 })
end)

test('a run that recreates running containers generates a block', function()
  local docker = teranode.docker()
  local run = test.run('../single_node.lua', teranode.options(docker))
  fs.write(run.folder .. PLACE .. 'local.env', "logLevel='DEBUG'\n")
  test.equal({ test.run('../single_node.lua', { after = run }).status, docker.state().height }, { 'ok', 2 })
end)
