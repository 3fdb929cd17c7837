-- An account is prepared: what is made, what stays, and what only a person can say.
local fs = require 'fs'
local plays = require 'account_for_tests'
local test = require 'test'

local INFRA, MAIN, MAKERS = '111111111111', '222222222222', '333333333333'

local function accounts()
  return plays.accounts({ infra = INFRA, main = MAIN, makers = MAKERS }, {
    ['ami-c0'] = { OwnerId = MAKERS, region = 'eu-central-1' },
    ['ami-c1'] = { OwnerId = MAKERS, region = 'eu-central-1' },
  })
end

local function options(world, changed)
  local params = {
    cluster = 'infra-production', domain = 'infra.example.com', profile = 'infra', region = 'eu-west-3',
    admins = { 'ada', 'grace' }, parent_profile = 'main', core_image = 'ami-c0', client_image = 'ami-c1',
    image_profile = 'makers',
  }
  for name, value in pairs(changed or {}) do
    params[name] = value or nil
  end
  return { params = params, calls = { world } }
end

local function changes(run)
  local count = 0
  for _, call in ipairs(run.calls) do
    local is_made = call.name == 'aws.call' and not call.options.reads or call.name == 'aws.access_key'
    count = count + (is_made and 1 or 0)
  end
  return count
end

test('an account has all that a cluster needs, through crashes', function()
  local world = accounts()
  local run = test.run('../prepare.lua', options(world))
  test.equal(run.error, nil)
  test.equal(run.outputs, {
    account = INFRA, region = 'eu-west-3', domain = 'infra.example.com', admins = { 'ada', 'grace' },
    kms = 'arn:aws:kms:eu-west-3:111111111111:key/k', bucket = 'infra-production-111111111111',
    core_image = 'ami-cc0', client_image = 'ami-cc1',
  })
  local made = world.state()
  test.equal(made.records['infra.example.com'].ResourceRecords[4], { Value = plays.SERVERS[4] })
  test.equal(made.images['ami-cc1'].OwnerId, INFRA)
  test.equal(made.aliases['alias/bitte-infra-production'][3].Principal.AWS,
    { 'arn:aws:iam::111111111111:user/ada', 'arn:aws:iam::111111111111:user/grace' })
  test.equal(made.secrets, 2)
end)

test('run again it changes nothing', function()
  local world = accounts()
  local first = test.run('../prepare.lua', options(world))
  local second = test.run('../prepare.lua', { after = first, params = options(world).params })
  test.equal({ second.error, changes(second) }, { nil, 0 })
  test.equal(second.outputs, first.outputs)
end)

test('the login of a new admin is where a person finds it, and in no journal', function()
  local told = options(accounts())
  told.files = { ['keys/bitte/.gitignore'] = 'theirs' }
  local run = test.run('../prepare.lua', told)
  test.equal(fs.read(run.folder .. '/keys/bitte/.gitignore'), 'theirs\n*.credentials\n')
  local file = run.folder .. '/keys/bitte/infra-production/ada.credentials'
  test.equal(fs.read(file), '[infra-production]\naws_access_key_id = AKIA1\naws_secret_access_key = wJalrXUtnFEMI1\n')
  test.equal(fs.stat(file).mode, '0600')
end)

test('a region with two zones is refused before anything is made', function()
  local world = accounts()
  local run = test.run('../prepare.lua', options(world, { regions = { plays.SMALL } }))
  test.equal(run.error.message, 'us-west-1 has 2 availability zones for this account, but a cluster needs three')
  test.equal(changes(run), 0)
end)

test('names that AWS or nix would refuse later are refused before anything is made', function()
  for problem, changed in pairs {
    ['"infra production" is not a valid cluster name'] = { cluster = 'infra production' },
    ['"-x.example.com" is not a valid domain'] = { domain = '-x.example.com' },
    ['at least one admin is required'] = { admins = '' },
    ['the admin ada is listed twice'] = { admins = { 'ada', 'ada' } },
  } do
    local run = test.run('../prepare.lua', options(accounts(), changed))
    test.equal({ run.status, run.error.message, changes(run) }, { 'cancelled', problem, 0 })
  end
end)

test('the region of the servers may be named among the others', function()
  local run = test.run('../prepare.lua', options(accounts(), { regions = { 'eu-west-3', 'us-east-2' } }))
  test.equal(run.error, nil)
end)

test('clients have their image in each region in which they are to run', function()
  local world = accounts()
  local given = { regions = { 'us-east-2', 'eu-west-3', 'us-west-2' } }
  local run = test.run('../prepare.lua', options(world, given))
  test.equal(run.outputs.client_images, { ['us-east-2'] = 'ami-cc1-us-east-2', ['us-west-2'] = 'ami-cc1-us-west-2' })
  test.equal({ run.outputs.client_image, world.state().images['ami-cc1-us-west-2'].region }, { 'ami-cc1', 'us-west-2' })
  local second = test.run('../prepare.lua', { after = run, params = options(world, given).params })
  test.equal({ second.error, changes(second), second.outputs }, { nil, 0, run.outputs })
end)

