-- For the tests of these recipes alone: accounts of AWS by profile, with all that `prepare` looks for and makes there.

local json = require 'json'
local test = require 'test'

local M = {
  --- A region where an account sees two zones.
  SMALL = 'us-west-1',
  SERVERS = { 'ns-1.example.net', 'ns-2.example.org', 'ns-3.example.com', 'ns-4.example.co.uk' },
}

--- @param ids table<string, string> accounts by profile
--- @param images? table<string, table> by id: { OwnerId, region }
function M.accounts(ids, images)
  local world = {
    groups = {}, policies = {}, users = {}, members = {}, keys = {}, secrets = 0, roles = {}, aliases = {},
    buckets = {}, zones = {}, records = {}, images = images or {}, lent = {}, imported = {}, addresses = '20',
  }
  local tasks = {} -- of imports, by their tokens
  local function key_of(call)
    return ('%s %s'):format(call.list[1], call.list[2])
  end
  local function arn_of(user)
    return ('arn:aws:iam::%s:user/%s'):format(ids.infra, user)
  end
  local function login(call)
    local id = ids[call.profile]
    return id and { id = id, region = call.region, arn = ('arn:aws:iam::%s:user/root-of-all'):format(id) }
      or test.failure('RB0612', ('aws sts get-caller-identity: there is no profile %s'):format(call.profile))
  end
  local commands = {
    ['ec2 describe-availability-zones'] = function(call)
      local zones = { { ZoneName = call.region .. 'a' }, { ZoneName = call.region .. 'b' } }
      zones[3] = call.region ~= M.SMALL and { ZoneName = call.region .. 'c' } or nil
      return { AvailabilityZones = zones }
    end,
    ['iam get-group'] = function(_, input)
      local users = {}
      for user in pairs(world.members) do
        users[#users + 1] = world.members[user].GroupName == input.GroupName and { UserName = user, Arn = arn_of(user) }
          or nil
      end
      return world.groups[input.GroupName] and { Group = input, Users = users }
    end,
    ['iam create-group'] = function(_, input)
      world.groups[input.GroupName] = true
    end,
    ['iam list-attached-group-policies'] = function(_, input)
      return { AttachedPolicies = { world.policies[input.GroupName] } }
    end,
    ['iam attach-group-policy'] = function(_, input)
      world.policies[input.GroupName] = { PolicyArn = input.PolicyArn }
    end,
    ['iam get-user'] = function(_, input)
      return world.users[input.UserName] and { User = { Arn = arn_of(input.UserName) } }
    end,
    ['iam create-user'] = function(_, input)
      world.users[input.UserName] = true
      return { User = { Arn = arn_of(input.UserName) } }
    end,
    ['iam list-groups-for-user'] = function(_, input)
      return { Groups = { world.members[input.UserName] } }
    end,
    ['iam add-user-to-group'] = function(_, input)
      world.members[input.UserName] = { GroupName = input.GroupName }
    end,
    ['iam list-access-keys'] = function(_, input)
      return { AccessKeyMetadata = { world.keys[input.UserName] } }
    end,
    ['iam get-access-key-last-used'] = function()
      return { AccessKeyLastUsed = {} }
    end,
    ['iam delete-access-key'] = function(_, input)
      world.keys[input.UserName] = nil
    end,
    ['kms describe-key'] = function(_, input)
      return world.aliases[input.KeyId] and { KeyMetadata = { KeyId = input.KeyId } }
    end,
    ['kms get-key-policy'] = function(_, input)
      return { Policy = json.encode { Statement = world.aliases[input.KeyId] } }
    end,
    ['iam get-role'] = function(_, input)
      return world.roles[input.RoleName] and { Role = { Arn = 'arn:aws:iam::111111111111:role/' .. input.RoleName } }
    end,
    ['route53 list-resource-record-sets'] = function(_, input)
      return { ResourceRecordSets = { world.records[input.StartRecordName] } }
    end,
    ['route53 change-resource-record-sets'] = function(_, input)
      local record = input.ChangeBatch.Changes[1].ResourceRecordSet
      world.records[record.Name] = {
        Name = record.Name .. '.', Type = record.Type, ResourceRecords = record.ResourceRecords,
      }
      return { ChangeInfo = { Id = '/change/C1' } }
    end,
    ['route53 wait'] = function() end,
    ['ec2 describe-images'] = function(call, input)
      local found = {}
      for id, image in pairs(world.images) do
        local is_meant = input.ImageIds and input.ImageIds[1] == id
          or input.Filters and input.Filters[1].Values[1] == image.name
        if is_meant and image.region == call.region and image.OwnerId == ids[call.profile] then
          found[1] = {
            ImageId = id, State = 'available', OwnerId = image.OwnerId, BootMode = image.boot_mode,
            BlockDeviceMappings = { { Ebs = { SnapshotId = 'snap-1' } } },
          }
        end
      end
      return { Images = found }
    end,
    ['ec2 modify-image-attribute'] = function(_, input)
      world.lent[input.ImageId] = input.LaunchPermission.Add[1].UserId
    end,
    ['ec2 modify-snapshot-attribute'] = function(_, input)
      world.lent[input.SnapshotId] = input.UserIds[1]
    end,
    ['ec2 describe-account-attributes'] = function()
      return { AccountAttributes = { { AttributeValues = { { AttributeValue = world.addresses } } } } }
    end,
    ['ec2 describe-addresses'] = function()
      return { Addresses = { {} } }
    end,
    ['iam create-role'] = function(_, input)
      world.roles[input.RoleName] = true
    end,
    ['iam put-role-policy'] = function() end,
    ['s3api head-object'] = function() end,
    ['s3 cp'] = function() end,
    ['ec2 import-snapshot'] = function(_, input)
      if not tasks[input.ClientToken] then
        tasks[input.ClientToken] = { disk = input.DiskContainer.UserBucket.S3Key, looks = 0 }
        world.imported[#world.imported + 1] = tasks[input.ClientToken].disk
      end
      return { ImportTaskId = input.ClientToken }
    end,
    ['ec2 describe-import-snapshot-tasks'] = function(_, input)
      local task = tasks[input.ImportTaskIds[1]]
      task.looks = task.looks + 1
      if world.cannot_read then
        return { ImportSnapshotTasks = { { SnapshotTaskDetail = { Status = 'deleted' } } } }
      end
      return { ImportSnapshotTasks = { { SnapshotTaskDetail = task.looks > 2
        and { Status = 'completed', SnapshotId = 'snap-' .. task.disk:match '[^/]+$' }
        or { Status = 'active', StatusMessage = 'converting', Progress = '20' } } } }
    end,
    ['ec2 register-image'] = function(call, input)
      local id = 'ami-b' .. #input.BlockDeviceMappings
      world.images[id] = {
        OwnerId = ids[call.profile], region = call.region, name = input.Name, disks = input.BlockDeviceMappings,
        boot_mode = input.BootMode,
      }
      return { ImageId = id }
    end,
    ['service-quotas get-service-quota'] = function()
      return { Quota = { Value = 64 } }
    end,
  }
  return {
    ['aws.connect'] = login,
    ['aws.call'] = function(call)
      local command = commands[key_of(call)]
      return command and { text = '', value = command(call, call.input) or nil }
        or test.failure('RB0612', 'nobody plays aws ' .. key_of(call))
    end,
    ['aws.access_key'] = function(call)
      world.secrets = world.secrets + 1
      world.keys[call.user] = { AccessKeyId = 'AKIA' .. world.secrets }
      return { id = 'AKIA' .. world.secrets, secret = 'wJalrXUtnFEMI' .. world.secrets }
    end,
    ['aws.key'] = function(call)
      world.aliases[call.alias] = call.policy
      return { id = 'k', arn = ('arn:aws:kms:%s:%s:key/k'):format(call.region, call.id) }
    end,
    ['aws.bucket'] = function(call)
      world.buckets[call.name] = call.region
      return { name = call.name, region = call.region }
    end,
    ['aws.zone'] = function(call)
      if call.create == false and (call.profile == 'main' or not world.zones[call.domain]) then
        return call.profile == 'main' and call.domain == 'example.com' and { id = 'ZMAIN' } or nil
      end
      world.zones[call.domain] = true
      return { id = 'ZOURS', name_servers = M.SERVERS }
    end,
    ['aws.copy_image'] = function(call)
      local is_own = (world.images[call.image] or {}).OwnerId == call.id
      if not is_own and (world.lent[call.image] ~= call.id or world.lent['snap-1'] ~= call.id) then
        return test.failure('RB0612', 'you do not have permission to access the storage of this ami')
      end
      local id = 'ami-c' .. call.image:sub(5)
      if (world.images[id] or call).region ~= call.region then
        id = ('%s-%s'):format(id, call.region)
      end
      world.images[id] = { OwnerId = ids[call.profile], region = call.region, name = call.name }
      return { id = id }
    end,
    state = function()
      return world
    end,
  }
end

return M
