-- What misspellings.lua and small_edits.lua draw their mistakes from: the tokens of a text in Lua, and random choices
-- that are the same for the same seed.
local M = {}

function M.read(path)
  local file = assert(io.open(path, 'rb'))
  local text = file:read '*a'
  file:close()
  return text
end

function M.write(path, text)
  local file = assert(io.open(path, 'wb'))
  file:write(text)
  file:close()
end

function M.output_of(command)
  local pipe = assert(io.popen(command))
  local text = pipe:read '*a'
  pipe:close()
  return text
end

--- Tokens without comments: { kind = 'name' | 'string' | 'long' | 'number' | 'sign', text, at }. That of a string is
--- what stands between its quotes.
function M.tokens_of(text)
  local tokens, at = {}, 1
  while true do
    at = text:find('%S', at)
    if not at then
      return tokens
    end
    local level = text:match('^%-%-%[(=*)%[', at) or text:match('^%[(=*)%[', at)
    if level then
      local is_comment = text:sub(at, at) == '-'
      tokens[#tokens + 1] = not is_comment and { kind = 'long', text = '', at = at } or nil
      local _, ends = text:find(']' .. level .. ']', at, true)
      at = ends + 1
    elseif text:find('^%-%-', at) then
      at = text:find('\n', at, true) or #text + 1
    elseif text:find('^[%a_]', at) then
      local name = text:match('^[%w_]+', at)
      tokens[#tokens + 1] = { kind = 'name', text = name, at = at }
      at = at + #name
    elseif text:find('^[\'"]', at) then
      local quote, ends = text:sub(at, at), at + 1
      while text:sub(ends, ends) ~= quote do
        ends = ends + (text:sub(ends, ends) == '\\' and 2 or 1)
      end
      tokens[#tokens + 1] = { kind = 'string', text = text:sub(at + 1, ends - 1), at = at + 1 }
      at = ends + 1
    elseif text:find('^%d', at) then
      local number = text:match('^[%w%.]+', at)
      tokens[#tokens + 1] = { kind = 'number', text = number, at = at }
      at = at + #number
    else
      tokens[#tokens + 1] = { kind = 'sign', text = text:sub(at, at), at = at }
      at = at + 1
    end
  end
end

--- @param seed integer
--- @return fun(most: integer): integer which returns 1 to `most`
function M.random(seed)
  local state = seed
  return function(most)
    state = state * 16807 % 2147483647
    return state % most + 1
  end
end

--- One slip of the fingers: two letters change places, one is left out, or one is typed twice.
--- @return string? another word; nil if none was found
function M.misspelt(word, random)
  for _ = 1, 20 do
    local at, slip = random(#word - 1), random(3)
    local one, other = word:sub(at, at), word:sub(at + 1, at + 1)
    local new = slip == 1 and word:sub(1, at - 1) .. other .. one .. word:sub(at + 2)
      or slip == 2 and word:sub(1, at - 1) .. word:sub(at + 1) or word:sub(1, at) .. word:sub(at)
    if new ~= word and new:find '^[%a_]' then
      return new
    end
  end
end

return M
