-- The settings that a run requests, and their comparison with the repository. bootstrap writes them into a new
-- repository. It never edits an existing one, so there a difference is an error.

local flakes = require 'flakes'
local images = require 'images'
local names = require 'names'
local repository = require 'repository'
local skeleton = require 'skeleton'
local state = require 'state'

local settings = {}

--- What the prepare recipe has recorded for the cluster. Call it in a step.
--- @param account aws.Account
--- @param p table the parameters of bootstrap
--- @return table
function settings.read_prepared(account, p)
  local found = state.get('bitte/' .. p.cluster) or {}
  if not p.kms and found.account and found.account ~= account.id then
    fail {
      ('%s was prepared in the AWS account %s, but the profile %s belongs to the account %s')
        :format(p.cluster, found.account, p.profile, account.id),
      hint = 'set -p profile=… to the profile that was used for the prepare recipe', exit = 12, final = true,
    }
  end
  return found
end

--- Fails unless the key is in the region of the run, because bitte puts a cluster where its key is.
--- @param key? string ARN
--- @param region string
local function check_region(key, region)
  local key_region = (key or ''):match '^arn:[%w-]+:kms:([%w-]+):'
  if key_region and key_region ~= region then
    fail {
      ('the cluster and its key are in %s, but this run is for %s'):format(key_region, region),
      hint = ('start a new run with -p region=%s'):format(key_region), exit = 2, final = true,
    }
  end
end

--- The settings of a new repository.
--- @param p table the parameters of bootstrap
--- @param prepared table the result of `read_prepared`
--- @return table wanted as for skeleton.edited
function settings.of(p, prepared)
  check_region(p.kms or prepared.kms, p.region)
  return {
    name = p.cluster, domain = p.domain:lower():gsub('%.$', ''), region = p.region, profile = p.profile,
    adminNames = p.admins, kms = p.kms or prepared.kms, s3Bucket = p.bucket or prepared.bucket,
    terraformOrganization = p.organization or p.cluster, core_nodes = tonumber(p.core_nodes),
    core_image = p.core_image or prepared.core_image, client_image = p.client_image or prepared.client_image,
    client_images = next(p.client_images) and p.client_images or prepared.client_images or {},
    ssh_keys = p.ssh_keys or {}, more = p.settings,
  }
end

--- The settings that an existing repository must have. Its owners may have replaced the defaults of a new one.
--- @param wanted table the result of `of`
--- @param p table the parameters of bootstrap
--- @return table wanted
function settings.without_defaults(wanted, p)
  local required = {}
  for name, value in pairs(wanted) do
    required[name] = value
  end
  required.core_image, required.client_image, required.client_images = p.core_image, p.client_image, p.client_images
  required.ssh_keys, required.terraformOrganization = p.ssh_keys, p.organization
  return required
end

--- Fails unless the images of a new repository exist and can boot. Call it in a step.
--- @param account aws.Account
--- @param wanted table
--- @return { has_boot_disk: boolean } client_image has_boot_disk: like the ZFS image that the prepare recipe builds
function settings.inspect_images(account, wanted)
  local found = {}
  for _, name in ipairs { 'core_image', 'client_image' } do
    found[name] = images.find_bootable(account, wanted.region, wanted[name], wanted.name) or fail {
      ('the %s %s does not exist in %s'):format(name, wanted[name], wanted.region),
      hint = ('set -p %s=… to an AMI in that region, or run the prepare recipe, which copies or builds one')
        :format(name),
      exit = 2, final = true,
    }
  end
  local disks = 0
  for _, device in ipairs(found.client_image.BlockDeviceMappings or {}) do
    disks = disks + (device.Ebs and 1 or 0)
  end
  return { has_boot_disk = disks == 2 }
end

local FACTS = [[cluster: {
  inherit (cluster) name domain kms s3Bucket adminNames;
  machines = builtins.mapAttrs (_: machine: { inherit (machine) privateIP ami; }) cluster.instances;
  groups = builtins.mapAttrs (_: group: { inherit (group) region ami; }) cluster.autoscalingGroups;
}]]

--- Evaluates FACTS. Explains the error of a region that has clients, but no image for them.
local function read_facts(c)
  local is_evaluated, found = pcall(flakes.eval, c, 'proto.config.cluster', FACTS)
  if is_evaluated then
    return found
  end
  local said = table.concat((found.detail or {}).lines or {}, '\n')
  local region = said:match "attribute '(%l%l%-%l+%-%d)' missing" or said:match 'AMI is copied to ([%l%d-]+)'
  if not region or said:find 'core AMI' then
    error(found, 0)
  end
  fail {
    ('clients are configured in %s, but no client image is set for that region'):format(region),
    hint = ('run the prepare recipe again with -p regions=%s, which copies the image and prints its ID. Add the ID to '
      .. 'amis = { … } in %s'):format(region, repository.cluster_file(c)),
    exit = 12,
  }
