-- Finds slips of the pen in texts by which a program tells things apart: names by which it looks something up in a
-- table, words that it compares with others.

local names = require 'check.names'
local shapes = require 'check.shapes'
local spelling = require 'check.spelling'

--- The tables in which each text is looked up, and the texts that are compared with others.
local function uses_of(program)
  local tables, compared = {}, {}
  for _, lookup in ipairs(program.lookups) do
    local key = shapes.root(lookup.key)
    tables[key] = tables[key] or {}
    table.insert(tables[key], lookup.whole)
  end
  for _, comparison in ipairs(program.comparisons) do
    local shape = shapes.root(comparison.shape)
    compared[shape] = compared[shape] or {}
    compared[shape][comparison.tree[1]] = true
  end
  return tables, compared
end

--- What a text may have been meant to be.
--- @return string? meant
--- @return boolean is_sure
local function look_for(program, word, shape, tables, compared)
  local counts, around = spelling.counts(program), {}
  for _, whole in ipairs(tables or {}) do
    for name in pairs(names.names_of(program, shapes.root(whole))) do
      around[name] = true
    end
  end
  local meant = spelling.nearest(word, around, counts)
  if meant then
    return meant, true
  end
  return spelling.nearest(word, shape.words or {}, counts) or spelling.nearest(word, compared or {}, counts)
    or #word > 5 and compared and spelling.nearest_anywhere(word, counts) or nil, false
end

--- @param program Program
local function check(program)
  local counts, prose = spelling.counts(program), program.host.prose
  local tables, compared = uses_of(program)
  for _, list in ipairs { program.texts, program.comparisons } do
    for _, text in ipairs(list) do
      local word, shape = text.tree[1], shapes.root(text.shape)
      if counts[word] == 1 and (tables[shape] or compared[shape]) then
        local meant, is_sure = look_for(program, word, shape, tables[shape], compared[shape])
        if meant and counts[meant] > 1 and (is_sure or spelling.is_misspelled(word, meant, prose, true)) then
          program:report(text.file, text.tree, 'RB0206', ('possible typo: "%s" is not defined or used anywhere '
            .. 'else'):format(word), meant, word)
        end
      end
    end
  end
end

return { check = check }
