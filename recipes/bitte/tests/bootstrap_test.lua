-- From a skeleton to a cluster, and the traps on the way.
local accounts = require 'account_for_tests'
local bitte = require 'for_tests'
local fs = require 'fs'
local json = require 'json'
local skeleton = require 'skeleton'
local test = require 'test'

local function read(run, path)
  return fs.read(('%s/infra-ops/%s'):format(run.folder, path))
end

test('a cluster is made from a skeleton, and once', function()
  local options = bitte.bootstrap()
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.status, 'ok')
  local _, cloud, repository, terraform, machines, hashicorp = unpack(options.calls)
  test.equal(terraform.state(), { 'network', 'core', 'consul', 'clients' })
  local workspace = cloud.state()['infra-production/workspaces/infra-production_core']
  test.equal(workspace.attributes.operations, false)
  for _, ip in ipairs { '198.51.0.10', '198.51.1.10', '198.51.2.10', '198.51.0.20' } do
    test.equal({ ip, machines.state().systems[ip]:match '^/nix/store/' }, { ip, '/nix/store/' })
  end
  local certificate = read(run, 'encrypted/cert.json')
  test.equal(json.decode(certificate).full, 'signed by CA 1\nrequest, signed by CA 1\nCA 1')
  local override = json.decode(read(run, 'runbook_override.tf.json'))
  test.equal({ override.terraform.backend.remote.organization, override.terraform.backend.remote.token },
    { 'infra-production', 'correct-horse' })
  test.equal(read(run, 'secrets/ssh_config'):find('/ssh-infra-production"', 1, true) ~= nil, true)
  for _, call in ipairs(run.calls) do -- no other login, and no other programs
    local env = call.options.env or {}
    test.equal({ call.name, env.AWS_PROFILE and env.AWS_ACCESS_KEY_ID }, { call.name, env.AWS_PROFILE and false })
    if (call.options.argv or {})[5] == 'secrets/cert.pem' then
      test.equal(env.PATH, '/of/the/repository')
    end
  end

  local again = test.run('../bootstrap.lua', { after = run, params = options.params, answers = options.answers })
  test.equal(again.status, 'ok')
  test.equal(read(again, 'encrypted/cert.json'), certificate)
  test.equal({ repository.state().pairs, #hashicorp.state() }, { 1, 1 })
end)

--- Until the first plan is to be approved: then the repository and all secrets are there.
local function secrets()
  local options = bitte.bootstrap()
  options.answers = { ['approve the repository'] = true }
  return options
end

test('the repository and its secrets are made, through crashes', function()
  local options = secrets()
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, options.calls[3].state().pairs }, { 'waiting', 1 })
  local file = read(run, 'clusters/infra/production/default.nix')
  test.equal(skeleton.facts(file), {
    name = 'infra-production', domain = 'infra.example.org', kms = 'arn:aws:kms:eu-central-1:123456789012:key/1',
    region = 'eu-central-1', s3Bucket = 'infra-bucket', terraformOrganization = 'infra-production',
  })
  for _, stranger in ipairs { 'bob', 'strangers', 'old%-finance', 'ssh%-keys', 'us%-east%-2', 'ami%-0a1a' } do
    test.equal({ stranger, file:find(stranger) }, { stranger })
  end
  test.equal(read(run, 'flake.nix'), '{ domain = "infra.example.org"; deploySshKey = "./secrets/ssh-infra-production"; '
    .. 'keys = "infra-production-0:public 1"; }\n')
  test.equal(read(run, '.gitignore'):find('\nsecrets/\n', 1, true) ~= nil, true)
end)

--- Begins anew after somebody has changed the files: no secret that is in use becomes another one.
local function again(change)
  local options = secrets()
  local first = test.run('../bootstrap.lua', options)
  local before = {}
  for _, name in ipairs { 'ca.json', 'consul-core.json', 'nix-public-key-file' } do
    before[name] = read(first, 'encrypted/' .. name)
  end
  change(first.folder .. '/infra-ops')
  first:cancel()
  local second = test.run('../bootstrap.lua', { after = first, params = options.params, answers = {} })
  test.equal(second.status, 'waiting')
  for name, text in pairs(before) do
    test.equal({ name, read(second, 'encrypted/' .. name) }, { name, text })
  end
  return second
end

test('a fresh clone gets its CA and its keys back, and makes no new ones', function()
  local run = again(function(folder) fs.remove(folder .. '/secrets', { recursive = true }) end)
  test.equal(read(run, 'secrets/ca.pem'), 'CA 1')
  test.equal(read(run, 'secrets/nix-secret-key-file'), 'infra-production-0:secret 1')
end)

