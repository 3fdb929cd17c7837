-- What the checkout says of its environments, in three files, and how one is added or taken out. Nothing here reads or
-- writes: files come and go as lib/source.lua knows them.

local source = require 'source'

local environments = {}

--- How many ports an environment takes.
local PORTS = 11

--- An environment in deploy.cue.
--- @class plutus.Environment
--- @field name string its namespace in nomad
--- @field from integer where its entry begins
--- @field to integer and ends
--- @field revisions? string its folder in revisions/
--- @field label? string its part of addresses
--- @field port? integer its first one, where ports are fixed

--- Reads one entry. What stands in it twice, or as an expression, is refused only where it is needed.
local function read_entry(file, name, from, to)
  local text = file.bare:sub(from, to)
  return {
    name = name, from = from, to = to,
    revisions = text:match '%f[%w_]revisions%["([%w_]+)"%]' or text:match '%f[%w_]revisions%.([%w_]+)',
    label = text:match '#namespace%s*:%s*"([^"]*)"', port = tonumber(text:match '#portBase%s*:%s*(%d+)%s*[\r\n,}]'),
  }
end

--- The environments of deploy.cue, in its order and by name.
--- Errors: RB1212 an entry has another shape
--- @param file plutus.Source
--- @return plutus.Environment[]
function environments.of(file)
  local found = {}
  for position in file.code:gmatch '#namespaces%s*:%s*{()' do
    while true do
      position = file.code:match('^[%s,]*()', position)
      if file.code:sub(position, position) == '}' then
        break
      end
      local name, after = file.bare:match('^"?([%w_-]+)"?%s*:%s*%f[{]()', position)
      local _, ends = file.code:find('^%b{}', after or 0)
      if not name or not ends then
        source.refuse(file, position, 'cannot parse this environment entry')
      end
      found[#found + 1] = read_entry(file, name, position, ends)
      found[name] = found[#found]
      position = ends + 1
    end
  end
  return found
end

--- An environment of deploy.cue.
--- Errors: RB1212 there is none of this name
--- @param file plutus.Source
--- @param name string
--- @return plutus.Environment
function environments.find(file, name)
  local all, names = environments.of(file), {}
  for index, one in ipairs(all) do
    names[index] = one.name
  end
  return all[name]
    or fail {
      ('%s has no environment %s'):format(file.path, name), hint = 'available: ' .. table.concat(names, ', '),
      final = true,
    }
end

--- Replaces what must stand in an entry exactly once.
local function put_once(file, entry, text, pattern, replacement)
  local changed, count = text:gsub(pattern, (replacement:gsub('%%', '%%%%')))
  if count ~= 1 then
    source.refuse(file, entry.from,
      ('the entry contains %s %d times, expected once'):format(replacement:match '^#?%w+', count))
  end
  return changed
end

--- The next free port for an environment like this one; nil where ports are not fixed.
local function next_port(file, all, like)
  local highest = 0
  for _, entry in ipairs(all) do
    local at = file.code:find('#portBase', entry.from, true)
    if at and at <= entry.to and not entry.port then
      source.refuse(file, at, 'cannot determine the next free port because this #portBase is not a number literal')
    end
    highest = math.max(highest, entry.port or 0)
  end
  return like.port and highest + PORTS
end

--- deploy.cue with a new environment: the entry of another one, with names and ports of its own.
--- Errors: RB1212 its label or folder is taken, or the other entry has another shape
--- @param file plutus.Source
--- @param like string the other one
--- @param new { name: string, revisions: string, label: string }
--- @return plutus.Source
function environments.add(file, like, new)
  local all, model = environments.of(file), environments.find(file, like)
  if all[new.name] then
    return file
  end
  for _, entry in ipairs(all) do
    if entry.label == new.label then
      source.refuse(file, entry.from, ('the environment %s already uses the host names derived from '
        .. '"%s"'):format(entry.name, new.label),
        'choose another name')
    elseif entry.revisions == new.revisions then
      source.refuse(file, entry.from, ('%s already uses the directory revisions/%s'):format(entry.name, new.revisions),
        'choose another name')
    end
  end
  local text = file.bare:sub(model.from, model.to):gsub('[ \t]+(\r?\n)', '%1'):gsub('(\r?\n)[\r\n]+', '%1')
  text = text:gsub('^"?[%w_-]+"?', ('"%s"'):format(new.name), 1)
  text = put_once(file, model, text, '%f[%w_]revisions[%[.]"?[%w_]+"?%]?', ('revisions["%s"]'):format(new.revisions))
  text = put_once(file, model, text, '#namespace%s*:%s*"[^"]*"', ('#namespace: "%s"'):format(new.label))
  local port = next_port(file, all, model)
  if port then
    text = put_once(file, model, text, '#portBase%s*:%s*%d+', ('#portBase: %d'):format(port))
  end
  local last, before = all[#all], all[#all - 1]
  local indent = file.text:sub(1, model.from - 1):match '[ \t]*$'
  local gap = before and file.text:sub(before.to + 1, last.from - 1):find '\n[ \t]*\r?\n' and '\n' or ''
  local added = source.add_below(file, last.to, gap .. indent .. text)
  if not environments.of(added)[new.name] then
    source.refuse(file, last.to, 'cannot insert a new entry below this line')
  end
  return added
end

--- deploy.cue without an environment.
--- @param file plutus.Source
--- @param name string
--- @return plutus.Source
function environments.remove(file, name)
  local entry = environments.of(file)[name]
  return entry and source.cut(file, entry.from, entry.to) or file
end

--- Returns the directory that a line of combined.cue imports, if it is an import.
local function imported_by(line)
  return line:match '"[^"]*/revisions/([%w_]+):?[%w_]*"'
end

--- Returns the directory that a line of combined.cue exposes, if it is a field such as `"staging": staging`.
local function exposed_by(line)
  local field, value = line:match '^%s*"?([%w_]+)"?%s*:%s*([%w_]+)%s*,?%s*$'
  if field == value then
    return field
  end
end

--- Returns the lines for which `folder_of` returns a directory, in order and by directory.
local function lines_of(file, folder_of)
  local lines = {}
  for from, text in file.bare:gmatch '()([^\r\n]+)' do
    local folder = folder_of(text)
    if folder then
      local line = { from = from, to = from + #text - 1, text = text:match '^(.-)%s*$' }
      lines[#lines + 1], lines[folder] = line, line
    end
  end
  return lines
end

--- Adds an import or a field for `folder` after the last one, modelled on the line for `like`.
local function add_line(file, kind, folder_of, like, folder)
  local lines = lines_of(file, folder_of)
  if not lines[like] then
    source.refuse(file, 1, ('expected the %s for the revision %s to be on a separate line'):format(kind, like))
  end
  if lines[folder] then
    return file
  end
  local text = lines[like].text:gsub('%f[%w_]' .. like .. '%f[^%w_]', folder)
  return source.add_below(file, lines[#lines].to, text)
end

--- Removes the import or the field for `folder`, if there is one.
local function remove_line(file, folder_of, folder)
  local line = lines_of(file, folder_of)[folder]
  if not line then
    return file
  end
  return source.cut(file, line.from, line.to)
end

--- revisions/combined.cue with a new folder.
--- Errors: RB1212 it has the other one in another shape
--- @param file plutus.Source
--- @param like string folder of the other environment
--- @param folder string
--- @return plutus.Source
function environments.combine(file, like, folder)
  file = add_line(file, 'field', exposed_by, like, folder)
  return add_line(file, 'import', imported_by, like, folder)
end

--- revisions/combined.cue without a folder.
--- @param file plutus.Source
--- @param folder string
--- @return plutus.Source
function environments.separate(file, folder)
  file = remove_line(file, exposed_by, folder)
  return remove_line(file, imported_by, folder)
end

--- The statements in `services.nomad.namespaces = { … }` of a nix file, by name; nil if it has none.
local function statements(file)
  local position = file.code:match 'nomad%.namespaces%s*=%s*{()' or file.code:match '%f[%w]namespaces%s*=%s*{()'
  local found = {}
  while position do
    position = file.code:match('^%s*()', position)
    if file.code:sub(position, position) == '}' then
      return found
    end
    local name = file.bare:match('^"?([%w_-]+)"?%s*[.=]', position)
    local braces = file.code:sub(position):gsub('%b{}', function(block)
      return ('_'):rep(#block)
    end)
    local length = braces:find(';', 1, true)
    if not name or not length then
      source.refuse(file, position, 'cannot parse this namespace entry')
    end
    found[#found + 1] = { name = name, from = position, to = position + length - 1 }
    found[name] = found[#found]
    position = position + length
  end
end

--- The names of nomad's namespaces that a nix file lists; nil if it lists none.
--- @param file plutus.Source
--- @return string[]?
function environments.namespaces(file)
  local names = {}
  for index, one in ipairs(statements(file) or {}) do
    names[index] = one.name
  end
  return names[1] and names
end

--- The nix file with a namespace in its list.
--- @param file plutus.Source
--- @param name string
--- @param description string
--- @return plutus.Source
function environments.list(file, name, description)
  local found = statements(file)
  if found[name] then
    return file
  end
  local last, before = found[#found], found[#found - 1]
  local indent = file.text:sub(1, last.from - 1):match '[ \t]*$'
  local gap = before and file.text:sub(before.to + 1, last.from - 1):find '\n[ \t]*\r?\n' and '\n' or ''
  local text = description:gsub('["\\]', '\\%0'):gsub('%${', '\\${')
  return source.add_below(file, last.to, ('%s%s%s.description = "%s";'):format(gap, indent, name, text))
end

--- The nix file without a namespace in its list.
--- @param file plutus.Source
--- @param name string
--- @return plutus.Source
function environments.unlist(file, name)
  local found = (statements(file) or {})[name]
  return found and source.cut(file, found.from, found.to) or file
end

--- The repository of a key of the revisions: that of `marlowe` is "input-output-hk/marlowe-cardano".
--- Errors: RB1212 no job has such a revision
--- @param file plutus.Source deploy.cue
--- @param key string
--- @return string
function environments.repository(file, key)
  local pattern = 'github:([%%w_.-]+/[%%w_.-]+)%%?rev=\\%%(#revs%%.%s%%)'
  return file.bare:match(pattern:format(key))
    or fail {
      'no job uses the revision ' .. key, hint = ('%s must refer to the revision in the form #revs.NAME, such as '
        .. '#revs.marlowe'):format(file.path),
      final = true,
    }
end

--- The commit in a file of revisions, and where it stands.
--- Errors: RB1212 it has none
--- @param file plutus.Source
--- @param key string "marlowe"
--- @return string, integer
function environments.revision(file, key)
  local from, commit = file.bare:match('%f[%w_]' .. key .. '"?%s*:%s*"()(%x*)"')
  if not from then
    source.refuse(file, 1, ('expected a commit in the form %s: "…"'):format(key))
  end
  return commit, from
end

--- A file of revisions with another commit.
--- Errors: RB1212 it has none
--- @param file plutus.Source
--- @param key string
--- @param commit string
--- @return plutus.Source
function environments.revise(file, key, commit)
  local before, from = environments.revision(file, key)
  return before == commit and file or source.replace(file, from, from + #before - 1, commit)
end

return environments
