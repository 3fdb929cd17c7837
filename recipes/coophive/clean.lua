-- After approval, stops all programs and removes the local chain with its contracts and balances.
--
--   runbook run recipes/coophive/clean

local deployment = require 'deployment'
local eth = require 'eth'
local node = require 'node'
local parameters = require 'parameters'
local programs = require 'programs'
local teardown = require 'teardown'

local p = recipe {
  name = 'coophive/clean',
  summary = "Remove the local chain and hardhat's deployment records for it",
  params = parameters.of { 'coophive', 'rpc_url' },
  lock = 'coophive',
}

local lost = step('read the chain height', function()
  local answers, head = pcall(eth.block, { url = p.rpc_url, patience = '1s' })
  return answers and ('%s blocks'):format(tostring(head.number)) or 'a chain that does not run now'
end)
local is_agreed, problem = pcall(gate, 'remove the chain', {
  text = 'This permanently deletes the local chain, with its contracts, balances and jobs. The keys '
    .. 'in .env are kept.',
  show = { lost = lost },
})
if not is_agreed then
  fail { 'nothing was removed: ' .. problem.message, final = true }
end

teardown.stop()
step('delete the chain data', { on_replay = 'repeat' }, function()
  local failure = teardown.failure(p.rpc_url)
  if failure then
    failure[1] = 'nothing was removed: ' .. failure[1]
    fail(failure)
  end
  node.remove()
  deployment.forget(p.coophive)
  log(('the results of finished jobs remain in %s'):format(programs.FOLDER))
end)
