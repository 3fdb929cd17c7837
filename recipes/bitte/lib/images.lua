-- The two images that machines of a cluster begin with: core nodes, and clients, which have ZFS. An image is in one
-- region, and clients may run in several.

local built_image = require 'built_image'
local data = require 'data'
local names = require 'names'
local state = require 'state'

local images = {}

--- An image as an account sees it in a region; nil if it does not.
--- @param account aws.Account
--- @param region string
--- @param wanted table parameters of describe-images
local function find(account, region, wanted)
  local found = account:call({
    'ec2', 'describe-images', input = wanted, region = region, reads = true,
    missing = { 'InvalidAMIID.NotFound', 'InvalidAMIID.Unavailable' },
  }).value
  return found and found.Images[1]
end

--- Fails if an image boots with UEFI. bitte's systems install their boot loader for a BIOS.
--- @param image { ImageId: string, BootMode?: string } from ec2 describe-images
--- @param cluster string
local function check_boot_mode(image, cluster)
  if image.BootMode == 'uefi' then
    fail {
      ("the image %s boots with UEFI, which bitte's systems do not support"):format(image.ImageId),
      hint = ('to build new images, run: runbook state remove bitte/%s; then run the prepare recipe without core_image '
        .. "and client_image. In an existing repository, also replace the AMIs in the cluster's default.nix")
        :format(cluster),
      exit = 12, final = true,
    }
  end
end

--- Returns an image, or nil if the account cannot see it. Fails if it boots with UEFI. Call it in a step.
--- @param account aws.Account
--- @param region string
--- @param id string
--- @param cluster string
--- @return table? image from ec2 describe-images
function images.find_bootable(account, region, id, cluster)
  local image = find(account, region, { ImageIds = { id } })
  if image then
    check_boot_mode(image, cluster)
  end
  return image
end

--- What the copy of an image is called.
local function name_of(kind, image)
  return ('bitte %s %s'):format(kind, image)
end

--- The image of a kind that is in a region, or the snapshots of one that can be copied from its account. Neither where
--- one has to be built.
local function locate(account, owner, p, kind, region)
  local image = p[kind .. '_image']
  local known = image or (state.get('bitte/' .. p.cluster) or {})[kind .. '_image'] -- built by an earlier run
  local there = known and (find(account, region, { -- first: the original may only be lent
    Owners = { 'self' }, Filters = { { Name = 'name', Values = { name_of(kind, known) } } },
  }) or find(account, region, { ImageIds = { known } }))
  if there and there.State == 'available' then
    check_boot_mode(there, p.cluster)
    return { image = there.ImageId }
  elseif not image then
    return {}
  end
  local source = images.find_bootable(owner, p.image_region, image, p.cluster)
  if source and source.OwnerId == owner.id then
    local snapshots = data.array {}
    for _, disk in ipairs(source.BlockDeviceMappings or {}) do
      snapshots[#snapshots + 1] = disk.Ebs and disk.Ebs.SnapshotId
    end
    return { snapshots = snapshots }
  end
  fail {
    source and ('the image %s belongs to the account %s, and only that account can share it')
      :format(image, source.OwnerId)
      or ('the account %s cannot find the image %s in %s: it was removed, or belongs to another account')
        :format(owner.id, image, p.image_region),
    hint = ('set -p image_profile=… to a profile of the account that owns the image, or omit the %s_image parameter to '
      .. 'build a new image')
      :format(kind), exit = 2,
    final = true,
  }
end

--- Sees where the images are, before anything is made.
--- @param account aws.Account
--- @param owner aws.Account of images that are given
--- @param p table parameters
--- @return table { core, client, others }: the last for clients by each other region in which they are to run
function images.locate(account, owner, p)
  local located = each('find AMIs', { 'core', 'client' }, function(kind)
    return locate(account, owner, p, kind, p.region)
  end)
  local others = {}
  for _, region in ipairs(p.regions) do
    others[region] = region ~= p.region or nil
  end
  return {
    core = located.core, client = located.client,
    others = each('find regional client AMIs', names.of(others), function(region)
      return locate(account, owner, p, 'client', region)
    end),
  }
end

--- Copies an image into a region for the account of the cluster, which then owns the copy: what is only lent may be
--- gone when a new machine needs it.
local function copy(account, owner, p, kind, snapshots, region)
  local image = p[kind .. '_image']
  if owner.id ~= account.id then
    owner:call {
      'ec2', 'modify-image-attribute', region = p.image_region, idempotent = true,
      input = { ImageId = image, LaunchPermission = { Add = { { UserId = account.id } } } },
    }
    for _, snapshot in ipairs(snapshots) do
      owner:call {
        'ec2', 'modify-snapshot-attribute', region = p.image_region, idempotent = true, input = {
          SnapshotId = snapshot, Attribute = 'createVolumePermission', OperationType = 'add', UserIds = { account.id },
        },
      }
    end
  end
  return account:copy_image(image, { from = p.image_region, region = region, name = name_of(kind, image) }).id
end

--- The images of core nodes and of clients: as they are, copied where they are not in the region, or built.
--- @param account aws.Account
--- @param owner aws.Account of images that are given
--- @param p table parameters
--- @param located table of images.locate
--- @param bucket string
--- @return table<string, string> by kind
--- @return table<string, string>? those of clients by other regions, if they are to run in some
function images.get(account, owner, p, located, bucket)
  local got = {}
  for _, kind in ipairs { 'core', 'client' } do
    local found = located[kind]
    local copy_name = ('copy the %s AMI'):format(kind)
    got[kind] = found.image or found.snapshots and step(copy_name, { timeout = '6h' }, function()
      return copy(account, owner, p, kind, found.snapshots, p.region)
    end) or group(('create the %s AMI'):format(kind), function()
      return built_image.make(account, p, kind, bucket)
    end)
  end
  local regions = names.of(located.others)
  local others = each('copy the client AMI to other regions', regions, { timeout = '6h', jobs = 16 }, function(region)
    local found = located.others[region]
    return found.image or found.snapshots and copy(account, owner, p, 'client', found.snapshots, region)
      or account:copy_image(got.client, { from = p.region, region = region, name = name_of('client', got.client) }).id
  end)
  return got, next(others) and others or nil
end

return images
