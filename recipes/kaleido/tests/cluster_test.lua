-- The chain on minikube: brought up, found again, and what goes wrong with it.
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local kaleido = require 'for_tests'
local process = require 'process'
local test = require 'test'

--- Files of the keys of so many nodes.
local function keys(count)
  local files = {}
  for index = 1, count do
    local path, key = 'keys/kaleido/node-' .. index, ('0x%064x'):format(index)
    files[path .. '.key'], files[path .. '.password'] = key, 'correct horse ' .. index
    files[path .. '.json'] = json.encode { address = eth.address_of(key):sub(3):lower() }
  end
  return files
end

--- What `cluster` is tested with: a cluster without a chain, and nodes that find so many others.
local function world(others, broken)
  local cluster, nodes = kaleido.cluster(broken), kaleido.nodes(others or 4)
  return {
    files = keys(5),
    calls = {
      cluster, nodes, kaleido.machine(), ['minikube.start'] = { context = 'minikube' }, ['minikube.images'] = {},
    },
  }, cluster, nodes
end

test('a chain comes up through crashes, and sends its transaction once', function()
  local options, cluster, nodes = world()
  local run = test.run('../cluster.lua', options)
  test.equal(run.status, 'ok')
  test.equal(run.outputs.connect_to, 'http://node-1:8545')
  test.equal(nodes.state().sent, 1)
  local node = cluster.state()['default/service/node-5']
  test.equal(node.spec.clusterIP, '10.96.0.105')
end)

test('a rerun changes nothing, and sends no transaction', function()
  local options, cluster, nodes = world()
  local run = test.run('../cluster.lua', options)
  local before = cluster.state()
  test.equal(test.run('../cluster.lua', { after = run }).status, 'ok')
  test.equal({ cluster.state(), nodes.state().sent }, { before, 1 })
end)

test('a rerun fails if the nodes have blocks, but no leader', function()
  local options, _, nodes = world()
  local ask, has_leader = nodes['jsonrpc.call'], true
  nodes['jsonrpc.call'] = function(call)
    if call.method == 'raft_leader' and not has_leader then
      return test.failure('RB0711', 'no leader is currently elected')
    end
    return ask(call)
  end
  local run = test.run('../cluster.lua', options)
  has_leader = false
  run = test.run('../cluster.lua', { after = run })
  assert(run.error.message:find('node-1 has no raft leader', 1, true), run.error.message)
end)

