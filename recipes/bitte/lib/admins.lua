-- People who may do everything in the account of a cluster: IAM users in a group of their own.

local data = require 'data'
local fs = require 'fs'
local git_ignore = require 'git_ignore'
local json = require 'json'
local key_policy = require 'key_policy'
local state = require 'state'

local admins = {}

local ALL = 'arn:aws:iam::aws:policy/AdministratorAccess'

--- Makes what is not there, and takes it as it is if it is.
local function make(account, command, input)
  return account:call({ 'iam', command, input = input, idempotent = true, missing = { 'EntityAlreadyExists' } }).value
end

local function look(account, command, input)
  return account:call({ 'iam', command, input = input, reads = true }).value
end

--- The same of a user or a group that may not be there; nil then.
local function find(account, command, input)
  return account:call({ 'iam', command, input = input, reads = true, missing = { 'NoSuchEntity' } }).value
end

-- What was just made is not known everywhere at once.
local PATIENTLY = { retry = { attempts = 8, max = '15s' } }
local MAKE_MISSING = { retry = PATIENTLY.retry, on_replay = 'repeat' }

--- @param list table[]
local function has(list, field, value)
  for _, one in ipairs(list) do
    if one[field] == value then
      return true
    end
  end
  return false
end

--- The access keys of users: who has none, and those that nobody has ever used, which are of no use to anybody if their
--- secret is lost.
local function keys_of(account, users)
  local found = { without = data.array {}, unused = data.array {} }
  for _, user in ipairs(users) do
    local keys = look(account, 'list-access-keys', { UserName = user }).AccessKeyMetadata
    for _, key in ipairs(#keys == 1 and keys or {}) do
      local used = look(account, 'get-access-key-last-used', { AccessKeyId = key.AccessKeyId })
      if not used.AccessKeyLastUsed.LastUsedDate then
        found.unused[#found.unused + 1] = { user = user, id = key.AccessKeyId }
      end
    end
    if #keys == 0 then
      table.insert(found.without, user)
    end
  end
  return found
end

--- The file with a user's access key, in the format of ~/.aws/credentials. The profile is named after the cluster.
local function file_of(p, user)
  return ('%s/%s/%s.credentials'):format(p.keys, p.cluster, user)
end

--- The users and roles that the policy of the cluster's KMS key names. These include the admins of the last run.
--- @return table<string, boolean> by ARN
local function read_key_users(account, cluster)
  local key = account:call({
    'kms', 'describe-key', input = { KeyId = 'alias/bitte-' .. cluster }, reads = true,
    missing = { 'NotFoundException' },
  }).value
  local policy = key and account:call({
    'kms', 'get-key-policy', input = { KeyId = key.KeyMetadata.KeyId, PolicyName = 'default' }, reads = true,
  }).value.Policy
  local users = {}
  for _, statement in ipairs(policy and json.decode(policy).Statement or {}) do
    local principals = statement.Sid == key_policy.ADMINS and statement.Principal.AWS or {}
    for _, arn in ipairs(type(principals) == 'table' and principals or { principals }) do
      users[arn] = true
    end
  end
  return users
end

--- Fails if a former admin of the cluster is still in the group. Other members may belong to another cluster. Call it
--- in a step.
--- @param account aws.Account
--- @param p table parameters cluster, admins, group, profile
function admins.check_removed(account, p)
  local is_admin, others = {}, {}
  for _, user in ipairs(p.admins) do
    is_admin[user] = true
  end
  for _, member in ipairs((find(account, 'get-group', { GroupName = p.group }) or {}).Users or {}) do
    if not is_admin[member.UserName] then
      table.insert(others, member)
    end
  end
  local was_admin = others[1] and read_key_users(account, p.cluster)
  for _, member in ipairs(others) do
    if was_admin[member.Arn] then
      fail {
        ('%s is no longer one of the admins, but keeps AdministratorAccess through the group %s')
          :format(member.UserName, p.group),
        hint = ('to revoke it, run: aws iam remove-user-from-group --profile %s --group-name %s --user-name %s. If '
          .. 'another cluster needs that membership, give this cluster its own group with -p group=NAME')
          :format(p.profile, p.group, member.UserName),
        exit = 12,
      }
    end
  end
end

--- Ensures that the admins exist as IAM users, with AdministratorAccess and an access key.
--- @param account aws.Account
--- @param p table parameters cluster, admins, group, keys, profile
--- @return table<string, string> their ARNs by name
function admins.make(account, p)
  step('create the IAM admin group', MAKE_MISSING, function()
    if not find(account, 'get-group', { GroupName = p.group }) then
      make(account, 'create-group', { GroupName = p.group })
    end
    local policies = look(account, 'list-attached-group-policies', { GroupName = p.group }).AttachedPolicies
    if not has(policies, 'PolicyArn', ALL) then
      make(account, 'attach-group-policy', { GroupName = p.group, PolicyArn = ALL })
    end
  end)
  local arns = each('create IAM users', p.admins, MAKE_MISSING, function(user)
    local found = find(account, 'get-user', { UserName = user }) or make(account, 'create-user', { UserName = user })
      or look(account, 'get-user', { UserName = user })
    if not has(look(account, 'list-groups-for-user', { UserName = user }).Groups, 'GroupName', p.group) then
      make(account, 'add-user-to-group', { GroupName = p.group, UserName = user })
    end
    return found.User.Arn
  end)

  local keys = step('list access keys', PATIENTLY, function()
    local found = keys_of(account, p.admins)
    for index = #found.unused, 1, -1 do
      local file = file_of(p, found.unused[index].user)
      local is_here = fs.exists(file) and fs.read(file):find(found.unused[index].id, 1, true)
      if is_here or state.get('bitte/keys/' .. found.unused[index].id) then
        table.remove(found.unused, index)
      end
    end
    return found
  end)
  local without = { unpack(keys.without) }
  for _, key in ipairs(keys.unused) do
    local answer = ask(('say whether %s has the secret of %s'):format(key.user, key.id), {
      has_it = param.boolean {
        help = 'this access key has never been used. true: the user has its secret, so keep it; '
          .. 'false: delete it and create a new key',
      },
    })
    if answer.has_it then
      step('remember who has ' .. key.id, function()
        state.put('bitte/keys/' .. key.id, key.user) -- else each run asks until it is used
      end)
    else
      step('delete the access key ' .. key.id, function()
        account:call {
          'iam', 'delete-access-key', input = { UserName = key.user, AccessKeyId = key.id }, idempotent = true,
          missing = { 'NoSuchEntity' },
        }
      end)
      without[#without + 1] = key.user
    end
  end
  each('create access keys', without, MAKE_MISSING, function(user)
    local key, file = account:access_key(user), file_of(p, user)
    git_ignore.add(p.keys, { '*.credentials' })
    local text = '[%s]\naws_access_key_id = %s\naws_secret_access_key = %s\n'
    fs.write(file, text:format(p.cluster, key.id, key.secret), { mode = '0600', parents = true })
    log(("the access key of %s is in %s: add that file's contents to ~/.aws/credentials"):format(user, file))
  end)
  return arns
end

return admins
