-- A later run of `production` with other parameters.
local coophive = require 'for_tests'
local production = require 'production_for_tests'
local test = require 'test'

--- Returns a function that runs `production` and returns its log, the first run's options, and the hosts.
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
    assert(run.status == 'ok', run.error and run.error.message)
    return table.concat(run.log, '\n')
  end
  return deploy, options, machines.state()
end

local RUNNING = { stdout = '{"account": "0x"}' }

test('without the certificate, the solver stays on loopback until the setting is deleted', function()
  local deploy, _, hosts = site()
  local file = 'vm1:/app/coophive/solver.env'
  deploy { certificate = '/etc/a.pem' }
  local settings, starts = hosts.files[file], #hosts.started
  deploy {}
  test.equal({ hosts.files[file], #hosts.started }, { settings, starts })
  hosts.files[file] = settings:gsub('SERVER_HOST=%S+', '')
  deploy {}
  test.equal({ #hosts.started, hosts.files[file]:match 'SERVER_HOST' }, { starts + 1 })
end)

test('the faucet of an earlier saas_host is reported until it has stopped', function()
  local faucets = { vm3 = RUNNING, vm4 = RUNNING }
  local deploy = site(faucets)
  assert(not deploy({ saas_host = 'vm3' }):find 'coopsaas stop')
  assert(deploy({}):find 'on vm3 are neither updated nor stopped')
  assert(deploy({ saas_host = 'vm4' }):find 'warning: the previous faucet still runs on vm3')
  faucets.vm3 = test.failure('RB1404', 'no route')
  assert(deploy({ saas_host = 'vm4' }):find 'cannot check .* on vm3 %(no route%)')
  faucets.vm3 = { stdout = '' }
  assert(not deploy({ saas_host = 'vm4' }):find 'coopsaas stop')
end)

test('a faucet whose host was not recorded is reported only if the host has changed', function()
  for host, is_reported in pairs { vm3 = false, vm4 = true } do
    local deploy, options, hosts = site { [host] = RUNNING }
    options.files['keys/coophive/postgres.password'] = 'correct-horse'
    hosts.files['vm3:/app/coophive/saas/.env'] = ''
    test.equal(deploy({ saas_host = host }):find 'coopsaas stop' ~= nil, is_reported)
  end
end)
