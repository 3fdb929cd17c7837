-- Finds invalid literal values in the options of a rolling change.

local declared = require 'check.declared'

--- @param tree table
--- @param least integer
--- @return boolean is_invalid true only for a literal that is neither an integer from `least` nor a percentage
local function is_invalid_count(tree, least)
  if tree.tag == 'Number' then
    local count = tonumber(tree[1])
    return count ~= nil and (count < least or count % 1 ~= 0)
  elseif tree.tag == 'String' then
    local percent = tonumber(tree[1]:match '^(%S+)%%$' or '')
    return percent == nil or percent < 0 or percent > 100 or percent == 0 and least > 0
  end
  return false
end

--- @param program Program
--- @param file File
--- @param tree table a table constructor
local function check_options(program, file, tree)
  local options = declared.named_fields(tree)
  local sizes = { options.batches }
  if options.batches and options.batches.tag == 'Table' then
    sizes = options.batches
  end
  for _, size in ipairs(sizes) do
    if is_invalid_count(size, 1) then
      program:report(file, size, 'RB0306', 'a size in batches must be a positive number of items or a percentage '
        .. 'such as "25%"')
    end
  end
  if options.max_failures and is_invalid_count(options.max_failures, 0) then
    program:report(file, options.max_failures, 'RB0306', 'max_failures must be a number of items or a percentage '
      .. 'such as "10%"')
  end
  if options.canary and options.canary.tag == 'True' and not options.batches then
    program:report(file, options.canary, 'RB0306', 'canary requires the option batches')
  end
  if not options.keep_going or options.keep_going.tag ~= 'True' then
    return
  end
  for _, name in ipairs { 'batches', 'max_failures', 'check' } do
    if options[name] and options[name].tag ~= 'Nil' then
      program:report(file, options.keep_going, 'RB0306',
        ('keep_going cannot be combined with %s; use max_failures = "100%%"'):format(name))
    end
  end
end

return {
  --- @param program Program
  check = function(program)
    for _, call in ipairs(program.calls) do
      local type, options = declared.called(call), call.trees[3]
      if type and (type.name == 'each' or type.name == 'parallel') and options and options.tag == 'Table' then
        check_options(program, call.file, options)
      end
    end
  end,
}
