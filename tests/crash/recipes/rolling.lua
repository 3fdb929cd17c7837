-- A rolling change with a tolerated failure, which the operator retries.
local world = require 'world'

local function check(batch)
  world.set('any-check-' .. batch.number)
end

each('roll', { 'a', 'b', 'c', 'd' }, { batches = { 1, 2 }, max_failures = 1, check = check }, function(host)
  world.send('drain ' .. host)
  if host == 'b' then
    return world.broken('upgrade ' .. host).did
  end
  return world.send('upgrade ' .. host).did
end)

step('after', function()
  world.send 'after'
end)
