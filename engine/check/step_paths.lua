-- Decides, without running a recipe, whether it can create a step with a given path.
-- A computed step name is treated as a pattern: 'deploy ' .. host matches every name that starts with "deploy ".

local near = require 'check.near'
local read_file = require 'check.files'

local NAMING = {
  step = true, group = true, each = true, parallel = true, wait_until = true, gate = true, ask = true, manual = true,
  sleep = true,
}
local FANS_OUT = { each = true, parallel = true }
local HANDLERS = { finally = true, on_fail = true }
local ANY = '.*'
local SHORTEST_TYPO = 4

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
  if HANDLERS[callee] then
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
    if NAMING[tree[1]] then -- used as a value, so it can be called under another name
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

--- Whether `typed` is more likely a mistyped `name` than a name of its own, such as web2 or node-b.
--- @param typed string
--- @param name string
--- @return boolean
local function is_typo(typed, name)
  if typed == name or #name < SHORTEST_TYPO or typed:gsub('%D', '') ~= name:gsub('%D', '') then
    return false
  elseif typed:lower() == name:lower() then
    return true
  end
  return typed:sub(1, -2) ~= name:sub(1, -2) and near.distance(typed, name, 1) == 1
end

--- @param typed string
--- @param names table<string, true>
--- @return string? name that `typed` is a typo of; nil if it is one of the names itself
local function intended(typed, names)
  local best
  for name in pairs(names) do
    if is_typo(typed, name) and (not best or name < best) then
      best = name
    end
  end
  if names[typed] then
    return nil
  end
  return best
end

--- @param typed string
--- @param names table<string, true>
--- @return string? name whose first words are `typed`
local function abbreviated(typed, names)
  local best
  for name in pairs(names) do
    if name:sub(1, #typed + 1) == typed .. ' ' and (not best or name < best) then
      best = name
    end
  end
  return best
end

--- @param found StepSites
--- @param depth integer which segment of the path, from 1
--- @param above table<StepSite, true> the sites that matched earlier segments
--- @return StepSite[] sites that can name this segment
local function sites_at(found, depth, above)
  local sites = {}
  for _, site in ipairs(found.sites) do
    if (depth == 1 or not site.is_top) and (not site.parent or above[site.parent]) then
      sites[#sites + 1] = site
    end
  end
  return sites
end

--- @class StepMatch
--- @field sites StepSite[] those that can create the name
--- @field names table<string, true> all literal names at this position
--- @field is_open boolean a site accepts any name

--- @param sites StepSite[]
--- @param segment string
--- @return StepMatch
local function match(sites, segment)
  local result = { sites = {}, names = {}, is_open = false }
  for _, site in ipairs(sites) do
    if site.name then
      result.names[site.name] = true
    end
    if segment:find('^' .. site.pattern .. '$') then
      table.insert(result.sites, site)
      result.is_open = result.is_open or site.pattern == ANY
    end
  end
  return result
end

--- @param path string
--- @return string[]
local function segments_of(path)
  local segments = {}
  for segment in (path .. '/'):gmatch '([^/]*)/' do
    segments[#segments + 1] = segment
  end
  return segments
end

--- @param found StepSites
--- @param name string
--- @return string? path of a step with this literal name inside literally named groups
local function nested_path(found, name)
  for _, site in ipairs(found.sites) do
    local path, parent = site.name, site.parent
    while path and parent and parent.name and not parent.fans_out do
      path, parent = parent.name .. '/' .. path, parent.parent
    end
    if site.name == name and site.parent and not parent then
      return path
    end
  end
  return nil
end

--- @param found StepSites
--- @param path string
--- @param seen table<string, true> paths in earlier runs, and their ancestors
--- @return string? path in an earlier run that ends with `path`, if no run had `path` itself
local function seen_nested(found, path, seen)
  local first = segments_of(path)[1]
  for _, site in ipairs(found.sites) do
    if site.is_top and first:find('^' .. site.pattern .. '$') then
      return nil
    end
  end
  local best
  for other in pairs(seen) do
    if other:sub(-#path - 1) == '/' .. path and (not best or other < best) then
      best = other
    end
  end
  if seen[path] then
    return nil
  end
  return best
end

--- @class StepVerdict
--- @field verdict 'found'|'computed'|'missing' computed: only a computed name can match it
--- @field suggestion? string the path that was probably meant

--- @param found StepSites
--- @param path string
--- @param seen table<string, true>
--- @return StepVerdict
local function judge(found, path, seen)
  local segments, above, is_key, verdict = segments_of(path), {}, false, 'found'
  local any_name = {} -- the values that a fully computed name is known to take
  for text in pairs(found.strings) do
    any_name[text] = true
  end
  for other in pairs(seen) do
    any_name[other:match '[^/]*$'] = true
  end
  for depth, segment in ipairs(segments) do
    local result = match(sites_at(found, depth, above), segment)
    local meant
    if #result.sites == 0 and not is_key then
      meant = near.best(segment, result.names) or abbreviated(segment, result.names)
      if not meant then
        return { verdict = 'missing', suggestion = nested_path(found, path) }
      end
    elseif not result.names[segment] and not any_name[segment] then
      verdict = 'computed'
      meant = intended(segment, result.names)
      if not meant and (is_key or result.is_open) then
        meant = intended(segment, any_name) or abbreviated(segment, result.names)
      end
      if not meant and depth == 1 and result.is_open then
        meant = nested_path(found, segment)
      end
    end
    if meant then
      segments[depth] = meant
      return { verdict = 'missing', suggestion = table.concat(segments, '/') }
    end
    is_key = false
    for _, site in ipairs(result.sites) do
      above[site], is_key = true, is_key or site.fans_out == true
    end
  end
  local nested = seen_nested(found, path, seen)
  if nested then
    return { verdict = 'missing', suggestion = nested }
  end
  return { verdict = verdict }
end

--- @class StepQuery
--- @field recipe string path of the recipe
--- @field files table<string, string> sources of the recipe and its libraries, by path
--- @field path string the step path that was typed
--- @field seen table<string, true> paths in earlier runs, and their ancestors

--- @param query StepQuery
--- @return StepVerdict
return function(query)
  local found = { sites = {}, strings = {} }
  for path, text in pairs(query.files) do
    local tree = read_file(path, text).tree
    if not tree then
      return { verdict = 'found' } -- loading the recipe reports the syntax error
    end
    visit(found, tree, { is_top = path == query.recipe })
  end
  local result = judge(found, query.path, query.seen)
  local unspaced = query.path:gsub(' */ *', '/')
  if result.verdict == 'missing' and unspaced ~= query.path then
    local second = judge(found, unspaced, query.seen)
    result.suggestion = second.suggestion
    if second.verdict ~= 'missing' then
      result.suggestion = unspaced
    end
  end
  return result
end
