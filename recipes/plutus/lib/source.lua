-- Files that people write: which of their text is code, and text put in or taken out. All else stays as it is:
-- comments, order, line ends.

local source = {}

--- `quotes` in the order in which they are looked for; `hole` begins code in a string, which a bracket ends.
local LANGUAGES = {
  cue = {
    comments = { ['//'] = '\n' }, hole = '\\(', quotes = { '"""', "'''", '"', "'" }, escapes = { '\\[^(]' },
    in_one_line = { ['"'] = true, ["'"] = true },
  },
  nix = {
    comments = { ['#'] = '\n', ['/*'] = '*/' }, hole = '${', quotes = { "''", '"' },
    escapes = { ["''"] = { "'''", "''%$", "''\\." }, ['"'] = { '\\.' } }, in_one_line = {},
  },
}

--- A file of which we know what is code.
--- @class plutus.Source
--- @field path string for messages
--- @field text string as it was saved
--- @field bare string the same without comments: blanks are in their place
--- @field code string the same, in whose strings no sign of the language is left: "a {b}" is "a__b_"
--- @field language string

--- Raises: something cannot be understood. Its line is named.
--- @param file plutus.Source
--- @param position integer
--- @param why string
--- @param hint? string
function source.refuse(file, position, why, hint)
  local line = select(2, file.text:sub(1, position - 1):gsub('\n', '')) + 1
  local words = file.text:match('^[^\r\n]*', file.text:sub(1, position - 1):match '()[^\n]*$')
  fail {
    ('%s:%d: %s: %s'):format(file.path, line, why, words:match '^%s*(.-)%s*$'),
    hint = hint or 'format this line like the other entries, then commit and push the change; then start a new '
      .. 'run', final = true,
  }
end

--- What begins at a position, of a list.
local function which(text, position, list)
  for _, word in ipairs(list) do
    if text:sub(position, position + #word - 1) == word then
      return word
    end
  end
end

--- The end of what an escape covers, in a string that `quote` begins.
local function escaped(text, position, rules, quote)
  for _, pattern in ipairs(rules.escapes[quote] or rules.escapes) do
    local last = select(2, text:find('^' .. pattern, position))
    if last then
      return last
    end
  end
end

--- The end of a comment that begins at a position; nil if none does.
local function comment_at(file, position, rules)
  for opening, closing in pairs(rules.comments) do
    if which(file.text, position, { opening }) then
      local from, to = file.text:find(closing, position, true)
      if not from and closing ~= '\n' then
        source.refuse(file, position, 'unterminated comment')
      end
      return closing ~= '\n' and to or (from or #file.text + 1) - 1
    end
  end
end

--- Reads text as code.
--- Errors: RB1212 a string or a comment does not end
--- @param path string for messages
--- @param text string
--- @param language? 'cue'|'nix' if absent, all of it is code
--- @return plutus.Source
function source.of(path, text, language)
  local file, rules = { path = path, text = text, bare = text, code = text, language = language }, LANGUAGES[language]
  if not rules then
    return file
  end
  local bare, code, position = {}, {}, 1
  local around = {} -- the strings and the holes that the position is in: { quote, from } or { depth }
  local function take(last, is_hidden)
    local part = text:sub(position, last)
    bare[#bare + 1] = part
    code[#code + 1] = is_hidden and part:gsub('[^%w%s./:-]', '_') or part
    position = last + 1
  end
  local function read_string(inner)
    local escape = escaped(text, position, rules, inner.quote)
    if escape then
      take(escape, true)
    elseif which(text, position, { rules.hole }) then
      around[#around + 1] = { depth = 1 }
      take(position + #rules.hole - 1, true)
    elseif which(text, position, { inner.quote }) then
      around[#around] = nil
      take(position + #inner.quote - 1, #around > 0)
    elseif rules.in_one_line[inner.quote] and text:find('^[\r\n]', position) then
      source.refuse(file, inner.from, 'unterminated string')
    else
      take(position, true)
    end
  end
  local function read_code(hole)
    local quote, comment = which(text, position, rules.quotes), comment_at(file, position, rules)
    if comment then
      local blank = text:sub(position, comment):gsub('[^\r\n]', ' ')
      bare[#bare + 1], code[#code + 1], position = blank, blank, comment + 1
    elseif quote then
      around[#around + 1] = { quote = quote, from = position }
      take(position + #quote - 1, hole)
    else
      if hole then
        local sign = text:sub(position, position)
        hole.depth = hole.depth + (sign:find '[({[]' and 1 or sign:find '[)}%]]' and -1 or 0)
        around[#around] = hole.depth > 0 and hole or nil
      end
      take(position, hole)
    end
  end
  while position <= #text do
    local inner = around[#around]
    local read = inner and inner.quote and read_string or read_code
    read(inner)
  end
  if around[1] then
    source.refuse(file, around[1].from, 'unterminated string')
  end
  file.bare, file.code = table.concat(bare), table.concat(code)
  return file
end

--- The file with other text in the place of what stands from one position to another.
--- @param file plutus.Source
--- @param from integer
--- @param to integer less than `from`: nothing is replaced
--- @param text string
--- @return plutus.Source
function source.replace(file, from, to, text)
  return source.of(file.path, file.text:sub(1, from - 1) .. text .. file.text:sub(to + 1), file.language)
end

--- The file with lines below the one in which a position is. They end as that line does.
--- @param file plutus.Source
--- @param position integer
--- @param lines string without the last line end
--- @return plutus.Source
function source.add_below(file, position, lines)
  local from, to = file.text:find('\r?\n', position)
  local line_end = file.text:match('\r?\n', from or 1) or '\n'
  lines = lines:gsub('\r?\n', line_end)
  if not from then
    return source.replace(file, #file.text + 1, #file.text, line_end .. lines)
  end
  return source.replace(file, to + 1, to, lines .. line_end)
end

--- The file without the lines from one position to another, and without the blank line above them.
--- Errors: RB1212 something else stands in these lines
--- @param file plutus.Source
--- @param from integer
--- @param to integer
--- @return plutus.Source
function source.cut(file, from, to)
  local first = file.text:sub(1, from - 1):match '()[^\n]*$'
  local last = select(2, file.text:find('^[^\n]*\n?', to + 1))
  if (file.code:sub(first, from - 1) .. file.code:sub(to + 1, last)):find '[^%s,;]' then
    source.refuse(file, from, 'the entry shares its line with other code')
  end
  return source.replace(file, file.text:sub(1, first - 1):match '\n()[ \t]*\r?\n$' or first, last, '')
end

return source
