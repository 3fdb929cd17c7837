-- The workflow and the script by which a push to marlowe-cardano, marlowe-website … brings its commit to plutus-ops.
-- Files come and go as lib/source.lua knows them.

local process = require 'process'
local source = require 'source'
local yaml = require 'yaml'

local upstream = {}

upstream.WORKFLOW = '.github/workflows/deploy.yml'
upstream.SCRIPT = 'scripts/deploy-bitte'
--- With which the workflow writes to plutus-ops.
upstream.SECRET = 'PLUTUS_OPS_GITHUB_TOKEN'

--- Stands for all tags that are a date, where a branch could be named.
upstream.DATES = 'vYYYY-MM-DD'

local DATE = 'v[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]'

--- The lines of a text: where each begins, how far it is indented, and its words without a comment.
local function lines_of(text)
  local lines = {}
  for from, line in text:gmatch '()([^\n]*)\n?' do
    local words = (' ' .. line):gsub('%s#.*$', ''):match '^%s*(.-)%s*$'
    if words ~= '' then
      lines[#lines + 1] = { from = from, indent = #line:match '^%s*', words = words }
    end
  end
  return lines
end

--- The lines of `on: push: KIND:` and of what is in it; nil where a workflow has none in lines of its own.
local function find_list(lines, kind)
  local path, found = {}, nil
  for _, line in ipairs(lines) do
    if found and (line.indent > found.line.indent or line.indent == found.line.indent and line.words:find '^%- ') then
      found.items[#found.items + 1] = line
    elseif found then
      return found
    else
      while path[1] and path[#path].indent >= line.indent do
        path[#path] = nil
      end
      path[#path + 1] = { indent = line.indent, key = line.words:match '^["\']?([%w_]+)["\']?%s*:' }
      local names = {}
      for index, part in ipairs(path) do
        names[index] = part.key or '-'
      end
      if table.concat(names, '.') == 'on.push.' .. kind then
        found = { line = line, items = {} }
      end
    end
  end
  return found
end

--- What a workflow says of pushes; `on` is a truth value to some who read YAML.
local function pushes_of(text)
  local read, workflow = pcall(yaml.decode, text)
  local on = read and type(workflow) == 'table' and (workflow.on or workflow[true] or workflow['true'])
  return type(on) == 'table' and type(on.push) == 'table' and on.push or nil
end

local function has(list, wanted)
  for _, one in ipairs(type(list) == 'table' and list or {}) do
    if one == wanted then
      return true
    end
  end
  return false
end

--- The workflow, which now also runs for a branch, or for tags that are a date.
--- Errors: RB1212 its list of branches cannot be understood
--- @param file plutus.Source
--- @param ref string
--- @return plutus.Source
function upstream.run_for(file, ref)
  local kind, pattern = 'branches', ref
  if ref == upstream.DATES then
    kind, pattern = 'tags', DATE
  end
  local pushes = pushes_of(file.text)
  if pushes and has(pushes[kind], pattern) then
    return file
  end
  local lines = lines_of(file.text)
  local list, other = find_list(lines, kind), find_list(lines, kind == 'tags' and 'branches' or 'tags')
  local quoted = pattern:find '^%a[%w/_.-]*$' and pattern or "'" .. pattern:gsub("'", "''") .. "'"
  local changed, at
  if not list and other then
    local last = other.items[#other.items] or other.line
    local indent = (' '):rep(other.line.indent)
    changed, at = source.add_below(file, last.from, ('%s%s:\n%s  - %s'):format(indent, kind, indent, quoted)), last.from
  elseif list and list.items[1] then
    local last = list.items[#list.items]
    changed, at = source.add_below(file, last.from, (' '):rep(last.indent) .. '- ' .. quoted), last.from
  elseif list then -- [ main, production ]
    at = list.line.from
    local _, ends = file.text:find('^[^\n#]*%]', at)
    local before = ends and file.text:sub(1, ends - 1):match '()%s*$'
    changed = ends and source.replace(file, before, before - 1, ', ' .. quoted)
  end
  local now = changed and pushes_of(changed.text)
  if not now or not has(now[kind], pattern) then
    source.refuse(file, at or 1, ('cannot add an entry to "on: push: %s:" because its value is not a plain '
      .. 'list'):format(kind),
      ('add %s there manually, commit and push it; then start a new run'):format(quoted))
  end
  return changed
end

--- What GitHub's workflow calls a branch or tag.
local function slug_of(ref)
  return (ref:lower():gsub('[^%w._]', '-'):gsub('^%-+', ''):sub(1, 63):gsub('%-+$', ''))
end

--- The key under which the script looks up a branch or tag, for the body of a step. Each repository has a rule of its
--- own, which bash applies.
--- Errors: RB1212 the rule cannot be understood
--- @param file plutus.Source
--- @param ref string
--- @return string
function upstream.key(file, ref)
  local key = slug_of(ref == upstream.DATES and 'v2021-12-01' or ref)
  for from, line in file.text:gmatch '()([^\r\n]+)' do
    if line:find '^%s*declare %-A ref_env_mapping' then
      if ref == upstream.DATES and key:find '2021' then
        source.refuse(file, from, 'one ref_env_mapping entry cannot match all date tags, because the script uses a '
          .. 'different lookup key for each tag',
          ('insert ref="${ref/%s/%s}" above this line, commit and push the change; then start a new '
            .. 'run'):format(DATE, ref))
      elseif key == '' then -- bash would end at such an entry, for all other branches, too
        source.refuse(file, from, ('the lookup key for "%s" is empty'):format(ref), 'choose a different branch name')
      end
      return key
    end
    local value = line:match '^%s*ref=(.*)$' or line:match '^%s*[%a -]+%sref=(.*)$'
    local all, pattern, replacement = (value or ''):match '^"%${ref/(/?)(.-[^\\])/([^/]*)}"%s*$'
    if pattern then
      key = process.sh({
        ('echo "${KEY/%s$PATTERN/$REPLACEMENT}"'):format(all), reads = true, quiet = true,
        env = { KEY = key, PATTERN = pattern, REPLACEMENT = replacement },
      }).text
    elseif value and not value:find '^"?%${?GITHUB_REF_SLUG' then
      source.refuse(file, from, 'unsupported rule for rewriting branch names')
    end
  end
  source.refuse(file, 1, 'the script has no ref_env_mapping')
end

--- The key under which plutus-ops has the repository's commits.
--- Errors: RB1212 the script does not say it
--- @param file plutus.Source
--- @return string
function upstream.name(file)
  return file.text:match '\n[%a -]*%f[%w_]name=["\']?([%w_]+)'
    or source.refuse(file, 1, 'the script does not contain the line readonly name="…". That line sets the '
      .. "repository's name in revisions/")
end

--- The lines of the script's table, { environment, from, indent }, in order and by key.
local function mapping(file)
  local from, to = file.text:match 'declare %-A ref_env_mapping=%(()[^\n]*\n.-()\n%s*%)'
  if not from then
    source.refuse(file, file.text:find('ref_env_mapping', 1, true) or 1, 'expected a table with one line per branch')
  end
  local entries = {}
  for at, line in file.text:sub(from, to - 1):gmatch '()([^\n]+)' do
    local words = (line .. ' '):gsub('%s#.*$', ''):match '^%s*(.-)%s*$'
    local key, value = words:match '^%[["\']?([^%]"\']+)["\']?%]=["\']?([%w_-]+)["\']?$'
    if key then
      entries[#entries + 1] = { environment = value, from = from + at - 1, indent = line:match '^%s*' }
      entries[key] = entries[#entries]
    elseif words ~= '' and not words:find '^#' then
      source.refuse(file, from + at - 1, 'expected an entry of the form [branch]=environment')
    end
  end
  return entries[1] and entries or source.refuse(file, from, 'the table is empty')
end

--- The script, which now knows to which environment a branch or tag belongs.
--- Errors: RB1212 the table has another shape, or the key belongs to another environment
--- @param file plutus.Source
--- @param key string of upstream.key
--- @param folder string of the environment in revisions/
--- @return plutus.Source
function upstream.map(file, key, folder)
  local entries = mapping(file)
  local found, last = entries[key], entries[#entries]
  if found and found.environment ~= folder then
    local why = "the branch's lookup key, %s, is already mapped to %s"
    source.refuse(file, found.from, why:format(key, found.environment), 'choose a different branch name')
  elseif found then
    return file
  end
  return source.add_below(file, last.from, ('%s[%s]=%s'):format(last.indent, key, folder))
end

return upstream
