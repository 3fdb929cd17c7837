-- The faucet and the web application of the local stack.
local fs = require 'fs'
local test = require 'test'
local coophive = require 'for_tests'

--- A booted chain, and a docker that brings up whatever it is told.
local function booted()
  local up = {}
  local docker = {
    ['docker.command'] = { text = '172.17.0.1 172.17.0.0/16' },
    ['docker.up'] = function(call)
      up[call.name] = call
      return { name = call.name }
    end,
    ['compose.up'] = function(call)
      up[call.project] = call
      return {}
    end,
    ['compose.down'] = function(call)
      up[call.project] = nil
    end,
    ['http.get'] = { status = 200 },
    state = function()
      return up
    end,
  }
  local run = test.run('../boot.lua', coophive.boot(coophive.chain()))
  test.equal(run.status, 'ok')
  return run, docker
end

test('the faucet gives from an account of its own, on the chain as containers reach it', function()
  local run, docker = booted()
  local started = test.run('../faucet.lua', { after = run, params = { coophive = 'coophive' }, calls = { docker } })
  test.equal(started.status, 'ok')
  local env = docker.state()['coophive-faucet'].env
  test.equal({ env.PRIVATE_KEY, env.WEB3_PROVIDER }, { '[secret faucet key]', 'http://172.17.0.1:8545' })
end)

test('a faucet that cannot pay out is not started', function()
  local run, docker = booted()
  run = test.run('../faucet.lua', {
    after = run, params = { coophive = 'coophive' }, calls = { docker, ['eth.balance'] = bigint '100 ether' },
  })
  test.equal({ run.error.message, docker.state() }, { "the faucet's balance is too low for a payout", {} })
end)

test('the web application is told where chain and solver are, and stops without them', function()
  local run, docker = booted()
  local params = { coophive = 'coophive' }
  local started = test.run('../saas.lua', { after = run, params = params, calls = { docker } })
  test.equal(started.status, 'ok')
  local env = docker.state().coopsaas.env
  test.equal({ env.SOLVER_URL, env.WEB3_PRIVATE_KEY }, { 'http://172.17.0.1:8080', '[secret job_creator key]' })
  params.action = 'stop'
  test.equal(test.run('../saas.lua', { after = started, params = params }).status, 'ok')
  test.equal(docker.state(), {})
end)

test('the Compose overrides are not named runbook.yaml, and only a generated file of that name is removed', function()
  local generated = 'services:\n  api: { environment: { WEB3_RPC_URL: "ws://172.17.0.1:8546", WEB3_CHAIN_ID: "1" } }\n'
  local run, docker = booted()
  for _, text in ipairs { generated, 'params: {}\n' } do
    run = test.run('../saas.lua', {
      after = run, params = { coophive = 'coophive' }, calls = { docker }, files = { ['coophive/runbook.yaml'] = text },
    })
    test.equal(docker.state().coopsaas.files, { 'docker-compose.yaml', 'docker-compose.runbook.yaml' })
    test.equal(fs.exists(run.folder .. '/coophive/runbook.yaml'), text ~= generated)
  end
end)

test('a faucet that is resumed after Docker was started gets the address of the bridge', function()
  local run, docker = booted()
  local failed = test.run('../faucet.lua', {
    after = run, params = { coophive = 'coophive' },
    calls = { ['docker.command'] = test.failure('RB0612', 'the Docker daemon is not reachable') },
  })
  test.equal(failed:resume({ calls = { docker } }).status, 'ok')
  test.equal(docker.state()['coophive-faucet'].env.WEB3_PROVIDER, 'http://172.17.0.1:8545')
end)
