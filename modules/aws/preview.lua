-- Predicts the calls of the module in a dry run. These functions only read.
local preview = ...
local data = require 'data'
local command = require 'runbook.aws.command'
local buckets, images = require 'runbook.aws.buckets', require 'runbook.aws.images'
local keys, zones = require 'runbook.aws.keys', require 'runbook.aws.zones'

--- @param alias string
--- @param options aws.key.Options
--- @return table
function preview.key(alias, options)
  local found = command.ask(options, { 'kms', 'describe-key' }, { KeyId = alias }, 'NotFoundException')
  if not found then
    return { changes = true, note = 'no KMS key has this alias yet' }
  end
  local key = found.KeyMetadata
  keys.require_enabled(alias, key)
  local result = { id = key.KeyId, arn = key.Arn }
  if options.policy and keys.completed_policy(options, key.KeyId, options.policy) then
    return { changes = true, note = 'updates the key policy', result = result }
  end
  return { changes = false, result = result }
end

--- @param name string
--- @param options aws.Options
--- @param login { id: string, region: string }
--- @return table
function preview.bucket(name, options, login)
  local owned = { Bucket = name, ExpectedBucketOwner = login.id }
  local result = { name = name, region = login.region }
  if not buckets.is_there(options, owned) then
    return { changes = true, note = 'creates the bucket', result = result }
  end
  buckets.require_region(name, buckets.region(options, owned), login.region)
  if buckets.is_unfinished(name) then
    return { changes = true, note = 'blocks public access', result = result }
  end
  buckets.require_closed(options, owned)
  return { changes = false, result = result }
end

--- @param domain string
--- @param options aws.zone.Options
--- @return table
function preview.zone(domain, options)
  local id = zones.find(options, (domain:lower():gsub('%.$', '')))
  if id then
    return { changes = false, result = zones.get(options, id) }
  elseif options.create == false then
    return { changes = false, result = data.null }
  end
  return { changes = true, note = 'creates the hosted zone' }
end

--- @param image string
--- @param options aws.copy_image.Options
--- @return table
function preview.copy_image(image, options)
  local copy = images.find(options, options.name, image)
  if not copy then
    return { changes = true, note = ('copies %s from %s'):format(image, options.from) }
  end
  if command.ask(options, { 'ec2', 'describe-images' }, { ImageIds = { copy } }).Images[1].State ~= 'available' then
    return { unknown = ('the copy %s is not available yet'):format(copy), fields = { id = copy } }
  end
  return { changes = false, result = { id = copy } }
end

return preview
