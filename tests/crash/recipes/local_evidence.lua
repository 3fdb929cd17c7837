-- Probes that see only their own working directory: that of a primitive, and that of a step.
local world = require 'world'

local function by_stamp(name)
  return {
    probe = function()
      return world.stamped(name) and outcome.done(name) or outcome.not_done()
    end,
  }
end

local a = step('by the primitive', function()
  return world.stamp('a').did
end)

local b = step('by the step', by_stamp 'b', function()
  return world.stamp('b').did
end)

local c = step('both kinds', function()
  world.send 'c'
  return world.stamp('d').did
end)

output { a = a, b = b, c = c }
