-- Keys of KMS: finds those that have no alias yet, and completes policies.
local keys, handles = ...
local json = require 'json'
local command = require 'runbook.aws.command'
local ask, joined = command.ask, handles.joined

--- By this tag a key without alias is ours: it was made, and then we were cut off.
keys.TAG = 'alias'

--- Seconds after which a new key is taken to be visible. KMS is eventually consistent, at times over several minutes.
keys.VISIBLE_AFTER = 300

--- Fails if a key is disabled or pending deletion.
--- @param alias string
--- @param key table its KeyMetadata
function keys.require_enabled(alias, key)
  if not key.Enabled then
    command.refuse(('the KMS key %s is not enabled: %s'):format(alias, key.KeyState),
      ('to restore the key, run: aws kms cancel-key-deletion --key-id %s; aws kms enable-key --key-id '
        .. '%s'):format(key.KeyId, key.KeyId))
  end
end

--- Gives a key an alias. Returns false if the alias exists already.
--- @param options aws.Options
--- @param alias string
--- @param key string its id
--- @return boolean
function keys.create_alias(options, alias, key)
  local is_ok, result = pcall(ask, options, { 'kms', 'create-alias', idempotent = true },
    { AliasName = alias, TargetKeyId = key }, 'AlreadyExistsException')
  if is_ok then
    return result ~= nil
  elseif (result.detail or {}).error == 'NotFoundException' then
    result.message = ('the KMS key %s was created, but is not visible yet'):format(key)
    result.hint, result.transient = 'wait a minute; then runbook resume', true
  end
  error(result, 0)
end

--- Returns the key that was made for an alias and has not got it. If there is none: nil, and whether there may be one
--- that this login must not see.
--- @param options aws.Options
--- @param alias string
--- @return table?
--- @return boolean?
function keys.without_alias(options, alias)
  local named, is_hidden = {}, false
  for _, one in ipairs(ask(options, { 'kms', 'list-aliases' }).Aliases) do
    named[one.TargetKeyId or ''] = true
  end
  for _, key in ipairs(ask(options, { 'kms', 'list-keys' }).Keys) do
    local input = { KeyId = key.KeyId }
    local has_name = named[key.KeyId]
    local tags = not has_name and ask(options, { 'kms', 'list-resource-tags' }, input, 'AccessDeniedException')
    is_hidden = is_hidden or not has_name and not tags
    for _, tag in ipairs(tags and tags.Tags or {}) do
      local found = tag.TagKey == keys.TAG and tag.TagValue == alias and ask(options, { 'kms', 'describe-key' }, input)
      if found and found.KeyMetadata.Enabled then
        return found
      end
    end
  end
  return nil, is_hidden
end

-- Statements of a policy say the same if they differ in the order of a list, or in a list of one.
local function plain(value)
  if type(value) ~= 'table' then
    return value
  end
  local same = {}
  for key, one in pairs(value) do
    same[key] = plain(one)
  end
  if #same > 0 then
    for index, one in ipairs(same) do
      same[index] = json.encode(one)
    end
    table.sort(same)
  end
  return #same == 1 and json.decode(same[1]) or same
end

--- A statement without the users and roles that were deleted. AWS shows their ids, and takes no policy that has them.
local function of_the_living(statement)
  local people = (statement.Principal or {}).AWS
  local living = {}
  for _, one in ipairs(type(people) == 'table' and people or { people }) do
    living[#living + 1] = not one:find '^A[RI][OD]A%w+$' and one or nil
  end
  if not people then
    return statement
  end
  local principal = handles.over(statement.Principal)
  principal.AWS = living[1] and living or nil
  return next(principal) and handles.over(statement, { Principal = principal })
end

--- The statements that are there, with those that are wanted in the place of their Sid; nil if nothing changes.
local function merged(there, wanted)
  local by_sid, statements, same = {}, {}, 0
  for _, statement in ipairs(wanted) do
    if not statement.Sid then
      handles.refuse('RB0306', 'aws.key: a policy statement has no Sid',
        'add Sid = "…" to the statement, so that later runs can identify it')
    end
    by_sid[statement.Sid] = statement
  end
  for _, statement in ipairs(there) do
    local other = by_sid[statement.Sid]
    same = same + (other and json.encode(plain(other)) == json.encode(plain(statement)) and 1 or 0)
    statements[#statements + 1] = not other and of_the_living(statement) or nil
  end
  return same < #wanted and joined(statements, wanted) or nil
end

--- The users and roles of the account that a policy names and that are not there.
local function missing_people(options, statements)
  local missing, known = {}, {}
  for _, statement in ipairs(statements) do
    local people = (statement.Principal or {}).AWS
    for _, arn in ipairs(type(people) == 'table' and people or { people }) do
      local kind, name = arn:match '^arn:[%w-]+:iam::%d+:(%l+)/.-([^/]+)$'
      if kind and not known[arn] then
        known[arn] = true
        local input = { [kind == 'role' and 'RoleName' or 'UserName'] = name }
        missing[#missing + 1] = not ask(options, { 'iam', 'get-' .. kind }, input, 'NoSuchEntity') and arn or nil
      end
    end
  end
  return missing
end

--- Gives a key a policy. Of a user who was just made KMS hears a little later than IAM.
local function put_policy(options, key, policy)
  local input = { KeyId = key, PolicyName = 'default', Policy = json.encode(policy) }
  local is_put, problem = pcall(ask, options, { 'kms', 'put-key-policy', idempotent = true }, input)
  if is_put then
    return
  elseif (problem.detail or {}).error == 'MalformedPolicyDocumentException' then
    local missing = missing_people(options, policy.Statement)
    if missing[1] then
      command.refuse(('the key policy refers to principals that do not exist: %s'):format(
        table.concat(missing, ', ')), 'to list the existing principals, run: aws iam list-users; aws iam list-roles')
    end
    problem.message = 'the key policy is invalid, or a newly created principal is not visible to KMS yet'
    problem.hint, problem.transient = 'wait a minute; then runbook resume', true
  end
  error(problem, 0)
end

--- Returns the policy of a key with the wanted statements merged in, or nil if it has them already.
--- @param options aws.Options
--- @param key string its id
--- @param wanted table[] statements
--- @return table?
function keys.completed_policy(options, key, wanted)
  local input = { KeyId = key, PolicyName = 'default' }
  local policy = json.decode(ask(options, { 'kms', 'get-key-policy' }, input).Policy)
  local statements = merged(policy.Statement, wanted)
  if not statements then
    return nil
  end
  policy.Statement = statements
  return policy
end

--- Makes sure that the policy of a key has some statements: each takes the place of the one of its Sid, and all others
--- stay.
--- @param options aws.Options
--- @param key string its id
--- @param wanted table[] statements
function keys.complete_policy(options, key, wanted)
  local policy = keys.completed_policy(options, key, wanted)
  if policy then
    put_policy(options, key, policy)
  end
end

return keys
