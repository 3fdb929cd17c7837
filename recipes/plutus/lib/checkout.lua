-- The files of plutus-ops in a working tree, for the bodies of steps. lib/environments.lua knows what is in them.

local environments = require 'environments'
local fs = require 'fs'
local source = require 'source'

local checkout = {}

--- Reads a file of the working tree.
--- @param folder string
--- @param path string
--- @return plutus.Source
function checkout.read(folder, path)
  return source.of(path, fs.read(folder .. '/' .. path), path:match '%.nix$' and 'nix' or 'cue')
end

--- Writes files, all of which were understood.
--- @param folder string
--- @param files plutus.Source[]
function checkout.write(folder, files)
  for _, file in ipairs(files) do
    fs.write(folder .. '/' .. file.path, file.text, { parents = true })
  end
end

--- The nix file that lists the cluster's namespaces, and the cluster's name.
--- Errors: RB1212 there is none, or more than one
--- @param folder string
--- @return plutus.Source, string
function checkout.cluster(folder)
  local found = {}
  for _, path in ipairs(fs.glob('clusters/**/*.nix', { root = folder })) do
    local file = checkout.read(folder, path)
    if environments.namespaces(file) then
      found[#found + 1] = file
    end
  end
  if #found ~= 1 then
    fail {
      ('expected exactly one file under clusters/ that sets services.nomad.namespaces = { … }, but found '
        .. '%d'):format(#found),
      final = true,
    }
  end
  return found[1], found[1].bare:match '%f[%w]name%s*=%s*"([%w_-]+)"' or found[1].path:match '([^/]+/[^/]+)/'
end

--- Whether a commit lists a namespace in the file that has the list in the working tree.
--- @param folder string
--- @param read fun(path: string): string? what files hold in that commit
--- @param name string
--- @return boolean
function checkout.lists(folder, read, name)
  local path = checkout.cluster(folder).path
  for _, listed in ipairs(environments.namespaces(source.of(path, read(path) or '', 'nix')) or {}) do
    if listed == name then
      return true
    end
  end
  return false
end

--- The files of revisions in a folder of revisions/, by key.
--- @param folder string
--- @param name string
--- @return table<string, plutus.Source>
function checkout.revisions(folder, name)
  local found = {}
  for _, path in ipairs(fs.glob(('revisions/%s/*.cue'):format(name), { root = folder })) do
    found[path:match '([^/]+)%.cue$'] = checkout.read(folder, path)
  end
  return found
end

return checkout
