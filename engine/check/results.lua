-- Finds functions that forget to return something: what is made of it is nil, and a wait for it never ends.

local declared = require 'check.declared'
local shapes = require 'check.shapes'

--- Whether nothing is known of a value: neither a type nor where else it may come from.
local function is_blank(shape)
  for key in pairs(shape) do
    if key ~= 'fields' then
      return false
    end
  end
  return true
end

local function returns_nothing(call)
  for _, routine in ipairs(call.entered or {}) do
    if routine.gives or #routine.tree[2] == 0 then -- an empty one stands for "nobody listens"
      return false
    end
  end
  local is_known = not shapes.root(call.callee).declared and not (call.owner and shapes.root(call.owner).unknown)
  return call.entered ~= nil and is_known
end

--- The function that a wait is given, if it stands there.
local function waits_for(call)
  local type = declared.called(call)
  local last = call.trees[#call.trees]
  return type and type.name == 'wait_until' and last and last.tag == 'Function' and last
end

return {
  --- @param program Program
  check = function(program)
    local nothing, waited = {}, {}
    for _, call in ipairs(program.calls) do
      local look = waits_for(call)
      if look then
        waited[look] = call
      end
      if call.results[1] and returns_nothing(call) then
        nothing[shapes.root(call.results[1])] = true
      end
    end
    for _, read in ipairs(program.reads) do
      local base = shapes.root(read.base)
      if nothing[base] and is_blank(base) then
        program:report(read.file, read.tree, 'RB0206',
          ('cannot read "%s" from nil: the function that produces the value returns nothing'):format(read.tree[1]))
      end
    end
    for _, routine in ipairs(program.routines) do
      local call = waited[routine.tree]
      if call and not routine.gives then
        program:report(call.file, routine.tree, 'RB0306', 'wait_until: the function never returns a value, so the wait '
          .. 'cannot succeed')
      end
    end
  end,
}
