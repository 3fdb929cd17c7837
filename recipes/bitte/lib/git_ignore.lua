-- What git must not track, written into a .gitignore.

local fs = require 'fs'

local git_ignore = {}

--- Adds lines to the .gitignore of a folder. Those that it has stay.
--- @param folder string
--- @param lines string[]
function git_ignore.add(folder, lines)
  local file = folder .. '/.gitignore'
  local before = fs.exists(file) and fs.text(file) or ''
  local ignored = before
  for _, line in ipairs(lines) do
    if not ('\n' .. ignored .. '\n'):find('\n' .. line .. '\n', 1, true) then
      ignored = ignored .. (ignored:find '[^\n]$' and '\n' or '') .. line .. '\n'
    end
  end
  if ignored ~= before then
    fs.write(file, ignored, { parents = true })
  end
end

return git_ignore
