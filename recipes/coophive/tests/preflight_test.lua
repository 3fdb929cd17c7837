-- Wrong parameters of `production` cost no money, and do not damage a working deployment.
local coophive = require 'for_tests'
local production = require 'production_for_tests'
local test = require 'test'

local SITE = 'vm1:/etc/nginx/conf.d/coophive.conf'

--- Returns the options of a run with a certificate, on hosts where one program fails.
local function with_failing(program)
  local chain, machines = coophive.chain(), coophive.hosts()
  production.fund(chain)
  production.fund(chain) -- for the faucet's payout
  local options = production.options(chain, machines)
  options.params.certificate, options.params.certificate_key = '/etc/a.pem', '/etc/a.key'
  options.calls['ssh.run'] = function(call)
    if call.list[1] == 'cat' then
      return { code = 0, stdout = machines.state().files[SITE] }
    end
    return call.list[1] == program and { code = 1, stderr = '' } or machines['ssh.run'](call)
  end
  return options, machines
end

local function expect_early_failure(options, message)
  local run = test.run('../production.lua', options)
  assert(run.error and run.error.message:find(message, 1, true), 'no error says: ' .. message)
  test.equal(run.steps['calculate required funds'], nil)
end

test('a missing certificate is found before the contracts are paid for', function()
  expect_early_failure(with_failing 'test', 'cannot read /etc/a.pem on vm1')
end)

test('a missing faucet checkout is found before the contracts are paid for', function()
  local options = with_failing()
  options.params.saas_host, options.params.saas_url = 'vm3', 'https://coophive.test'
  options.params.eth_faucet = 'absent'
  expect_early_failure(options, 'there is no checkout of eth-faucet')
end)

test('if nginx rejects a new site, the previous one is restored', function()
  local options, machines = with_failing 'nginx'
  machines.state().files[SITE] = 'server {}\n'
  test.equal(test.run('../production.lua', options).status, 'cancelled')
  test.equal(machines.state().files[SITE], 'server {}\n')
end)
