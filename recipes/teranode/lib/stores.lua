-- Keeps a local node on its own stores when a later run omits their addresses. The default stores would be empty.

local fs = require 'fs'
local process = require 'process'

local stores = {}

local NAMES = { 'blockchain_store', 'utxostore' }

--- The addresses that lib/settings.lua and lib/containers.lua generate.
local DEFAULTS = {
  processes = { '^sqlite:///blockchain$', '^sqlite:///utxostore$' },
  containers = { '@postgres:5432/teranode$', '^aerospike://aerospike:3000/' },
}

local function read_setting(file, name)
  return fs.exists(file) and ('\n' .. fs.read(file)):match('\n' .. name .. "='?([^'\n]*)")
end

local function uses_own_store(directory, name, kind)
  local address = read_setting(directory .. '/settings.env', name)
  if not address then
    return false
  end
  for _, pattern in ipairs(DEFAULTS[kind]) do
    if address:find(pattern) then
      return false
    end
  end
  -- local.env takes precedence anyway. Read it last: once setup has read it, an edit outdates every later step.
  return not read_setting(directory .. '/local.env', name)
end

local function read_secret(file, name)
  return process.sh({
    script = [[sed -n "s/^$NAME='\(.*\)'\$/\1/p" "$FILE"]], env = { NAME = name, FILE = file },
    keep = 'current ' .. name, reads = true, quiet = true,
  }).text
end

--- Returns a copy of the parameters, with the node's current address for each omitted store. Call it outside steps.
--- @param p table<string, any>
--- @param directory string of the node, which need not exist
--- @param kind 'processes'|'containers'
--- @return table<string, any>
function stores.with_current(p, directory, kind)
  local result, file = {}, directory .. '/settings.env'
  for key, value in pairs(p) do
    result[key] = value
  end
  for _, name in ipairs(NAMES) do
    local current = not result[name] and setup(function()
      return uses_own_store(directory, name, kind) and read_secret(file, name)
    end)
    if current then
      result[name] = current
      log(('%s is not set, so the node keeps its current store. To use the default store instead, delete the line %s '
        .. 'from %s, and run this recipe again'):format(name:upper(), name, file))
    end
  end
  return result
end

return stores
