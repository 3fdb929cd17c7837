-- Called recipes: at the top level, and in concurrent items, whose bodies a resume does not enter.
-- Each `finally` runs once.
local world = require 'world'

local first = run_recipe('lib/tenant', { name = 'first' }, { name = 'first' })

local others = each('tenants', { 'a', 'b' }, { jobs = 2 }, function(name)
  return run_recipe('lib/tenant', { name = name }).created
end)

step('end', function()
  return world.broken('end').did
end)

output { first = first, others = others }
