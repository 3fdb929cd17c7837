-- Compares files whose names differ from run to run, such as a backup named by its date, by number and content.

local M = {}

--- Stands for all such files in the `files` of a run's ending.
M.KEY = '(files with varying names)'

--- @alias FileHashes table<string, string> hashes of the content, by path

--- @param files FileHashes
--- @param is_named fun(path: string): boolean
--- @return table<string, integer> counts of the other files, by hash
local function count_by_hash(files, is_named)
  local counts = {}
  for path, hash in pairs(files) do
    if not is_named(path) then
      counts[hash] = (counts[hash] or 0) + 1
    end
  end
  return counts
end

--- Learns from two baseline runs which names vary.
--- @param first FileHashes
--- @param second FileHashes
--- @param is_ignored fun(path: string): boolean whether the test allows this file to differ
--- @return (fun(files: FileHashes): table)? summarise replaces files with varying names; nil if no name varies
function M.summariser(first, second, is_ignored)
  local function is_named(path)
    return first[path] ~= nil and second[path] ~= nil or is_ignored(path)
  end
  local in_first, in_second = count_by_hash(first, is_named), count_by_hash(second, is_named)
  if next(in_first) == nil and next(in_second) == nil then
    return nil
  end
  return function(files)
    local summary, varying = {}, { number = 0 }
    for path, hash in pairs(files) do
      if is_named(path) then
        summary[path] = hash
      else
        varying.number = varying.number + 1
      end
    end
    local counts = count_by_hash(files, is_named)
    for hash, count in pairs(in_first) do
      if in_second[hash] == count then -- other content varies as well
        varying['with content ' .. hash:sub(1, 12)] = counts[hash] or 0
      end
    end
    summary[M.KEY] = varying
    return summary
  end
end

return M
