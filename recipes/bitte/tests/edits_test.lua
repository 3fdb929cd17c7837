-- Files that are edited, and services that are stopped, between the sessions of bootstrap.
local bitte = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local CLUSTER_FILE = '/infra-ops/clusters/infra/production/default.nix'

--- Runs until a gate. Returns the run, and a function that approves the gate and resumes.
local function run_until(gate_name, options)
  options.answers[gate_name] = nil
  local run = test.run('../bootstrap.lua', options)
  test.equal(run.error.path, gate_name)
  options.answers[gate_name] = true
  return run, function() return run:resume { answers = options.answers } end
end

local function edit(run, path, pattern, replacement)
  fs.write(run.folder .. path, (fs.read(run.folder .. path):gsub(pattern, replacement)))
end

test('edits at the review of the repository do not stop a resume', function()
  local options = bitte.bootstrap()
  options.files['old/overlay.nix'] = '{ }\n'
  local run, resume = run_until('approve the repository', options)
  for _, path in ipairs { CLUSTER_FILE, '/infra-ops/overlay.nix', '/infra-ops/flake.nix', '/infra-ops/.gitignore' } do
    edit(run, path, '$', '# reviewed\n')
  end
  fs.write(run.folder .. '/infra-ops/clusters/infra/production/acme.nix', '{ }\n')
  test.equal({ resume().status, run.conflicts }, { 'ok', {} })
end)

test('the edit that the OAuth step asks for does not stop a resume', function()
  local options = bitte.bootstrap { repository = bitte.repository { pages = true } }
  local run = test.run('../bootstrap.lua', options)
  edit(run, CLUSTER_FILE, '$', '# services.oauth2_proxy.email.domains\n')
  options.answers['create a Google OAuth client'] = { client_id = '1-a', client_secret = 'correct-horse' }
  test.equal(run:resume({ answers = options.answers }).status, 'ok')
end)

test('the skeleton may change after it was copied', function()
  local run, resume = run_until('approve the repository', bitte.bootstrap())
  edit(run, '/old/clusters/old/playground/default.nix', '$', '# a newer commit\n')
  test.equal(resume().status, 'ok')
end)

test('a plan that lacks an edit is not applied', function()
  local options = bitte.bootstrap()
  local run, resume = run_until('approve core', options)
  edit(run, CLUSTER_FILE, 'monitoring = [^\n]*', '')
  resume()
  test.equal({ run.exit, run.error.code, options.calls[4].state() }, { 11, 'RB1227', { 'network' } })
end)

test('the final check notices a service that was stopped at the last gate', function()
  local failures = {}
  local _, resume = run_until('approve clients', bitte.bootstrap { machines = bitte.machines(failures) })
  failures['nomad 198.51.2.10'] = 'stopped'
  assert(resume().error.message:find 'nomad on core%-3 is inactive')
end)
