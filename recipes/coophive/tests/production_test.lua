-- The public deployment: keys and funds, what each program is told, and when something is started anew.
local accounts = require 'accounts'
local eth = require 'eth'
local fs = require 'fs'
local test = require 'test'
local coophive = require 'for_tests'
local hosts = coophive.hosts
local fixtures = require 'production_for_tests'
local fund, known, options = fixtures.fund, fixtures.known, fixtures.options

--- The variables of a settings file.
local function variables(machines, file)
  local found = {}
  for name, value in machines.state().files[file]:gmatch '([^\n=]+)=([^\n]*)\n' do
    found[name] = value
  end
  return found
end

local FIRST = {
  'solver on vm1', 'mediator on vm1', 'job-creator on vm1', 'bacalhau on vm2', 'resource-provider on vm2',
}

test('each program is told what the document forgets, through crashes', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local run = test.run('../production.lua', options(chain, machines))
  test.equal({ run.status, run.steps['wait for the job price'].state }, { 'ok', 'ok' })
  test.equal(machines.state().started, FIRST)
  local solver, mediators = known('solver', 'ADDRESS'), known('mediator', 'ADDRESS')
  local accounts_of = { solver = 'solver', mediator = 'mediator', ['job-creator'] = 'solver',
    ['resource-provider'] = 'resource_provider' }
  for name, account in pairs(accounts_of) do
    local file = ('%s:/app/coophive/%s.env'):format(name == 'resource-provider' and 'vm2' or 'vm1', name)
    local its = variables(machines, file)
    test.equal({ name, its.SERVICE_SOLVER, its.SERVICE_MEDIATORS, its.WEB3_CHAIN_ID, its.WEB3_RPC_URL },
      { name, solver, mediators, '1337', 'ws://chain.test:8546' })
    test.equal({ its.WEB3_CONTROLLER_ADDRESS, its.HOME }, { run.outputs.controller, '/app/coophive' })
    test.equal(its.WEB3_PRIVATE_KEY, ('[secret %s key]'):format(account))
  end
  local its = variables(machines, 'vm1:/app/coophive/solver.env')
  test.equal({ its.SERVER_PORT, its.SERVER_URL }, { '8080', 'https://solver.test' })
end)

