-- An image that is built as bitte builds it, and brought to AWS. bitte's own script would also show it to everybody.

local fs = require 'fs'
local json = require 'json'
local process = require 'process'

local built_image = {}

-- This revision builds both images without EFI. bitte's systems cannot install their boot loader on an EFI image.
built_image.BITTE = 'github:input-output-hk/bitte/d8ce1b130bd37e8e7389d3e0a5b0b1a5491854a6'

-- AWS reads disks out of a bucket by a role of this name.
local ROLE = 'vmimport'

local function policy_of(...)
  return json.encode { Version = '2012-10-17', Statement = { ... } }
end

local function make_role(account, bucket)
  local arn = 'arn:aws:s3:::' .. bucket
  account:call {
    'iam', 'create-role', idempotent = true, missing = { 'EntityAlreadyExists' }, input = {
      RoleName = ROLE, AssumeRolePolicyDocument = policy_of {
        Effect = 'Allow', Principal = { Service = 'vmie.amazonaws.com' }, Action = 'sts:AssumeRole',
        Condition = { StringEquals = { ['sts:Externalid'] = ROLE } },
      },
    },
  }
  account:call {
    'iam', 'put-role-policy', idempotent = true, input = {
      RoleName = ROLE, PolicyName = bucket, PolicyDocument = policy_of({
        Effect = 'Allow', Action = { 's3:GetBucketLocation', 's3:GetObject', 's3:ListBucket' },
        Resource = { arn, arn .. '/*' },
      }, {
        Effect = 'Allow', Resource = '*',
        Action = { 'ec2:ModifySnapshotAttribute', 'ec2:CopySnapshot', 'ec2:RegisterImage', 'ec2:Describe*' },
      }),
    },
  }
end

--- Reads the description of a built image. The client image uses ZFS and has two disks; the core image has one.
--- @return 'core'|'client' kind
--- @return table image
local function describe(path)
  local info = json.decode(fs.read(path .. '/nix-support/image-info.json'))
  local kind, files = 'core', { info }
  if info.disks and info.disks.boot then
    kind, files = 'client', { info.disks.boot, info.disks.root }
  elseif info.disks then
    files = { info.disks.root }
  end
  local disks = {}
  for index, disk in ipairs(files) do
    disks[index] = { file = disk.file, gigabytes = math.ceil(tonumber(disk.logical_bytes) / 2 ^ 30) }
  end
  return kind, { name = ('bitte %s %s'):format(kind, path:match '[^/]+$'), boot_mode = info.boot_mode, disks = disks }
end

--- Builds both images, and returns one. Their order in the upload script depends on bitte's revision.
local function build(p, kind)
  local built = process.run {
    'nix', '--extra-experimental-features', 'nix-command flakes', 'build', '--no-link', '--json',
    p.bitte .. '#uploadAMIs', decode = 'json', idempotent = true,
  }
  local folder, images = built.value[1].outputs.out .. '/bin', { core = {}, client = {} }
  for path in fs.read(folder .. '/' .. fs.list(folder)[1]):gmatch 'create%-amis%.sh ([^%s"]+)' do
    local found_kind, image = describe(path)
    table.insert(images[found_kind], image)
  end
  if #images.core ~= 1 or #images.client ~= 1 then
    fail { p.bitte .. ' builds its images in an unsupported way', hint = 'to use the default bitte flake, omit the '
      .. 'bitte parameter', final = true }
  elseif images.core[1].boot_mode == 'uefi' or images.client[1].boot_mode == 'uefi' then
    fail {
      p.bitte .. " builds images that boot with UEFI, which bitte's systems do not support",
      hint = 'to use the default bitte flake, omit the bitte parameter', exit = 12, final = true,
    }
  end
  return images[kind][1]
end

--- Has AWS make a snapshot of a disk, and returns the number of that task.
local function import(account, bucket, file)
  local key, token = 'images/' .. file:match '[^/]+/[^/]+$', uuid(file)
  local there = account:call {
    's3api', 'head-object', reads = true, missing = { '404' },
    input = { Bucket = bucket, Key = key, ExpectedBucketOwner = account.id },
  }
  if not there.value then
    account:call { 's3', 'cp', '--no-progress', file, ('s3://%s/%s'):format(bucket, key), idempotent = true }
  end
  return account:call({
    'ec2', 'import-snapshot', idempotent = true, input = {
      ClientToken = token, RoleName = ROLE, Description = key,
      DiskContainer = { Format = 'VHD', UserBucket = { S3Bucket = bucket, S3Key = key } },
    },
  }).value.ImportTaskId
end

--- The snapshots of some tasks; or, while they are not all there, nothing and how far one is.
local function snapshots_of(account, tasks)
  local snapshots = {}
  for index, task in ipairs(tasks) do
    local detail = account:call({
      'ec2', 'describe-import-snapshot-tasks', input = { ImportTaskIds = { task } }, reads = true,
    }).value.ImportSnapshotTasks[1].SnapshotTaskDetail
    if detail.Status == 'deleted' or detail.Status == 'deleting' then
      fail {
        ('AWS could not import the image: %s'):format(detail.StatusMessage or 'no reason given'), final = true,
        hint = 'run the same command again to retry the import',
      }
    elseif detail.Status ~= 'completed' then
      return nil, ('%s, %s%%'):format(detail.StatusMessage or detail.Status or 'pending', detail.Progress or 0)
    end
    snapshots[index] = detail.SnapshotId
  end
  return snapshots
end

--- Makes an image of these snapshots; no two of an account have the same name.
local function register(account, image, snapshots)
  local disks = {}
  for index, snapshot in ipairs(snapshots) do
    disks[index] = { DeviceName = '/dev/xvd' .. ('ab'):sub(index, index), Ebs = {
      SnapshotId = snapshot, VolumeSize = image.disks[index].gigabytes, VolumeType = 'gp2', DeleteOnTermination = true,
    } }
  end
  local made = account:call({
    'ec2', 'register-image', idempotent = true, missing = { 'InvalidAMIName.Duplicate' }, input = {
      Name = image.name, Architecture = 'x86_64', VirtualizationType = 'hvm', BootMode = image.boot_mode,
      EnaSupport = true, SriovNetSupport = 'simple', RootDeviceName = '/dev/xvda', BlockDeviceMappings = disks,
    },
  }).value
  return made and made.ImageId or account:call({
    'ec2', 'describe-images', reads = true,
    input = { Owners = { 'self' }, Filters = { { Name = 'name', Values = { image.name } } } },
  }).value.Images[1].ImageId
end

--- Builds an image here, which takes an hour and a machine with KVM, and brings it to the region of the cluster.
--- @param account aws.Account
--- @param p table parameters
--- @param kind 'core'|'client'
--- @param bucket string
--- @return string
function built_image.make(account, p, kind, bucket)
  local image = step('build the disk image', { timeout = '12h' }, function()
    return build(p, kind)
  end)
  local tasks = step('start the snapshot import', { timeout = '12h', on_replay = 'repeat' }, function()
    make_role(account, bucket)
    local tasks = {}
    for index, disk in ipairs(image.disks) do
      tasks[index] = import(account, bucket, disk.file)
    end
    return tasks
  end)
  local how_far
  local snapshots = wait_until('wait for the snapshot import', {
    timeout = '6h', every = '15s', why = function() return how_far end,
  }, function()
    local found
    found, how_far = snapshots_of(account, tasks)
    return found
  end)
  return step('register the AMI', function()
    return register(account, image, snapshots)
  end)
end

return built_image
