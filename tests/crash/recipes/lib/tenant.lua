-- The child of children.lua.
local world = require 'world'

local p = recipe { name = 'tenant', lock = 'tenants', params = { name = param.string {} } }

finally(function()
  world.send('clean up ' .. p.name)
end)

step('create', function()
  output { created = world.send('create ' .. p.name).did }
end)

output { name = p.name }
