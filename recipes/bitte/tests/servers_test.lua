-- Vault's registration in Consul, the replacement of core-1, and the wait for the servers' units.
local bitte = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local CORE_1, CORE_2, CORE_3, MONITORING = '198.51.0.10', '198.51.1.10', '198.51.2.10', '198.51.0.20'
local NOMAD_FILE, VAULT_FILE = '/var/lib/nomad/bootstrap.token', '/var/lib/vault/vault.enc.json'
local SAVED_NOMAD_FILE = '/infra-ops/encrypted/nomad-token.enc.json'

--- The options of a run, and its mock cluster. `cluster.respond(host, url)` can override the HTTP status of a request.
local function site(failures)
  local machines, cluster = bitte.machines(failures)
  local run_command = machines['ssh.run']
  machines['ssh.run'] = function(call)
    local status = call.list[1] == 'curl' and cluster.respond and cluster.respond(call.host, call.list[#call.list])
    return status and { text = status } or run_command(call)
  end
  cluster.restarted = machines.state().restarted
  return bitte.bootstrap { machines = machines }, cluster
end

--- Creates a cluster. Returns it, a function that runs bootstrap again, and the project's directory.
local function existing_cluster()
  local options, cluster = site()
  local first = test.run('../bootstrap.lua', options)
  test.equal(first.error, nil)
  return cluster, function()
    return test.run('../bootstrap.lua', { after = first, params = options.params, answers = options.answers })
  end, first.folder
end

local function restored_files(run)
  local files = {}
  for _, call in ipairs(run.calls) do
    if call.name == 'ssh.write' and call.step == 'restore the tokens of core-1' then
      files[call.options.path] = call.options.mode
    end
  end
  return files
end

test('a second run restarts only an unregistered Vault, saves the Nomad token, and overwrites no token', function()
  local cluster, run_again, folder = existing_cluster()
  test.equal(cluster.restarted, { 'vault ' .. CORE_2, 'vault ' .. CORE_3 })
  cluster.registered[CORE_3] = false
  fs.remove(folder .. SAVED_NOMAD_FILE)
  local run = run_again()
  test.equal({ run.status, restored_files(run), fs.exists(folder .. SAVED_NOMAD_FILE) }, { 'ok', {}, true })
  test.equal({ unpack(cluster.restarted, 3) }, { 'vault ' .. CORE_3 })
end)

test('a second run keeps a chain that differs only in blank lines, and replaces any other', function()
  local _, run_again, folder = existing_cluster()
  local path = folder .. '/infra-ops/secrets/full.pem'
  local chain = fs.read(path)
  for _, case in ipairs { { saved = chain .. '\n\n', is_kept = true }, { saved = chain .. '\nanother' } } do
    fs.write(path, case.saved)
    test.equal({ run_again().status, fs.read(path) }, { 'ok', case.is_kept and case.saved or chain })
  end
end)

test('no Vault is restarted while another is sealed', function()
  for sealed, step_name in pairs { [CORE_2] = 'core-2/wait for Vault', [CORE_1] = 'core-3/restart Vault' } do
    local options, cluster = site()
    function cluster.respond(host) return host == sealed and cluster.restarted[1] and '503' end
    local run = test.run('../bootstrap.lua', options)
    test.equal({ run.error.path, cluster.restarted },
      { 'register Vault in Consul/' .. step_name, { 'vault ' .. CORE_2 } })
    cluster.respond = nil
    test.equal({ run:resume().status, #cluster.restarted }, { 'ok', 2 })
  end
end)

test('the final check notices a Vault that has left Consul since an earlier session', function()
  local options, cluster = site()
  options.answers['approve clients'] = nil
  local run = test.run('../bootstrap.lua', options)
  cluster.registered[CORE_3] = false
  run:resume { answers = { ['approve clients'] = true } }
  assert(run.error.message:find 'Vault on core%-3 is not registered in Consul', run.error.message)
end)

test('a replaced core-1 gets both tokens, through crashes', function()
  local cluster, run_again = existing_cluster()
  cluster.replace(CORE_1)
  local run = run_again()
  test.equal({ run.status, restored_files(run) }, { 'ok', { [NOMAD_FILE] = '0600', [VAULT_FILE] = '0600' } })
end)

test('a missing or rejected token stops the run before a replaced core-1 is switched', function()
  local cluster, run_again, folder = existing_cluster()
  cluster.replace(CORE_1)
  fs.remove(folder .. SAVED_NOMAD_FILE)
  local run = run_again()
  test.equal(run.error.message, "core-1 lacks Nomad's token, and encrypted/nomad-token.enc.json does not exist")

  fs.write(folder .. SAVED_NOMAD_FILE, '{"token":"another-token"}')
  function cluster.respond(_, url) return url:find 'acl/tokens' and '403' end
  assert(run:resume().error.message:find('(core-2: HTTP 403, core-3: HTTP 403)', 1, true), run.error.message)
  test.equal({ run.exit, restored_files(run), run.steps['switch the configuration/core-1'] }, { 12, {} })

  function cluster.respond(host, url) return host == CORE_2 and url:find 'acl/tokens' and '500' end
  test.equal(run:resume().status, 'ok')
end)

test('the tokens of a deleted cluster are not restored', function()
  local cluster, run_again = existing_cluster()
  for _, address in ipairs { CORE_1, CORE_2, CORE_3, MONITORING } do
    cluster.replace(address)
  end
  local run = run_again()
  test.equal({ run.status, restored_files(run) }, { 'ok', {} })
end)

test('a saved token that no server accepts stops an unfinished first start until it is removed', function()
  local options = bitte.bootstrap { machines = bitte.machines({}, { CORE_2, CORE_3 }) }
  options.answers['approve core'] = nil
  local run = test.run('../bootstrap.lua', options)
  fs.write(run.folder .. SAVED_NOMAD_FILE, '{"token":"another-token"}')
  options.answers['approve core'] = true
  run:resume { answers = options.answers }
  test.equal({ run.exit, run.error.hint:match 'remove (%S+)%.' }, { 12, run.folder .. SAVED_NOMAD_FILE })
  fs.remove(run.folder .. SAVED_NOMAD_FILE)
  test.equal({ run:resume({ answers = options.answers }).status, restored_files(run) }, { 'ok', {} })
end)

test('bootstrap waits for the ACL units, and troubleshoot restarts them in order', function()
  local options, cluster = site { ['vault-acl ' .. CORE_1] = 1, ['nomad-acl ' .. CORE_1] = 1 }
  local run = test.run('../bootstrap.lua', options)
  assert(run.error.message:find 'nomad%-acl on core%-1 .*troubleshoot', run.error.message)
  local repair = test.run('../troubleshoot.lua', { after = run, params = { cluster = 'infra-production' } })
  test.equal({ repair.status, cluster.restarted }, { 'ok', { 'nomad-acl ' .. CORE_1, 'vault-acl ' .. CORE_1 } })
end)

test('troubleshoot is not recommended within minutes after a unit has started', function()
  local failures = { ['nomad ' .. CORE_1] = 1, ['nomad ' .. CORE_3] = 1 }
  local options = site(failures)
  local machines = options.calls[5]
  local run_command, start = machines['ssh.run'], nil
  machines['ssh.run'] = function(call)
    start = start or call.at
    failures['nomad ' .. CORE_3] = call.at - start < 27 * 60 and 1 or 0 -- the wait ends after 30 minutes
    return run_command(call)
  end
  local message = test.run('../bootstrap.lua', options).error.message
  assert(message:find 'nomad on core%-1' and not message:find 'troubleshoot', message)
end)
