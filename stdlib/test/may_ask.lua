-- Matches the entries of the option may_ask against step paths.

local M = {}

--- An entry matches a step and all steps below it. A * stands for any part of one name.
--- @param entry string
--- @param path string
--- @return boolean
local function matches(entry, path)
  local pattern = entry:gsub('%p', '%%%0'):gsub('%%%*', '[^/]*')
  return (path .. '/'):find('^' .. pattern .. '/') ~= nil
end

--- @param entries? string[]
--- @param path string
--- @return boolean
function M.covers(entries, path)
  for _, entry in ipairs(entries or {}) do
    if matches(entry, path) then
      return true
    end
  end
  return false
end

--- @param entries? string[]
--- @param paths table<string, any> steps, by path
--- @return string[] notes one for each entry that matches none of the steps
function M.unmatched(entries, paths)
  local notes = {}
  for _, entry in ipairs(entries or {}) do
    local is_matched = false
    for path in pairs(paths) do
      is_matched = is_matched or matches(entry, path)
    end
    if not is_matched then
      notes[#notes + 1] = ('may_ask: %q matches no step'):format(entry)
    end
  end
  return notes
end

return M
