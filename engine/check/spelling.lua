-- Tells slips of the pen from other names: what is a letter away from another word, and is spelled as no word is.

local near = require 'check.near'

local spelling = {}

local SHORTEST = 3 --- of a name that can have been meant
local SHORTEST_ALONE = 4 --- of one that is near any other word of the program
local LONG = 10 --- so long a word that no other one is a letter away by chance
spelling.SHORTEST, spelling.SHORTEST_ALONE = SHORTEST, SHORTEST_ALONE

--- How often each word stands in the files of a program.
function spelling.counts(program)
  if program.word_counts then
    return program.word_counts
  end
  local counts = {}
  for _, file in pairs(program.files) do
    for word in file.text:gsub('\\.', ' '):gmatch '[%a_][%w_]*' do
      counts[word] = (counts[word] or 0) + 1
    end
  end
  program.word_counts = counts
  return counts
end

--- A letter too many, too few or another one, two that changed places; first and second are no slips of each other.
local function is_slip(word, other)
  return near.distance(word, other, 1) == 1 and word:gsub('%D', '') == other:gsub('%D', '')
end

--- One and many, done and to do: names that may well be near each other.
function spelling.is_inflected(a, b)
  if #a > #b then
    a, b = b, a
  end
  return #a < #b and b:sub(1, #a) == a and b:find '[sdrny]$' ~= nil and b:sub(-1) ~= a:sub(-1)
end

--- The one that is used most.
function spelling.nearest(word, others, counts)
  local best, most = nil, 0
  for other in pairs(others) do
    local count = counts[other] or 2
    if type(other) == 'string' and #other >= SHORTEST and count > most and is_slip(word, other) then
      best, most = other, count
    end
  end
  return best
end

--- Whether a text is spelled as words are: its letters stand beside each other in what people wrote. Short ones are
--- often made up, so more than one place has to be strange, unless the name that was meant is one of the same table.
local function is_spelled_like_a_word(part, prose, is_near)
  local text, strange = ' ' .. part:lower() .. ' ', 0
  for at = 1, #text - 2 do
    strange = strange + (prose:find(text:sub(at, at + 2), 1, true) and 0 or 1)
  end
  return strange < (#part < 6 and not is_near and 2 or 1)
end

--- Whether what differs between two names is no word: "contrct" of contrct_id.
function spelling.is_misspelled(word, meant, prose, is_near)
  local known = {}
  for part in meant:gmatch '%u*%l*%d*' do
    known[part:lower()] = true
  end
  for part in word:gmatch '%u*%l*%d*' do
    if part ~= '' and not known[part:lower()]
      and (#part >= LONG or not is_spelled_like_a_word(part, prose(), is_near)) then
      return true
    end
  end
  return false
end

--- Words by what is left of them without one of their letters.
local indices = setmetatable({}, { __mode = 'k' })
local function index_of(counts)
  local index = indices[counts]
  if index then
    return index
  end
  index = {}
  indices[counts] = index
  for word, count in pairs(counts) do
    if (count > 1 or #word >= LONG) and #word >= SHORTEST_ALONE then
      for at = 0, #word do
        local rest = at == 0 and word or word:sub(1, at - 1) .. word:sub(at + 1)
        index[rest] = index[rest] or {}
        index[rest][word] = true
      end
    end
  end
  return index
end

function spelling.nearest_anywhere(word, counts)
  local others, index = {}, index_of(counts)
  for at = 0, #word do
    for other in pairs(index[at == 0 and word or word:sub(1, at - 1) .. word:sub(at + 1)] or {}) do
      others[other] = true
    end
  end
  return spelling.nearest(word, others, counts)
end

return spelling
