-- How many small mistakes in recipes their tests notice, from the top of the repository:
--
--     luajit tests/engine/check/small_edits.lua PROGRAM FOLDER [COUNT [SEED [NUMBERS]]]
--
-- PROGRAM is an absolute path, FOLDER one of recipes: recipes/crib. Places in a copy of it are edited as people do it
-- by mistake, in code alone, and the tests run that use the file. NUMBERS (3,17) repeats those edits of a seed.
-- Sentences are left as they are: tests are not to fail where one is worded better.
--
-- Each edit is tried alone with the first tests, which see most. Those that are left are tried together with each file
-- of tests; what then fails is parted until the edit is found for which it fails.
local slips = dofile(arg[0]:match '^.*/' .. 'slips.lua')
local program, recipes, count, seed = arg[1], arg[2], tonumber(arg[3] or 100), tonumber(arg[4] or 1)
local random = slips.random(seed)
local FIRST_TESTS = 2 -- for an edit alone
local MOST_SECONDS = 60 -- of a processor, for a process: an edit may make a loop that does not end

local KINDS = { 'number', 'comparison', 'and/or', 'string or key', 'line', 'arguments', 'not', 'default' }
local COMPARISONS = {
  ['=='] = { '~=' }, ['~='] = { '==' }, ['<'] = { '<=', '>' }, ['>'] = { '>=', '<' }, ['<='] = { '<', '>=' },
  ['>='] = { '>', '<=' },
}
local OTHER = { ['and'] = 'or', ['or'] = 'and', ['true'] = 'false', ['false'] = 'true' }

--- What a literal is by mistake; nil if it stays.
local function changed(token)
  if token.kind == 'number' then
    local number = tonumber(token.text)
    return number and tostring(number > 0 and random(2) == 1 and number - 1 or number + 1)
  elseif token.kind == 'string' or #token.text > 3 and not OTHER[token.text] then
    return #token.text > 1 and not token.text:find '%s' and slips.misspelt(token.text, random) or nil
  end
  return OTHER[token.text]
end

