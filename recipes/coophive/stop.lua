-- Stops the local programs and the chain. `boot` continues a geth chain, in docker or not; an anvil chain is lost.
--
--   runbook run recipes/coophive/stop

local teardown = require 'teardown'

recipe {
  name = 'coophive/stop',
  summary = 'Stop the programs and the chain',
  lock = 'coophive',
}

teardown.stop()
step('check that the stack has stopped', function()
  local failure = teardown.failure()
  if failure then
    fail(failure)
  end
end)
