-- Finds the calls that name a step or a group, in a recipe, its libraries and the recipes that it calls.
-- A computed step name is treated as a pattern: 'deploy ' .. host matches every name that starts with "deploy ".

local read_file = require 'check.files'

local NAMING = {
  step = true, group = true, each = true, parallel = true, wait_until = true, gate = true, ask = true, manual = true,
  sleep = true,
}
local FANS_OUT = { each = true, parallel = true }
local HANDLERS = { finally = true, on_fail = true }
local ANY = '.*'

--- A call that names a step or a group.
--- @class StepSite
--- @field pattern string Lua pattern that matches the names it can create
--- @field name? string the name, if it is a string literal
--- @field fans_out? boolean the next segment of the path is the key of an item
--- @field parent? StepSite the call whose body contains this one
--- @field is_top? boolean it is in the recipe's main chunk, so it names the first segment of a path

--- @class StepSites
--- @field sites StepSite[]
--- @field strings table<string, true> string literals, any of which a computed name may come from
--- @field trees table<string, table> syntax trees by path
--- @field children table<string, string> the path of each called recipe, by 'FILE:NAME' of the call
--- @field file? string the path that is being visited
--- @field open table<string, true> that path and those of its callers

--- Where a node of the syntax tree is.
--- @class StepPosition
--- @field parent? StepSite
--- @field is_top? boolean

--- @param text string
--- @return string pattern
local function escaped(text)
  return (text:gsub('%p', '%%%0'):gsub('%z', '%%z'))
end

--- @param tree table
--- @return string? format the literal format string, if the expression is a call of string.format
local function format_of(tree)
  local format
  if tree.tag == 'Invoke' and tree[2][1] == 'format' then
    format = tree[1]
  elseif tree.tag == 'Call' and tree[1].tag == 'Index' and tree[1][1][1] == 'string' and tree[1][2][1] == 'format' then
    format = tree[2]
  end
  while format and format.tag == 'Paren' do
    format = format[1]
  end
  if format and format.tag == 'String' then
    return format[1]
  end
  return nil
end

