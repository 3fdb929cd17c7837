-- Buckets of S3: whose they are, and who sees what is in them.
local buckets, handles = ...
local json = require 'json'
local command = require 'runbook.aws.command'
local ask, refuse = command.ask, command.refuse

--- Returns whether the account has a bucket. Names are those of the whole world: fails if this one is a stranger's.
--- @param options aws.Options
--- @param owned { Bucket: string, ExpectedBucketOwner: string }
--- @return boolean
function buckets.is_there(options, owned)
  local is_ours, problem = pcall(ask, options, { 's3api', 'head-bucket' }, owned, '404', 'NoSuchBucket')
  if is_ours then
    return problem ~= nil
  elseif problem.detail.error ~= '403' then
    error(problem, 0)
  end
  for _, bucket in ipairs(ask(options, { 's3api', 'list-buckets' }).Buckets) do
    if bucket.Name == owned.Bucket then
      refuse(('access denied to the bucket %s, which belongs to this account'):format(owned.Bucket),
        'grant the IAM permission s3:ListBucket; then runbook resume')
    end
  end
  refuse(('the bucket %s belongs to another account'):format(owned.Bucket),
    'bucket names are globally unique: choose another name')
end

-- Locations that are not the name of their region.
local LEGACY_LOCATIONS = { [''] = 'us-east-1', EU = 'eu-west-1' }

--- Returns the region of a bucket.
--- @param options aws.Options
--- @param owned { Bucket: string, ExpectedBucketOwner: string }
--- @return string
function buckets.region(options, owned)
  local location = ask(options, { 's3api', 'get-bucket-location' }, owned).LocationConstraint or ''
  return LEGACY_LOCATIONS[location] or location
end

--- Fails if a bucket is not in the expected region.
--- @param name string
--- @param region string
--- @param expected string
function buckets.require_region(name, region, expected)
  if region ~= expected then
    refuse(('the bucket %s is in %s, not in %s'):format(name, region, expected),
      "choose another bucket name, or use the bucket's region")
  end
end

local BLOCK = {
  BlockPublicAcls = true, IgnorePublicAcls = true, BlockPublicPolicy = true, RestrictPublicBuckets = true,
}

--- Returns whether all public access to a bucket is blocked.
--- @param options aws.Options
--- @param owned { Bucket: string, ExpectedBucketOwner: string }
--- @return boolean?
function buckets.is_closed(options, owned)
  local found = ask(options, { 's3api', 'get-public-access-block' }, owned, 'NoSuchPublicAccessBlockConfiguration')
  return found and json.encode(found.PublicAccessBlockConfiguration) == json.encode(BLOCK)
end

--- Blocks all public access to a bucket.
--- @param options aws.Options
--- @param owned { Bucket: string, ExpectedBucketOwner: string }
function buckets.close(options, owned)
  ask(options, { 's3api', 'put-public-access-block', idempotent = true },
    handles.over(owned, { PublicAccessBlockConfiguration = BLOCK }))
  if not buckets.is_closed(options, owned) then
    refuse(('public access to the bucket %s is not blocked yet'):format(owned.Bucket),
      'wait a minute; then runbook resume')
  end
end

--- Fails unless an existing bucket blocks all public access. Blocking it could take someone's website offline.
--- @param options aws.Options
--- @param owned { Bucket: string, ExpectedBucketOwner: string }
function buckets.require_closed(options, owned)
  if buckets.is_closed(options, owned) then
    return
  end
  local words = handles.joined({ 'aws', 's3api', 'put-public-access-block', '--bucket', owned.Bucket },
    options.profile and { '--profile', options.profile }, options.endpoint and { '--endpoint-url', options.endpoint },
    { '--public-access-block-configuration', json.encode(BLOCK) })
  refuse(('the bucket %s already exists, and does not block all public access'):format(owned.Bucket),
    ('choose another name; or, if nothing in the bucket must stay public, run: %s; then runbook resume'):format(
      handles.shell_line(words)))
end

--- Returns whether an attempt of the step has begun to create the bucket, and has not yet blocked public access.
--- @param name string
--- @param value? boolean records this value first
--- @return boolean?
function buckets.is_unfinished(name, value)
  return handles.step_flag('aws.bucket ' .. name, value)
end

return buckets
