-- Creates everything that a bitte cluster needs in an AWS account. A second run changes nothing.
--
--   runbook run recipes/bitte/prepare -p cluster=infra-production -p domain=infra.aws.example.com \
--     -p profile=infra -p admins=ada,grace -p parent_profile=main

local admins = require 'admins'
local aws = require 'aws'
local built_image = require 'built_image'
local delegation = require 'delegation'
local images = require 'images'
local key_policy = require 'key_policy'
local names = require 'names'
local parameters = require 'parameters'
local quotas = require 'quotas'
local state = require 'state'

local p = recipe {
  name = 'bitte/prepare',
  summary = 'Prepare an AWS account for a cluster: admins, KMS key, bucket, DNS zone, images',
  params = parameters.of({ 'cluster', 'domain', 'profile', 'region', 'admins' }, {
    account = param.string {
      required = false, help = '12-digit ID of the AWS account; the recipe fails if the credentials belong to a '
        .. 'different account',
    },
    regions = param.list {
      of = param.enum(parameters.REGIONS), default = {},
      help = 'additional regions for Nomad clients; the client image is copied to each region',
    },
    core_nodes = param.enum { '3', '5', default = '3', help = 'number of core nodes' },
    group = param.string {
      default = 'cluster-admins', help = 'IAM group of the admins; bitte reserves the name "admins"',
    },
    keys = param.path { default = 'keys/bitte', help = 'directory for the credentials of new admins' },
    role = param.string {
      default = 'OrganizationAccountAccessRole',
      help = 'IAM role through which AWS Organizations accesses the account; used only if the role exists',
    },
    bucket = param.string { required = false, help = 'S3 bucket name (default: CLUSTER-ACCOUNT)' },
    parent_profile = param.string {
      required = false,
      help = 'AWS profile of the account that hosts the parent DNS zone; if omitted, you add the NS record manually',
    },
    core_image = param.string { required = false, help = 'AMI of the core nodes, in any region (default: build one)' },
    client_image = param.string { required = false, help = 'AMI of the clients, with ZFS (default: build one)' },
    image_region = param.enum {
      values = parameters.REGIONS, default = 'eu-central-1', help = 'region of the AMIs given by the core_image and '
        .. 'client_image parameters',
    },
    image_profile = param.string {
      required = false, help = 'AWS profile of the account that owns the images (default: the value of the profile '
        .. 'parameter)',
    },
    bitte = param.string { default = built_image.BITTE, help = 'bitte flake used to build the images' },
  }),
  needs = {
    aws = { version = '*', with = { profile = 'profile' } }, dig = { version = '*', unless = 'parent_profile' },
    nix = { version = '*', unless = 'core_image' },
  },
  lock = function(p)
    parameters.refuse_login('bitte', p.bitte,
      'remove the credentials from the URL, and put them in ~/.netrc (the netrc-file setting in nix.conf)')
    return 'bitte/prepare'
  end,
}

parameters.check(p)
local domain = p.domain:lower():gsub('%.$', '')
local account = aws.account { profile = p.profile, region = p.region, id = p.account }
local parent = p.parent_profile and aws.account { profile = p.parent_profile, region = p.region }
local owner = p.image_profile and aws.account { profile = p.image_profile, region = p.image_region } or account

log 'this recipe has never run on real AWS; its KMS key, bucket, hosted zone and images cost money'

-- Check the availability zones, quotas, images and parent zone before anything is created.
local USABLE = {
  { Name = 'state', Values = { 'available' } }, { Name = 'zone-type', Values = { 'availability-zone' } },
}
local regions = { [p.region] = true }
for _, region in ipairs(p.regions) do
  regions[region] = true
end
each('check availability zones', names.of(regions), function(region)
  local found = account:call({
    'ec2', 'describe-availability-zones', region = region, input = { Filters = USABLE }, reads = true,
  }).value.AvailabilityZones
  if #found < 3 then
    fail {
      ('%s has %d availability zones for this account, but a cluster needs three'):format(region, #found),
      hint = 'choose another region', exit = 2, final = true,
    }
  end
end)

quotas.check(account, tonumber(p.core_nodes))
step('check for removed admins', function() admins.check_removed(account, p) end)
local located = images.locate(account, owner, p)
if parent then
  step('check the parent zone', function() delegation.check_parent(parent, domain) end)
end

-- IAM users and their access keys
local arns, people = admins.make(account, p), {}
for index, admin in ipairs(p.admins) do
  people[index] = arns[admin]
end

-- S3 bucket, KMS key, and the Route 53 hosted zone with its NS record. The bucket is free, and its name may be taken.
local bucket = step('create the S3 bucket', function()
  return account:bucket(p.bucket or ('%s-%s'):format(p.cluster, account.id))
end)
local key = step('create the KMS key', { retry = { attempts = 12, max = '15s' } }, function() -- KMS sees new users late
  return account:key('alias/bitte-' .. p.cluster, {
    description = 'bitte ' .. p.cluster, policy = key_policy.of(account, people, p.role),
  })
end)
local zone = step('create the hosted zone', function()
  return account:zone(domain)
end)
--- Another AWS customer could take over a domain that is delegated to the name servers of a deleted zone.
local function check_zone()
  if (account:zone(domain, { create = false }) or {}).id ~= zone.id then
    fail {
      ('the hosted zone %s of %s was deleted during this run'):format(zone.id, domain),
      hint = 'start a new run with the same parameters, which delegates the domain to a new zone',
      exit = 12, final = true,
    }
  end
end
delegation.write(parent, domain, zone, check_zone)

-- AMIs
local got, others = images.get(account, owner, p, located, bucket.name)

output(step('record outputs for bootstrap', { on_replay = 'repeat' }, function()
  check_zone()
  local previous = state.get('bitte/' .. p.cluster) or {}
  if not others and previous.client_image == got.client then -- omitting the regions does not forget their images
    others = previous.client_images
  end
  return state.put('bitte/' .. p.cluster, {
    account = account.id, region = p.region, domain = domain, kms = key.arn, bucket = bucket.name, admins = p.admins,
    core_image = got.core, client_image = got.client, client_images = others,
  })
end))
