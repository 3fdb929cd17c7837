-- Finds steps of one name in one scope, and what acts or looks at the world outside of any step.

local declared = require 'check.declared'

--- Globals whose first argument names a step or a group of steps.
local STEPS = {
  step = true, group = true, each = true, parallel = true, wait_until = true, gate = true, ask = true, manual = true,
  sleep = true,
}

local RESERVED = { undo = true, finally = true, on_fail = true }

local function is_inside(scope, outer)
  while scope do
    if scope == outer then
      return true
    end
    scope = scope[1]
  end
  return false
end

--- Returns the literal that names the step or group of a call. The group of a recipe is named after the recipe by
--- default, so `is_recipe` is true if the literal is the recipe.
--- @param call table
--- @return table? name
--- @return boolean? is_recipe
local function naming_tree(call)
  local type = declared.called(call)
  if type and STEPS[type.name] then
    return call.trees[1], false
  elseif not type or type.name ~= 'run_recipe' then
    return nil
  elseif not call.trees[3] then
    return call.trees[1], true
  end
  for _, item in ipairs(call.trees[3].tag == 'Table' and call.trees[3] or {}) do
    if item.tag == 'Pair' and item[1].tag == 'String' and item[1][1] == 'name' then
      return item[2], false
    end
  end
  return nil
end

--- Of two steps of one name the later one fails, unless only one of them is reached.
local function check_names(program)
  local steps = {} -- by function, then by name
  for _, call in ipairs(program.calls) do
    local name, is_recipe = naming_tree(call)
    if name and name.tag == 'String' then
      local key, message = name[1], 'duplicate step name "%s": already used on line %d'
      if is_recipe then
        key, message = '/' .. key, '"%s" is already called on line %d: pass { name = … } as the third argument'
      end
      local own = steps[call.routine] or {}
      steps[call.routine] = own
      own[key] = own[key] or {}
      for _, earlier in ipairs(own[key]) do
        if is_inside(call.scope, earlier.scope) and earlier.tree ~= call.tree then
          program:report(call.file, name, 'RB1202', message:format(name[1], earlier.tree.line))
        end
      end
      table.insert(own[key], call)
    end
  end
end

--- @param program Program
local function check_reserved_names(program)
  for _, call in ipairs(program.calls) do
    local name = call.routine == program.recipe and naming_tree(call)
    if name and name.tag == 'String' and RESERVED[name[1]] then
      program:warn(call.file, name, ('"%s" is a reserved name at the top level'):format(name[1]), 'rename the step')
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

local function check_effects(program)
  local outside = outside_of_steps(program)
  for _, call in ipairs(program.calls) do
    local type = outside[call.routine] and call.place ~= 'guarded' and declared.called(call)
    local name = type and declared.primitive(program.vocabulary, type)
    if name and program.host.effects[name] then
      program:report(call.file, call.tree, 'RB1203', ('%s is called outside a step'):format(name))
    end
  end
end

--- Unlike in a shell, `sleep` is a step, and needs a name.
--- @param program Program
local function check_sleeps(program)
  for _, call in ipairs(program.calls) do
    local type, only = declared.called(call), #call.trees == 1 and call.trees[1]
    if type and type.name == 'sleep' and only and (only.tag == 'String' or only.tag == 'Number') then
      program:report(call.file, call.tree, 'RB0816', 'sleep takes a name and a duration', "sleep('pause', '30s')")
    end
  end
end

return {
  --- @param program Program
  check = function(program)
    check_names(program)
    check_reserved_names(program)
    check_effects(program)
    check_sleeps(program)
  end,
}
