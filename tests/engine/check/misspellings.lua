-- How many one-word misspellings `runbook check` finds: luajit misspellings.lua PROGRAM [COUNT [SEED]], from the top of
-- the repository. They are drawn from copies of its recipes and examples by what the words are (a variable, a function
-- of a module, a method, a parameter, an option, a word that an option takes), which the text alone tells.
local program, count, seed = arg[1] or os.getenv 'RUNBOOK_BINARY', tonumber(arg[2] or 18), tonumber(arg[3] or 1)

local slips = dofile(arg[0]:match '^.*/' .. 'slips.lua')
local read, output_of, random = slips.read, slips.output_of, slips.random(seed)

local folder = output_of 'mktemp -d':match '%S+'
os.execute(('cp -r examples recipes %s && rm -rf %s/examples/node_modules && mkdir %s/.runbook'):format(
  folder, folder, folder))

-- What the program says of its primitives: options and their words, by name.
local modules, options, words = {}, {}, {}
local described = output_of(program .. ' tools --output json')
for name, rest in described:gmatch '"primitive":"(%l[%w_]*%.[%w_]+)"(.-)"returns"' do
  local module, method = name:match '^(.-)%.(.*)$'
  modules[module] = modules[module] or {}
  modules[module][method] = true
  for option, facts in rest:gmatch '"name":"([%w_]+)"([^{}]*)' do
    options[method] = options[method] or {}
    options[method][option] = true
    local list = facts:match '"one_of":%[([^%]]*)%]'
    for word in (list or ''):gmatch '"([^"]*)"' do
      words[option] = words[option] or {}
      words[option][word] = true
    end
  end
end

local keywords = {}
for word in ('and break do else elseif end false for function if in local nil not or repeat return then true until '
  .. 'while self'):gmatch '%S+' do
  keywords[word] = true
end

-- Where in a file which kinds of words stand.
local function places_of(path)
  local text = read(folder .. '/' .. path)
  local tokens, found = slips.tokens_of(text), {}
  local required, is_local, is_parameters = {}, {}, {}
  local function is(index, sign)
    return tokens[index] and tokens[index].text == sign and tokens[index].kind ~= 'string'
  end
  local function add(kind, token)
    if #token.text > 3 then
      found[#found + 1] = { kind = kind, path = path, text = text, at = token.at, word = token.text }
    end
  end
  local declares = {} -- tokens that name something new
  for index, token in ipairs(tokens) do
    if token.kind == 'name' and token.text == 'local' and not is(index + 1, 'function') then
      local at = index + 1
      while tokens[at] and (tokens[at].kind == 'name' or is(at, ',')) and not keywords[tokens[at].text] do
        declares[at], is_local[tokens[at].text] = true, true
        at = at + 1
      end
      if is(at, '=') and is(at + 1, 'recipe') then
        is_parameters[tokens[index + 1].text] = true
      end
      local values = at + 1
      for name = index + 1, at - 1, 2 do
        if is(values, 'require') and tokens[values + 1].kind == 'string' then
          required[tokens[name].text] = tokens[values + 1].text
          values = values + 3
        end
      end
    elseif token.kind == 'name' and (token.text == 'function' or token.text == 'for') then
      local at = index + 1
      while tokens[at] and not is(at, ')') and not is(at, '=') and not is(at, 'in') do
        declares[at] = true
        if tokens[at].kind == 'name' then
          is_local[tokens[at].text] = true
        end
        at = at + 1
      end
    end
  end
  local open = {} -- the method whose table is open, or false
  for index, token in ipairs(tokens) do
    local before = tokens[index - 1]
    if token.kind == 'sign' and token.text == '{' then
      local at = is(index - 1, '(') and index - 2 or index - 1
      local is_call = tokens[at] and tokens[at].kind == 'name' and (is(at - 1, '.') or is(at - 1, ':'))
      local method = is_call and tokens[at].text
      open[#open + 1] = method or false
    elseif token.kind == 'sign' and token.text == '}' then
      open[#open] = nil
    elseif token.kind == 'name' and not keywords[token.text] and not declares[index] then
      local is_key = is(index + 1, '=') and not is(index + 2, '=') and (is(index - 1, '{') or is(index - 1, ','))
        and #open > 0
      if is_key then
        local method = open[#open]
        if method and options[method] and options[method][token.text] then
          add('option', token)
          local value = tokens[index + 2]
          if value.kind == 'string' and words[token.text] and words[token.text][value.text] then
            add('word', value)
          end
        end
      elseif is(index - 1, '.') and not is(index - 2, '.') then
        local owner = tokens[index - 2].text
        if modules[required[owner]] and modules[required[owner]][token.text] and not is(index - 3, '.') then
          add('function', token)
        elseif is_parameters[owner] and not is(index - 3, '.') then
          add('parameter', token)
        end
      elseif is(index - 1, ':') then
        for _, methods in pairs(modules) do
          if methods[token.text] then
            add('method', token)
            break
          end
        end
      elseif is_local[token.text] and not (before and before.kind == 'name' and before.text == 'function') then
        add('variable', token)
      end
    end
  end
  return found
end

local kinds = { 'variable', 'function', 'method', 'parameter', 'option', 'word' }
local by_kind = {}
local files = output_of('cd ' .. folder .. ' && find examples recipes -name "*.lua" -not -name "*_test.lua" | sort')
for path in files:gmatch '%S+' do
  for _, place in ipairs(places_of(path)) do
    by_kind[place.kind] = by_kind[place.kind] or {}
    table.insert(by_kind[place.kind], place)
  end
end
for _, kind in ipairs(kinds) do
  io.write(('%s: %d places\n'):format(kind, #(by_kind[kind] or {})))
end

-- Each is checked with the recipe that uses the file: a library by itself, too.
local found, suggested, tried, missed = {}, 0, {}, {}
local all = 0
for number = 1, count do
  local kind = kinds[(number - 1) % #kinds + 1]
  local place = by_kind[kind][random(#by_kind[kind])]
  local new = slips.misspelt(place.word, random)
  slips.write(folder .. '/' .. place.path,
    place.text:sub(1, place.at - 1) .. new .. place.text:sub(place.at + #place.word))
  local said = output_of(('cd %s && %s check %s 2>&1'):format(folder, program, place.path))
  slips.write(folder .. '/' .. place.path, place.text)
  local _, line = place.text:sub(1, place.at):gsub('\n', '')
  tried[kind] = (tried[kind] or 0) + 1
  if said:find(new, 1, true) and said:find(':' .. line + 1 .. ':', 1, true) then
    found[kind] = (found[kind] or 0) + 1
    all = all + 1
    suggested = suggested + (said:gsub(new:gsub('%p', '%%%0'), ''):find(place.word, 1, true) and 1 or 0)
  else
    missed[#missed + 1] = ('%s %s:%d: %s for %s'):format(kind, place.path, line + 1, new, place.word)
  end
end
for _, kind in ipairs(kinds) do
  io.write(('%s: %d of %d found\n'):format(kind, found[kind] or 0, tried[kind] or 0))
end
os.execute('rm -rf ' .. folder)
io.write(table.concat(missed, '\n'), '\n')
io.write(('%d of %d found, %d with the right word\n'):format(all, count, suggested))
os.exit(all >= count * 0.95 - 1 and 0 or 1)
