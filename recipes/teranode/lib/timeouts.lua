-- On a busy cluster, a command in a pod can time out although the miner is healthy.

local time = require 'time'

local timeouts = {}

local SHORTEST_COMMAND_TIMEOUT, MAX_ATTEMPTS = 20, 1000

--- Returns the `retry` option of a step that is repeated for about `patience` while its commands time out.
--- @param patience string
--- @return table
function timeouts.retry(patience)
  local attempts = math.floor(time.duration(patience) / SHORTEST_COMMAND_TIMEOUT) + 1
  return { attempts = math.min(attempts, MAX_ATTEMPTS), initial = '1s', max = '1s', on = { 'RB0613' } }
end

return timeouts
