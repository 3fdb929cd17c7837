-- The repository of a cluster, as it is made from a skeleton.
local bitte = require 'for_tests'
local fs = require 'fs'
local skeleton = require 'skeleton'
local test = require 'test'

test('a copy that was cut off at its end is taken as it is, and shown until somebody approves it', function()
  local options, is_cut = bitte.bootstrap(), false
  options.answers = { ['approve the repository'] = false }
  local repository = options.calls[3]
  local run_here = repository['process.run']
  repository['process.run'] = function(call)
    local answer = run_here(call)
    if call.argv[1] == 'mv' and call.argv[4]:find 'infra%-ops$' and not is_cut then
      is_cut = true
      return { code = 1 }
    end
    return answer
  end
  local first = test.run('../bootstrap.lua', options)
  test.equal(first.error.path, 'copy the skeleton')
  test.equal(first:resume().error.path, 'approve the repository')
  first:cancel()
  local second = test.run('../bootstrap.lua', { after = first, params = options.params, answers = {} })
  test.equal(second.error.message:match '^[%l ]+ is waiting', 'approve the repository is waiting')
end)

test('what a person has changed before they approve it stays, also in a new run', function()
  local options = bitte.bootstrap()
  options.answers = {}
  local run = test.run('../bootstrap.lua', options)
  local file = run.folder .. '/infra-ops/clusters/infra/production/default.nix'
  local ours = fs.read(file):gsub('adminGithubTeamNames = %[ %]', 'adminGithubTeamNames = [ "ours" ]')
  fs.write(file, ours)
  run:cancel()
  test.run('../bootstrap.lua', { after = run, params = options.params, answers = {} })
  test.equal({ fs.read(file), ours:find '"ours"' ~= nil }, { ours, true })
end)

test('keys of strangers are found, whatever their kind', function()
  local wanted = { kms = '', ssh_keys = { 'ssh-ed25519 AAAAC3ours ada' } }
  wanted.core_image, wanted.client_image, wanted.client_images = 'ami-1', 'ami-2', {}
  local line = 'keys = [ "sk-ssh-ed25519@openssh.com AAAAGnNr bob" ];'
  test.equal(skeleton.leftovers({ ['a.nix'] = line, ['b.nix'] = '"ssh-ed25519 AAAAC3ours ada"' }, {}, wanted),
    { 'a.nix:1: ' .. line })
end)

test('a skeleton whose cluster is declared in another way is refused with a reason', function()
  local options = bitte.bootstrap()
  local file = 'old/clusters/old/playground/default.nix'
  options.files[file] = options.files[file]:gsub('  cluster = {\n    name', '  cluster.name')
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.error.message, run.error.hint }, {
    'no default.nix file under clusters/ contains name = "old-playground"',
    'set the name as a string literal in cluster = { … } in old',
  })
  fs.write(run.folder .. '/' .. file, bitte.skeleton('old')[file])
  test.equal(run:resume({ answers = {} }).error.path, 'approve the repository')
end)

test('the password of a skeleton is no argument of git', function()
  local options, asked = bitte.bootstrap(), nil
  options.params.skeleton, options.answers = nil, {}
  for url, expected in pairs {
    ['https://ada:battery%2Dstaple@git.example.org/ops.git'] = { 'ada', 'password.decoded' },
    ['https://ada:correct-staple@git.example.org/ops.git'] = { 'ada', 'password' },
    ['https://ghp_correct_staple@git.example.org/ops.git'] = { 'git', 'user' },
  } do
    options.params.skeleton_url = url
    for _, call in ipairs(test.run('../bootstrap.lua', options).calls) do
      asked = call.name == 'git.clone' and { call.options.url, call.options.password } or asked
    end
    test.equal(asked, {
      ('https://%s@git.example.org/ops.git'):format(expected[1]), ('[secret skeleton_url.%s]'):format(expected[2]),
    })
  end
end)

test('a password has no place in a parameter that the journal has as it is', function()
  local options = bitte.bootstrap()
  for _, login in ipairs { 'ada:battery-staple', 'ghp_0123456789abcdefghij' } do
    options.params.skeleton = ('https://%s@git.example.org/ops.git'):format(login)
    local expected = 'the run did not begin: the URL in the skeleton parameter contains a password, '
      .. 'which would be readable in the journal'
    test.equal({ pcall(test.run, '../bootstrap.lua', options) }, { false, expected })
  end
  for _, url in ipairs { 'https://ada@git.example.org/ops.git', 'ssh://git@git.example.org:22/ops.git' } do
    options.params.skeleton, options.answers = url, {}
    test.equal(test.run('../bootstrap.lua', options).status, 'waiting')
  end
end)

test('a region where clients are to run without an image is named before anything of AWS is made', function()
  local options = bitte.bootstrap()
  local repository = options.calls[3]
  local eval = repository['nix.eval']
  repository['nix.eval'] = function(call)
    if call.attribute:find 'proto%.config%.cluster$' then
      return test.failure('RB0612', 'nix eval exited with status 1', {
        detail = { lines = { "error: attribute 'us-east-2' missing", '       at /nix/store/…/default.nix:57:17:' } },
      })
    end
    return eval(call)
  end
  local run = test.run('../bootstrap.lua', options)
  test.equal({ run.exit, run.error.message, options.calls[4].state() },
    { 12, 'clients are configured in us-east-2, but no client image is set for that region', {} })
end)

test('images of clients in other regions are named in the repository', function()
  local options = bitte.bootstrap()
  options.answers, options.params.client_images = {}, { ['us-west-2'] = 'ami-00000003' }
  local run = test.run('../bootstrap.lua', options)
  local file = fs.read(run.folder .. '/infra-ops/clusters/infra/production/default.nix')
  test.equal(file:match 'amis = ([^\n]+)', '{ eu-central-1 = "ami-00000002"; us-west-2 = "ami-00000003"; };')
end)

test('only the given ssh keys are authorised for root, whether or not the skeleton lists any', function()
  local file = 'old/clusters/old/playground/default.nix'
  for _, lists_keys in ipairs { true, false } do
    local options = bitte.bootstrap()
    options.answers, options.params.ssh_keys = {}, 'ssh-ed25519 AAAAC3ours ada'
    if not lists_keys then
      options.files[file] = options.files[file]:gsub('  users%.extraUsers[^\n]*\n', '')
    end
    local run = test.run('../bootstrap.lua', options)
    local text = fs.read(run.folder .. '/infra-ops/clusters/infra/production/default.nix')
    test.equal(text:match '\n  users%.extraUsers%.root%.openssh%.authorizedKeys%.keys = ([^\n]*)',
      'lib.mkForce [ "ssh-ed25519 AAAAC3ours ada" ];')
  end
end)

test("core_image becomes the cluster's default AMI, whether or not the skeleton has one", function()
  local file = 'old/clusters/old/playground/default.nix'
  for _, line in ipairs { '', '\n    ami = "ami-0b0b0b0b0b0b0b0b0";' } do
    local options = bitte.bootstrap()
    options.answers, options.files[file] = {}, options.files[file]:gsub('  cluster = {', '%0' .. line)
    local run = test.run('../bootstrap.lua', options)
    local text = fs.read(run.folder .. '/infra-ops/clusters/infra/production/default.nix')
    test.equal({ text:match '\n    ami = "(.-)"', select(2, text:gsub('\n    ami =', '')) }, { 'ami-00000001', 1 })
  end
end)
