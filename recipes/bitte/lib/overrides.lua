-- What terraform reads over the configurations that bitte has made, and beside them: they are of 2021, and AWS wants or
-- does some things in another way. Nothing here changes machines that are there.

local json = require 'json'
local names = require 'names'
local user_data = require 'user_data'

local overrides = {}

--- Of a block that may stand there once or several times, all.
local function all_of(block)
  return block and (block[1] and block or { block }) or {}
end

--- An availability zone for each subnet of the servers, unless the repository specifies them. AWS might otherwise put
--- all subnets into one, and its failure would take down the quorum.
--- @return table<string, string> zones by subnet
--- @return string? shortage why the subnets cannot be spread over enough zones
local function choose_availability_zones(account, resources)
  local subnets, types, zones, counted = names.of(resources.aws_subnet), {}, {}, {}
  for _, machine in pairs(resources.aws_instance or {}) do
    types[machine.instance_type] = true
  end
  types = names.of(types)
  for _, name in ipairs(subnets) do
    local subnet = resources.aws_subnet[name]
    if subnet.availability_zone or subnet.availability_zone_id then
      return {}
    end
  end
  if not subnets[1] or not types[1] then
    return {}
  end
  for _, offer in ipairs(account:call({
    'ec2', 'describe-instance-type-offerings', reads = true, input = {
      LocationType = 'availability-zone', Filters = { { Name = 'instance-type', Values = types } },
    },
  }).value.InstanceTypeOfferings) do
    counted[offer.Location] = (counted[offer.Location] or 0) + 1
  end
  for _, zone in ipairs(names.of(counted)) do
    local is_here = zone:sub(1, -2) == account.region -- us-west-2-lax-1a is in another city
    if is_here and counted[zone] == #types then
      table.insert(zones, zone)
    end
  end
  local chosen = {}
  for index, name in ipairs(subnets) do
    chosen[name] = zones[(index - 1) % math.max(#zones, 1) + 1]
  end
  local shortage = ('AWS offers %s in only %d availability zones'):format(table.concat(types, ' and '), #zones)
  return chosen, #zones < math.min(#subnets, 3) and shortage or nil
end

--- Whether AWS makes no launch configurations for the account in a region, as for all that had none in 2024. That is
--- known only once it was asked for one.
local function wants_templates(account, region, configuration)
  local name = 'runbook-asks-whether-there-may-be-one'
  local there = account:call({
    'autoscaling', 'describe-launch-configurations', region = region, reads = true,
  }).value.LaunchConfigurations
  if there[1] and (there[2] or there[1].LaunchConfigurationName ~= name) then
    return false
  end
  local is_made, problem = pcall(account.call, account, {
    'autoscaling', 'create-launch-configuration', region = region, idempotent = true, missing = { 'AlreadyExists' },
    input = {
      LaunchConfigurationName = name, ImageId = configuration.image_id, InstanceType = configuration.instance_type,
    },
  })
  if not is_made and not ((problem.detail or {}).error or ''):find '^UnsupportedOperation' then
    error(problem, 0)
  elseif is_made then
    account:call {
      'autoscaling', 'delete-launch-configuration', region = region, idempotent = true,
      input = { LaunchConfigurationName = name },
    }
  end
  return not is_made
end

--- For each server: the user data that replaces its own, if any, and its provisioners' reference to its Elastic IP.
--- @return table<string, { user_data?: string, address?: string }>
local function inspect_servers(resources)
  local servers = {}
  for name, instance in pairs(resources.aws_instance or {}) do
    servers[name] = { address = json.encode(instance.provisioner or {}):match '%${aws_eip%.[%w_-]+%.public_ip}' }
    if user_data.uses_moving_channel(instance.user_data) then
      servers[name].user_data = ''
    end
  end
  return servers
end

--- bitte names Consul's datacenter after the region, but always configures the provider with eu-central-1.
--- @return table? providers
local function correct_providers(account, providers)
  if providers and providers.consul and providers.consul.datacenter == 'eu-central-1' then
    return { consul = { datacenter = account.region } }
  end
end

--- AWS rejects the options of a peering that is not accepted yet, so they must take its ID from the accepter.
--- @return table? overrides for aws_vpc_peering_connection_options
local function correct_peering_options(resources)
  local accepted_ids, corrected = {}, {}
  for name, accepter in pairs(resources.aws_vpc_peering_connection_accepter or {}) do
    accepted_ids[accepter.vpc_peering_connection_id] = ('${aws_vpc_peering_connection_accepter.%s.id}'):format(name)
  end
  for name, options in pairs(resources.aws_vpc_peering_connection_options or {}) do
    local id = accepted_ids[options.vpc_peering_connection_id]
    corrected[name] = id and { vpc_peering_connection_id = id }
  end
  return next(corrected) and corrected
end

--- Sees what AWS wants to be different in a configuration, for the body of a step.
--- @param account aws.Account
--- @param configuration table
--- @return table { zones, zone_shortage, disks, servers, providers, peering }: the availability zone of each subnet,
---   the root device name for each launch configuration that must become a launch template, and three corrections.
function overrides.needed(account, configuration)
  local resources, by_region, disks = configuration.resource or {}, {}, {}
  for name, one in pairs(resources.aws_launch_configuration or {}) do
    local alias = (one.provider or ''):match '^aws%.(.+)$' -- "aws.eu_central_1"
    local region = alias and alias:gsub('_', '-') or account.region
    if by_region[region] == nil then
      by_region[region] = wants_templates(account, region, one)
    end
    disks[name] = by_region[region] and account:call({
      'ec2', 'describe-images', region = region, input = { ImageIds = { one.image_id } }, reads = true,
    }).value.Images[1].RootDeviceName or nil
  end
  local zones, zone_shortage = choose_availability_zones(account, resources)
  return {
    zones = zones, zone_shortage = zone_shortage, disks = disks, servers = inspect_servers(resources),
    providers = correct_providers(account, configuration.provider), peering = correct_peering_options(resources),
  }
end

--- A launch template that says what a launch configuration does. `name` is that of both, `disk` that of the image.
local function template_of(name, old, disk)
  local disks = {}
  for _, kind in ipairs { 'root_block_device', 'ebs_block_device' } do
    for _, block in ipairs(all_of(old[kind])) do
      local ebs = {}
      for key, value in pairs(block) do
        ebs[key] = key ~= 'device_name' and value or nil
      end
      disks[#disks + 1] = { device_name = block.device_name or disk, ebs = { ebs } }
    end
  end
  return {
    provider = old.provider, name = old.name, name_prefix = old.name_prefix, image_id = old.image_id,
    instance_type = old.instance_type, key_name = old.key_name, ebs_optimized = old.ebs_optimized,
    user_data = old.user_data and ('${base64encode(local.runbook_user_data["%s"])}'):format(name) or nil,
    iam_instance_profile = old.iam_instance_profile and { { name = old.iam_instance_profile } } or nil,
    placement = old.placement_tenancy and { { tenancy = old.placement_tenancy } } or nil,
    network_interfaces = old.security_groups and { {
      associate_public_ip_address = old.associate_public_ip_address, security_groups = old.security_groups,
      delete_on_termination = true,
    } } or nil,
    block_device_mappings = disks[1] and disks or nil, lifecycle = { { create_before_destroy = true } },
  }
end

--- The clients of a cluster from templates, where AWS makes no launch configurations.
--- @param over table resources that are read over others
--- @return table what terraform reads beside the configuration
local function use_templates(resources, disks, over)
  local templates, texts = {}, {}
  over.aws_launch_configuration, over.aws_autoscaling_group = {}, {}
  for name, disk in pairs(disks) do
    local old = resources.aws_launch_configuration[name]
    templates[name], texts[name] = template_of(name, old, disk), old.user_data
    over.aws_launch_configuration[name] = { count = 0 }
    for group, its in pairs(resources.aws_autoscaling_group or {}) do
      if (its.launch_configuration or ''):find(('aws_launch_configuration.%s.'):format(name), 1, true) then
        local template = '${aws_launch_template.' .. name
        over.aws_autoscaling_group[group] = {
          launch_configuration = '${null}',
          launch_template = { { id = template .. '.id}', version = template .. '.latest_version}' } },
        }
      end
    end
  end
  return { locals = { runbook_user_data = texts }, resource = { aws_launch_template = templates } }
end

--- What terraform reads over a configuration, and beside it. Terraform only makes machines: their provisioners would
--- run side by side, and race for one CA; one that failed would have the machine replaced.
--- @param configuration table
--- @param backend table where its state is
--- @param needed table of overrides.needed
--- @return table over it
--- @return table beside it
function overrides.of(configuration, backend, needed)
  local resources, machines, subnets = configuration.resource or {}, {}, {}
  for name in pairs(resources.aws_instance or {}) do
    local server = needed.servers[name] or {}
    -- The reference makes the instance wait for its Elastic IP, which AWS cannot attach while the instance is pending.
    -- An override file cannot set depends_on.
    local command = server.address and 'true ' .. server.address or 'true'
    machines[name] = {
      user_data = server.user_data,
      lifecycle = { { prevent_destroy = true, ignore_changes = { 'user_data', 'ami' } } },
      provisioner = { { ['local-exec'] = { command = command } } },
    }
  end
  for name, zone in pairs(needed.zones) do
    subnets[name] = { -- one that is there stays where it is
      availability_zone = zone, lifecycle = { { ignore_changes = { 'availability_zone' } } },
    }
  end
  local over = {
    aws_instance = next(machines) and machines, aws_subnet = next(subnets) and subnets,
    aws_vpc_peering_connection_options = needed.peering,
  }
  local beside, outputs = {}, nil
  if next(needed.disks) then
    beside = use_templates(resources, needed.disks, over)
    outputs = json.encode(configuration.output):gsub('aws_launch_configuration%.', 'aws_launch_template.')
  end
  -- Terraform takes no `resource` without any.
  return {
    terraform = { backend = backend }, resource = next(over) and over or nil, output = outputs and json.decode(outputs),
    provider = needed.providers,
  }, beside
end

return overrides
