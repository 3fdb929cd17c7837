-- What is lost is asked first.
local test = require 'test'
local coophive = require 'for_tests'

local PARAMS = { coophive = 'coophive' }

test('the chain is removed where somebody agrees, through crashes', function()
  local chain = coophive.chain()
  local boot = test.run('../boot.lua', coophive.boot(chain))
  local clean = test.run('../clean.lua', {
    after = boot, params = PARAMS, answers = { ['remove the chain'] = true },
    calls = { ['http.get'] = test.failure('RB0701', 'connection refused') },
  })
  test.equal({ clean.status, clean.steps['read the chain height'].result }, { 'ok', '33 blocks' })
  local again = test.run('../balances.lua', { after = clean, params = PARAMS })
  test.equal(again.error.message, 'no contracts are deployed yet')
end)

test('where nobody agrees all stays', function()
  local boot = test.run('../boot.lua', coophive.boot(coophive.chain()))
  local clean = test.run('../clean.lua', { after = boot, params = PARAMS, answers = { ['remove the chain'] = false } })
  test.equal({ clean.status, clean.exit }, { 'cancelled', 1 })
  local balances = test.run('../balances.lua', { after = clean, params = PARAMS })
  assert(balances.outputs.balances:find('solver +0x%w+ +1000 ether'), balances.outputs.balances)
end)
