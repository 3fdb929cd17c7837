-- Files of the run that is tested, by the paths that its recipe says.

local fs = require 'fs'

local M = {}

local function place(call, path)
  return path:sub(1, 1) == '/' and path or (call.folder or '.') .. '/' .. path
end

--- The text of a file; nil if there is none.
--- @param call table the call whose option names it
function M.read(call, path)
  local file = place(call, path)
  return fs.exists(file) and fs.read(file) or nil
end

function M.write(call, path, text)
  fs.write(place(call, path), text, { parents = true })
end

--- The file itself, or those in the folder, below it only if `recursive`; none if nothing is there.
function M.list(call, path, recursive)
  local file = place(call, path)
  if not fs.exists(file) then
    return {}
  elseif fs.stat(file).type ~= 'folder' then
    return { path }
  end
  local paths = {}
  for _, name in ipairs(fs.glob { recursive and '**/*' or '*', root = file }) do
    if fs.stat(file .. '/' .. name).type ~= 'folder' then
      paths[#paths + 1] = path .. '/' .. name
    end
  end
  return paths
end

return M
