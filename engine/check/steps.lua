-- Finds steps of one name in one scope, and what acts or looks at the world outside of any step.

local declared = require 'check.declared'

--- Globals whose first argument names a step or a group of steps.
local STEPS = {
  step = true, group = true, each = true, parallel = true, wait_until = true, gate = true, ask = true, manual = true,
  sleep = true,
}

local function is_inside(scope, outer)
  while scope do
    if scope == outer then
      return true
    end
    scope = scope[1]
  end
  return false
end

--- Of two steps of one name the later one fails, unless only one of them is reached.
local function check_names(program)
  local steps = {} -- by function, then by name
  for _, call in ipairs(program.calls) do
    local type, name = declared.called(call), call.trees[1]
    if type and STEPS[type.name] and name and name.tag == 'String' then
      local own = steps[call.routine] or {}
      steps[call.routine] = own
      own[name[1]] = own[name[1]] or {}
      for _, earlier in ipairs(own[name[1]]) do
        if is_inside(call.scope, earlier.scope) and earlier.tree ~= call.tree then
          program:report(call.file, name, 'RB1202',
            ('duplicate step name "%s": already used on line %d'):format(name[1], earlier.tree.line))
        end
      end
      table.insert(own[name[1]], call)
    end
  end
end

--- Functions that run where the recipe's own text does: those that it calls, and the bodies of its groups.
local function outside_of_steps(program)
  local outside = { [program.recipe] = true }
  repeat
    local is_more = false
    for _, call in ipairs(program.calls) do
      if outside[call.routine] and (not call.is_inner or call.place == 'same') then
        for _, routine in ipairs(call.entered or {}) do
          if not outside[routine] and routine.file == program.recipe.file then
            outside[routine], is_more = true, true
          end
        end
      end
    end
  until not is_more
  return outside
end

--- "eth.send" of eth.send itself and of a handle's method.
local function primitive(program, type)
  local class = declared.options_of(program.vocabulary, type)
  return class and class.name:match '^(.*)%.Options$' or type.name
end

local function check_effects(program)
  local outside = outside_of_steps(program)
  for _, call in ipairs(program.calls) do
    local type = outside[call.routine] and call.place ~= 'guarded' and declared.called(call)
    local name = type and primitive(program, type)
    if name and program.host.acts[name] then
      program:report(call.file, call.tree, 'RB1203', ('%s is called outside a step'):format(name))
    end
  end
end

return {
  --- @param program Program
  check = function(program)
    check_names(program)
    check_effects(program)
  end,
}
