-- Warns about a field of a call's result that is a string. Lua evaluates ('text').changed to nil without an error.

local declared = require 'check.declared'
local shapes = require 'check.shapes'

--- Returns whether the options of an ssh.write call may contain `details`.
--- @param call table
--- @return boolean
local function may_have_details(call)
  local options = call.trees[call.tree.tag == 'Invoke' and 4 or 3]
  if not options or options.tag ~= 'Table' then
    return options ~= nil
  end
  for _, entry in ipairs(options) do
    if entry.tag ~= 'Pair' or entry[1].tag ~= 'String' or entry[1][1] == 'details' then
      return true
    end
  end
  return false
end

--- Returns the name of the called function if it certainly returns a string.
--- @param program Program
--- @param call table
--- @return string?
local function string_function(program, call)
  local type = declared.called(call)
  local name = type and declared.primitive(program.vocabulary, type)
  if not type or not name or name:find '^string%.' then -- these results pass through generic functions
    return nil
  elseif name == 'ssh.write' and not may_have_details(call) then
    return name
  end
  local result = type.returns[1]
  if result and result.kind == 'name' and result.name == 'string' then
    return name
  end
  return nil
end

--- Returns whether a location may also hold something other than the string of this function.
--- @param shape Shape
--- @param name string
--- @return boolean
local function may_be_table(shape, name)
  if shape.table or shape.classes or shape.written or shape.keyed or shape.caught then
    return true
  end
  return shape.unknown == true and name ~= 'ssh.write' -- its declaration allows a table
end

return {
  --- @param program Program
  check = function(program)
    local sources = {}
    for _, call in ipairs(program.calls) do
      local result = call.results[1] and shapes.root(call.results[1])
      if result and sources[result] ~= false and declared.called(call) then
        sources[result] = string_function(program, call) or false
      end
    end
    for _, call in ipairs(program.calls) do
      local callee = call.tree[1]
      if callee and callee.tag == 'Id' and callee[1] == 'type' and call.arguments[1] then
        sources[shapes.root(call.arguments[1])] = false -- the recipe expects more than one type here
      end
    end
    local methods = program.vocabulary.classes.string.fields
    for _, read in ipairs(program.reads) do
      local base, field = shapes.root(read.base), read.tree[1]
      local name = sources[base]
      if name and read.use == 'field' and not methods[field] and not may_be_table(base, name) then
        local advice = 'Use the string itself; for a description, run: runbook explain ' .. name
        if name == 'ssh.write' then
          advice = 'Add the option details = true to get { path, size, changed }'
        end
        program:report_silent_mistake(read.file, read.tree,
          ('%s returns a string, so its field "%s" is always nil'):format(name, field), advice)
      end
    end
  end,
}