test('a secret that somebody has added may have empty values', function()
  again(function(folder) fs.write(folder .. '/encrypted/mail.json', '{"user":""}') end)
end)

test('a key pair that make has replaced is brought back, and clients of consul get the key of its servers', function()
  local run = again(function(folder)
    fs.write(folder .. '/secrets/nix-secret-key-file', 'infra-production-0:secret 2')
    fs.write(folder .. '/secrets/nix-public-key-file', 'infra-production-0:public 2')
    fs.remove(folder .. '/encrypted/consul-clients.json') -- the next one to be made would have a key of its own
  end)
  test.equal(read(run, 'secrets/nix-public-key-file'), 'infra-production-0:public 1')
  test.equal(json.decode(read(run, 'encrypted/consul-clients.json')).encrypt, 'gossip 1')
end)

test('a CA that somebody has made anew is replaced by the old one, as the message says', function()
  local options = secrets()
  local first = test.run('../bootstrap.lua', options)
  fs.write(first.folder .. '/infra-ops/secrets/ca.pem', 'CA 9')
  first:cancel()
  local second = test.run('../bootstrap.lua', { after = first, params = options.params, answers = {} })
  test.equal(second.error.message:find 'do not belong to the same CA' ~= nil, true)
  fs.remove(second.folder .. '/infra-ops/secrets/ca.pem')
  test.equal({ second:resume().status, read(second, 'secrets/ca.pem') }, { 'waiting', 'CA 1' })
end)

--- Until the switch of the first machine is cut off, before its services start.
local function cut_off()
  local options = bitte.bootstrap()
  local machines, is_cut = options.calls[5], false
  local run_there = machines['ssh.run']
  machines['ssh.run'] = function(call)
    local answer = run_there(call)
    if call.list[1]:find 'switch%-to%-configuration$' and not is_cut then
      is_cut = true
      return { code = 124 }
    end
    return answer
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.message:find 'switch%-to%-configuration exited with 124' ~= nil, true)
  return run, options
end

test('a switch that was cut off is done again, and another admin may resume', function()
  local run, options = cut_off()
  options.calls[1] = bitte.aws 'arn:aws:iam::123456789012:user/grace'
  local role
  for _, call in ipairs(run:resume({ calls = options.calls }).calls) do
    role = call.name == 'vault.login' and call.options.json.role or role
  end
  test.equal({ run.status, role }, { 'ok', 'grace' })
end)

test('a new run also sets up a machine whose switch was cut off', function()
  local run, options = cut_off()
  run:cancel()
  run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = options.answers })
  test.equal({ run.status, run.error }, { 'ok' })
end)

test('the login of terraform is read each time, and others are invited once', function()
  local options, login = bitte.bootstrap(), nil
  options.answers = { ['approve the repository'] = true }
  options.params.terraform_token, options.params.invite = nil, 'grace@example.org,eve@example.org'
  local repository = options.calls[3]
  local run_here = repository['process.run']
  repository['process.run'] = function(call)
    if call.argv[3] and call.argv[3]:find 'credentials' then
      return login and { value = { credentials = login } } or { code = 1 }
    end
    return run_here(call)
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.hint, 'terraform login')
  login = { ['tfe.example.org'] = { token = 'of-another-host' } }
  test.equal(run:resume().error.hint, 'terraform login')
  login['app.terraform.io'] = { token = 'correct-horse' }
  test.equal(run:resume().status, 'waiting')
  local member = options.calls[2].state()['infra-production/organization-memberships/eve@example.org']
  test.equal(member.relationships.teams.data[1].id, 'team-2')
  run:cancel()
  test.equal(test.run('../bootstrap.lua', { after = run, params = options.params, answers = {} }).status, 'waiting')
end)

--- A repository that is there already.
local function there(told)
  local options = bitte.bootstrap { repository = bitte.repository(told) }
  local files = bitte.skeleton 'infra-ops'
  files['infra-ops/clusters/infra/production/default.nix'] = files['infra-ops/clusters/old/playground/default.nix']
  files['infra-ops/encrypted/ca.json'] = nil
  options.files = files
  return options
end

test('private keys that git tracks are refused', function()
  local run = test.run('../bootstrap.lua', there { tracked = 'secrets/ca-key.pem' })
  test.equal(run.error.message, 'git tracks secret files that must stay on this machine: secrets/ca-key.pem')
end)

test('a key pair that was made without BITTE_CLUSTER is refused, and not committed', function()
  local options = there()
  options.files['infra-ops/secrets/nix-secret-key-file'] = '-0:secret'
  options.files['infra-ops/secrets/nix-public-key-file'] = '-0:public'
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, run.exit }, { 'failed', 12 })
  test.equal(run.error.message:find 'BITTE_CLUSTER was not set' ~= nil, true)
  test.equal(read(run, '.gitignore'):find '\nsecrets/\n' ~= nil, true)
  test.equal(options.calls[4].state(), {})
