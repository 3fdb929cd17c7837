-- Lists the calls of run_recipe whose recipe is a string literal, in a recipe and its libraries.

local read_file = require 'check.files'

--- Calls `visit` with each node of a syntax tree, parents first.
--- @param tree table
--- @param visit fun(node: table)
local function walk(tree, visit)
  visit(tree)
  for _, child in ipairs(tree) do
    if type(child) == 'table' then
      walk(child, visit)
    end
  end
end

--- @param tree? table
--- @param name string
--- @return boolean
local function is_variable(tree, name)
  return tree ~= nil and tree.tag == 'Id' and tree[1] == name
end

local DECLARES = { Local = true, Localrec = true, Function = true, Forin = true }

--- Whether the file has a variable of its own that is named run_recipe.
--- @param file File
--- @return boolean
local function hides_global(file)
  local hides = false
  walk(file.tree, function(node)
    for _, name in ipairs(DECLARES[node.tag] and node[1] or {}) do
      hides = hides or is_variable(name, 'run_recipe')
    end
  end)
  return hides
end

--- @param files File[]
--- @return table<string, integer> counts how often each variable, field or string occurs
local function count_mentions(files)
  local counts = {}
  for _, file in ipairs(files) do
    walk(file.tree, function(node)
      if node.tag == 'Id' or node.tag == 'String' then
        counts[node[1]] = (counts[node[1]] or 0) + 1
      end
    end)
  end
  return counts
end

--- Whether the statement defines a function that nothing refers to. A library serves several recipes, and may have a
--- function that calls the very recipe that is being checked.
--- @param statement table
--- @param mentions table<string, integer>
--- @return boolean
local function is_unused_function(statement, mentions)
  if statement.tag ~= 'Set' or statement[2][1].tag ~= 'Function' then
    return false
  end
  local target = statement[1][1]
  return target.tag == 'Index' and target[2].tag == 'String' and mentions[target[2][1]] == 1
end

--- @param file File
--- @param tree? table the second argument of run_recipe
--- @return table[] parameters { name, line, column, value }; value is set for a string literal
--- @return boolean has_all false if the call may pass others
local function parameters_of(file, tree)
  if tree == nil or tree.tag ~= 'Table' then
    return {}, tree == nil or tree.tag == 'Nil'
  end
  local parameters, has_all = {}, true
  for _, item in ipairs(tree) do
    local key, value = item[1], item[2]
    if item.tag ~= 'Pair' or key.tag ~= 'String' or file:is_ignored(key) then
      has_all = false
    elseif value.tag ~= 'Nil' then
      local parameter = { name = key[1], line = key.line, column = file:column(key) }
      if value.tag == 'String' then
        parameter.value = value[1]
      end
      table.insert(parameters, parameter)
    end
  end
  return parameters, has_all
end

--- @param file File
--- @param node table
--- @return table? call see WrittenCall in analyser.h
local function call_at(file, node)
  if node.tag ~= 'Call' then
    return nil
  end
  local is_guarded, callee = is_variable(node[1], 'pcall'), 1
  if is_guarded then
    callee = 2
  end
  local name = node[callee + 1]
  if not is_variable(node[callee], 'run_recipe') or not name or name.tag ~= 'String' then
    return nil
  end
  local call = {
    file = file.path, line = name.line, column = file:column(name), recipe = name[1], is_guarded = is_guarded,
    is_ignored = file:is_ignored(name),
  }
  call.parameters, call.has_all_parameters = parameters_of(file, node[callee + 2])
  return call
end

--- @param query { files: table<string, string> } sources by path
--- @return table[] calls by file, in the order of the text
return function(query)
  local files, calls = {}, {}
  for path, text in pairs(query.files) do
    local file = read_file(path, text)
    if file.tree then -- the check of the file reports a syntax error
      table.insert(files, file)
    end
  end
  table.sort(files, function(one, other) return one.path < other.path end)
  local mentions = count_mentions(files)
  for _, file in ipairs(files) do
    local is_library = ('/' .. file.path):find '/lib/' ~= nil
    for _, statement in ipairs(not hides_global(file) and file.tree or {}) do
      if not (is_library and is_unused_function(statement, mentions)) then
        walk(statement, function(node) calls[#calls + 1] = call_at(file, node) end)
      end
    end
  end
  return calls
end
