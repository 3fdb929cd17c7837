-- The order of a cluster's first start, Consul's ACLs and its intentions.
local bitte = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local CLUSTER_FILE = '/infra-ops/clusters/infra/production/default.nix'

local function generation_c()
  local options = bitte.bootstrap { repository = bitte.repository { backend = 'http' } }
  options.params.backend, options.params.email = 'local', nil
  return options
end

local function run_again(run, options)
  return test.run('../bootstrap.lua', { after = run, params = options.params, answers = options.answers })
end

--- Replaces the ACL setting in the cluster's file, or the comment that stands for it.
local function set_acl_line(run, line)
  local text = fs.read(run.folder .. CLUSTER_FILE):gsub('services%.consul%.acl[^\n]*', '# no ACLs')
  fs.write(run.folder .. CLUSTER_FILE, (text:gsub('# no ACLs', line)))
end

--- Removes the ACL setting at the review of the repository, and resumes.
local function run_without_acls(options)
  options.answers['approve the repository'] = nil
  local run = test.run('../bootstrap.lua', options)
  set_acl_line(run, '# no ACLs')
  options.answers['approve the repository'] = true
  return run:resume { answers = options.answers }
end

test('a repository without Consul ACLs stops before its servers exist, and the hint corrects it', function()
  local options = generation_c()
  local run = run_without_acls(options)
  test.equal({ run.exit, run.steps['apply core'] }, { 12 })
  set_acl_line(run, run.error.hint:match 'services%.consul[^\n]*')
  test.equal(run_again(run:cancel(), options).status, 'ok')
end)

test('servers that run without Consul ACLs need the setting, and then start again', function()
  local options = generation_c()
  options.calls[4]['terraform.plan'] = { id = 'unchanged', changes = {}, lost = {} }
  local run = run_again(run_without_acls(options), options)
  test.equal({ run.exit, run.error.path }, { 12, 'list new machines' })
  set_acl_line(run, run.error.hint:match 'services%.consul[^\n]*')
  run = run_again(run:cancel(), options)
  test.equal({ run.status, run.steps['switch the configuration/core-3'].state }, { 'ok', 'ok' })
end)

test('a cluster whose servers have ACLs does not need the setting', function()
  local options = generation_c()
  local run = test.run('../bootstrap.lua', options)
  set_acl_line(run, '# no ACLs')
  options.calls[4]['terraform.plan'] = { id = 'unchanged', changes = {}, lost = {} }
  test.equal(run_again(run, options).status, 'ok')
end)

test('the other machines start after Vault, and a missing public certificate stops the run', function()
  local options = generation_c()
  options.calls[6]['vault.list'] = {}
  local run, is_vault_ready = test.run('../bootstrap.lua', options), false
  for _, call in ipairs(run.calls) do
    is_vault_ready = is_vault_ready or call.step == 'save the vault root token'
    local is_switch = call.name == 'ssh.run' and (call.step or ''):find '/monitoring'
    assert(is_vault_ready or not is_switch, 'monitoring was switched too early')
  end
  test.equal({ run.exit, run.error.path, run.steps['apply clients'] }, { 12, 'check the public certificate' })
  options.calls[6]['vault.list'] = { 'cert' }
  test.equal(run:resume({ calls = options.calls }).status, 'ok')
end)

test('a system that cannot be built or uploaded stops the run before anything is applied', function()
  for name, pattern in pairs { ['nix.build'] = 'monitoring', ['process.run'] = 's3://' } do
    local options = bitte.bootstrap()
    local repository, terraform = options.calls[3], options.calls[4]
    local original = repository[name]
    repository[name] = function(call)
      local fails = (call.attribute or table.concat(call.argv, ' ')):find(pattern)
      return fails and test.failure('RB0612', 'nix failed') or original(call)
    end
    test.equal({ test.run('../bootstrap.lua', options).status, terraform.state() }, { 'failed', {} })
  end
end)

test("bitte's sample intentions are not applied", function()
  local options = bitte.bootstrap { repository = bitte.repository { only_samples = true } }
  test.equal(test.run('../bootstrap.lua', options).status, 'ok')
  test.equal(options.calls[4].state(), { 'network', 'core', 'clients' })
end)

test("the removal of the cluster's last own intention is applied", function()
  local settings = {}
  local options = bitte.bootstrap { repository = bitte.repository(settings) }
  local run = test.run('../bootstrap.lua', options)
  settings.only_samples = true
  assert(run_again(run, options).steps['apply consul'])
end)

test('a failed untaint stops the run', function()
  local options = bitte.bootstrap()
  options.calls[4]['terraform.run'] = function(call)
    return call.check == false and { code = 1, stderr = 'locked' } or test.failure('RB0612', 'the state is locked')
  end
  test.equal(test.run('../bootstrap.lua', options).error.path, 'plan core')
end)
