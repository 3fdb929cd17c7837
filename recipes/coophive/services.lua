-- Builds CoopHive's programs, and starts and supervises them on this machine, each after the previous one is ready.
-- They keep running after the recipe ends. A second run starts only the programs that have changed or do not work.
--
--   runbook run recipes/coophive/services
--   runbook run recipes/coophive/services -p redeploy=true

local accounts = require 'accounts'
local crypto = require 'crypto'
local deployment = require 'deployment'
local docker_daemon = require 'docker_daemon'
local eth = require 'eth'
local health = require 'health'
local json = require 'json'
local money = require 'money'
local node = require 'node'
local offers = require 'offers'
local parameters = require 'parameters'
local process = require 'process'
local programs = require 'programs'
local running = require 'running'
local service = require 'service'

local p = recipe {
  name = 'coophive/services',
  summary = 'Build and start solver, mediator, job creator, bacalhau and resource provider',
  params = parameters.of({ 'coophive' }, {
    offer_gpu = param.boolean { default = false, help = 'make the resource provider offer a GPU' },
    redeploy = param.boolean { default = false, help = 'first deploy all contracts again, on the same chain' },
    restart = param.enum { values = programs.NAMES, required = false, help = 'program to restart' },
  }),
  needs = { bacalhau = '*', go = '*' },
  lock = 'coophive',
}

local HINTS = {
  solver = 'the solver hangs without an error message if it has no funds for gas or cannot register itself. To check '
    .. 'its funds, run: runbook run recipes/coophive/balances',
  bacalhau = 'bacalhau needs the ports 1234 and 1235',
}

--- Ready when it has run for two seconds without a complaint, or an end after which it was started again.
local function steady(name)
  local calm, pid = 0, nil
  return {
    function()
      local said, one = service.logs(name, { lines = 1 })[1] or '', service.status(name)
      local is_calm = one.running and one.pid == pid and not said:find('Reconnecting', 1, true)
      calm, pid = is_calm and calm + 1 or 0, one.pid
      return calm > 3
    end,
    timeout = '1m',
    every = '500ms',
  }
end

--- Starts a program. One that is running is restarted only if it is disconnected, or if its file, arguments or
--- environment have changed.
--- @param program table the options of service.start
local function start(program)
  local name, version = program.name, programs.version(program[1]) or {}
  local digest = crypto.sha256(json.encode { { unpack(program) }, program.env, version.hash })
  local before, status = running.entry(name), health.of_program(name)
  if status == 'running' and before and before.value.words == digest then
    return log(name .. ' is already running')
  elseif status == 'disconnected' then
    log(('%s %s; restarting it'):format(name, health.cause(name)))
  end
  if name == 'solver' then
    running.stop 'resource-provider' -- it would send its old offer to the new solver
  end
  running.start(program, HINTS[name], digest)
end

local known = deployment.known()
local address = step('find the Docker bridge address', function()
  docker_daemon.check() -- bacalhau runs the jobs in containers
  return node.bridge_address()
end)
step('build coophive', { timeout = '30m' }, function()
  programs.build(p.coophive)
end)
if p.redeploy then
  local kind = step('read the node type', function()
    return (node.parameters() or { node = 'running' }).node
  end)
  run_recipe('boot', {
    coophive = p.coophive, node = kind, rpc_url = known.rpc_url, chain_id = known.chain_id, redeploy = true,
  })
  known = group('after the redeploy', deployment.known)
end
local people = accounts.of_env(p.coophive .. '/.env')
step('check service balances', function()
  money.check(known, people)
end)
local all = programs.of {
  people = people, controller = known.contracts.CoopHiveController, genesis = known.genesis, ws_url = known.ws_url,
  chain_id = known.chain_id, solver_url = ('http://%s:8080'):format(address), port = 8080,
  gpu = p.offer_gpu, folder = programs.FOLDER,
}
step('create job directories', function()
  process.run { 'mkdir', '-p', programs.FOLDER .. '/data', programs.FOLDER .. '/ipfs', idempotent = true }
end)

if p.restart then
  each('stop', { p.restart }, { on_replay = 'repeat' }, running.stop)
end
local program = (p.coophive .. '/bin/coophive'):gsub('//', '/') -- typed with a slash at its end it is no other
for _, name in ipairs(programs.NAMES) do
  local one = all[name]
  local ready = one.ready
  if ready == 'steady' then
    ready = steady(name)
  end
  local binary = name == 'bacalhau' and 'bacalhau' or program
  step('start ' .. name, { timeout = '5m', on_replay = 'repeat' }, function()
    start {
      name = name, env = one.env, port = one.port, ready = ready, restart = 'always', binary, unpack(one.arguments),
    }
  end)
end

local look = "to see each program's last log line, run: runbook run recipes/coophive/status"
wait_until('wait for a resource offer', {
  timeout = '1m',
  every = '1s',
  why = function()
    return 'the resource provider is running, but the solver has no offer from it; ' .. look
  end,
}, function()
  return offers.exist {
    solver = 'http://127.0.0.1:8080', provider = people.resource_provider.address, gpu = p.offer_gpu,
    hint = 'run: runbook cancel @last, then run this recipe again with -p restart=solver',
  }
end)
wait_until('wait for the on-chain job creator', {
  timeout = '1m',
  every = '1s',
  why = function()
    return 'the job creator is running, but has not set the job price on the chain; ' .. look
  end,
}, function()
  return eth.call {
    'getRequiredDeposit() returns (uint256)', to = known.contracts.CoopHiveOnChainJobCreator, url = known.rpc_url,
  } > 0
end)
-- The offer and the price may date from before an outage, and a resume does not repeat the starts.
step('check service health', function()
  docker_daemon.check()
  for _, name in ipairs(programs.NAMES) do
    local status = health.of_program(name)
    if status == 'disconnected' then
      fail { ('%s %s'):format(name, health.cause(name)), hint = 'to restart it, run this recipe again', final = true }
    elseif status == 'exited' then
      fail { name .. ' has exited', hint = look .. '. To start it, cancel this run, and run this recipe again' }
    end
  end
end)
output { solver = all.solver.env.SERVER_URL }