test('keys that are missing are made, and others stay', function()
  local options = world(2)
  for _, file in ipairs { '.key', '.password', '.json' } do
    options.files['keys/kaleido/node-3' .. file] = nil
  end
  options.params = { nodes = 3 }
  local run = test.run('../cluster.lua', options)
  test.equal(run.status, 'ok')
  for path, text in pairs(options.files) do
    test.equal(fs.read(run.folder .. '/' .. path), text)
  end
  local keystore = json.decode(fs.read(run.folder .. '/keys/kaleido/node-3.json'))
  test.equal(#keystore.address, 40)
end)

test('git ignores the keys, and no other file in their directory', function()
  for _, own_rules in ipairs { false, '*.log' } do
    local options = world()
    options.files['keys/kaleido/notes.json'] = '{}'
    options.files['keys/kaleido/.gitignore'] = own_rules or nil
    local run = test.run('../cluster.lua', options)
    local untracked = process.sh {
      'git init --quiet; git ls-files --others --exclude-standard keys', cwd = run.folder, idempotent = true,
    }
    test.equal(untracked.text, (own_rules and 'keys/kaleido/.gitignore\n' or '') .. 'keys/kaleido/notes.json')
  end
end)

test('the advice for a chain of another size can be followed', function()
  local run = test.run('../cluster.lua', (world()))
  local more = test.run('../cluster.lua', { after = run, params = { nodes = 7 } })
  more:cancel()
  local down = test.run('../down.lua', {
    after = more, calls = { ['minikube.delete'] = {} }, answers = { ['delete the cluster'] = true },
  })
  test.equal(down.status, 'ok')
end)

test('a key is made once through crashes', function()
  local options = world(2)
  options.files['keys/kaleido/node-3.key'] = nil
  options.params = { nodes = 3 }
  test.equal(test.run('../cluster.lua', options).status, 'ok')
end)

test('a password is not made anew for a keystore that is there', function()
  local options = world()
  options.files['keys/kaleido/node-3.password'] = nil
  local run = test.run('../cluster.lua', options)
  test.equal(run.exit, 12)
  assert(run.error.message:find('is missing node-3.password. The keys', 1, true), run.error.message)
end)

test('keys of a chain that is there are not made anew', function()
  local run = test.run('../cluster.lua', (world()))
  local again = test.run('../cluster.lua', { after = run, params = { keys = 'elsewhere' } })
  test.equal(again.exit, 12)
  assert(again.error.message:find('is missing node-1.key, node-1.password, node-1.json,', 1, true), again.error.message)
  test.equal(fs.exists(run.folder .. '/elsewhere'), false)
end)

test('a chain does not grow: said before anything is changed, with the way on', function()
  local options, cluster = world()
  options.params = { profile = 'race' }
  local run = test.run('../cluster.lua', options)
  local before = cluster.state()
  local more = test.run('../cluster.lua', { after = run, params = { nodes = 7, profile = 'race' } })
  test.equal({ more.exit, more.error.message, more.error.hint }, {
    12, 'the chain has 5 nodes, and this recipe cannot add or remove nodes',
    'to continue with the existing chain, run: runbook resume -p nodes=5. '
      .. 'To delete the chain instead, run: runbook cancel @last; runbook run recipes/kaleido/down -p profile=race',
  })
  test.equal(cluster.state(), before)
  test.equal(more:resume({ params = { nodes = 5 } }).status, 'ok')
end)

test('a chain of other keys is not touched', function()
  local run = test.run('../cluster.lua', (world()))
  local other = { ['other/node-1.key'] = '0x' .. ('7'):rep(64) }
  for path, text in pairs(keys(5)) do
    path = path:gsub('keys/kaleido', 'other')
    other[path] = other[path] or text
  end
  local again = test.run('../cluster.lua', { after = run, files = other, params = { keys = 'other' } })
  test.equal(again.exit, 12)
  assert(again.error.message:find 'created with different keys than those in .*/other$', again.error.message)
end)

test('a node that does not find the others is named, and cannot be left out later', function()
  local run = test.run('../cluster.lua', (world(1)))
  assert(run.error.message:find('node-1 is connected to 2 of 5 nodes', 1, true), run.error.message)
  local fewer = run:resume({ params = { nodes = 3 } })
  assert(fewer.error.message:find('the chain has 5 nodes', 1, true), fewer.error.message)
end)

test('a transaction that the web application sends in between is as good', function()
  local options, _, nodes = world()
  local ask, is_first = nodes['jsonrpc.call'], true
  nodes['jsonrpc.call'] = function(call)
    if is_first and call.step == 'send a transaction' then
      is_first = false
      for _ = 1, 2 do -- the first finds the account locked
        ask { method = 'eth_sendTransaction', params = { { nonce = '0x0' } } }
      end
    end
    return ask(call)
  end
  test.equal(test.run('../cluster.lua', options).status, 'ok')
  test.equal(nodes.state().sent, 1)
end)

test("an earlier run's pending transaction is not sent again", function()
  local options, _, nodes = world()
  local ask = nodes['jsonrpc.call']
  nodes['jsonrpc.call'] = function(call)
    if call.method == 'eth_getTransactionCount' and (call.params[2] == 'pending' or call.step ~= 'find an account') then
      return '0x1'
    end
    assert(call.method ~= 'eth_sendTransaction', 'a second transaction')
    return ask(call)
  end
  test.equal(test.run('../cluster.lua', options).status, 'ok')
end)

test('an image that cannot be had is named', function()
  local run = test.run('../cluster.lua', (world(4, { 'quorumengineering/quorum:21.4.2' })))
  assert(run.error.message:find('quorumengineering/quorum:21.4.2', 1, true), run.error.message)
end)

local function with_web_application()
  local options, cluster = world()
  options.params = { racecourse = 'racecourse' }
  options.calls['docker.build'] = 'sha256:' .. ('ab'):rep(32)
  options.calls['docker.command'] = {}
  options.calls['http.get'] = test.in_order({ status = 503 }, { status = 200 })
  return options, cluster
end

test('a web application that reaches another chain fails the run', function()
  local options = with_web_application()
  options.calls['kubectl.exec'] = { stdout = 'the node does not have the block\n' }
  local run = test.run('../cluster.lua', options)
  assert(run.error.message:find('http://node-1:8545: the node does not have the block', 1, true), run.error.message)
end)

test('the web application is built, brought in and waited for', function()
  local options, cluster = with_web_application()
  local run = test.run('../cluster.lua', options)
  test.equal({ run.status, run.outputs.web }, { 'ok', 'http://192.168.49.2' })
  local deployment = cluster.state()['default/deployment.apps/racecourse']
  test.equal(deployment.spec.template.spec.containers[1].image, 'test/racecourse:abababababab')
end)

test('down asks first, and deletes the cluster', function()
  local deleted = 0
  local calls = { kaleido.machine(), ['minikube.delete'] = function()
    deleted = deleted + 1
  end }
  local denied = test.run('../down.lua', { calls = calls, answers = { ['delete the cluster'] = false } })
  test.equal({ denied.status, deleted }, { 'cancelled', 0 })
  test.equal(test.run('../down.lua', { calls = calls, answers = { ['delete the cluster'] = true } }).status, 'ok')
  test.equal(deleted, 1)
  test.equal(test.run('../down.lua', { calls = calls, params = { profile = '' } }).exit, 2)
end)

test("the preload script addresses racecourse's empty transaction, and repeats it for a late filter", function()
  local options, cluster = with_web_application()
  options.files['node_modules/web3.js'] = [[
    exports.providers = { HttpProvider: class {
      send({ params }) { console.error(params ? `to ${params[0].to}` : 'filter'); }
      sendAsync(request, callback) { this.send(request); callback(null, {}); }
    } };]]
  local run = test.run('../cluster.lua', options)
  local pod = cluster.state()['default/deployment.apps/racecourse'].spec.template.spec
  local container = pod.containers[1]
  for name, text in pairs(cluster.state()['default/configmap/' .. pod.volumes[1].configMap.name].data) do
    fs.write(('%s%s/%s'):format(run.folder, container.volumeMounts[1].mountPath, name), text, { parents = true })
  end
  local requests = process.run {
    'node', '--eval', [[
      const provider = new (require('web3').providers.HttpProvider)();
      const send = (transaction) => provider.send({ method: 'eth_sendTransaction', params: [transaction] });
      const watch = () => provider.sendAsync({ method: 'eth_newBlockFilter' }, () => {});
      send({ from: 'a', data: '0x60' });
      send({ from: 'a', to: 'b' });
      watch();
      send({ from: 'a' });
      watch();]],
    env = { [container.env[1].name] = container.env[1].value:gsub(' /', ' ./') }, cwd = run.folder, reads = true,
  }
  test.equal(requests.stderr, 'to undefined\nto b\nfilter\nto a\nfilter\nto a\n')
end)

test('down fails if the cluster still exists', function()
  local run = test.run('../down.lua', {
    answers = { ['delete the cluster'] = true },
    calls = { ['minikube.delete'] = {}, ['minikube.run'] = { code = 7, stdout = '{"Host":"Stopped"}' } },
  })
  test.equal(run.error.message, 'the cluster minikube still exists after minikube delete')
end)

test('a resume checks the nodes again, and sends no transaction', function()
  local options = with_web_application()
  local nodes, image = options.calls[2], options.calls['docker.build']
  options.calls['docker.build'] = test.failure('RB0612', 'the build failed')
  local run, respond = test.run('../cluster.lua', options), nodes['jsonrpc.call']
  nodes['jsonrpc.call'] = function()
    return test.failure('RB0701', 'connection refused')
  end
  options.calls['docker.build'] = image
  run = run:resume { calls = options.calls }
  test.equal(run.status, 'failed')
  assert(run.error.message:find('node-1 is not responding', 1, true), run.error.message)
  nodes['jsonrpc.call'] = respond
  test.equal({ run:resume().status, nodes.state().sent }, { 'ok', 1 })
end)

test('a web application that is corrected after its build stops the resume', function()
  local options = with_web_application()
  options.calls['http.get'] = { status = 500 }
  options.files['racecourse/Dockerfile'] = 'FROM node:8'
  local run = test.run('../cluster.lua', options)
  fs.write(run.folder .. '/racecourse/Dockerfile', 'FROM node:10')
  run = run:resume()
  test.equal({ run.exit, run.error.path }, { 11, 'build the web application' })
end)

test('restoring a key file as the hint says needs no further answer', function()
  local options, file = world(), 'keys/kaleido/node-3.password'
  options.files[file] = nil
  local run = test.run('../cluster.lua', options)
  fs.write(run.folder .. '/' .. file, keys(3)[file])
  test.equal({ run.exit, run:resume().status }, { 12, 'ok' })
end)

test("the cluster's image is replaced only if the local Docker has one", function()
  for _, is_local in ipairs { true, false } do
    local options, is_loaded = world(), false
    options.calls['minikube.run'] = { stdout = 'docker.io/quorumengineering/quorum:21.4.2\n' }
    options.calls['docker.command'] = is_local and {} or test.failure('RB0612', 'no such image')
    options.calls['minikube.images'] = function()
      is_loaded = true
    end
    test.equal({ test.run('../cluster.lua', options).status, is_loaded }, { 'ok', is_local })
  end
end)
