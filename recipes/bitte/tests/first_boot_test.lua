-- The corrections that bitte's machines need for their first boot.
local bitte = require 'for_tests'
local fs = require 'fs'
local json = require 'json'
local overrides = require 'overrides'
local test = require 'test'

local function read(run, path)
  return fs.read(('%s/infra-ops/%s'):format(run.folder, path))
end

local function with_user_data(text)
  return bitte.bootstrap { repository = bitte.repository { user_data = text } }
end

test('servers start without the default user data, after their Elastic IP', function()
  local options = bitte.bootstrap()
  options.answers['approve core'] = nil
  local run = test.run('../bootstrap.lua', options)
  local server = json.decode(read(run, 'runbook_override.tf.json')).resource.aws_instance['core-2']
  test.equal(server.user_data, '')
  test.equal(server.provisioner[1]['local-exec'].command, 'true ${aws_eip.core-2.public_ip}')
end)

test('custom user data is kept', function()
  test.equal(test.run('../bootstrap.lua', with_user_data 'echo true >/etc/ready').status, 'ok')
end)

test('unfinished custom user data stops the run', function()
  test.equal(test.run('../bootstrap.lua', with_user_data 'exit 1').error.path, 'wait for the first boot')
end)

test('a second run does not wait for custom user data', function()
  local options = with_user_data 'echo true >/etc/ready'
  local run = test.run('../bootstrap.lua', options)
  run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = options.answers })
  test.equal(run.status, 'ok')
end)

test("the clients' file systems match their image", function()
  for _, has_two_disks in ipairs { true, false } do
    local options = bitte.bootstrap()
    options.answers = {}
    local call_aws = options.calls[1]['aws.call']
    options.calls[1]['aws.call'] = function(call)
      local result = call_aws(call)
      if call.list[2] == 'describe-images' and not has_two_disks then
        result.value.Images[1].BlockDeviceMappings[2] = { VirtualName = 'ephemeral0' }
      end
      return result
    end
    local file = read(test.run('../bootstrap.lua', options), 'clusters/infra/production/default.nix')
    test.equal(file:find '"tank/system/root"' ~= nil, has_two_disks)
  end
end)

--- Passes the response of `describe-images` for one AMI through `change`.
local function change_image(options, id, change)
  local call_aws = options.calls[1]['aws.call']
  options.calls[1]['aws.call'] = function(call)
    local result = call_aws(call)
    if call.list[2] == 'describe-images' and call.input.ImageIds[1] == id then
      change(result.value.Images)
    end
    return result
  end
end

local function make_uefi(images)
  images[1].ImageId, images[1].BootMode = 'ami-uefi', 'uefi'
end

test('a UEFI or missing image stops the run before the repository is created', function()
  for _, id in ipairs { 'ami-00000001', 'ami-00000002' } do
    for message, change in pairs { ['boots with UEFI'] = make_uefi, ['does not exist'] = table.remove } do
      local options = bitte.bootstrap()
      change_image(options, id, change)
      local run = test.run('../bootstrap.lua', options)
      test.equal({ run.error.message:match(message), fs.exists(run.folder .. '/infra-ops') }, { message, false })
    end
  end
end)

test('an existing repository may name a deregistered image, but not a UEFI image', function()
  for path, change in pairs { ['evaluate the flake'] = make_uefi, ['approve network'] = table.remove } do
    local options = bitte.bootstrap()
    options.answers = { ['approve the repository'] = true }
    local run = test.run('../bootstrap.lua', options):cancel()
    change_image(options, 'ami-00000001', change)
    run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = {}, calls = options.calls })
    test.equal(run.error.path, path)
  end
end)

test('too few availability zones stop a plan that creates the subnets, and no other', function()
  for address, path in pairs { ['aws_subnet.core-3'] = 'plan core', ['aws_eip.core-3'] = 'approve core' } do
    local options = bitte.bootstrap()
    options.answers['approve core'] = nil
    local call_aws = options.calls[1]['aws.call']
    options.calls[1]['aws.call'] = function(call)
      local result = call_aws(call)
      table.remove(result.value.InstanceTypeOfferings or {}, 1)
      return result
    end
    options.calls[4]['terraform.plan'] = function(call)
      return { id = call.workspace, changes = { { action = 'create', address = address } }, lost = {} }
    end
    test.equal(test.run('../bootstrap.lua', options).error.path, path)
  end
end)

test("the clients' system is in the cache before they are created", function()
  local options = bitte.bootstrap()
  options.answers['approve clients'] = nil
  local calls = {}
  for _, call in ipairs(test.run('../bootstrap.lua', options).calls) do
    if call.step == 'cache the client systems' then
      calls[call.name] = call
    end
  end
  test.equal(calls['nix.build'].options.attribute,
    'nixosConfigurations.infra-production-client.config.system.build.toplevel')
  test.equal({ unpack(calls['process.run'].options.argv, 4, 5) }, {
    's3://infra-bucket/infra/binary-cache/?region=eu-central-1&secret-key=secrets/nix-secret-key-file',
    calls['nix.build'].result,
  })
end)

test("the consul workspace uses the cluster's datacenter", function()
  local configuration = { provider = { consul = { datacenter = 'eu-central-1' } } }
  local needed = overrides.needed({ region = 'us-east-2' }, configuration)
  test.equal(overrides.of(configuration, {}, needed).provider, { consul = { datacenter = 'us-east-2' } })
end)

test('a vault without an active server fails the final check', function()
  local options = bitte.bootstrap()
  options.calls[6]['vault.health'] = { state = 'standby', leader = '' }
  test.equal(test.run('../bootstrap.lua', options).error.path, 'wait for a healthy cluster')
end)
