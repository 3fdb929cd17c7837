-- Who may do what with the key that encrypts a cluster's secrets. Its machines get their right by their own role.

local key_policy = {}

--- The Sid of the statement that names the admins.
key_policy.ADMINS = 'Allow access for Key Administrators'

local MANAGE = {
  'kms:Create*', 'kms:Describe*', 'kms:Enable*', 'kms:List*', 'kms:Put*', 'kms:Update*', 'kms:Revoke*', 'kms:Disable*',
  'kms:Get*', 'kms:Delete*', 'kms:TagResource', 'kms:UntagResource', 'kms:ScheduleKeyDeletion', 'kms:CancelKeyDeletion',
}
local USE = { 'kms:Encrypt', 'kms:Decrypt', 'kms:ReEncrypt*', 'kms:GenerateDataKey*', 'kms:DescribeKey' }
local GRANT = { 'kms:CreateGrant', 'kms:ListGrants', 'kms:RevokeGrant' }

local function allow(sid, who, actions, condition)
  return {
    Sid = sid, Effect = 'Allow', Principal = { AWS = who }, Action = actions, Resource = '*', Condition = condition,
  }
end

--- The statements for users, and for the role by which the organisation enters the account, if there is one.
--- @param account aws.Account
--- @param users string[] their ARNs
--- @param role string
--- @return table[]
function key_policy.of(account, users, role)
  local people = { unpack(users) }
  local found = account:call {
    'iam', 'get-role', input = { RoleName = role }, reads = true, missing = { 'NoSuchEntity' },
  }
  people[#people + 1] = found.value and found.value.Role.Arn
  return {
    -- Without it nobody could correct the others.
    allow('Enable IAM User Permissions', ('arn:aws:iam::%s:root'):format(account.id), 'kms:*'),
    allow(key_policy.ADMINS, people, MANAGE),
    allow('Allow use of the key', people, USE),
    allow('Allow attachment of persistent resources', people, GRANT,
      { Bool = { ['kms:GrantIsForAWSResource'] = 'true' } }),
  }
end

return key_policy