end)

test('a key pair that is in use may have any name', function()
  local options = there()
  options.files['infra-ops/secrets/nix-secret-key-file'] = '-0:secret'
  options.files['infra-ops/secrets/nix-public-key-file'] = '-0:public'
  options.files['infra-ops/encrypted/nix-public-key-file'] = '-0:public'
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.path, 'evaluate the flake') -- which is another cluster
end)

test('a newer bitte is refused before anything is made', function()
  local options = bitte.bootstrap { repository = bitte.repository { workspaces = { 'clients', 'core', 'hydrate' } } }
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, run.exit }, { 'cancelled', 12 })
  test.equal(options.calls[2].state(), {})
  test.equal(fs.exists(run.folder .. '/infra-ops'), false)
end)

test('a cluster whose key is in another region is not begun', function()
  local options = bitte.bootstrap()
  options.params.kms = 'arn:aws:kms:eu-west-3:123456789012:key/1'
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, run.error.hint }, { 'cancelled', 'start a new run with -p region=eu-west-3' })
  test.equal({ options.calls[2].state(), fs.exists(run.folder .. '/infra-ops') }, { {}, false })
end)

test('a run that would look for the state elsewhere, and make the cluster again, asks first', function()
  local options = bitte.bootstrap()
  options.answers = { ['approve the repository'] = true, ['approve network'] = true }
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.path, 'approve core')
  run:cancel()
  options.params.state_url, options.params.email = 'https://ada:correct-horse@state.example.org/', nil
  run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = {} })
  test.equal(run.error.path, 'approve the backend change')
  run:resume { answers = { ['approve the backend change'] = true, ['approve network'] = true } }
  test.equal(run.error.path, 'approve core')
end)

test('a cluster is not made in another account than it was prepared in', function()
  local options = bitte.bootstrap()
  local params = options.params
  params.domain, params.kms = 'infra.example.com', nil
  local run = test.run('../prepare.lua', {
    params = {
      cluster = params.cluster, domain = params.domain, profile = 'infra', admins = 'ada', parent_profile = 'main',
      core_image = 'ami-c0', client_image = 'ami-c0',
    },
    calls = { accounts.accounts({ infra = '111111111111', main = '222222222222' }, {
      ['ami-c0'] = { OwnerId = '111111111111', region = 'eu-central-1' },
    }) },
  })
  test.equal(run.error, nil)
  run = test.run('../bootstrap.lua', { after = run, params = params, calls = options.calls })
  test.equal(run.error.message,
    'infra-production was prepared in the AWS account 111111111111, '
      .. 'but the profile infra belongs to the account 123456789012')
end)

test('only an IAM user among the admins begins', function()
  for arn, words in pairs {
    ['arn:aws:sts::123456789012:assumed-role/Admin/ada'] = 'only IAM users',
    ['arn:aws:iam::123456789012:user/mallory'] = 'is not one of the admins (ada, grace)',
    ['arn:aws:iam::123456789012:user/infra/ada'] = 'the IAM user ada has the path /infra/',
  } do
    local run = test.run('../bootstrap.lua', bitte.bootstrap { aws = bitte.aws(arn) })
    test.equal({ run.status, run.exit, run.error.message:find(words, 1, true) ~= nil }, { 'failed', 12, true })
  end
end)

test('the second generation keeps its state where it is told, and an apply that fails is no success', function()
  local options = bitte.bootstrap { repository = bitte.repository { backend = 'http' } }
  local refused = test.run('../bootstrap.lua', options)
  test.equal(refused.error.message:find 'private server that belongs to bitte\'s developers' ~= nil, true)
  options = bitte.bootstrap { repository = bitte.repository { backend = 'http' } }
  options.params.state_url, options.params.email = 'https://state.example.org', nil
  options.calls['terraform.apply'] = test.failure('RB3508', '3 of 9 changes were made; the quota is used up')
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, run.error.code, run.error.path }, { 'failed', 'RB3508', 'apply network' })
end)

