-- A file of overrides, for its owner alone.

local crypto = require 'crypto'
local fs = require 'fs'
local identities = require 'identities'

--- Writes it: two steps. What there was is looked at first, since a write that was cut off finds its work done when it
--- is tried again.
--- @param path string
--- @param make function returns the text
--- @return table { path, changed = whether the run has changed it }
return function(path, make)
  local name = path:match '[^/]+$'
  local before = step('read ' .. name, function()
    return fs.exists(path) and crypto.sha256(fs.read(path))
  end)
  return step('write ' .. name, function()
    identities.verify()
    local text = make()
    local file = fs.write(path, text, { mode = '0600', parents = true })
    return { path = file.path, changed = crypto.sha256(text) ~= before }
  end)
end
