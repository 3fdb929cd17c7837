-- Finds a recipe that requires another recipe, which fails only when the run reaches the second recipe{}.

local declared = require 'check.declared'

--- After these, a call of recipe{} is too late.
local STARTS_RUN = {
  recipe = true, step = true, group = true, each = true, parallel = true, wait_until = true, gate = true, ask = true,
  manual = true, sleep = true, run_recipe = true,
}

--- @param call table
--- @return string? name of the global function, if the call is in the main block of its file
local function top_level_name(call)
  if call.is_inner or call.routine.tree[2] ~= call.file.tree then
    return nil
  end
  local type = declared.called(call)
  return type and type.name
end

--- Whether the second call is in the block of the first or in one below it, so that both run.
--- @param first table
--- @param second table
--- @return boolean
local function follows(first, second)
  local scope = second.scope
  while scope and scope ~= first.scope do
    scope = scope[1]
  end
  return scope ~= nil and first.tree.offset < second.tree.offset
end

--- @param call table a require in the recipe
--- @param own table<table, string> the recipe's top-level calls, with their names
--- @return boolean
local function is_too_late(call, own)
  for other, name in pairs(own) do
    if STARTS_RUN[name] and follows(other, call) or name == 'recipe' and follows(call, other) then
      return true
    end
  end
  return false
end

return {
  --- @param program Program
  check = function(program)
    local has_header, own = {}, {}
    for _, call in ipairs(program.calls) do
      local name = top_level_name(call)
      if name == 'recipe' then
        has_header[call.file.path] = true
      end
      if call.file.path == program.path then
        own[call] = name
      end
    end
    for _, call in ipairs(program.calls) do
      local module = own[call] == 'require' and call.trees[1]
      local library = module and module.tag == 'String' and program.host.libraries[module[1]]
      if library and has_header[library] and is_too_late(call, own) then
        program:report(call.file, module, 'RB0205', ('%s calls recipe{}, and a recipe cannot require another recipe: '
          .. 'put the shared steps into a function in lib/, or call it with run_recipe'):format(library))
      end
    end
  end,
}
