-- Finds texts that are compared with what can never be equal: a word that a parameter, a result or a function of the
-- program does not have, and that is nearly one that it has. Likewise numbers of errors, and null fields.

local near = require 'check.near'
local shapes = require 'check.shapes'

--- Reports error codes that do not exist.
local function check_codes(program)
  local codes
  for _, text in ipairs(program.texts) do
    local word = text.tree[1]
    if word:find '^RB%d%d%d%d$' then
      codes = codes or program.host.error_codes()
      if not codes[word] then
        program:report(text.file, text.tree, 'RB0206', ('unknown error code %s'):format(word), near.best(word, codes))
      end
    end
  end
end

--- Reports fields that are compared with `data.null`, because a null field reads as nil. A field to which the
--- program itself assigns `data.null` keeps that value.
local function check_nulls(program)
  local data = program.modules.data
  for _, comparison in ipairs(program.nulls) do
    if data and shapes.root(comparison.owner) == shapes.root(data)
      and shapes.root(comparison.shape) ~= shapes.root(shapes.field(data, 'null')) then
      program:report(comparison.file, comparison.tree, 'RB0206',
        'a null field reads as nil, and never equals data.null; use data.is_null(VALUE)')
    end
  end
end

--- The word that was meant: one that is near, or the same in other letters.
local function meant_by(word, words)
  for known in pairs(words) do
    if known:lower() == word:lower() then
      return known
    end
  end
  return #word > 2 and near.best(word, words) or nil
end

return {
  --- @param program Program
  check = function(program)
    check_codes(program)
    if not program.host.shows_null then
      check_nulls(program)
    end
    for _, comparison in ipairs(program.comparisons) do
      local shape, word = shapes.root(comparison.shape), comparison.tree[1]
      local is_known = shape.words and not (shape.loose or shape.unknown or shape.caught or shape.keyed)
      if is_known and not shape.words[word] then
        local nearest = meant_by(word, shape.words)
        if nearest and nearest:gsub('%D', '') == word:gsub('%D', '') then
          program:report(comparison.file, comparison.tree, 'RB0206', ('this value is never "%s"'):format(word), nearest)
        end
      end
    end
  end,
}