--- The places of a file, by kind: { path, text, at, size, new = text, or a function that draws it }.
local function add_places(by_kind, path)
  local text = slips.read(path)
  local tokens = slips.tokens_of(text)
  local function add(kind, at, size, new)
    by_kind[kind] = by_kind[kind] or {}
    table.insert(by_kind[kind], { kind = kind, path = path, text = text, at = at, size = size, new = new })
  end
  local begins = 1 -- the token's line
  for index, token in ipairs(tokens) do
    local before, after = tokens[index - 1] or {}, tokens[index + 1] or {}
    begins = begins + (text:sub(begins, token.at - 1):match '.*\n()' or 1) - 1
    local indent = text:sub(begins, token.at - 1)
    local is_field = before.text == '.' and text:sub(before.at - 1, before.at - 1) ~= '.'
      or after.text == '=' and (before.text == '{' or before.text == ',')
    local function is_literal()
      return token.kind == 'number' or token.kind == 'string' or token.text == 'true' or token.text == 'false'
    end
    local function change(kind)
      add(kind, token.at, #token.text, function()
        return changed(token)
      end)
    end
    local comparison = token.kind == 'sign' and (text:match('^[=~<>]=', token.at) or text:match('^[<>]', token.at))
    if comparison and not (before.text == '=' and before.at == token.at - 1) then
      add('comparison', token.at, #comparison, function()
        return COMPARISONS[comparison][random(#COMPARISONS[comparison])]
      end)
    elseif is_literal() and (before.text == 'or' or before.text == '=' and tokens[index - 2].text == 'default') then
      change 'default'
    elseif token.kind == 'number' then
      change 'number'
    elseif token.kind == 'string' and before.text ~= 'require' then
      change 'string or key'
    elseif token.text == 'and' or token.text == 'or' then
      change 'and/or'
    elseif token.text == 'not' then
      add('not', token.at, 4, '')
    elseif token.kind == 'name' and is_field then
      change 'string or key'
    elseif token.text == '(' and not indent:find 'function[ %w_.:]*$' then
      local first, second = text:match('^%(([%w_.]+), ([%w_.]+)[,)]', token.at)
      if first and first ~= second then
        add('arguments', token.at + 1, #first + 2 + #second, second .. ', ' .. first)
      end
    end
    local line = not indent:find '%S' and text:match('^[^\n]*', token.at)
    if line and not line:find 'require' and load(text:sub(1, token.at - 1) .. text:sub(token.at + #line)) then
      add('line', token.at, #line, '')
    end
  end
end

--- Draws an edit of a line that has none yet, with which the file is still Lua; nil if it finds none.
local function draw(places, taken)
  for _ = 1, #places * 10 do
    local place = places[random(#places)]
    local new = type(place.new) == 'function' and place.new() or place.new
    local _, line = place.text:sub(1, place.at):gsub('\n', '')
    local key = ('%s:%d'):format(place.path, line + 1)
    local edited = type(new) == 'string'
      and place.text:sub(1, place.at - 1) .. new .. place.text:sub(place.at + place.size)
    if edited and not taken[key] and load(edited) then
      taken[key] = true
      local begins = place.text:sub(1, place.at - 1):match '()[^\n]*$'
      local now = edited:match('^[^\n]*', begins)
      return {
        path = place.path, text = place.text, at = place.at, size = place.size, new = new,
        said = ('%s, %s: %s → %s'):format(place.kind, key, place.text:match('^%s*([^\n]*)', begins),
          now:find '%S' and now:match '%S.*' or '(removed)'),
      }
    end
  end
end

local all = slips.output_of(('find %s -name "*.lua" | sort'):format(recipes))
local is_there = {}
for path in all:gmatch '%S+' do
  is_there[path] = true
end

--- The files that a test uses: what it and they require, and the recipes that it names.
local function used_by(path, is_test, into)
  local tokens = slips.tokens_of(slips.read(path))
  for index, token in ipairs(tokens) do
    local before = tokens[index - 1] or {}
    local is_required = (before.text == '(' and tokens[index - 2] or before).text == 'require'
    local helper = ('%s/tests/lib/%s.lua'):format(recipes, token.text)
    local used = is_required and (is_there[helper] and helper or ('%s/lib/%s.lua'):format(recipes, token.text))
      or is_test and token.text:find '%.lua$' and token.text:gsub('^%.%.', recipes)
      or is_test and ('%s/%s.lua'):format(recipes, token.text)
    if token.kind == 'string' and used and not into[used] and (is_there[used] or io.open(used)) then
      into[used] = true
      used_by(used, false, into)
    end
  end
  return into
end

local by_kind, tests = {}, {}
for path in all:gmatch '%S+' do
  if path:find '_test%.lua$' then
    local uses, size = used_by(path, true, {}), 0
    for _ in pairs(uses) do
      size = size + 1
    end
    tests[#tests + 1] = { path = path, uses = uses, size = size, first = slips.read(path):match "test%('([^'\\]+)" }
  elseif not path:find '/tests/' then
    add_places(by_kind, path)
  end
end
-- What tests little is quick, and says more.
table.sort(tests, function(a, b)
  return a.size ~= b.size and a.size < b.size or a.size == b.size and a.path < b.path
end)

local folder = slips.output_of 'mktemp -d':match '%S+'
os.execute(('cp -r recipes %s && ln -s "$PWD/tests" "$PWD/examples" %s && mkdir %s/.runbook'):format(
  folder, folder, folder))
local RUN = [[cd %s && ulimit -t %d && rm -f said lines && mkfifo lines
%s test --output json --filter "%s" %s >lines 2>&1 & pid=$!
while read -r line; do
  printf '%%s\n' "$line" >>said
  case $line in *'"ok":false'*) kill -INT $pid ;; esac
done <lines
wait $pid && echo passed]]

--- Runs tests of a file, up to the first that fails.
--- @param filter string '' for all
--- @return string? name of the test that failed; nil if all passed
--- @return string? what it said
local function failure_of(test, filter)
  if slips.output_of(RUN:format(folder, MOST_SECONDS, program, filter, test.path)):find 'passed' then
    return nil
  end
  local said = slips.read(folder .. '/said')
  local name, message = said:match '"test":"([^\n]-)","ok":false.-"message":"([^\n]-)[\\"]'
  return name or '', message or said:sub(1, 300):gsub('\n', ' ')
end

--- The same with these edits, and no others.
local function failure_with(edits, test, filter)
  local texts = {}
  table.sort(edits, function(a, b)
    return a.at > b.at
  end)
  for _, edit in ipairs(edits) do
    local text = texts[edit.path] or edit.text
    texts[edit.path] = text:sub(1, edit.at - 1) .. edit.new .. text:sub(edit.at + edit.size)
  end
  for path, text in pairs(texts) do
    slips.write(folder .. '/' .. path, text)
  end
  local name, message = failure_of(test, filter)
  for _, edit in ipairs(edits) do
    slips.write(folder .. '/' .. edit.path, edit.text)
  end
  return name, message
end

local passes = {}
--- Notes that a test notices an edit, if it passes without one.
local function note(edit, test, name, message)
  local key = test.path .. name
  passes[key] = passes[key] or not failure_of(test, name)
  assert(passes[key], ('%s fails without an edit: %s'):format(test.path, name))
  edit.noticed = ('%s: %s: %s'):format(test.path:match '[^/]*$', name, message)
  io.write(('%d %s\n  %s\n'):format(edit.number, edit.said, edit.noticed))
  io.flush()
end

--- Of edits with which a test fails, one with which it fails alone; nil if that takes several.
local function culprit(edits, test, name)
  while #edits > 1 do
    local half, other = {}, {}
    for index, edit in ipairs(edits) do
      table.insert(index * 2 <= #edits and half or other, edit)
    end
    edits = failure_with(half, test, name) and half or other
  end
  local failed, message = failure_with(edits, test, name)
  return failed and edits[1], message
end

local edits, taken = {}, {}
for number = 1, count do
  local edit = draw(by_kind[KINDS[(number - 1) % #KINDS + 1]] or {}, taken)
  if edit and (not arg[5] or (',' .. arg[5] .. ','):find(',' .. number .. ',', 1, true)) then
    edit.number = number
    edits[#edits + 1] = edit
  end
end

for _, test in ipairs(tests) do
  for _, edit in ipairs(edits) do
    if test.uses[edit.path] and not edit.noticed and (edit.tried or 0) < FIRST_TESTS then
      edit.tried = (edit.tried or 0) + 1
      local name, message = failure_with({ edit }, test, test.first)
      if name then
        note(edit, test, name, message)
      end
    end
  end
end

for _, test in ipairs(tests) do
  while true do
    local left = {}
    for _, edit in ipairs(edits) do
      left[#left + 1] = not edit.noticed and test.uses[edit.path] and edit or nil
    end
    local name = #left > 0 and failure_with(left, test, '')
    if not name then
      break
    end
    local edit, message = culprit(left, test, name)
    if edit then
      note(edit, test, name, message)
    end
    for _, one in ipairs(edit and {} or left) do
      name, message = failure_with({ one }, test, '')
      if name then
        note(one, test, name, message)
      end
    end
    if not edit then
      break
    end
  end
end
os.execute('rm -rf ' .. folder)

local noticed = 0
io.write '\nnot noticed:\n'
for _, edit in ipairs(edits) do
  noticed = noticed + (edit.noticed and 1 or 0)
  io.write(edit.noticed and '' or ('%d %s\n'):format(edit.number, edit.said))
end
io.write(('%d of %d noticed\n'):format(noticed, #edits))
