-- Loads the chain's images into the cluster.

local docker = require 'docker'
local minikube = require 'minikube'

local images = {}

--- Returns the names without those that only the cluster has. Loading one would need its registry.
--- @param names string[]
--- @param profile string
--- @return string[]
local function to_load(names, profile)
  local in_cluster, wanted = {}, {}
  for name in minikube.run({ 'image', 'ls', profile = profile, reads = true }).stdout:gmatch '%S+' do
    in_cluster[name:gsub('^docker%.io/', ''):gsub('^localhost/', '')] = true
  end
  for _, name in ipairs(names) do
    local inspect = { 'image', 'inspect', '--format={{.Id}}', name, reads = true }
    if not in_cluster[name] or pcall(docker.command, inspect) then
      table.insert(wanted, name)
    else
      log(("keeping the cluster's image %s, because it is not available from the local Docker"):format(name))
    end
  end
  return wanted
end

--- Call it inside a step.
--- @param names string[] each as OWNER/NAME:TAG
--- @param profile string
function images.load(names, profile)
  names = to_load(names, profile)
  if #names > 0 then
    minikube.images(names, { profile = profile })
  end
end

return images
