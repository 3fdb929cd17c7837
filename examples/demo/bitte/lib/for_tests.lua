-- Mocks for the tests of recipes/bitte and its demo: AWS and Terraform Cloud, and all that `bootstrap` is tested with.

local machines = require 'machines_for_tests'
local repository = require 'repository_for_tests'
local test = require 'test'

local M = { machines = machines.machines, repository = repository.repository, skeleton = repository.skeleton }

--- AWS, where the caller is an IAM user.
--- @param user? string ARN of another caller
--- @param is_new? boolean it makes no launch configurations for the account
function M.aws(user, is_new)
  local configurations = {}
  local answers = {
    ['get-caller-identity'] = function() return { Arn = user or 'arn:aws:iam::123456789012:user/ada' } end,
    ['get-user'] = function(call)
      local path = user and user:match 'user(/.*/)' or '/'
      return { User = { UserName = call.input.UserName, Path = path } }
    end,
    ['describe-instance-type-offerings'] = function()
      local offers = {}
      for index, zone in ipairs { 'eu-central-1c', 'eu-central-1a', 'eu-central-1b', 'eu-central-1-ham-1a' } do
        offers[index] = { InstanceType = 't3a.xlarge', Location = zone }
      end
      return { InstanceTypeOfferings = offers }
    end,
    ['describe-launch-configurations'] = function()
      return { LaunchConfigurations = { unpack(configurations) } }
    end,
    ['create-launch-configuration'] = function(call)
      configurations[1] = { LaunchConfigurationName = call.input.LaunchConfigurationName }
    end,
    ['delete-launch-configuration'] = function() configurations = {} end,
    ['describe-images'] = function()
      local disks = { { Ebs = { VolumeSize = 1 } }, { Ebs = { VolumeSize = 4 } } }
      return { Images = { { RootDeviceName = '/dev/xvda', BlockDeviceMappings = disks } } }
    end,
  }
  return {
    ['aws.connect'] = { id = '123456789012', region = 'eu-central-1' },
    ['aws.call'] = function(call)
      if is_new and call.list[2] == 'create-launch-configuration' then
        return test.failure('RB0612', 'not available in your account', { detail = { error = 'UnsupportedOperation' } })
      end
      return { value = answers[call.list[2]](call) }
    end,
    state = function() return configurations end,
  }
end

--- Terraform Cloud, where nothing is yet but the teams that each organisation has. Of a list it shows one at a time.
function M.terraform_cloud()
  local there = {}
  local teams = {
    { id = 'team-1', attributes = { name = 'builders' } }, { id = 'team-2', attributes = { name = 'owners' } },
  }
  local function searched(path, query)
    local list = path:find '/teams$' and { unpack(teams) } or {}
    for name, one in pairs(there) do
      list[#list + 1] = name:find(path .. '/', 1, true) and one or nil
    end
    for _, one in ipairs(list) do
      if not query or query.q == one.attributes.name or query.q == one.attributes.email then
        return { status = 200, value = { data = { one } } }
      end
    end
    return { status = 200, value = { data = {} } }
  end
  local function document(path)
    return { status = 200, value = { data = there[path] } }
  end
  return {
    ['http.get'] = function(call)
      local path = call.url:match '/organizations/(.*)$'
      if path:find '/teams$' or path:find '/organization%-memberships$' then
        return searched(path, call.query)
      end
      return there[path] and document(path) or { status = 404, value = {} }
    end,
    ['http.post'] = function(call)
      local data, path = call.json.data, call.url:match '/organizations/?(.*)$'
      local name = data.attributes.name or data.attributes.email
      path = (path ~= '' and path .. '/' or '') .. name
      if there[path] then
        return { status = 422, value = {} }
      end
      there[path] = { id = name, attributes = data.attributes, relationships = data.relationships }
      return document(path)
    end,
    state = function() return there end,
  }
end

--- What `bootstrap` is tested with.
--- @param more? table in the place of one of the parts: aws, cloud, repository, terraform, machines, hashicorp
function M.bootstrap(more)
  more = more or {}
  return {
    params = {
      cluster = 'infra-production', domain = 'infra.example.org', profile = 'infra', admins = 'ada,grace',
      skeleton = 'old', kms = 'arn:aws:kms:eu-central-1:123456789012:key/1', bucket = 'infra-bucket',
      core_image = 'ami-00000001', client_image = 'ami-00000002', terraform_token = 'correct-horse',
      email = 'ada@example.org',
    },
    files = M.skeleton 'old',
    calls = {
      more.aws or M.aws(), more.cloud or M.terraform_cloud(), more.repository or M.repository(),
      more.terraform or repository.terraform(), more.machines or M.machines(), more.hashicorp or machines.hashicorp(),
    },
    answers = {
      ['approve the repository'] = true, ['approve network'] = true, ['approve core'] = true,
      ['approve consul'] = true, ['approve clients'] = true,
    },
  }
end

return M
