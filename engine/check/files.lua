-- A file of Lua: its syntax tree, where things stand in it, and the comments above its functions.

local parser = require 'luacheck.parser'

--- @class File
--- @field path string
--- @field text string
--- @field tree? table absent: it is no valid Lua
--- @field line_offsets integer[]
--- @field comment_lines table<integer, string>
local File = {}
File.__index = File

-- What the lexer asks of a text: its bytes.
local Bytes = {}
Bytes.__index = Bytes

function Bytes:get_codepoint(index)
  return self.text:byte(index)
end
function Bytes:get_substring(from, to)
  return self.text:sub(from, to)
end
function Bytes:get_printable_substring(from, to)
  return (self.text:sub(from, to):gsub('%c', '?'))
end
function Bytes:get_length()
  return #self.text
end
function Bytes:find(pattern, from)
  return self.text:find(pattern, from)
end

--- Lines of the comment that ends above a line, each without its first two hyphens.
--- @param line integer
--- @return string[]
function File:comment_above(line)
  local lines = {}
  while self.comment_lines[line - 1] do
    line = line - 1
    table.insert(lines, 1, self.comment_lines[line])
  end
  return lines
end

--- @param tree table a node of the syntax tree, or a syntax error
--- @return integer column in characters, from 1
function File:column(tree)
  local before = self.text:sub(self.line_offsets[tree.line] or tree.offset, tree.offset - 1)
  return #before:gsub('[\128-\191]', '') + 1
end

--- Returns whether a comment on the node's line silences its findings.
--- @param tree table a node of the syntax tree, or a syntax error
--- @return boolean
function File:is_ignored(tree)
  return (self.comment_lines[tree.line] or ''):find 'runbook: ignore' ~= nil
end

--- @param path string
--- @param text string without a byte-order mark
--- @return File
--- @return table? problem { msg, line, offset } of the syntax
return function(path, text)
  local file = setmetatable({ path = path, text = text, line_offsets = {}, comment_lines = {} }, File)
  local ok, tree, comments = pcall(parser.parse, setmetatable({ text = text }, Bytes), file.line_offsets)
  if not ok then
    if type(tree) ~= 'table' then
      error(tree, 0)
    end
    return file, tree
  end
  file.tree = tree
  for _, comment in ipairs(comments) do
    file.comment_lines[comment.line] = comment.contents
  end
  return file
end
