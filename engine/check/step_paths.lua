-- Decides, without running a recipe, whether it can create a step with a given path.

local near = require 'check.near'
local step_sites = require 'check.step_sites'

local SHORTEST_TYPO = 4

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
      result.is_open = result.is_open or site.pattern == step_sites.ANY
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
    elseif depth == 1 and not result.names[segment] and seen[segment] then
      local moved = nested_path(found, segment) -- into a group, by an edit since that run
      meant = not seen[moved] and moved or nil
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
--- @field files table<string, string> sources of the recipe, the recipes it calls, and their libraries, by path
--- @field children table<string, string> see StepSites
--- @field path string the step path that was typed
--- @field seen table<string, true> paths in earlier runs, and their ancestors

--- @param query StepQuery
--- @return StepVerdict
return function(query)
  local found = step_sites.find(query)
  if not found then
    return { verdict = 'found' } -- loading the recipe reports the syntax error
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
