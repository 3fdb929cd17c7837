-- The parameters of a later run, whose repository already exists.
local bitte = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local CLUSTER_FILE = '/infra-ops/clusters/infra/production/default.nix'
local KEY = 'ssh-ed25519 AAAAC3ours ada'

--- Creates a repository. Returns its directory, and a function that runs bootstrap up to the first plan with changed
--- parameters; false omits one.
local function existing_repository()
  local options = bitte.bootstrap()
  options.answers = { ['approve the repository'] = true }
  options.params.ssh_keys, options.params.settings = { KEY }, { extraAcmeSANs = { 'example.org' } }
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.path, 'approve network')
  return run.folder, function(changed)
    if run.status ~= 'cancelled' then
      run:cancel()
    end
    local params = {}
    for _, values in ipairs { options.params, changed } do
      for name, value in pairs(values) do
        params[name] = value or nil
      end
    end
    run = test.run('../bootstrap.lua', { after = run, params = params, answers = {} })
    return run
  end
end

test('a parameter that differs from the repository stops the run', function()
  local _, run_with = existing_repository()
  for message, changed in pairs {
    ['authorizedKeys.keys is [ "' .. KEY .. '" ], not [ "ssh-rsa AAAAB3 eve" ]'] = { ssh_keys = 'ssh-rsa AAAAB3 eve' },
    ['authorizedKeys.keys is [ "' .. KEY .. '" ], not [ ]'] = { ssh_keys = '' },
    ['the AMI of core-1 is "ami-00000001", not "ami-3"'] = { core_image = 'ami-3' },
    ['the AMI of client is "ami-00000002", not "ami-3"'] = { client_image = 'ami-3' },
    ['extraAcmeSANs is [ "example.org" ], not [ ]'] = { settings = '{"extraAcmeSANs": []}' },
    ['vpc.cidr is not set, not "10.0.0.0/8"'] = { settings = { vpc = { cidr = '10.0.0.0/8' } } },
    ['was created from the skeleton old'] = { skeleton = 'new' },
    ['exists with the e-mail address ada@example.org'] = { email = 'eve@example.org' },
  } do
    local run = run_with(changed)
    assert(run.exit == 12 and run.error.message:find(message, 1, true), run.error.message)
  end
end)

test('an edited repository is accepted if the parameters agree with it, or are omitted', function()
  local folder, run_with = existing_repository()
  local text = fs.read(folder .. CLUSTER_FILE):gsub('ami%-0000000', 'ami-1000000'):gsub('ours ada', 'new ada')
  fs.write(folder .. CLUSTER_FILE, text)
  for _, changed in ipairs {
    { core_image = 'ami-10000001', client_image = 'ami-10000002', ssh_keys = 'ssh-ed25519 AAAAC3new ada' },
    { core_image = false, client_image = false, ssh_keys = false, settings = false, admins = 'grace,ada' },
  } do
    changed.skeleton = changed.ssh_keys and 'old/'
    test.equal(run_with(changed).error.path, 'approve network')
  end
end)

test('a parameter of another backend stops the run before the repository is created', function()
  for name, changed in pairs {
    email = { backend = 'local' },
    invite = { backend = 'local', email = false, invite = 'eve@example.org' },
    backend = { backend = 'local', email = false, state_url = 'https://state.example.org' },
  } do
    local options = bitte.bootstrap()
    for key, value in pairs(changed) do
      options.params[key] = value or nil
    end
    local run = test.run('../bootstrap.lua', options)
    test.equal(run.error.message:match 'the (%a+) parameter', name)
    test.equal(fs.exists(run.folder .. '/infra-ops'), false)
  end
end)

test('a cluster that has machines gets no second repository', function()
  local options = bitte.bootstrap()
  local run = test.run('../bootstrap.lua', options)
  options.params.folder = 'typo'
  run = test.run('../bootstrap.lua', { after = run, params = options.params, answers = options.answers })
  test.equal({ run.exit, run.error.path, fs.exists(run.folder .. '/typo') }, { 12, 'locate the repository', false })
end)
