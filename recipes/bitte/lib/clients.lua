-- What the Nomad clients need in order to install themselves at their first boot. Call these functions in a step.

local boot_mode = require 'boot_mode'
local nix = require 'nix'
local process = require 'process'
local repository = require 'repository'

local clients = {}

--- Whether an AMI has a separate boot disk, like the ZFS image of nixpkgs that the prepare recipe builds.
--- Warns if the AMI cannot be used.
--- @param account aws.Account
--- @param image string
--- @param cluster string
--- @return boolean
function clients.has_boot_disk(account, image, cluster)
  local response = account:call({
    'ec2', 'describe-images', input = { ImageIds = { image } }, reads = true,
    missing = { 'InvalidAMIID.NotFound', 'InvalidAMIID.Unavailable' },
  }) --[[@as aws.Output]]
  local found = response.value
  if not found or not found.Images[1] then
    log(("warning: the client image %s was not found in %s, so the clients keep the skeleton's file systems")
      :format(image, account.region))
    return false
  end
  boot_mode.check(found.Images[1], cluster)
  local disks = 0
  for _, device in ipairs(found.Images[1].BlockDeviceMappings or {}) do
    if device.Ebs then
      disks = disks + 1
    end
  end
  return disks == 2
end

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
      .. 'https://nixos.org/download, put it first on PATH, then runbook resume'
  end
  error(problem, 0)
end

--- Builds the system of each auto scaling group, and uploads it to the cluster's binary cache. Otherwise each client
--- would compile nix, Nomad and Consul.
--- @param c bitte.Cluster
function clients.cache_systems(c)
  local settings = repository.eval(c, 'proto.config.cluster', CACHE_AND_GROUPS)
  local separator = settings.s3Cache:find('?', 1, true) and '&' or '?'
  local cache = settings.s3Cache .. separator .. 'secret-key=secrets/nix-secret-key-file'
  for _, name in ipairs(settings.groups) do
    local system = nix.build(('nixosConfigurations.%s-%s.config.system.build.toplevel'):format(c.name, name), {
      folder = c.folder, link = ('%s/.terraform/runbook/%s'):format(c.folder, name),
    })
    upload(c, cache, system)
  end
end

return clients
