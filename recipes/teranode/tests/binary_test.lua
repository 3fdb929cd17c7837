-- Nodes as processes of this machine: started in their order, found again, changed, shown, stopped and removed.
local fs = require 'fs'
local machine = require 'processes_for_tests'
local teranode = require 'for_tests'
local test = require 'test'

-- How getpeerinfo lists a peer that the node knows only from an earlier start.
local CACHED_PEER = { peerid = '12D3KooW', addr = 'http://192.0.2.2:8090/api/v1', currentheight = 1 }

--- What `binary` is tested with.
local function options(its, params)
  params = params or {}
  params.from = 'program'
  local files = teranode.templates()
  files['program/teranode.run'], files['program/teranode-cli'], files['program/settings.conf'] = '', '', ''
  return { params = params, calls = { its }, files = files }
end

test('one process is started, makes a block, and is found again, through crashes', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  test.equal({ run.status, its.state().started, its.state().machine }, { 'ok', { 'regtest.teranode' }, 'RUNNING' })
  test.equal({ its.state().height, run.outputs.dashboard }, { 1, 'http://127.0.0.1:8090' })
  local again = test.run('../binary.lua', { after = run, params = { from = 'program' } })
  test.equal({ again.status, #its.state().started, its.state().height }, { 'ok', 1, 1 })
end)

test('settings are for one owner, those of a person stay, and a change starts the process anew', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  local place = run.folder .. '/teranode/regtest/'
  for _, name in ipairs { 'settings.env', 'local.env', 'rpc_password', 'admin_key' } do
    test.equal(fs.stat(place .. name).mode, '0600')
  end
  assert(fs.read(place .. 'settings.env'):find("rpc_pass='" .. fs.read(place .. 'rpc_password') .. "'", 1, true))
  fs.write(place .. 'local.env', "logLevel='DEBUG'\n")
  test.run('../binary.lua', { after = run, params = { from = 'program' } })
  test.equal({ #its.state().started, its.state().renewed }, { 1, 1 })
  test.equal(fs.read(place .. 'local.env'), "logLevel='DEBUG'\n")
end)

test('under systemd each process is a unit, which stop disables and clean removes', function()
  local its, units = machine(), {}
  its['systemd.unit'] = function(call)
    units[call.name] = units[call.name] or {}
    units[call.name][#units[call.name] + 1] = call.text
    fs.write(call.folder .. '/units/' .. call.name, call.text, { parents = true })
    its.state().alive[call.name] = true
    return {}
  end
  its['process.sh'] = function(call)
    if call.script:find '/etc/systemd/system' then return { stdout = call.folder .. '/units' } end
    local script = { call.script, env = call.env, cwd = call.cwd or call.folder, quiet = true }
    return { stdout = require('process').sh(script).stdout }
  end
  its['systemd.status'] = function(call)
    return { active = its.state().alive[call.name] or false }
  end
  local place = { folder = '100% mine' }
  local run = test.run('../binary.lua', options(its, { supervisor = 'systemd', folder = place.folder }))
  test.equal({ run.status, its.state().started, its.state().height }, { 'ok', {}, 1 })
  local text = units['teranode-regtest-teranode.service'][1]
  assert(text:find('ExecStart="' .. run.folder .. '/100%% mine/regtest/start/teranode"\nRestart=always', 1, true), text)
  assert(test.run('../status.lua', { after = run, params = place }).outputs.nodes:find 'regtest on regtest: RUNNING')
  test.equal({ test.run('../stop.lua', { after = run, params = place }).status, its.state().alive }, { 'ok', {} })
  local answers = { ['remove the nodes'] = true }
  test.equal(test.run('../clean.lua', { after = run, params = place, answers = answers }).status, 'ok')
end)

test('a node that runs is not forgotten for another supervisor, or other processes', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  local other = test.run('../binary.lua', { after = run, params = { from = 'program', supervisor = 'systemd' } })
  test.equal({ other.exit, fs.read(other.folder .. '/teranode/regtest/node.json'):match '"way":"(%w+)"' },
    { 12, 'processes' })
  assert(other.error.message:find('regtest.teranode is running, and runbook would lose track', 1, true),
    other.error.message)
end)

test('a public network is left to older nodes, or fetched by newer versions', function()
  for refused, state in pairs { none = 'LEGACYSYNCING', legacysyncing = 'CATCHINGBLOCKS' } do
    local its = machine { refuses = refused }
    its['jsonrpc.call'] = test.in_order({ blocks = 1 }, 'a', { blocks = 2 }, 'b', {})
    local run = test.run('../binary.lua', options(its, { network = 'testnet' }))
    test.equal({ run.status, its.state().machine }, { 'ok', state })
    local settings = fs.read(run.folder .. '/teranode/testnet/settings.env')
    assert(settings:find "\nlisten_mode='listen_only'\n", settings)
  end
end)

test('a node that stands still behind its peers fails its status, once it has had time', function()
  local its, height, step = machine(), 0, 1
  its['jsonrpc.call'] = function(call)
    height = height + (call.method == 'getmininginfo' and step or 0)
    if call.method == 'getpeerinfo' then
      return { { currentheight = 100 } }
    end
    return teranode.rpc(call, height)
  end
  local run = test.run('../binary.lua', options(its, { network = 'testnet' }))
  local rises = test.run('../status.lua', { after = run })
  assert(rises.outputs.nodes:find('height %d+ of 100'), rises.outputs.nodes)
  rises = test.run('../status.lua', { after = run })
  assert(rises.outputs.nodes:find 'of 100 %(%+%d+ in %d+ %a+%), about', rises.outputs.nodes)
  step = 0
  test.equal(test.run('../status.lua', { after = run }).status, 'ok')
  local stands = test.run('../status.lua', { after = run, params = { patience = '0s' } })
  local expected = ('the height of testnet is stuck at %d, but its peers are at 100'):format(height)
  test.equal({ stands.exit, stands.error.message }, { 1, expected })
end)

test('a public node that has only the peers of an earlier start is not reported as synced', function()
  local its, peer = machine(), CACHED_PEER
  its['jsonrpc.call'] = function(call)
    return call.method == 'getpeerinfo' and { peer } or teranode.rpc(call, 1)
  end
  local run = test.run('../binary.lua', options(its, { network = 'testnet' }))
  test.equal({ run.status, run.error.path }, { 'failed', 'wait for new blocks' })
  test.run('../status.lua', { after = run })
  local lonely = test.run('../status.lua', { after = run, params = { patience = '0s' } })
  test.equal(lonely.error.message, 'testnet has no peers')
  peer = { peerid = '12D3KooW', addr = '/ip4/192.0.2.2/tcp/9905' } -- as version 0.11 lists a connected peer
  test.equal(test.run('../status.lua', { after = run, params = { patience = '0s' } }).status, 'ok')
end)

test('a process that does not exit for new settings is killed', function()
  local its, signals = machine(), {}
  local run, command = test.run('../binary.lua', options(its)), its['process.run']
  its['process.run'] = function(call)
    if (call.argv[3] or ''):find '^kill' then
      signals[call.argv[4]] = true
    end
    return call.argv[4] == 'TERM' and test.failure('RB0613', 'timed out') or command(call)
  end
  fs.write(run.folder .. '/teranode/regtest/local.env', "logLevel='DEBUG'\n")
  run = test.run('../binary.lua', { after = run, params = { from = 'program' } })
  test.equal({ run.status, signals }, { 'ok', { TERM = true, KILL = true } })
end)

test('a source checkout is built where it is', function()
  local its = machine()
  local command = its['process.run']
  its['process.run'] = function(call)
    for _, name in ipairs(call.argv[1] == 'make' and { 'teranode.run', 'teranode-cli', 'settings.conf' } or {}) do
      fs.write(('%s/%s'):format(call.cwd, name), '')
    end
    return command(call)
  end
  local run = test.run('../binary.lua', { params = { from = 'src' }, calls = { its }, files = { ['src/go.mod'] = '' } })
  test.equal({ run.status, its.state().started }, { 'ok', { 'regtest.teranode' } })
end)

test('a service that is not ready is named, with what its page and its log say', function()
  local its = machine { unwell = { ['8000'] = 'no such namespace' } }
  local run = test.run('../binary.lua', options(its, { patience = '3s' }))
  assert(run.error.message:find(
    'regtest.teranode: UTXOStore: no such namespace. Last log line: the last line', 1, true), run.error.message)
end)

test('what cannot work is refused before anything starts', function()
  local function refusal(params)
    local its = machine()
    local run = test.run('../binary.lua', options(its, params))
    test.equal({ run.exit, its.state().started }, { 2, {} })
    return run.error.message
  end
  test.equal(refusal { apart = true }, 'separate processes cannot share an in-memory queue or a file store')
  test.equal(refusal { nodes = 3, network = 'mainnet' }, 'several nodes on one machine are supported only on regtest')
  test.equal(refusal { services = { 'asset' } }, 'asset needs blockchain, which is not among the selected services')
end)

test('a login has no place in a parameter that the journal has as it is', function()
  for _, name in ipairs { 'seed', 'from' } do
    for _, url in ipairs { 'https://ada:correct-horse@example.com/a.zip', 'https://example.com/a?key=correct-horse' } do
      local its = options(machine())
      its.params[name] = url
      local expected = 'the run did not begin: the URL in the %s parameter contains credentials or a query, '
        .. 'which would be readable in '
        .. 'the journal'
      test.equal({ pcall(test.run, '../binary.lua', its) }, { false, expected:format(name) })
    end
  end
end)

test('a snapshot is in only when the seeder says so, whatever its status is', function()
  local place, its = fs.temp(), machine()
  local hash = ('ab'):rep(32)
  local function program(name, text)
    fs.write(('%s/%s'):format(place, name), '#!/bin/sh\n' .. text, { mode = '0755' })
  end
  program('settings.conf', '')
  program('teranode.run', 'exec sleep 60')
  program('teranode-cli', [[
[ "$1" = seeder ] || exit 0
[ "$6" = -skipHeaders ] && echo 'ERROR | Failed to process UTXOs: no space' || echo 'INFO | Finished processing headers'
]])
  local given = options(its, { network = 'testnet', seed = 'seed' })
  given.params.from, given.files[('seed/%s.utxo-set'):format(hash)] = place, ''
  local run = test.run('../binary.lua', given)
  test.equal({ run.error.message, its.state().started },
    { 'cannot load the snapshot into the stores: Failed to process UTXOs: no space', {} })

  program('teranode-cli', [[
[ "$1" = seeder ] || exit 0
echo "$*" >>"$dataFolder/filled"
echo 'INFO | Finished processing headers'
echo 'INFO | Finished processing UTXOs'
]])
  its['jsonrpc.call'] = test.in_order({ blocks = 1 }, 'a', { blocks = 2 }, 'b', {})
  test.equal(run:resume({ calls = { its } }).status, 'ok')
  local words = ('seeder -inputDir %s/seed -hash %s '):format(run.folder, hash)
  test.equal(fs.read(run.folder .. '/teranode/testnet/data/filled'),
    ('%s-skipUTXOs\n%s-skipHeaders\n'):format(words, words))
end)

test('a node is shown, stopped and removed, through crashes', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  local shown = test.run('../status.lua', { after = run })
  assert(shown.outputs.nodes:find('regtest on regtest: RUNNING, height 1', 1, true), shown.outputs.nodes)
  assert(test.run('../logs.lua', { after = run }).outputs.logs:find('regtest.teranode\n   the last line', 1, true))
  test.equal({ test.run('../stop.lua', { after = run }).status, its.state().alive }, { 'ok', {} })
  local down = test.run('../status.lua', { after = run })
  test.equal(down.exit, 1)
  test.equal(down.error.message, 'regtest is stopped')
  assert(down.error.hint:find('runbook run recipes/teranode/binary -p network=regtest', 1, true), down.error.hint)
  local denied = test.run('../clean.lua', { after = run, answers = { ['remove the nodes'] = false } })
  test.equal({ denied.status, fs.exists(denied.folder .. '/teranode/regtest/data') }, { 'cancelled', true })
  local removed = test.run('../clean.lua', { after = run, answers = { ['remove the nodes'] = true } })
  test.equal({ removed.status, fs.exists(removed.folder .. '/teranode/regtest') }, { 'ok', false })
end)

test('a process that is between two restarts is not started twice', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  its.state().is_between_restarts = true
  fs.write(run.folder .. '/teranode/regtest/local.env', "logLevel='DEBUG'\n")
  local again = test.run('../binary.lua', { after = run, params = { from = 'program' } })
  test.equal({ again.status, its.state().started, its.state().renewed }, { 'ok', { 'regtest.teranode' }, 0 })
  test.equal(test.run('../binary.lua', { after = run, params = { from = 'program', supervisor = 'systemd' } }).exit, 12)
end)

test('a health page is ready only with HTTP status 200 and a body that reports it', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  for _, case in ipairs {
    { 503, '<h1>Service Unavailable</h1>', '<h1>Service Unavailable</h1>' },
    { 503, '{"status":"200"}', 'HTTP status 503' },
    { 502, '', 'HTTP status 502' },
    { 200, '<h1>Welcome</h1>', '<h1>Welcome</h1>' },
    { 200, '200', '200' },
    { 200, '{"status": "200", "message": "an "unescaped" quote"}', 'ready' },
  } do
    local status, body, expected = unpack(case)
    local shown = test.run('../status.lua',
      { after = run, calls = { ['http.get'] = { status = status, value = body } } })
    test.equal(shown.steps['inspect nodes/regtest'].result.text:match '\n   asset +([^\n]+)', expected)
    test.equal(shown.exit, expected == 'ready' and 0 or 1)
  end
end)

test('an overrides file with a similar name is rejected', function()
  local given = options(machine())
  given.files['Teranode.yml'] = 'settings: { logLevel: DEBUG }'
  local run = test.run('../binary.lua', given)
  test.equal({ run.exit, run.error.hint }, { 2, 'rename it, or pass -p overrides=Teranode.yml' })
  given.params.overrides = 'Teranode.yml'
  test.equal(test.run('../binary.lua', given).status, 'ok')
end)

test('an overrides file adds a service and settings, and status finds the service without the file', function()
  local its = machine()
  local given = options(its)
  given.files['teranode.yaml'] = [[
settings: { logLevel: DEBUG }
services:
  validator: { ports: { grpc: 8181 }, settings: { validator_kafkaWorkers: 4 } }
]]
  local run = test.run('../binary.lua', given)
  test.equal({ run.status, run.log[1] }, { 'ok', 'using the overrides in teranode.yaml' })
  local script = fs.read(run.folder .. '/teranode/regtest/start/teranode')
  assert(script:find('/settings.env"\nvalidator_kafkaWorkers=\'4\'\n. "$node/local.env"', 1, true), script)
  assert(script:find('-rpc=1 -validator=1\n', 1, true), script)
  local settings = fs.read(run.folder .. '/teranode/regtest/settings.env')
  assert(settings:find "\nlogLevel='DEBUG'\n" and settings:find "validator_grpcAddress='localhost:8181'", settings)
  fs.remove(run.folder .. '/teranode.yaml')
  local shown = test.run('../status.lua', { after = run }).outputs.nodes
  assert(shown:find 'validator +ready', shown)
end)

test('services in one process cannot have conflicting settings', function()
  local given = options(machine(), { overrides = 'mine.yaml' })
  given.files['mine.yaml'] = 'services: { rpc: { settings: { logLevel: A } }, asset: { settings: { logLevel: B } } }'
  local run = test.run('../binary.lua', given)
  test.equal({ run.exit, run.error.message:match 'mine.yaml: (.*)', fs.exists(run.folder .. '/teranode') },
    { 2, 'asset and rpc share one process, but have different values for logLevel', false })
end)

test("feedback does not take the program's directory for a secret", function()
  local run = test.run('../feedback.lua', { after = test.run('../binary.lua', options(machine())) })
  test.equal(run.status, 'ok')
  assert(fs.read(run.folder .. '/teranode-feedback.txt'):find '\nLD_LIBRARY_PATH=program\n')
end)

test('clean removes a node whose directory is partly removed', function()
  local run = test.run('../binary.lua', options(machine()))
  fs.remove(run.folder .. '/teranode/regtest/cli')
  run = test.run('../clean.lua', { after = run, answers = { ['remove the nodes'] = true } })
  test.equal({ run.status, fs.exists(run.folder .. '/teranode/regtest') }, { 'ok', false })
end)

test('status reports a node that is healthy but IDLE, and binary starts it again', function()
  local its = machine()
  local run = test.run('../binary.lua', options(its))
  its['process.run'] { argv = { 'teranode-cli', 'setfsmstate', '--fsmstate', 'idle' } }
  local idle = test.run('../status.lua', { after = run })
  test.equal({ idle.exit, idle.error.message:match 'is IDLE' }, { 1, 'is IDLE' })
  test.equal(test.run('../binary.lua', { after = run, params = options(its).params }).status, 'ok')
  test.equal(test.run('../status.lua', { after = run }).status, 'ok')
end)

test('a node whose CLI times out is reported and removed', function()
  for _, hanging in ipairs { 'getfsmstate', 'setfsmstate' } do
    local its = machine()
    local run, command = test.run('../binary.lua', options(its)), its['process.run']
    its['process.run'] = function(call)
      return call.argv[2] == hanging and test.failure('RB0613', 'timed out') or command(call)
    end
    if hanging == 'getfsmstate' then
      test.equal(test.run('../status.lua', { after = run }).error.message,
        'the state machine of regtest does not respond')
    end
    run = test.run('../clean.lua', { after = run, answers = { ['remove the nodes'] = true } })
    test.equal({ run.status, its.state().alive }, { 'ok', {} })
  end
end)

test('status and an unchanged rerun report a node that is behind, on a fork, or disconnected', function()
  local its = machine()
  local given = options(its, { nodes = 2, patience = '2s' })
  local run, respond = test.run('../binary.lua', given), its['jsonrpc.call']
  test.equal(test.run('../status.lua', { after = run }).status, 'ok')
  for _, case in ipairs {
    { 'getmininginfo', { blocks = 0 }, 'regtest2 is stuck at height 0, but regtest1 is at 1' },
    { 'getblockhash', 'a fork', 'regtest2 and regtest1 have different blocks at height 1' },
    { 'getpeerinfo', { { peerid = 'gone', lastsend = 1 } }, 'regtest2 is not connected to the other nodes' },
    { 'getpeerinfo', { CACHED_PEER }, 'regtest2 is not connected to the other nodes' },
  } do
    local method, response, problem = unpack(case)
    its['jsonrpc.call'] = function(call)
      return call.method == method and call.url:find ':23292' and response or respond(call)
    end
    test.equal(test.run('../status.lua', { after = run }).error.message, problem)
    local again = test.run('../binary.lua', { after = run, params = given.params })
    test.equal({ again.error.path, its.state().height }, { 'regtest2 has the same chain', 1 })
    again:cancel()
  end
end)

test('a process that keeps exiting is reported, even if it responds in between', function()
  local its = machine()
  local command, state = its['process.run'], its.state()
  its['process.run'] = function(call)
    if call.argv[2] == 'getfsmstate' then
      state.is_between_restarts = not state.is_between_restarts
    end
    return state.is_between_restarts and { code = 1 } or command(call)
  end
  local message = test.run('../binary.lua', options(its, { patience = '10s' })).error.message
  assert(message:find 'it keeps restarting. Last log line: the last line', message)
end)
