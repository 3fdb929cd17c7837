-- Starts and supervises CoopHive's programs on this machine, each after the previous one is ready. They keep running
-- after the recipe ends. A second run starts only the programs that are not running.
--
--   runbook run recipes/coophive/services

local accounts = require 'accounts'
local deployment = require 'deployment'
local eth = require 'eth'
local http = require 'http'
local money = require 'money'
local node = require 'node'
local parameters = require 'parameters'
local process = require 'process'
local programs = require 'programs'
local running = require 'running'
local service = require 'service'

local p = recipe {
  name = 'coophive/services',
  summary = 'Start solver, mediator, job creator, bacalhau and resource provider',
  params = parameters.of({ 'coophive' }, {
    offer_gpu = param.boolean { default = false, help = 'make the resource provider offer a GPU' },
    restart = param.enum { values = programs.NAMES, required = false, help = 'program to restart' },
  }),
  needs = { runbook = '*', bacalhau = '*' },
  lock = 'coophive',
}

local HINTS = {
  solver = 'the solver hangs without an error message if it has no funds for gas or cannot register itself. To check '
    .. 'its funds, run: runbook run recipes/coophive/balances',
  bacalhau = 'bacalhau needs docker and port 1234',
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

local people = accounts.of_env(p.coophive .. '/.env')
local known = deployment.known()
step('see that the programs can pay', function()
  money.check(known, people)
end)
local all = programs.of {
  people = people, controller = known.contracts.CoopHiveController, genesis = known.genesis, ws_url = known.ws_url,
  chain_id = known.chain_id, solver_url = ('http://%s:8080'):format(node.address_for_containers()), port = 8080,
  gpu = p.offer_gpu, folder = programs.FOLDER,
}
step('make the folders for jobs', function()
  process.run { 'mkdir', '-p', programs.FOLDER .. '/data', programs.FOLDER .. '/ipfs', idempotent = true }
end)

if p.restart then
  running.down { p.restart }
end
local program = (p.coophive .. '/bin/coophive'):gsub('//', '/') -- typed with a slash at its end it is no other
for _, name in ipairs(programs.NAMES) do
  local one = all[name]
  running.up({
    name = name, env = one.env, ready = one.ready == 'steady' and steady(name) or one.ready, restart = 'always',
    name == 'bacalhau' and 'bacalhau' or program, unpack(one.arguments),
  }, HINTS[name], name == 'solver' and 'resource-provider' or nil)
end

local look = "to see each program's last log line, run: runbook run recipes/coophive/status"
wait_until('the solver has an offer', {
  timeout = '1m',
  every = '1s',
  why = function()
    return 'the resource provider is running, but the solver has no offer from it; ' .. look
  end,
}, function()
  return #http.get('http://127.0.0.1:8080/api/v1/resource_offers?active=true', { decode = 'json' }).value > 0
end)
wait_until('jobs can be ordered on the chain', {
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
output { solver = all.solver.env.SERVER_URL }
