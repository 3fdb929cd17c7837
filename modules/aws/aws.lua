--- Manages AWS resources through the installed AWS CLI.
--- Program: aws --version (apt-get install awscli; https://aws.amazon.com/cli/)
--- Check login: aws sts get-caller-identity --profile={profile} (aws configure list-profiles; aws sso login)
--- @class aws
local M, handles = ...
M.probe, M.preview = {}, {}
local json, time = require 'json', require 'time'
local command = require 'runbook.aws.command'
local buckets, images = require 'runbook.aws.buckets', require 'runbook.aws.images'
local calls, keys = require 'runbook.aws.call', require 'runbook.aws.keys'
local preview, zones = require 'runbook.aws.preview', require 'runbook.aws.zones'
local ask, refuse = command.ask, command.refuse

--- @class aws.Options
--- @field profile? string profile in ~/.aws/config; default: from the environment
--- @field region? string region, such as "eu-central-1"; default: the profile's region
--- @field id? string expected 12-digit account ID; default: the account of the credentials
--- @field endpoint? url endpoint URL to use for all services instead of AWS
--- @field env? table additional environment variables
--- @field timeout? duration timeout for each command

--- @class aws.Login
--- @field id string 12-digit account ID
--- @field region? string region that calls are sent to
--- @field arn string ARN of the caller

--- Returns the caller's identity. aws.account records the account and the region as a target of the run.
--- Effect: read
--- Replay: reverts nothing
--- Errors: RB0612 · RB0611 · RB1404 the account does not match `id`
--- @param options? aws.Options
--- @return aws.Login
function M.connect(options)
  local login = ask(options, { 'sts', 'get-caller-identity' })
  if options.id and options.id ~= login.Account then
    refuse(('%s is authenticated to account %s, but account %s was '
      .. 'expected'):format(options.profile or 'aws', login.Account, options.id),
      'correct the profile option or the id option. To list the profiles, run: aws configure list-profiles')
  end
  local region = options.region
  if not region then -- "region  eu-central-1  config-file  ~/.aws/config"
    local shown = command.run(options, { 'configure', 'list', reads = true, quiet = true }).stdout
    region = shown:match '\n%s*region[%s:]+(%w+%-[%w-]+)'
  end
  return { id = login.Account, region = region, arn = login.Arn }
end

--- @class aws.call.Options: aws.Options, command.BasicOptions
--- @field [integer] string service, command and arguments: "ec2", "describe-images", "--owners", "self"
--- @field input? table API parameters by their AWS names, which may contain secrets: { UserName = "ada" }
--- @field missing? string[] AWS error codes that yield an empty result instead of an error, such as { "NoSuchEntity" }
--- @field keep? any parts of the response to treat as secrets: { ["password of ada"] = "/Password" }
--- @field binary? "raw"|"base64" encoding of binary parameters; default: raw for AWS CLI 1, base64 for AWS CLI 2

--- @class aws.Output
--- @field value? any the decoded response; nil if the response is empty
--- @field text string output of the command
--- @field replaced? boolean true if binary data in the output was replaced

--- Runs any aws command. Credentials, passwords and keys in its response become secrets of the run.
--- Effect: once
--- Errors: RB0612 · RB0611 · RB0613 · RB0614 · RB0618
--- @param options aws.call.Options
--- @return aws.Output
function M.call(options)
  if situation().dry_run and select(2, command.name_in(options)) == 'wait' then
    error({ code = 'RB1230', message = 'a dry run does not run the waiters of the AWS CLI' }, 0)
  end
  local result = command.run(calls.resolve_options(options), calls.prepare(options))
  if not result then
    return { text = '' }
  end
  local value = calls.response(options, result)
  -- The engine notices only reads of the command's own result.
  if result.stdout_state == 'replaced' or result.stdout_state == 'redirected' then
    result.value = value
    return result
  end
  return { text = result.text, value = value }
end

-- AWS keeps no record by which such a call could be found again.
--- Evidence: remote
function M.probe.call(call)
  if command.is_refused(call) then
    return outcome.not_done()
  end
  local _, code, _, sentence = command.words_of(call.failure or {})
  if code then
    return outcome.cannot_tell(('%s ended with a server error and may have taken effect: %s (%s)'):format(
      call.intent.text, sentence, code))
  elseif call.intent.text:find '^aws s3 ' then
    return outcome.cannot_tell(call.intent.text .. ' may have processed some or all of the files')
  end
  return outcome.cannot_tell(call.intent.text .. ' was sent, but no response was received')
end

--- @class aws.key.Options: aws.Options
--- @field description? string description for a newly created key
--- @field policy? any[] policy statements to add; each replaces any existing statement with the same Sid

--- @class aws.Key
--- @field id string
--- @field arn string ARN of the key

--- Ensures that a KMS key with this alias exists and has the given policy statements. Creates the key at most once.
--- Effect: once
--- Role: convergent
--- Errors: RB0612 · RB0611 · RB1404 the key is not enabled
--- @param alias string key alias, such as "alias/shop"
--- @param options? aws.key.Options
--- @return aws.Key
function M.key(alias, options)
  local there = ask(options, { 'kms', 'describe-key' }, { KeyId = alias }, 'NotFoundException')
  local known = there or keys.without_alias(options, alias)
  if not known and not alias:find '^alias/[%w/_-]+$' then -- KMS says so only after the key is made
    handles.refuse('RB0306', ('aws.key: "%s" is not a valid alias'):format(alias), 'aws.key "alias/shop"')
  end
  -- Made or not, it is one call for the journal: after a cut its record says which key it is.
  local call = known and { 'kms', 'describe-key', input = { KeyId = known.KeyMetadata.KeyId } }
    or { 'kms', 'create-key', input = {
      Description = options.description, Tags = { { TagKey = keys.TAG, TagValue = alias } },
    } }
  call.quiet, call.as, call.intent = true, 'aws.key', {
    text = 'the KMS key ' .. alias, alias = alias, place = command.place_of(options), built_in = true,
    identity = { alias, options.id or options.profile or '', options.region or '' },
  }
  local made = command.run(options, call)
  local found = there or made and json.decode(made.stdout) or known
  if not found then
    refuse(('the call that creates the KMS key %s was marked as done, but no such key is visible'):format(alias),
      ('give the key its alias: aws kms create-alias --alias-name %s --target-key-id …; '
        .. 'then runbook resume'):format(alias))
  end
  local key = found.KeyMetadata
  if not there and not keys.create_alias(options, alias, key.KeyId) then
    key = ask(options, { 'kms', 'describe-key' }, { KeyId = alias }).KeyMetadata
  end
  keys.require_enabled(alias, key)
  if options.policy then
    keys.complete_policy(options, key.KeyId, options.policy)
  end
  return { id = key.KeyId, arn = key.Arn }
end

M.preview.key = preview.key

--- Evidence: remote
function M.probe.key(call)
  local intent = call.intent
  local key = ask(intent.place, { 'kms', 'describe-key' }, { KeyId = intent.alias }, 'NotFoundException')
  local is_hidden = false
  if not key then
    key, is_hidden = keys.without_alias(intent.place, intent.alias)
  end
  if is_hidden and not command.is_refused(call) then
    return outcome.cannot_tell 'cannot read the tags of keys without an alias: missing permission kms:ListResourceTags'
  end
  if key then
    return outcome.done { code = 0, stdout = json.encode(key), stderr = '' }
  end
  return command.not_there(call, keys.VISIBLE_AFTER)
end

--- @class aws.AccessKey
--- @field id string
--- @field secret string secret access key; a secret of the run

local function access_keys(options, user)
  return ask(options, { 'iam', 'list-access-keys' }, { UserName = user }).AccessKeyMetadata
end

local function last_used(options, key)
  local found = ask(options, { 'iam', 'get-access-key-last-used' }, { AccessKeyId = key.AccessKeyId })
  return found.AccessKeyLastUsed.LastUsedDate
end

--- The keys of a user and when each was used, for people.
local function shown_keys(options, user)
  local shown = {}
  for index, key in ipairs(access_keys(options, user)) do
    local used = last_used(options, key)
    shown[index] = ('%s, %s'):format(key.AccessKeyId, used and 'used ' .. used or 'never used')
  end
  return table.concat(shown, '; ')
end

--- Creates one access key for an IAM user. If an interruption loses the key's secret, the key is deleted and replaced.
--- Effect: once
--- Errors: RB0612 · RB0611
--- @param user string IAM user name
--- @param options? aws.Options
--- @return aws.AccessKey
function M.access_key(user, options)
  while true do
    local before = {}
    for _, key in ipairs(access_keys(options, user)) do
      before[key.AccessKeyId] = true
    end
    local is_made, made = pcall(command.run, options, {
      'iam', 'create-access-key', input = { UserName = user }, decode = 'json', quiet = true,
      keep = { ['access key of ' .. user] = '/AccessKey/SecretAccessKey' }, as = 'aws.access_key', intent = {
        text = 'an access key for ' .. user, user = user, before = before, place = command.place_of(options),
        identity = { user, options.id or options.profile or '' }, built_in = true,
      },
    })
    if not is_made and made.detail and made.detail.error == 'LimitExceeded' then
      refuse(('%s has reached the limit of access keys: %s'):format(user, shown_keys(options, user)),
        ('delete an unused key: aws iam delete-access-key --user-name %s --access-key-id …; '
          .. 'then runbook resume'):format(user))
    elseif not is_made then
      error(made, 0)
    elseif not made then
      refuse(('the call that creates an access key for %s was marked as done, so the key\'s secret is lost'):format(
        user),
        ('delete the unused key (to find it, run: aws iam list-access-keys --user-name %s); '
          .. 'then runbook resume --rerun STEP'):format(user))
    elseif made.value.AccessKey then
      return { id = made.value.AccessKey.AccessKeyId, secret = made.value.AccessKey.SecretAccessKey }
    end
    ask(options, { 'iam', 'delete-access-key', idempotent = true }, { UserName = user, AccessKeyId = made.value.lost },
      'NoSuchEntity')
  end
end

-- Nobody can read the secret of a key a second time. Others may have made keys since: ours is as old as the call, and
-- nobody has used it.
--- Evidence: remote
function M.probe.access_key(call)
  local place = call.intent.place
  for _, key in ipairs(access_keys(place, call.intent.user)) do
    local age = not call.intent.before[key.AccessKeyId] and time.parse(key.CreateDate) - call.begun
    if age and age > -60 and age < 600 and not last_used(place, key) then
      return outcome.done { code = 0, stdout = '', stderr = '', value = { lost = key.AccessKeyId } }
    end
  end
  return command.not_there(call, 30)
end

--- @param options aws.Options
--- @return { id: string, region: string }
local function login_of(options)
  if options.id and options.region then
    return { id = options.id, region = options.region }
  end
  return M.connect(options)
end

--- @class aws.Bucket
--- @field name string
--- @field region string

--- Creates an S3 bucket that blocks public access. An existing bucket is verified, and never changed.
--- Effect: idempotent
--- Errors: RB0612 · RB0611 · RB1404 the bucket has another account or region, or allows public access
--- @param name string bucket name, such as "shop-logs"
--- @param options? aws.Options
--- @return aws.Bucket
function M.bucket(name, options)
  local login = login_of(options)
  local owned = { Bucket = name, ExpectedBucketOwner = login.id }
  local is_new = false
  if not buckets.is_there(options, owned) then
    buckets.is_unfinished(name, true)
    local place = login.region ~= 'us-east-1' and { LocationConstraint = login.region } or nil
    is_new = ask(options, { 's3api', 'create-bucket', idempotent = true },
      { Bucket = name, CreateBucketConfiguration = place }, 'BucketAlreadyOwnedByYou', 'BucketAlreadyExists') ~= nil
    if not is_new and not buckets.is_there(options, owned) then -- somebody may have been faster
      refuse(('the new bucket %s is not visible yet'):format(name), 'wait a minute; then runbook resume')
    end
  end
  local region = is_new and login.region or buckets.region(options, owned)
  buckets.require_region(name, region, login.region)
  if buckets.is_unfinished(name) then
    buckets.close(options, owned)
    buckets.is_unfinished(name, false)
  else
    buckets.require_closed(options, owned)
  end
  return { name = name, region = region }
end

function M.preview.bucket(name, options)
  return preview.bucket(name, options, login_of(options))
end

--- @class aws.Zone
--- @field id string
--- @field name_servers string[] name servers for the NS record in the parent zone

--- @class aws.zone.Options: aws.Options
--- @field create? boolean if false, only look up the zone, and return nil if it does not exist

--- Ensures that a public Route 53 hosted zone exists for a domain.
--- Effect: idempotent
--- Replay: reverts nothing
--- Errors: RB0612 · RB0611 · RB1404 several zones have this name
--- @param domain string domain name, such as "shop.example.com"
--- @param options? aws.zone.Options
--- @return aws.Zone
function M.zone(domain, options)
  domain = domain:lower():gsub('%.$', '')
  local reference = uuid('aws.zone ' .. domain)
  local id = zones.find(options, domain)
  if not id and options.create == false then
    return nil
  elseif not id then
    -- With this reference AWS makes one zone, however often it is asked.
    local made = ask(options, { 'route53', 'create-hosted-zone', idempotent = true },
      { Name = domain, CallerReference = reference }, 'HostedZoneAlreadyExists')
    id = made and made.HostedZone.Id:match '[^/]+$' or zones.find(options, domain)
  end
  if not id then
    refuse(('the new hosted zone %s is not visible yet'):format(domain), 'wait a minute; then runbook resume')
  end
  return zones.get(options, id)
end

M.preview.zone = preview.zone

--- @class aws.copy_image.Options: aws.Options
--- @field from string source region
--- @field name string name of the copy; an existing copy with this name is reused

--- @class aws.Image
--- @field id string

--- Copies an AMI to the configured region and waits, without a time limit, until the copy is available.
--- Effect: idempotent
--- Replay: reverts nothing
--- Errors: RB0612 · RB0611 · RB1404 the copy has failed, or an image from another source has the name
--- @param image string ID of the source AMI, such as "ami-0123456789abcdef0"
--- @param options aws.copy_image.Options
--- @return aws.Image
function M.copy_image(image, options)
  local copy, failed = images.find(options, options.name, image)
  if not copy then
    -- With the same token AWS would give back a copy that has failed.
    local token = uuid(('aws.copy_image %s %s%s'):format(image, options.name, failed))
    copy = ask(options, { 'ec2', 'copy-image', idempotent = true }, {
      SourceImageId = image, SourceRegion = options.from, Name = options.name, ClientToken = token,
    }).ImageId
  end
  images.wait(options, copy, image)
  return { id = copy }
end

M.preview.copy_image = preview.copy_image

--- @class aws.AccountOptions: aws.Options
--- @field profile? string profile in ~/.aws/config; default: from the environment
--- @field account? string name of the handle and its target; default: "account", then "account 2" …

--- A handle for an account and a region. Every function of the module is available as a method, such as
--- `shop:bucket 'shop-logs'`. The handle's fields come from AWS, so read them only inside steps. The exception is
--- `env`, which can be read anywhere if the region option is set.
--- @class aws.Account
--- @field name string name of the handle
--- @field id string 12-digit account ID
--- @field region string
--- @field arn string ARN of the caller
--- @field env table environment variables that make other programs use this account: process.run { …, env = shop.env }
local Account = handles.class(M, 'profile')

--- Creates a handle for an account and a region, and records them as a target of the run. A different account or region
--- is rejected on resume.
--- ```lua
--- local aws = require 'aws'
--- local shop = aws.account { profile = 'shop', region = 'eu-central-1' }
--- step('create the bucket', function() return shop:bucket 'shop-logs' end)
--- ```
--- Errors: RB0612 no valid credentials · RB1404 the account does not match `id` · RB1209 the target has changed
--- @param options? aws.AccountOptions
--- @return aws.Account
function M.account(options)
  local name, known = handles.named('account', options)
  local handle = setmetatable({ name = name, options = known }, Account)
  local function make_environment()
    handle.env = handles.over({ AWS_REGION = known.region, AWS_DEFAULT_REGION = known.region }, known.env)
    handle.env.AWS_ENDPOINT_URL = known.endpoint or handle.env.AWS_ENDPOINT_URL
    if known.profile then -- an access key that is left in the environment would win against it
      handle.env = handles.over({
        AWS_PROFILE = known.profile, AWS_ACCESS_KEY_ID = false, AWS_SECRET_ACCESS_KEY = false,
        AWS_SESSION_TOKEN = false,
      }, handle.env)
    end
  end
  make_environment()
  target(name, function()
    local login = M.connect(known)
    known.id, known.region = login.id, login.region
    handle.id, handle.region, handle.arn = login.id, login.region, login.arn
    make_environment() -- the region may be that of the profile
    return { id = login.id, region = login.region }
  end)
  return handle
end

return M
