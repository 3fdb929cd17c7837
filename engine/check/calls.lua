-- Finds a dot in the place of a colon, and a colon in the place of a dot.

local declared = require 'check.declared'
local shapes = require 'check.shapes'

local LITERALS = { Table = true, String = true, Number = true, Function = true, True = true, False = true }

--- "cluster" of cluster:apply { … }
local function owner_of(tree)
  return tree[1].tag == 'Id' and tree[1][1] or tree[1].tag == 'Index' and tree[1][2][1] or '…'
end

--- A method that does not get its handle.
local function check_dot(program, call, type)
  local callee, first = call.tree[1], call.trees[1]
  local is_handle = first and not LITERALS[first.tag] and not shapes.is_text(call.arguments[1])
  if type.is_method and callee.tag == 'Index' and not is_handle then
    program:report(call.file, callee[2], 'RB0206', ('%s must be called with a colon'):format(callee[2][1]),
      ('%s:%s'):format(owner_of(callee), callee[2][1]))
  end
end

--- A function of a module, which would get the module.
local function check_colon(program, call, type)
  local module = type.name and type.name:match '^(.*)%.[^.]+$'
  for class in pairs(not type.is_method and shapes.root(call.arguments[1]).classes or {}) do
    if class.name == module and program.host.annotations[module] then
      program:report(call.file, call.tree[2], 'RB0206', ('%s must be called with a dot'):format(type.name),
        ('%s.%s'):format(owner_of(call.tree), call.tree[2][1]))
    end
  end
end

return {
  --- @param program Program
  check = function(program)
    for _, call in ipairs(program.calls) do
      local type = not call.is_inner and declared.called(call)
      if type then
        (call.is_method and check_colon or check_dot)(program, call, type)
      end
    end
  end,
}
