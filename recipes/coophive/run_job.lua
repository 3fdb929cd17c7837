-- Runs one job of a module and waits for its result. The job survives if this session ends.
--
--   runbook run recipes/coophive/run_job -p module=cowsay:v0.0.1 -p 'inputs={"Message":"hello moo"}'
--   runbook run recipes/coophive/run_job -p on_chain=true -p 'inputs={"Message":"hello moo"}'

local accounts = require 'accounts'
local deployment = require 'deployment'
local jobs = require 'jobs'
local money = require 'money'
local parameters = require 'parameters'
local programs = require 'programs'

local p = recipe {
  name = 'coophive/run_job',
  summary = 'Run a job and print its result',
  params = parameters.of({ 'coophive' }, {
    module = param.string { default = 'cowsay:v0.0.1', help = 'module to run, as NAME:VERSION or '
      .. 'github.com/OWNER/REPOSITORY:VERSION' },
    inputs = param.json { default = { Message = 'moo' }, help = 'module inputs, as a JSON object of names and values' },
    deadline = param.duration { default = '30m', may_change = true, help = 'timeout for the job' },
    on_chain = param.boolean {
      default = false, help = 'order the job and receive its result through the contracts (cowsay only)',
    },
  }),
  lock = 'coophive/job', -- two that begin in the same second would not see each other
}

if type(p.inputs) ~= 'table' or p.inputs[1] ~= nil then
  fail { 'inputs must be a JSON object', hint = [[-p 'inputs={"Message":"moo"}']], exit = 2, final = true }
end
if p.on_chain then
  jobs.check_on_chain_inputs(p)
end
local people = accounts.of_env(p.coophive .. '/.env')
local known = deployment.known()
step('check balances for the job', function()
  money.check(known, people)
end)
if not p.on_chain then
  step('build coophive', { timeout = '30m' }, function()
    programs.build(p.coophive) -- `coophive run` submits the job
  end)
end
jobs.wait_for_turn(p)
if p.on_chain then
  output(jobs.run_on_chain(p, people, known))
else
  output(jobs.run(p, people, known))
end