test('an access key that nobody has ever used is replaced if a person says so', function()
  for _, has_it in ipairs { true, false } do
    local world = accounts()
    world.state().users.ada, world.state().keys.ada = true, { AccessKeyId = 'AKIALOST' }
    local asked = options(world)
    asked.answers = { ['say whether ada has the secret of AKIALOST'] = { has_it = has_it } }
    local run = test.run('../prepare.lua', asked)
    test.equal(run.error, nil)
    test.equal(world.state().keys.ada.AccessKeyId == 'AKIALOST', has_it)
    test.equal(test.run('../prepare.lua', { after = run, params = asked.params, answers = {} }).error, nil)
  end
end)

test('a domain that another zone serves is taken only with consent', function()
  local world = accounts()
  local old = { Name = 'infra.example.com.', Type = 'NS', ResourceRecords = { { Value = 'ns-9.example.net.' } } }
  world.state().records['infra.example.com'] = old
  local asked = options(world)
  asked.answers = { ['approve the delegation change'] = false }
  test.equal(test.run('../prepare.lua', asked).status, 'failed')
  test.equal(world.state().records['infra.example.com'], old)
end)

test('where the zone above is in no account of ours, a person writes the record', function()
  local world, asked = accounts(), 0
  local by_hand = options(world, { parent_profile = false })
  by_hand.calls['process.run'] = function(call)
    if call.argv[2] == '+short' then
      return { value = call.argv[4] == 'example.com' and { 'ns.example.com.' } or {} }
    end
    test.equal({ call.argv[2], call.argv[#call.argv] }, { '@ns.example.com.', 'infra.example.com' })
    asked = asked + 1
    local lines = { 'example.com.\t300\tIN\tNS\tns.example.com.' }
    for _, server in ipairs(asked > 2 and plays.SERVERS or {}) do
      lines[#lines + 1] = ('infra.example.com.\t300\tIN\tNS\t%s.'):format(server)
    end
    return { value = lines }
  end
  by_hand.answers = { ['write the NS record of infra.example.com'] = true }
  test.equal(test.run('../prepare.lua', by_hand).error, nil)
  test.equal(asked, 3)
end)

test('an image of somebody else is not copied, and its account is named', function()
  local run = test.run('../prepare.lua', options(accounts(), { image_profile = 'infra' }))
  test.equal(run.error.message,
    'the account 111111111111 cannot find the image ami-c0 in eu-central-1: '
      .. 'it was removed, or belongs to another account')
  test.equal(changes(run), 0)
end)

test('what AWS allows too little of is said with the command that asks for more', function()
  local world = accounts()
  world.state().addresses = '5'
  local said = table.concat(test.run('../prepare.lua', options(world)).log, '\n')
  test.equal(said:match 'need 5 public addresses, but the account\'s quota allows (%d)', '4')
  test.equal(said:match '%-%-profile (%S+)', 'infra')
  test.equal(said:match '%-%-quota%-code (%S+)', 'L-0263D0A3')
end)

test('the vCPU quota must cover the clients too', function()
  local said = table.concat(test.run('../prepare.lua', options(accounts())).log, '\n')
  test.equal({ said:match "need (%d+) vCPUs, but the account's quota allows (%d+)" }, { '82', '64' })
end)

--- A run for which images are built.
local function building_in(world)
  local building = options(world, { core_image = false, client_image = false, image_profile = false })
  building.files = {
    ['out/bin/upload'] = 'x/create-amis.sh made/core\nx/create-amis.sh made/zfs\n',
    ['made/core/nix-support/image-info.json'] = '{"disks": {'
      .. '"root": {"file": "made/core/nixos.vhd", "logical_bytes": "8589934592"}}}',
    ['made/zfs/nix-support/image-info.json'] = '{"boot_mode": "legacy-bios", "disks": {'
      .. '"boot": {"file": "made/zfs/boot.vhd", "logical_bytes": "1073741824"},'
      .. '"root": {"file": "made/zfs/root.vhd", "logical_bytes": "3221225473"}}}',
  }
  building.calls['process.run'] = { value = { { outputs = { out = 'out' } } } }
  return building
end

test('images that nobody lends are built, and belong to the account alone', function()
  local world = accounts()
  local run = test.run('../prepare.lua', building_in(world))
  test.equal({ run.error, run.outputs.core_image, run.outputs.client_image }, { nil, 'ami-b1', 'ami-b2' })
  local root = world.state().images['ami-b2'].disks[2]
  test.equal({ root.DeviceName, root.Ebs.SnapshotId, root.Ebs.VolumeSize }, { '/dev/xvdb', 'snap-root.vhd', 4 })
  test.equal(world.state().lent, {})
end)

test('the images are recognized in either order', function()
  local building = building_in(accounts())
  building.files['out/bin/upload'] = 'x/create-amis.sh made/zfs\nx/create-amis.sh made/core\n'
  building.files['made/core/nix-support/image-info.json'] = '{"file": "made/core/nixos.vhd", "logical_bytes": "1"}'
  local run = test.run('../prepare.lua', building)
  test.equal({ run.outputs.core_image, run.outputs.client_image }, { 'ami-b1', 'ami-b2' })
end)

test('a UEFI image is rejected, whether it is given, built or left by an earlier run', function()
  local world = accounts()
  world.state().images['ami-c1'].boot_mode = 'uefi'
  local run = test.run('../prepare.lua', options(world))
  test.equal({ run.exit, run.error.message:match '%S+ boots with UEFI', changes(run) },
    { 12, 'ami-c1 boots with UEFI', 0 })

  local building = building_in(world)
  building.files['made/core/nix-support/image-info.json'] =
    '{"boot_mode": "uefi", "file": "made/core/nixos.vhd", "logical_bytes": "1"}'
  test.equal({ test.run('../prepare.lua', building).exit, world.state().imported }, { 12, {} })

  world = accounts()
  run = test.run('../prepare.lua', building_in(world))
  world.state().images['ami-b1'].boot_mode = 'uefi'
  run = test.run('../prepare.lua', { after = run, params = building.params })
  test.equal({ run.exit, run.error.message:match '%S+ boots with UEFI' }, { 12, 'ami-b1 boots with UEFI' })
end)

test('clients elsewhere begin with a copy of the image that was built', function()
  local world = accounts()
  local building = building_in(world)
  building.params.regions = { 'us-east-2' }
  local run = test.run('../prepare.lua', building)
  test.equal({ run.error, run.outputs.client_image, run.outputs.client_images },
    { nil, 'ami-b2', { ['us-east-2'] = 'ami-cb2' } })
  run = test.run('../prepare.lua', { after = run, params = building.params })
  test.equal({ run.error, changes(run) }, { nil, 0 })
end)

test('an image that AWS could not read is brought there again by a new run', function()
  local world = accounts()
  world.state().cannot_read = true
  local building = building_in(world)
  local run = test.run('../prepare.lua', building)
  test.equal({ run.status, run.error.hint }, { 'cancelled', 'run the same command again to retry the import' })
  world.state().cannot_read = nil
  run = test.run('../prepare.lua', { after = run, params = building.params })
  test.equal({ run.error, run.outputs.core_image }, { nil, 'ami-b1' })
end)

test('a later run keeps the images of omitted regions', function()
  local world = accounts()
  local first = test.run('../prepare.lua', options(world, { regions = { 'us-east-2' } }))
  local second = test.run('../prepare.lua', { after = first, params = options(world).params })
  test.equal(second.outputs.client_images, assert(first.outputs.client_images))
end)

test("a removed admin who keeps access stops the run, also without the first run's state", function()
  local world = accounts()
  test.run('../prepare.lua', options(world))
  world.state().members.eve = { GroupName = 'cluster-admins' } -- an admin of another cluster
  local without_grace = options(world, { admins = { 'ada' } })
  without_grace.answers = { ['say whether ada has the secret of AKIA1'] = { has_it = true } }
  local run = test.run('../prepare.lua', without_grace)
  test.equal({ run.exit, run.error.hint:match '%-%-user%-name (%a+)', changes(run) }, { 12, 'grace', 0 })
  world.state().members.grace = nil
  test.equal(run:resume({ answers = without_grace.answers }).status, 'ok')
end)

test('a missing parent zone or a taken bucket name stops the run before the KMS key is created', function()
  local world = accounts()
  assert(test.run('../prepare.lua', options(world, { domain = 'infra.example.net' })).error)
  world['aws.bucket'] = test.failure('RB1404', 'the bucket belongs to another account')
  assert(test.run('../prepare.lua', options(world)).error)
  test.equal(world.state().aliases, {})
end)

test('the domain is not delegated to a zone that was deleted while the run waited', function()
  local world = accounts()
  local old_record = { Name = 'infra.example.com.', Type = 'NS', ResourceRecords = { { Value = 'ns.example.net' } } }
  world.state().records['infra.example.com'] = old_record
  local run = test.run('../prepare.lua', options(world))
  test.equal(run.status, 'waiting')
  world.state().zones['infra.example.com'] = nil
  run:resume { answers = { ['approve the delegation change'] = true } }
  test.equal({ run.error.message, world.state().records['infra.example.com'] },
    { 'the hosted zone ZOURS of infra.example.com was deleted during this run', old_record })
end)
