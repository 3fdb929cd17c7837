-- Evaluating and building the flake of the cluster's repository. Call these functions in a step.

local fs = require 'fs'
local git = require 'git'
local nix = require 'nix'

local flakes = {}

--- Adds new files to git's index, because nix sees only tracked files.
--- @param folder string
function flakes.stage(folder)
  git.run { 'add', '--all', folder = folder, idempotent = true }
end

--- Makes the nix files inputs of the current step, so that a resume asks about an edit of them. nix takes committed
--- files from git's objects, where runbook cannot observe them.
--- @param folder string
function flakes.depend_on_sources(folder)
  for _, pattern in ipairs { '**/*.nix', 'flake.lock' } do
    for _, path in ipairs(fs.glob(pattern, { root = folder })) do
      fs.sha256(('%s/%s'):format(folder, path))
    end
  end
end

--- Evaluates an attribute of the cluster.
--- @param c bitte.Repository
--- @param attribute string below clusters.NAME
--- @param apply string a function in nix
--- @return any
function flakes.eval(c, attribute, apply)
  flakes.depend_on_sources(c.folder)
  return nix.eval(('clusters.%s.%s'):format(c.name, attribute), { folder = c.folder, apply = apply })
end

--- The path of a link that protects a build from garbage collection.
--- @param c bitte.Repository
--- @param name string
--- @return string
function flakes.link(c, name)
  return ('%s/.terraform/runbook/%s'):format(c.folder, name)
end

--- Builds an attribute of the flake.
--- @param c bitte.Repository
--- @param attribute string
--- @param link string name for `flakes.link`
--- @return string path in the nix store
function flakes.build(c, attribute, link)
  flakes.depend_on_sources(c.folder)
  return nix.build(attribute, { folder = c.folder, link = flakes.link(c, link) })
end

--- Builds the NixOS system of a machine or an auto scaling group.
--- @param c bitte.Repository
--- @param name string
--- @return string path in the nix store
function flakes.build_system(c, name)
  return flakes.build(c, ('nixosConfigurations.%s-%s.config.system.build.toplevel'):format(c.name, name), name)
end

return flakes
