-- A later run of `production` with other parameters.
local coophive = require 'for_tests'
local production = require 'production_for_tests'
local test = require 'test'

--- Returns a function that runs `production` and returns the run, the first run's options, and the hosts.
--- @param faucets? table<string, table> each host's response to a request for the faucet
local function site(faucets)
  local chain, machines, run = coophive.chain(), coophive.hosts(), nil
  production.fund(chain)
  production.fund(chain) -- for the faucet's payout
  local options = production.options(chain, machines)
  options.params.saas_url, options.params.eth_faucet = 'https://coophive.test', 'eth-faucet'
  options.params.certificate_key = '/etc/a.key'
  options.files['eth-faucet/Dockerfile'], options.files['coophive/realm.json'] = '', '{}'
  options.calls['ssh.run'] = function(call)
    local last = call.list[#call.list]
    if call.list[1] == 'cat' or last:find '/saas/%.env$' then
      return { code = machines.state().files[call.host .. ':' .. last] and 0 or 1 }
    end
    return call.list[5] == '/api/info' and faucets[call.host] or machines['ssh.run'](call)
  end
  local function deploy(params)
    options.params.certificate, options.params.saas_host = params.certificate, params.saas_host
    run = test.run('../production.lua', run and { after = run, params = options.params } or options)
    return run
  end
  return deploy, options, machines.state()
end

local RUNNING = { stdout = '{"account": "0x"}' }

test('without the certificate, the solver stays on loopback until the setting is deleted', function()
  local deploy, _, hosts = site()
  local file = 'vm1:/app/coophive/solver.env'
  deploy { certificate = '/etc/a.pem' }
  local settings, starts = hosts.files[file], #hosts.started
  test.equal(deploy({}).status, 'ok')
  test.equal({ hosts.files[file], #hosts.started }, { settings, starts })
  hosts.files[file] = settings:gsub('SERVER_HOST=%S+', '')
  test.equal(deploy({}).status, 'ok')
  test.equal({ #hosts.started, hosts.files[file]:match 'SERVER_HOST' }, { starts + 1 })
end)

local APPROVED = { ['confirm that the previous faucet is stopped'] = true }

test('no second faucet is started while that of an earlier saas_host may run', function()
  local faucets = { vm3 = RUNNING, vm4 = RUNNING }
  local deploy, _, hosts = site(faucets)
  test.equal(deploy({ saas_host = 'vm3' }).status, 'ok')
  assert(table.concat(deploy({}).log):find 'on vm3 are neither updated nor stopped')
  local run = deploy { saas_host = 'vm4' }
  test.equal({ run.exit, run.error.message }, { 12, 'the previous faucet still runs on vm3, with the same key' })
  faucets.vm3 = test.failure('RB1404', 'no route')
  run = run:resume()
  test.equal({ run.status, hosts.files['vm4:/app/coophive/saas/.env'] }, { 'waiting' })
  test.equal(run:resume({ answers = APPROVED }).status, 'ok')
  test.equal(deploy({ saas_host = 'vm4' }).status, 'ok')
  faucets.vm3, faucets.vm4 = RUNNING, { stdout = '' }
  test.equal(deploy({ saas_host = 'vm3' }).status, 'ok')
end)

test('a faucet whose host was not recorded needs a confirmation only if the host has changed', function()
  for host, status in pairs { vm3 = 'ok', vm4 = 'waiting' } do
    local deploy, options, hosts = site { [host] = RUNNING }
    options.files['keys/coophive/postgres.password'] = 'correct-horse'
    hosts.files['vm3:/app/coophive/saas/.env'] = ''
    test.equal(deploy({ saas_host = host }).status, status)
  end
end)