--- @param tree table an expression
--- @return string pattern that matches every string the expression can yield
local function pattern_of(tree)
  if tree.tag == 'String' then
    return escaped(tree[1])
  elseif tree.tag == 'Paren' then
    return pattern_of(tree[1])
  elseif tree.tag == 'Op' and tree[1] == 'concat' then
    return pattern_of(tree[2]) .. pattern_of(tree[3])
  end
  local format = format_of(tree)
  if not format then
    return ANY
  end
  local parts = {}
  for fixed in (format .. '%s'):gmatch '([^%%]*)%%[-+ #%d.]*.' do
    parts[#parts + 1] = escaped(fixed)
  end
  return table.concat(parts, ANY)
end

--- @param tree table? an expression
--- @return string? name of the variable
local function variable(tree)
  if tree and tree.tag == 'Id' then
    return tree[1]
  end
  return nil
end

--- @type fun(found: StepSites, tree: table, position: StepPosition)
local visit

--- Visits an argument of a naming call. Functions given directly, or as the branches of parallel, are its body.
--- @param found StepSites
--- @param tree table
--- @param site StepSite
--- @param position StepPosition of the call
local function visit_argument(found, tree, site, position)
  if tree.tag == 'Function' then
    visit(found, tree[2], { parent = site })
  elseif tree.tag == 'Table' and site.fans_out then
    for _, item in ipairs(tree) do
      if item.tag == 'Pair' and item[2].tag == 'Function' then
        visit(found, item[1], position)
        visit(found, item[2][2], { parent = site })
      else
        visit(found, item, position)
      end
    end
  else
    visit(found, tree, position)
  end
end

--- @param found StepSites
--- @param path string
--- @param position StepPosition
local function visit_file(found, path, position)
  local caller = found.file
  found.file, found.open[path] = path, true
  visit(found, found.trees[path], position)
  found.file, found.open[path] = caller, nil
end

--- @param tree? table
--- @return table? value of the field `name`, if the expression is a table constructor that has one
local function name_field(tree)
  for _, item in ipairs(tree and tree.tag == 'Table' and tree or {}) do
    if item.tag == 'Pair' and item[1].tag == 'String' and item[1][1] == 'name' then
      return item[2]
    end
  end
  return nil
end

--- @param tree table a recipe
--- @param path string
--- @return table? expression that names the recipe's group by default; nil if it is computed
local function default_group(tree, path)
  local name = { path:match '([^/]*)%.[^./]*$' or path:match '[^/]*$', tag = 'String' }
  local function look(node)
    if node.tag == 'Call' and variable(node[1]) == 'recipe' then
      name = name_field(node[2]) or node[2] and node[2].tag ~= 'Table' and node[2] or name
    end
    for _, child in ipairs(node) do
      if type(child) == 'table' then
        look(child)
      end
    end
  end
  look(tree)
  if name.tag ~= 'String' then
    return nil
  end
  return { (name[1]:gsub('/', ':')), tag = 'String' }
end

--- Adds the group of a call of run_recipe, and the steps of the called recipe below it.
--- @param found StepSites
--- @param recipe table the first argument
--- @param options? table the third argument
--- @param position StepPosition
local function visit_child(found, recipe, options, position)
  local child = recipe.tag == 'String' and found.children[found.file .. ':' .. recipe[1]]
  local name = name_field(options)
  if not name and child and (not options or options.tag == 'Table') then
    name = default_group(found.trees[child], child)
  end
  local site = { pattern = name and pattern_of(name) or ANY, parent = position.parent, is_top = position.is_top }
  if name and name.tag == 'String' then
    site.name = name[1]
  end
  table.insert(found.sites, site)
  if child and not found.open[child] then
    visit_file(found, child, { parent = site })
  else
    table.insert(found.sites, { pattern = ANY, parent = site })
  end
end

--- @param found StepSites
--- @param tree table a call
--- @param position StepPosition
--- @return boolean handled false if the call creates no step
local function visit_call(found, tree, position)
  local callee, first = variable(tree[1]), 2
  if callee == 'pcall' then
    callee, first = variable(tree[2]), 3
  end
  local name = tree[first]
  if not name then
    return false
  end
  if callee == 'load' or callee == 'require' and name.tag ~= 'String' then
    table.insert(found.sites, { pattern = ANY }) -- code that cannot be read here
    return false
  end
  local site
  if callee == 'run_recipe' then
    visit_child(found, name, tree[first + 2], position)
    for index = first + 1, #tree do
      visit(found, tree[index], position)
    end
    return true
  elseif HANDLERS[callee] then
    site = { pattern = callee } -- not listed: paths below it belong to the engine
  elseif NAMING[callee] then
    site = { pattern = pattern_of(name), fans_out = FANS_OUT[callee], parent = position.parent }
    site.is_top = position.is_top
    if name.tag == 'String' then
      site.name, first = name[1], first + 1 -- it is no value of a computed name
    end
    table.insert(found.sites, site)
  else
    return false
  end
  for index = first, #tree do
    visit_argument(found, tree[index], site, position)
  end
  return true
end

function visit(found, tree, position)
  if tree.tag == 'String' then
    found.strings[tree[1]] = true
  elseif tree.tag == 'Id' then
    if NAMING[tree[1]] or tree[1] == 'run_recipe' then -- used as a value, so it can be called under another name
      table.insert(found.sites, { pattern = ANY, fans_out = FANS_OUT[tree[1]] })
    end
  elseif tree.tag == 'Function' then
    visit(found, tree[2], {})
  elseif tree.tag == 'Index' and tree[2].tag == 'String' then
    if not variable(tree[1]) then -- a variable with fields is not a naming function
      visit(found, tree[1], position)
    end
  elseif tree.tag == 'Local' or tree.tag == 'Forin' then
    for index = 2, #tree do -- not the declared names
      visit(found, tree[index], position)
    end
  elseif tree.tag ~= 'Call' or not visit_call(found, tree, position) then
    for _, child in ipairs(tree) do
      if type(child) == 'table' then
        visit(found, child, position)
      end
    end
  end
end

--- @param query StepQuery
--- @return StepSites? nil if a file has a syntax error
local function find(query)
  local found = { sites = {}, strings = {}, trees = {}, children = query.children, open = {} }
  for path, text in pairs(query.files) do
    found.trees[path] = read_file(path, text).tree
    if not found.trees[path] then
      return nil
    end
  end
  local is_child = {}
  for _, path in pairs(query.children) do
    is_child[path] = path ~= query.recipe
  end
  for path in pairs(query.files) do
    if not is_child[path] then
      visit_file(found, path, { is_top = path == query.recipe })
    end
  end
  return found
end

return { find = find, ANY = ANY }
