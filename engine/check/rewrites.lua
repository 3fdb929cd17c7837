-- Warns about a YAML or JSON file that is edited by decoding and encoding it, which also changes its other values.

local declared = require 'check.declared'
local shapes = require 'check.shapes'

local LOSSES = {
  yaml = 'drops its comments, and changes values such as no, 0444 and 1.10',
  json = 'sorts its keys, and turns large integers into strings',
}

--- Groups the calls that have an argument by the name of their function.
--- @param program Program
--- @return table<string, table[]>
local function calls_by_name(program)
  local groups = {}
  for _, call in ipairs(program.calls) do
    local type = declared.called(call)
    local name = type and declared.primitive(program.vocabulary, type)
    if name and call.arguments[1] and call.trees[1] then
      groups[name] = groups[name] or {}
      table.insert(groups[name], call)
    end
  end
  return groups
end

--- Returns whether a call's result is an argument of another call, or is used in that argument.
--- @param source table
--- @param call table
--- @param position integer
--- @return boolean
local function feeds(source, call, position)
  local tree, argument = call.trees[position], call.arguments[position]
  if source.file ~= call.file or not tree or not argument or not source.results[1] then
    return false
  end
  local is_inside = tree.offset <= source.tree.offset and source.tree.end_offset <= tree.end_offset
  return is_inside or shapes.root(source.results[1]) == shapes.root(argument)
end

--- @param candidates? table[]
--- @param call table
--- @param position integer
--- @return table? source the last of the candidates that feeds this argument
local function source_of(candidates, call, position)
  local found
  for _, candidate in ipairs(candidates or {}) do
    if feeds(candidate, call, position) then
      found = candidate
    end
  end
  return found
end

--- @param call table a call of fs.read or fs.write
--- @return string
local function path_text(call)
  local tree = call.trees[1]
  return tree.tag == 'String' and tree[1] or call.file.text:sub(tree.offset, tree.end_offset)
end

--- JSON that is written on one line to a computed path is usually a program's record, whose layout does not matter.
--- @param format string
--- @param encode table
--- @param write table
--- @return boolean
local function is_record(format, encode, write)
  return format == 'json' and not encode.trees[2] and write.trees[1].tag ~= 'String'
end

return {
  --- @param program Program
  check = function(program)
    local calls = calls_by_name(program)
    for _, write in ipairs(calls['fs.write'] or {}) do
      for format, loss in pairs(LOSSES) do
        local encode = source_of(calls[format .. '.encode'], write, 2)
        local decode = encode and source_of(calls[format .. '.decode'], encode, 1)
        local read = decode and source_of(calls['fs.read'], decode, 1)
        if encode and read and path_text(read) == path_text(write) and not is_record(format, encode, write) then
          program:warn(write.file, write.tree, ('%s.encode rewrites the whole file: it %s'):format(format, loss),
            ("to change only one value: fs.write(path, %s.set(fs.read(path), 'image.tag', value))"):format(format))
        end
      end
    end
  end,
}
