-- Finds slips of the pen in names of which nobody has declared what there is: the fields of tables that a program hands
-- around, and of what comes from outside. Such a name stands in one place alone, and is a letter away from another.

local names = require 'check.names'
local shapes = require 'check.shapes'
local spelling = require 'check.spelling'

--- Tables that get the fields of a table one by one, and texts by which its fields are looked up.
local function relations(program)
  local related = {}
  local function relate(shape, kind, entry)
    shape = shapes.root(shape)
    related[shape] = related[shape] or { copies = {}, keys = {} }
    table.insert(related[shape][kind], entry)
  end
  for _, copy in ipairs(program.copies) do
    relate(copy.from, 'copies', copy.to)
  end
  for _, lookup in ipairs(program.lookups) do
    relate(lookup.whole, 'keys', lookup.key)
  end
  return related
end

--- All names that somebody uses of a table, or that it may have.
local function names_around(program, base, related, use)
  local vocabulary, around = program.vocabulary, names.names_of(program, base)
  local function add(set)
    for name in pairs(set or {}) do
      around[name] = true
    end
  end
  add(base.fields)
  for class in pairs(base.takers or {}) do
    add(vocabulary:fields(class))
  end
  for _, copy in ipairs(related[base] and related[base].copies or {}) do
    add(shapes.root(copy).fields)
  end
  for _, key in ipairs(related[base] and related[base].keys or {}) do
    add(shapes.root(key).words)
  end
  if use == 'method' and not base.classes then
    add(vocabulary.classes.string.fields)
    add(vocabulary.classes.bigint.fields)
  end
  return around
end

local function has_key(literal, name)
  for _, item in ipairs(literal) do
    if item.tag == 'Pair' and item[1][1] == name then
      return true
    end
  end
  return false
end

--- Whether a function that is given the table has an option of this name.
local function is_taken(program, base, name)
  for class in pairs(base.takers or {}) do
    if program.vocabulary:field(class, name) then
      return true
    end
  end
  return false
end

--- Whether one name stands for nothing where the other would do: it is read, and nobody sets it; or it is set in the
--- place of one that is read.
local function is_certain(program, use, base, meant, read, copies)
  if not use.use then
    local is_set = use.literal and has_key(use.literal, meant) or not use.literal and (base.written or {})[meant]
    local is_read = read[base] ~= nil and read[base][meant] == true
    for _, copy in ipairs(copies or {}) do
      is_read = is_read or (read[shapes.root(copy)] or {})[meant] == true
    end
    return not is_set and (is_read or is_taken(program, base, meant))
  elseif shapes.is_open(base) then
    local is_set = base.written ~= nil and base.written[meant] == true
    return is_set and #meant > spelling.SHORTEST_ALONE or base.caught == true
  end
  return (base.written or base.classes) ~= nil
end

--- Contracts have methods of any name.
local function calls_method(program, name)
  for _, use in ipairs(program.reads) do
    if use.use == 'method' and use.tree[1] == name then
      return true
    end
  end
  return false
end

--- Which names of a table are read, or looked up by a text of the program.
local function read_names(program)
  local read = {}
  for _, use in ipairs(program.reads) do
    local base = shapes.root(use.base)
    read[base] = read[base] or {}
    read[base][use.tree[1]] = true
  end
  for _, lookup in ipairs(program.lookups) do
    local base = shapes.root(lookup.whole)
    read[base] = read[base] or {}
    for word in pairs(shapes.root(lookup.key).words or {}) do
      read[base][word] = true
    end
  end
  return read
end

--- All names that something is declared to have.
local function declared_names(program)
  local known = {}
  for _, class in pairs(program.vocabulary.classes) do
    for name in pairs(class.fields) do
      known[name] = true
    end
  end
  return known
end

--- @param program Program
local function check(program)
  local known, counts = declared_names(program), spelling.counts(program)
  local related, read = relations(program), read_names(program)
  local makes_contracts = calls_method(program, 'contract')
  local function look_at(use)
    local word, base, prose = use.tree[1], shapes.root(use.base), program.host.prose
    local meant = spelling.nearest(word, names_around(program, base, related, use.use), counts)
    local is_near = meant ~= nil
    local copies = related[base] and related[base].copies
    local is_sure = is_near
      and (is_certain(program, use, base, meant, read, copies) or use.use == 'method' and not makes_contracts)
    meant = meant or spelling.nearest_anywhere(word, counts)
    -- Of two names that stand in one place each, the strange one is the slip; else the one that is read.
    if meant and counts[meant] == 1 and (not use.use or spelling.is_misspelled(meant, word, prose, true)) then
      is_sure, meant = false, spelling.is_misspelled(word, meant, prose, true) and meant
    end
    if meant and shapes.is_open(base) and meant:lower() == word:lower() then
      meant = nil -- what others have made writes names in its own way
    end
    if meant and (is_sure or not spelling.is_inflected(word, meant)
      and spelling.is_misspelled(word, meant, prose, is_near)) then
      program:report(use.file, use.tree, 'RB0206', ('possible typo: "%s" is not defined or used anywhere '
        .. 'else'):format(word), meant, word)
    end
  end
  for _, list in ipairs { program.reads, program.writes } do
    for _, use in ipairs(list) do
      local word = use.tree[1]
      if counts[word] == 1 and #word >= spelling.SHORTEST - 1 and not known[word] then
        look_at(use)
      end
    end
  end
end

return { check = check }