end

--- @param list string[]
--- @return string[]
local function sorted(list)
  local copy = { unpack(list) }
  table.sort(copy)
  return copy
end

--- Flattens nested settings, because the evaluated attribute sets also have bitte's defaults.
--- @param values table
--- @param prefix string the attribute path so far, as nix writes it
--- @param leaves table<string, any> receives the values by attribute path
local function flatten(values, prefix, leaves)
  for name, value in pairs(values) do
    local path = prefix .. skeleton.attribute(name)
    if type(value) == 'table' and next(value) and value[1] == nil then
      flatten(value, path .. '.', leaves)
    else
      leaves[path] = value
    end
  end
  return leaves
end

--- @alias bitte.Compare fun(name: string, actual: any, expected: any)

--- Compares the settings parameter and the organization.
--- @param compare bitte.Compare
local function compare_attributes(c, wanted, compare)
  local expected, selections = flatten(wanted.more, '', { terraformOrganization = wanted.terraformOrganization }), {}
  for index, path in ipairs(names.of(expected)) do
    selections[index] = ('%s = cluster.%s or null;'):format(skeleton.to_nix(path), path)
  end
  if selections[1] then
    local found = flakes.eval(c, 'proto.config.cluster', ('cluster: { %s }'):format(table.concat(selections, ' ')))
    for path, value in pairs(expected) do
      compare(path, found[path], value)
    end
  end
end

--- Compares the number of servers and the images.
--- @param compare bitte.Compare
local function compare_machines(found, wanted, compare)
  local servers = 0
  for name, machine in pairs(found.machines) do
    servers = servers + (name:find '^core%-%d+$' and 1 or 0)
    compare('the AMI of ' .. name, machine.ami, wanted.core_image)
  end
  compare('the number of core nodes', servers, wanted.core_nodes)
  for name, clients in pairs(found.groups) do
    local expected = clients.region == wanted.region and wanted.client_image or wanted.client_images[clients.region]
    compare('the AMI of ' .. name, clients.ami, expected)
  end
end

local ROOT_KEYS = 'config: config.users.extraUsers.root.openssh.authorizedKeys.keys or [ ]'

--- The differences between the evaluated cluster and the wanted settings. A setting that is nil is not compared.
--- @return string[]
local function differences(c, found, wanted)
  local wrong = {}
  local function compare(name, actual, expected)
    local is, should = actual == nil and 'not set' or skeleton.to_nix(actual), skeleton.to_nix(expected)
    if expected ~= nil and is ~= should then
      table.insert(wrong, ('%s is %s, not %s'):format(name, is, should))
    end
  end
  for _, name in ipairs { 'name', 'domain', 'kms', 's3Bucket' } do
    compare(name, found[name], wanted[name])
  end
  compare('adminNames', sorted(found.adminNames), sorted(wanted.adminNames))
  compare_attributes(c, wanted, compare)
  compare_machines(found, wanted, compare)
  if wanted.ssh_keys then
    compare('users.extraUsers.root.openssh.authorizedKeys.keys',
      sorted(flakes.eval(c, 'nodes.core-1.config', ROOT_KEYS)), sorted(wanted.ssh_keys))
  end
  local owners = {}
  for _, name in ipairs(names.of(found.machines)) do
    local address = found.machines[name].privateIP
    if owners[address] then
      table.insert(wrong, ('%s and %s both have the address %s'):format(owners[address], name, address))
    end
    owners[address] = name
  end
  return sorted(wrong)
end

--- Evaluates the cluster with nix, and fails unless it has the wanted settings and no UEFI image. Call it in a step.
--- @param c bitte.Repository
--- @param account aws.Account
--- @param wanted table
--- @return { kms: string, machines: string[] }
function settings.evaluate(c, account, wanted)
  flakes.stage(c.folder)
  local found = read_facts(c)
  check_region(found.kms, wanted.region) -- in another admin's clone, only the repository names the key
  local wrong = differences(c, found, wanted)
  if wrong[1] then
    fail {
      'the repository does not match the parameters: ' .. table.concat(wrong, '; '),
      hint = ('to apply the parameters, edit %s. To keep the repository as it is, cancel this run and correct the '
        .. 'parameters'):format(repository.cluster_file(c)),
      exit = 12,
    }
  end
  local regions = {}
  for _, machine in pairs(found.machines) do
    regions[machine.ami] = wanted.region
  end
  for _, clients in pairs(found.groups) do
    regions[clients.ami] = clients.region
  end
  for _, image in ipairs(names.of(regions)) do
    images.find_bootable(account, regions[image], image, c.name) -- running machines outlive a deregistered image
  end
  return { kms = found.kms, machines = names.of(found.machines) }
end

return settings
