-- Compares what stands in a call with what the function is declared to take: names of options, words, types, and what
-- is missing. Values that are computed are not looked at.

local declared = require 'check.declared'
local near = require 'check.near'
local shapes = require 'check.shapes'

local KINDS = { Number = 'number', True = 'boolean', False = 'boolean', Table = 'table', Function = 'function' }
local NAMED = {
  string = 'String', number = 'Number', integer = 'Number', boolean = 'boolean', table = 'Table',
  ['function'] = 'Function',
}

--- What a type takes: kinds of literals, words, classes of tables; `any` if it takes everything.
local function taken_by(vocabulary, type, taken)
  taken = taken or { kinds = {}, words = {}, classes = {} }
  local kind = type.kind
  if kind == 'union' then
    for _, option in ipairs(type.options) do
      taken_by(vocabulary, option, taken)
    end
  elseif kind == 'word' then
    taken.words[type.word] = true
  elseif kind == 'list' then
    taken.kinds.Table, taken.list = true, true
  elseif kind == 'map' then
    taken.kinds.Table, taken.any_table = true, true
  elseif kind == 'function' then
    taken.kinds.Function = true
  elseif kind == 'record' then
    taken.kinds.Table = true
    taken.classes[#taken.classes + 1] = declared.record_class(type)
  elseif NAMED[type.name] then
    taken.kinds[NAMED[type.name]] = true
    taken.any_table = taken.any_table or type.name == 'table'
  else
    local class, alias = vocabulary:named(type.name)
    if class and class.name ~= 'bigint' then -- which is made of strings and numbers too
      taken.kinds.Table = true
      taken.classes[#taken.classes + 1] = class
    elseif alias then
      taken_by(vocabulary, alias, taken)
    else
      taken.any = true
    end
  end
  return taken
end

local function listed(words)
  local list = {}
  for word in pairs(words) do
    list[#list + 1] = ('"%s"'):format(word)
  end
  table.sort(list)
  return table.concat(list, ', ')
end

local function check_missing(program, file, tree, class, given, what)
  for name, field in pairs(program.vocabulary:fields(class)) do
    if not field.optional and not given[name] and not class.of_record then
      program:report(file, tree, 'RB0308', ('%s: option "%s" is missing'):format(what, name))
    end
  end
end

local UNITS = { d = 5, h = 4, m = 3, s = 2, ms = 1 }

--- "1h30m": numbers with units, the largest first.
local function is_duration(text)
  local last = 6
  repeat
    local unit, rest = text:match '^%d+%.?%d*(%a+)(.*)$'
    if not UNITS[unit] or UNITS[unit] >= last then
      return false
    end
    last, text = UNITS[unit], rest
  until text == ''
  return true
end

--- "5m" of "5 min", "30s" of "30".
local function meant_duration(text)
  local number, unit = text:match '^(%d+) *(%a?)'
  local meant = number and number .. (unit == '' and 's' or unit)
  return meant and is_duration(meant) and meant or nil
end

local check_table

--- @param what string 'process.run: option "cwd"'
--- @param later? table what is written into the table after it was made
local function check_value(program, file, tree, type, what, later)
  if tree.tag == 'Paren' then
    return check_value(program, file, tree[1], type, what)
  elseif tree.tag == 'Op' and (tree[1] == 'and' or tree[1] == 'or') then
    if tree[1] == 'or' then
      check_value(program, file, tree[2], type, what)
    end
    return check_value(program, file, tree[3], type, what)
  end
  local taken = taken_by(program.vocabulary, type)
  if taken.any then
    return
  elseif tree.tag == 'String' and type.name == 'duration' then
    if not is_duration(tree[1]) then
      program:report(file, tree, 'RB0306', ('%s: "%s" is not a duration'):format(what, tree[1]),
        meant_duration(tree[1]))
    end
  elseif tree.tag == 'String' then
    if not taken.kinds.String and not taken.words[tree[1]] then
      local has_words = next(taken.words) ~= nil
      program:report(file, tree, 'RB0306', has_words
        and ('%s cannot be "%s": expected %s'):format(what, tree[1], listed(taken.words))
        or ('%s cannot be a string'):format(what), has_words and near.best(tree[1], taken.words) or nil)
    end
  elseif KINDS[tree.tag] then
    local kind = (tree.tag == 'True' or tree.tag == 'False') and 'boolean' or tree.tag
    if not taken.kinds[kind] then
      program:report(file, tree, 'RB0306', ('%s cannot be a %s'):format(what, KINDS[tree.tag]))
    elseif tree.tag == 'Table' and #taken.classes > 0 and not taken.any_table then
      local given, is_whole = check_table(program, file, tree, taken.classes[1], what, later)
      if is_whole and not taken.list then
        check_missing(program, file, tree, taken.classes[1], given, what)
      end
    end
  end
end

--- Checks the literal names in the option `by` of a question. A user name cannot contain a colon.
local function check_approvers(program, file, tree, what)
  for _, item in ipairs(tree.tag == 'Table' and tree or { tree }) do
    local name = item.tag == 'String' and item[1]
    if name and (name == '' or name == '@' or (name:match '^[^@]*:' and not name:match '^role:.')) then
      local role = name:match ':%s*(.+)'
      program:report(file, item, 'RB0306',
        ('%s: option "by": "%s" is not a user name, "@group" or "role:NAME"'):format(what, name),
        role and 'role:' .. role)
    end
  end
end

--- A failed command does not replace its stdout_file, so `check = false` would continue with the old file.
local function check_unchecked_output(program, file, tree, what)
  local given = declared.named_fields(tree)
  if given.stdout_file and given.check and given.check.tag == 'False' then
    program:report(file, given.check, 'RB0306', ('%s: with check = false, a failure would leave the old stdout_file. '
      .. 'List the statuses that mean success instead: expect = { 0, 1 }'):format(what))
  end
end

--- Names and values of a table of options.
--- @return table<string, true> given what it has
--- @return boolean is_whole false: it may have more than stands there
function check_table(program, file, tree, class, what, later)
  local given, is_whole, vocabulary = {}, later == nil, program.vocabulary
  if not later then
    check_unchecked_output(program, file, tree, what)
  end
  for _, item in ipairs(tree) do
    local key = item.tag == 'Pair' and item[1]
    if key and key.tag == 'String' and later and later[key[1]] then
      given[key[1]] = true
    elseif key and key.tag == 'String' then
      local name = key[1]
      local field = vocabulary:field(class, name)
      given[name] = true
      if field then
        check_value(program, file, item[2], vocabulary:type_of(field, name), ('%s: option "%s"'):format(what, name))
        if name == 'by' and (class.name == 'gate.Options' or class.parent == 'gate.Options') then
          check_approvers(program, file, item[2], what)
        end
      else
        local nearest = near.best(name, vocabulary:fields(class))
        if nearest or not class.of_record then -- what is written down in passing may be less than all
          program:report_name(file, key, 'RB0307', ('%s has no option "%s"'):format(what, name),
            vocabulary:fields(class))
        end
      end
    elseif key then
      is_whole = false
    elseif item.tag == 'Call' or item.tag == 'Invoke' or item.tag == 'Dots' then
      is_whole = item ~= tree[#tree] and is_whole
    end
  end
  return given, is_whole
end

--- The table that a variable holds, if it was made there and the variable never gets another one; and what is written
--- into it later.
local function held_table(program, call, index)
  local tree = call.trees[index]
  local binding = tree.tag == 'Id' and tree.binding
  if not binding or not binding.literal or not call.arguments[index] then
    return tree, nil
  end
  local later, shape = {}, shapes.root(call.arguments[index])
  for _, write in ipairs(program.writes) do
    if not write.literal and shapes.root(write.base) == shape then
      later[write.tree[1]] = true
    end
  end
  return binding.literal, later
end

local function count_list(tree)
  local count = 0
  for _, item in ipairs(tree) do
    count = count + (item.tag == 'Pair' and 0 or 1)
  end
  return count
end

--- The names of what a primitive takes by position, in their order.
local function positional(vocabulary, class)
  local owner, name = class.name:match '^(.*)%.([^.]+)%.Options$'
  local module = owner and vocabulary.classes[owner]
  local field = module and module.fields[name]
  local type = field and vocabulary:type_of(field, owner .. '.' .. name)
  if not type or type.kind ~= 'function' then
    return nil
  end
  local names = {}
  for _, parameter in ipairs(type.parameters) do
    if class.fields[parameter.name] then
      names[#names + 1] = parameter.name
    end
  end
  return names
end

local function takes_tables(vocabulary, class, name)
  if not name then
    return false
  end
  local taken = taken_by(vocabulary, vocabulary:type_of(class.fields[name], name))
  return taken.any or taken.any_table or taken.list
end

--- How many of what is given by position must be there.
local function count_required(class, names)
  local count = 0
  for _, name in ipairs(names) do
    count = count + (class.fields[name].optional and 0 or 1)
  end
  return count
end

--- Whether an argument may be a command or its words, rather than a table of options.
local function is_command(tree)
  return tree ~= nil and (tree.tag ~= 'Table' or count_list(tree) > 0)
end

--- process.run "ls -l": it takes a list.
local function report_line(program, call, tree, what)
  if what == 'ssh.run' and is_command(call.trees[2]) then -- the first argument is not the command
    program:report(call.file, tree, 'RB0306', 'ssh.run takes a single table, which starts with the command',
      ('ssh.host(%q):run { … }'):format(tree[1]))
    return
  end
  if tree[1]:find '[|&;<>()$`\\"\'*?~\n]' or tree[1]:find '^%s*[%w_]+=' then -- splitting would change its meaning
    program:report(call.file, tree, 'RB0306', ('%s takes a list of arguments, and uses no shell'):format(what),
      what == 'process.run' and 'process.sh' or nil)
    return
  end
  local words = {}
  for word in tree[1]:gmatch '%S+' do
    words[#words + 1] = ('"%s"'):format(word)
  end
  program:report(call.file, tree, 'RB0306', ('%s takes a list of arguments'):format(what),
    ('{ %s }'):format(table.concat(words, ', ')))
end

--- Reports more positional values than the function takes. One that is written in Lua declares its own.
local function check_surplus(program, call, names, count, what)
  local own = 0
  for _, parameter in ipairs(declared.called(call).parameters) do
    own = own + (parameter.name ~= 'self' and parameter.name ~= 'options' and parameter.name ~= '...' and 1 or 0)
  end
  local handles = declared.called(call).is_method and not call.is_method and 1 or 0 -- pcall(web.run, web, …)
  if count - handles > math.max(#names, own) then
    local taken = #names == 0 and 'only named options' or ('only %s by position'):format(table.concat(names, ', '))
    program:report_silent_mistake(call.file, call.tree, ('too many arguments: %s takes %s'):format(what, taken),
      'For its options, run: runbook explain ' .. what)
  end
end

--- A primitive takes a table of options, values by position, or both; a method a table or values.
local function check_primitive(program, call, class, what)
  local vocabulary, names = program.vocabulary, positional(program.vocabulary, class)
  if not names then
    return
  end
  local first = call.is_method and 2 or 1
  local count = #call.trees - first + 1
  local last, later
  if count > 0 then
    last, later = held_table(program, call, #call.trees)
  end
  local given, is_whole, places = {}, true, 0
  local has_table = count > 0 and last.tag == 'Table' and (not call.is_method or count == 1)
    and (not takes_tables(vocabulary, class, names[count]) or count == 1 and count_required(class, names) > 1)
  if has_table then
    given, is_whole = check_table(program, call.file, last, class, what, later)
    places = class.entries and 0 or count_list(last)
  elseif count > 0 and last.tag ~= 'String' and last.tag ~= 'Number' then
    -- Else it may be a table of options, or several values.
    is_whole = (last.tag == 'Id' or last.tag == 'Index') and shapes.is_text(call.arguments[#call.trees])
  end
  for index = 1, count - (has_table and 1 or 0) do
    local name = names[index]
    if name then
      given[name] = true
      check_value(program, call.file, call.trees[first + index - 1], vocabulary:type_of(class.fields[name], name),
        ('%s: option "%s"'):format(what, name))
    elseif index == 1 and #names == 0 and class.entries and not call.is_method and call.trees[1].tag == 'String' then
      report_line(program, call, call.trees[1], what)
    elseif index == 1 and #names == 0 and not call.is_method and call.trees[1].tag == 'Table' then
      program:report(call.file, call.trees[2], 'RB0306', ('%s takes a single table that also contains the '
        .. 'options'):format(what))
    end
  end
  for index = 1, places do
    given[names[index + (count - 1)] or ''] = true
  end
  if is_whole then
    check_missing(program, call.file, call.tree, class, given, what)
  end
  if not class.entries and count > 0 then
    local is_value = last.tag == 'String' or last.tag == 'Number' or shapes.is_text(call.arguments[#call.trees] or {})
    check_surplus(program, call, names, count - (is_value and 0 or 1) + places, what)
  end
end

local function check_call(program, call)
  local type = declared.called(call)
  if not type then
    return
  end
  local class = declared.options_of(program.vocabulary, type)
  local names, first = class and positional(program.vocabulary, class), call.is_method and 2 or 1
  for index, tree in ipairs(class and call.trees or {}) do
    if (tree.tag == 'Id' or tree.tag == 'Call') and call.arguments[index] then
      shapes.add(call.arguments[index], 'takers', class) -- slips.lua looks at what it is made of
      if index < first or takes_tables(program.vocabulary, class, names and names[index - first + 1]) then
        shapes.mark(call.arguments[index], 'valued')
      end
    end
  end
  if names then
    check_primitive(program, call, class, class.name:match '^(.*)%.Options$')
    return
  end
  for index, parameter in ipairs(call.is_method and {} or type.parameters) do
    if call.trees[index] then
      local tree, later = held_table(program, call, index)
      local name = type.name or 'the function'
      if tree.tag == 'Table' then
        check_value(program, call.file, tree, parameter.type, name, later)
      elseif tree.tag ~= 'Number' then -- which Lua takes for a string, too
        check_value(program, call.file, tree, parameter.type, ('%s: argument %s'):format(name, parameter.name))
      end
    end
  end
end

--- A field of a table that is given to a function elsewhere: options.decode = 'json'.
local function check_later(program, write)
  local base, name = shapes.root(write.base), write.tree[1]
  local class = next(base.takers or {})
  local field = class and next(base.takers, class) == nil and program.vocabulary:field(class, name)
  local what = class and class.name:match '^(.*)%.Options$'
  if field and what and not base.valued then
    check_value(program, write.file, write.value, program.vocabulary:type_of(field, name),
      ('%s: option "%s"'):format(what, name))
  end
end

return {
  --- @param program Program
  check = function(program)
    for _, call in ipairs(program.calls) do
      if #call.trees > 0 then
        check_call(program, call)
      end
    end
    for _, write in ipairs(program.writes) do
      if write.value then
        check_later(program, write)
      end
    end
  end,
}