test('a person makes the login of the pages, which is kept encrypted, and nobody is asked again', function()
  local options = bitte.bootstrap { repository = bitte.repository { pages = true } }
  options.answers = { ['approve the repository'] = true }
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.path, 'create a Google OAuth client')
  local login = { client_id = '1-a.apps.googleusercontent.com', client_secret = 'correct-horse' }
  run:resume { answers = { ['create a Google OAuth client'] = login } }
  local written = json.decode(read(run, 'encrypted/oauth-secrets'))
  test.equal({ written:gsub('derived%-%x+', 'derived') }, {
    'OAUTH2_PROXY_CLIENT_ID=1-a.apps.googleusercontent.com\nOAUTH2_PROXY_CLIENT_SECRET=[secret terraform_token]\n'
      .. 'OAUTH2_PROXY_COOKIE_SECRET=[secret derived]\n', 1,
  })
  run:cancel()
  local second = test.run('../bootstrap.lua', { after = run, params = options.params, answers = {} })
  test.equal(second.error.path, 'approve network')
end)

test('servers stand in three zones, and clients begin as AWS lets them in a new account', function()
  for _, is_new in ipairs { false, true } do
    local options = bitte.bootstrap { aws = bitte.aws(nil, is_new) }
    local run = test.run('../bootstrap.lua', options)
    test.equal({ run.status, options.calls[1].state() }, { 'ok', {} })
    local zones = { ['core-1'] = 'eu-central-1a', ['core-2'] = 'eu-central-1b', ['core-3'] = 'eu-central-1c' }
    test.equal(run.steps['configure core'].result.needed.zones, zones)
    local over, beside = json.decode(read(run, 'runbook_override.tf.json')), json.decode(read(run, 'runbook.tf.json'))
    if is_new then
      local template = beside.resource.aws_launch_template.client
      test.equal(over.resource.aws_launch_configuration.client.count, 0)
      test.equal(over.output.type.value, '${aws_launch_template.client.instance_type}')
      test.equal({ template.block_device_mappings[1].device_name, beside.locals.runbook_user_data.client },
        { '/dev/xvda', '"${here}"\n' })
    else
      test.equal({ over.resource, beside }, { nil, {} })
    end
  end
end)

test('a cluster has five servers where somebody says so', function()
  local options, peers = bitte.bootstrap(), { 'a', 'b', 'c', 'd', 'e' }
  options.params.core_nodes = '5'
  options.calls[6]['consul.health'] = { leader = '172.16.0.10:8300', peers = peers }
  options.calls[6]['nomad.run'] = function(call)
    return { value = call.path == '/v1/nodes' and { { Status = 'ready' }, { Status = 'ready' } } or peers }
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.status, 'ok')
  for _, ip in ipairs { '198.51.1.10', '198.51.2.10', '198.51.1.11', '198.51.2.11' } do
    test.equal({ ip, options.calls[5].state().systems[ip]:match '^/nix/store/' }, { ip, '/nix/store/' })
  end
  local of_three = skeleton.with_core_nodes(read(run, 'clusters/infra/production/default.nix'), 3)
  test.equal({ of_three:match 'core%-3', of_three:match 'core%-[45]' }, { 'core-3' })
end)

test('an upload of the repository that nobody has begun is started', function()
  local options, invocation = bitte.bootstrap(), ''
  local machines = options.calls[5]
  local look, run_there = machines['systemd.status'], machines['ssh.run']
  machines['systemd.status'] = function(call)
    local upload = { exists = true, state = 'inactive', result = 'success', invocation = invocation }
    return call.name == 's3-upload' and upload or look(call)
  end
  machines['ssh.run'] = function(call)
    invocation = call.list[2] == 'start' and call.list[4] == 's3-upload' and 'a1' or invocation
    return run_there(call)
  end
  test.equal({ test.run('../bootstrap.lua', options).status, invocation }, { 'ok', 'a1' })
end)

test('a machine that terraform wants to replace, since its first start failed, is kept', function()
  local options, kept = bitte.bootstrap(), {}
  options.calls[4]['terraform.run'] = function(call)
    kept[call.argv[3]] = call.argv[1]
    return { code = 0, stdout = 'Resource instance has been successfully untainted.' }
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.status, kept['aws_instance.core-2'] }, { 'ok', 'untaint' })
  assert(table.concat(run.log, '\n'):find(
    'core-2 was tainted; it has been untainted so that terraform does not replace it', 1, true))
end)

test('a switch whose activation script fails stops the run before the next machine, and a resume repeats it', function()
  local options, is_broken = bitte.bootstrap(), true
  local machines = options.calls[5]
  local run_there = machines['ssh.run']
  machines['ssh.run'] = function(call)
    local result = run_there(call)
    local fails = is_broken and call.step == 'rebuild/core-1/switch the configuration' and call.list[2] == 'switch'
    return fails and { code = 2 } or result
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.exit, run.error.message:match 'exited with %d', run.steps['rebuild/core-2'] },
    { 1, 'exited with 2' })
  is_broken = false
  test.equal(run:resume().status, 'ok')
  assert(not table.concat(run.log):find 'core%-1 is already up to date')
end)