test('typed again it pays nobody and starts nothing anew; a change starts only what it is for', function()
  local chain, machines = coophive.chain(), hosts { '[{"state":2}]', '[{"state":1},{"state":3}]', '[{"state":3}]' }
  fund(chain)
  local first = options(chain, machines)
  local run = test.run('../production.lua', first)
  local paid = coophive.sent(chain)
  local again = test.run('../production.lua', { after = run, params = first.params })
  test.equal({ again.status, coophive.sent(chain), machines.state().started }, { 'ok', paid, FIRST })

  first.params.offer_gpu = true
  local changed = test.run('../production.lua', { after = again, params = first.params })
  local started = machines.state().started
  test.equal({ changed.status, #started }, { 'ok', 7 })
  test.equal({ started[6], started[7] }, { 'solver on vm1', 'resource-provider on vm2' }) -- one forgets the old offer
  test.equal(changed.steps['wait for jobs that need solver'].state, 'ok')
  test.equal(changed.steps['see whether an old resource-provider runs on vm2'].result, false) -- it has ended before
  test.equal(#machines.state().jobs, 0) -- it has waited for both
end)

test('a changed contract ends the run before hardhat deploy, unless the contracts are to be kept', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  local run = test.run('../production.lua', first)
  local paid = coophive.sent(chain)
  local files, calls = coophive.edited 'CoopHiveUsers', { ['hardhat.deploy'] = test.failure('RB1059', 'must not run') }
  local again = test.run('../production.lua', { after = run, params = first.params, files = files, calls = calls })
  test.equal({ again.status, again.exit, again.error.message:match ': (.*)' }, { 'cancelled', 12, 'CoopHiveUsers' })
  assert(again.error.hint:find('-p keep_contracts=true', 1, true), again.error.hint)
  first.params.keep_contracts = true
  local kept = test.run('../production.lua', { after = again, params = first.params })
  test.equal({ kept.status, kept.outputs.controller, coophive.sent(chain) }, { 'ok', run.outputs.controller, paid })
end)

test('jobs that begin between the wait and what it was for are not lost', function()
  local chain, machines = coophive.chain(), hosts { '[]', '[{"state":1}]' }
  fund(chain)
  local first = options(chain, machines)
  local run = test.run('../production.lua', first)
  first.params.offer_gpu = true
  local changed = test.run('../production.lua', { after = run, params = first.params })
  test.equal({ changed.status, changed.error.message }, { 'failed', 'new jobs that need solver have started' })
  test.equal(machines.state().started, FIRST)
  test.equal(changed:resume().status, 'ok')
end)

test('a solver that hangs is asked again, and holds up no question for ever', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local run = test.run('../production.lua', options(chain, machines))
  local run_there, limits = machines['ssh.run'], {}
  machines['ssh.run'] = function(call)
    if call.list[1] == 'bash' then
      limits[#limits + 1] = call.timeout
      return #limits < 3 and test.failure('RB0613', 'it hangs') or run_there(call)
    end
    return run_there(call)
  end
  local params = { action = 'restart', unit = 'solver' }
  local again = test.run('../units.lua', { after = run, params = params, calls = { ['systemd.restart'] = {} } })
  test.equal({ again.status, limits[1], again.steps['wait for the solver API'].state }, { 'ok', '10s', 'ok' })
end)

test('what has paid for gas since the deployment need not be filled up for a new version', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  local run = test.run('../production.lua', first)
  local calls = { ['eth.balance'] = eth.ether '0.0999' }
  test.equal(test.run('../production.lua', { after = run, params = first.params, calls = calls }).status, 'ok')
end)

test('keys and deployments that are lost are asked back: nothing is made or deployed a second time', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  local run = test.run('../production.lua', first)
  local paid = coophive.sent(chain)
  for _, lost in ipairs { 'coophive/hardhat/deployments/production', 'keys/coophive/mediator.key' } do
    fs.remove(run.folder .. '/' .. lost, { recursive = true })
    local again = test.run('../production.lua', { after = run, params = first.params })
    test.equal({ again.exit, coophive.sent(chain) }, { 40, paid })
    assert(again.error.message:find(lost, 1, true), again.error.message)
    again:cancel()
  end
end)

test('a program that moves to another host is stopped first, for two with one key disturb each other', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local first = options(chain, machines)
  local run = test.run('../production.lua', first)
  first.params.provider_host = 'vm3'
  local moved = test.run('../production.lua', { after = run, params = first.params })
  test.equal({ moved.exit, moved.error.message },
    { 12, 'bacalhau is still running on vm2, but is now assigned to vm3' })
  for _, unit in ipairs { 'bacalhau', 'resource-provider' } do
    local params = { action = 'stop', unit = unit }
    test.equal(test.run('../units.lua', { after = moved, params = params }).status, 'ok')
  end
  test.equal(moved:resume().status, 'ok')
  test.equal(machines.state().started[7], 'resource-provider on vm3')
  test.equal(machines.state().disabled, { ['vm2:bacalhau'] = true, ['vm2:resource-provider'] = true })
end)

test('a host that is dead can be replaced when somebody says that it is', function()
  local dead = {}
  local chain, machines = coophive.chain(), hosts(nil, dead)
  fund(chain)
  local first = options(chain, machines)
  local run = test.run('../production.lua', first)
  first.params.provider_host, dead.vm2 = 'vm3', 'login'
  local moved = test.run('../production.lua', { after = run, params = first.params })
  test.equal({ moved.status, moved.error.message }, { 'failed', 'nobody gets into vm2' }) -- it lives
  dead.vm2 = 'unreachable'
  moved = moved:resume()
  test.equal(moved.status, 'waiting')
  test.equal(moved:resume({ answers = { ['nothing runs on vm2 any more'] = true } }).status, 'ok')
  test.equal(machines.state().started[7], 'resource-provider on vm3')
end)

test('where one host is dead, the programs on the others are shown', function()
  local dead = {}
  local chain, machines = coophive.chain(), hosts(nil, dead)
  fund(chain)
  local run = test.run('../production.lua', options(chain, machines))
  dead.vm2 = 'unreachable'
  local shown = test.run('../units.lua', { after = run })
  test.equal(shown.status, 'ok')
  local units = shown.outputs.units
  assert(units:find 'solver +active on vm1 .*resource%-provider +nobody gets into vm2', units)
end)

test('programs can be stopped while the host of the solver is dead, when somebody says so', function()
  local dead = {}
  local chain, machines = coophive.chain(), hosts(nil, dead)
  fund(chain)
  local run = test.run('../production.lua', options(chain, machines))
  dead.vm1 = 'unreachable'
  local params = { action = 'stop', unit = 'resource-provider' }
  local stopped = test.run('../units.lua', { after = run, params = params })
  test.equal(stopped.status, 'waiting')
  test.equal(stopped:resume({ answers = { ['approve skipping the job check'] = true } }).status, 'ok')
end)

test('keys are made once, for their owner alone, and nothing happens until somebody has sent money', function()
  local chain, machines, looks, paid_early = coophive.chain(), hosts(), 0, false
  fund(chain)
  local first = options(chain, machines)
  for _, name in ipairs(accounts.NAMES) do
    if name ~= 'admin' and name ~= 'solver' then -- for the hardhat that is played knows these
      first.files[('keys/coophive/%s.key'):format(name)] = nil
    end
  end
  first.calls['eth.balance'] = function()
    looks = looks + 1
    paid_early = paid_early or looks <= 20 and (coophive.sent(chain) or 0) > 0
    return eth.ether(looks > 20 and 1 or 0)
  end
  local run = test.run('../production.lua', first)
  test.equal({ run.status, looks > 20, paid_early }, { 'ok', true, false })
  local file = run.folder .. '/keys/coophive/faucet.key'
  local key = fs.read(file)
  test.equal(fs.stat(file).mode, '0600')
  test.equal(test.run('../production.lua', { after = run, params = first.params }).status, 'ok')
  test.equal(fs.read(file), key)
end)

test('a folder that has other files, too, keeps what git ignores there', function()
  local chain = coophive.chain()
  fund(chain)
  local first, file = options(chain, hosts()), 'keys/coophive/.gitignore'
  first.files[file] = 'mine'
  local run = test.run('../production.lua', first)
  test.run('../production.lua', { after = run, params = first.params })
  test.equal(fs.read(run.folder .. '/' .. file), 'mine\n*.key\n*.password\n')
end)

test('a solver without TLS, and URLs that would not work, are refused before anything happens', function()
  for _, wrong in ipairs {
    { url = 'http://solver.test' }, { url = 'https://solver.test/' }, { ws_url = 'http://chain.test:8546' },
  } do
    local first = options(coophive.chain(), hosts())
    for name, value in pairs(wrong) do
      first.params[name] = value
    end
    local run = test.run('../production.lua', first)
    test.equal({ run.status, #run.calls }, { 'cancelled', 0 })
  end
end)

test('a machine without bacalhau is told so first', function()
  local first = options(coophive.chain(), hosts())
  first.calls['process.run'] = { code = 127 }
  local run = test.run('../production.lua', first)
  test.equal({ run.exit, run.error.message, #run.calls }, { 40, 'cannot find the program bacalhau', 1 })
end)

test('a certificate that has expired is named', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  first.calls['http.get'] = test.failure('RB0701', 'the certificate has expired')
  local run = test.run('../production.lua', first)
  assert(run.error.message:find('the certificate has expired', 1, true), run.error.message)
end)

test('a site that nginx refuses does not stay: it would keep all sites of the host from starting', function()
  local chain, machines, removed = coophive.chain(), hosts(), nil
  fund(chain)
  local first, run_there = options(chain, machines), machines['ssh.run']
  first.params.certificate, first.params.certificate_key = '/etc/my keys/a.pem', '/etc/my keys/a.key'
  machines['ssh.run'] = function(call)
    if call.list[1] == 'cat' then
      return { code = 1 } -- there is no previous site
    end
    removed = call.list[1] == 'rm' and call.list[3] or removed
    return call.list[1] == 'nginx' and { code = 1, stderr = 'nginx: [emerg] cannot load it\n' } or run_there(call)
  end
  local run = test.run('../production.lua', first)
  test.equal({ run.status, run.error.message },
    { 'cancelled', 'nginx on vm1 rejected the site configuration: cannot load it' })
  test.equal(removed, '/etc/nginx/conf.d/coophive.conf')
  assert(machines.state().files['vm1:' .. removed]:find('ssl_certificate "/etc/my keys/a.pem";', 1, true))
end)

test('a proxy that lets no websockets through is explained', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  local programs = first.calls['process.run']
  first.calls['process.run'] = function(call)
    return call.argv[1] == 'curl' and { stdout = '400' } or programs(call)
  end
  local run = test.run('../production.lua', first)
  test.equal({ run.status, run.error.message },
    { 'failed', 'the proxy at https://solver.test does not forward websockets: it responded with status 400' })
end)

test('another chain than that of the contracts is refused', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local run = test.run('../production.lua', options(chain, machines))
  local other = coophive.chain('0x' .. ('ab'):rep(32))
  local first = options(other, machines)
  local again = test.run('../production.lua', { after = run, params = first.params, calls = first.calls })
  test.equal({ again.status, again.exit, coophive.sent(other) or 0 }, { 'cancelled', 12, 0 })
  assert(again.error.message:find('has no CoopHive%w+ at the recorded address 0x%x+'), again.error.message)
end)

test('an rpc_url of another chain does not hide the contracts', function()
  local chain, is_other = coophive.chain(), true
  fund(chain)
  local first = options(chain, hosts())
  local run = test.run('../production.lua', first)
  local calls = { ['eth.connect'] = function(call)
    return is_other and call.chain_id and test.failure('RB1016', 'another chain') or chain['eth.connect'](call)
  end }
  local again = test.run('../production.lua', { after = run, params = first.params, calls = calls })
  test.equal({ again.status, again.steps['check for deployed contracts'].state }, { 'failed', 'failed' })
  is_other = false
  test.equal(again:resume().steps['check for deployed contracts'].result, true)
end)

test('contracts that somebody has changed at once are remembered all the same', function()
  local chain = coophive.chain()
  fund(chain)
  local first = options(chain, hosts())
  first.calls['eth.call'] = coophive.RICH -- who controls them
  local run = test.run('../production.lua', first)
  test.equal({ run.status, run.exit }, { 'cancelled', 12 })
  local calls = { ['eth.call'] = chain['eth.call'] }
  local again = test.run('../production.lua', { after = run, params = first.params, calls = calls })
  test.equal({ again.status, again.steps['check for deployed contracts'].result }, { 'ok', true })
end)

test('the web application and the faucet get keys and passwords of their own', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  fund(chain) -- the faucet gives ether, too
  local first = options(chain, machines)
  first.params.saas_host, first.params.saas_url = 'vm3', 'https://coophive.test'
  first.params.coophive = 'coophive/' -- as a shell completes it
  first.params.eth_faucet, first.files['eth-faucet/Dockerfile'] = 'eth-faucet', ''
  first.files['coophive/realm.json'] = '{"secret": "5ca0fc03-d625-456e-bca7-8e732309165f"}'
  local removed, packed = {}, nil
  first.calls['ssh.copy_to'] = function(call)
    packed = call.from
    return machines['ssh.copy_to'](call)
  end
  first.calls['ssh.run'] = function(call)
    removed[#removed + 1] = call.list[1] == 'rm' and call.list[3] or nil
    return call.list[5] == '/api/info' and { stdout = '{"account": "0x"}' } or machines['ssh.run'](call)
  end
  local run = test.run('../production.lua', first)
  test.equal({ run.status, fs.exists(packed) }, { 'ok', false })
  local its = variables(machines, 'vm3:/app/coophive/saas/.env')
  test.equal({ its.WEB3_PRIVATE_KEY, its.FAUCET_PRIVATE_KEY, its.KEYCLOAK_TOKEN, its.POSTGRES_ADMIN_PASSWORD },
    { '[secret job_creator key]', '[secret faucet key]', '[secret token password]', '[secret postgres password]' })
  test.equal(machines.state().files['vm3:/app/coophive/saas/realm.json'], '{"secret": "[secret token password]"}')
  test.equal(removed, { '/app/coophive/saas.new', '/app/coophive/eth-faucet.new' }) -- of a copy that was cut off
  local calls = { ['eth.balance'] = eth.ether(1) }
  local again = test.run('../production.lua', { after = run, params = first.params, calls = calls })
  assert(table.concat(again.log, '\n'):find('balance is too low to pay out 1 ether: send 0.1 ether to 0x', 1, true))
end)

test('spaces, percent signs and backslashes in paths are escaped for systemd', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local all = options(chain, machines)
  all.params.bin_folder, all.params.app_folder = '/opt/my tools', [[/app/100%n\$x]]
  test.equal(test.run('../production.lua', all).status, 'ok')
  local unit = machines.state().units['vm1:solver']
  test.equal(unit:match 'ExecStart=([^\n]*)', '"/opt/my tools/coophive" solver')
  test.equal(unit:match 'EnvironmentFile=([^\n]*)', [[/app/100%%n\\$x/solver.env]])
  test.equal(variables(machines, [[vm1:/app/100%n\$x/solver.env]]).HOME, [["/app/100%n\\\$x"]])
end)

test('a job creator or solver that is active but does not work fails the run', function()
  local chain, machines = coophive.chain(), hosts()
  fund(chain)
  local given = options(chain, machines)
  given.calls['systemd.unit'] = nil -- the job creator sets no price
  local run = test.run('../production.lua', given)
  test.equal({ run.status, run.error.path }, { 'failed', 'wait for the job price' })
  local function closed_port(call)
    return call.list[1] == 'bash' and { stdout = '' } or machines['ssh.run'](call)
  end
  run = test.run('../units.lua', { after = run, params = { action = 'start' }, calls = { ['ssh.run'] = closed_port } })
  test.equal({ run.exit, run.error.message:match '^[^:]+' }, { 1, 'the solver is not responding' })
end)
