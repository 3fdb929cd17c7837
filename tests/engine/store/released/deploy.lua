-- The recipe of the recorded runs. It uses only features that every released version has.

local fs = require 'fs'
local process = require 'process'
local state = require 'state'

local p = recipe { params = { name = param.string {}, token = param.secret { env = 'TOKEN' } } }
local ledger = p.name .. '.ledger'

-- The generator sets FAIL_AT or HANG_AT to interrupt a run.
local EFFECT = [[
[ "$1" != "$FAIL_AT" ] || exit 1
echo "$1" >>"$0"
echo "did $1"
[ "$1" != "$HANG_AT" ] || exec sleep 600]]

local function effect(name)
  return process.run { 'sh', '-c', EFFECT, ledger, name }.stdout
end

finally(function() effect 'clean up' end)

local account = step('create account', function()
  state.put(p.name, 'started')
  return process.run {
    'sh', '-c', [[echo account >>"$0"; printf '{"id": 7, "password": "generated-%s"}' password]], ledger,
    decode = 'json', keep = { password = '/password' },
  }.value
end)

local installed = each('install', { 'web1', 'web2', 'web3' }, { jobs = 1 }, effect)

local migrated = step('migrate', function()
  local backup = effect 'back up'
  effect 'migrate'
  return backup
end)

step('pay', {
  probe = function() return fs.read(ledger):find 'pay' and outcome.done() or outcome.not_done() end,
}, function() effect 'pay' end)

gate 'publish'

step('log in', function()
  process.run {
    'sh', '-c', 'echo "$PASSWORD $KEY" | tee -a "$0"', ledger, env = { PASSWORD = account.password, KEY = p.token },
  }
  state.put(p.name, 'published')
end)

output { account = account.id, installed = installed, migrated = migrated }
