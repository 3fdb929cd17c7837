-- What the Nomad clients need in order to install themselves at their first boot. Call these functions in a step.

local flakes = require 'flakes'
local process = require 'process'

local clients = {}

local CACHE_AND_GROUPS = [[cluster: {
  inherit (cluster) s3Cache;
  groups = builtins.attrNames cluster.autoscalingGroups;
}]]

--- @param c bitte.Cluster
--- @param cache string URL
--- @param system string store path
local function upload(c, cache, system)
  local is_uploaded, problem = pcall(process.run, {
    'nix', 'copy', '--to', cache, system, '--extra-experimental-features', 'nix-command',
    cwd = c.folder, env = c.env(), idempotent = true,
  })
  if is_uploaded then
    return
  end
  ---@cast problem table
  if table.concat((problem.detail or {}).lines or {}):find "don't know how to open Nix store.*s3" then
    problem.hint = "this nix was built without S3 support, as Debian 12's is. Install the one from "
      .. 'https://nixos.org/download, put it first on PATH'
  end
  error(problem, 0)
end

--- Builds the system of each auto scaling group, and uploads it to the cluster's binary cache. Otherwise each client
--- would compile nix, Nomad and Consul.
--- @param c bitte.Cluster
function clients.cache_systems(c)
  local settings = flakes.eval(c, 'proto.config.cluster', CACHE_AND_GROUPS)
  local separator = settings.s3Cache:find('?', 1, true) and '&' or '?'
  local cache = settings.s3Cache .. separator .. 'secret-key=secrets/nix-secret-key-file'
  for _, name in ipairs(settings.groups) do
    upload(c, cache, flakes.build_system(c, name))
  end
end

local COUNT = [[cluster: {
  clients = builtins.foldl' (sum: group: sum + group.desiredCapacity) 0 (builtins.attrValues cluster.autoscalingGroups);
}]]

--- The number of clients that the auto scaling groups start.
--- @param c bitte.Cluster
--- @return integer
function clients.count(c)
  return flakes.eval(c, 'proto.config.cluster', COUNT).clients
end

return clients
