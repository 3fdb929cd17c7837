-- Which call `runbook test --crash` names: run by stand_ins_test.cc.
local fs = require 'fs'

local function part(name, ...)
  local path = 'stdlib/test/' .. name .. '.lua'
  return assert(load(fs.read(path), '@' .. path))(...)
end

-- 'pay/ask http://127.0.0.1:1/' is a call in step "pay".
local function calls_of(texts)
  local calls = {}
  for index, text in ipairs(texts) do
    local path, address = text:match '^(%w+)/(.*)$'
    calls[index] = {
      name = 'process.run', step = path, options = { argv = { address }, idempotent = true }, changes = true,
      effect = 'once',
    }
  end
  return { of = { calls = calls, folder = '/tmp/run' }, last = #calls }
end

step('name the calls', function()
  local suspects = part('suspects', part 'compare')
  local function named(expected, found, ...)
    local said = suspects.why(calls_of(expected), calls_of(found))
    for _, words in ipairs { ... } do
      assert(said:find(words, 1, true), said .. '\n  does not say: ' .. words)
    end
    return said
  end

  -- Ports are others in each run.
  local usual = { 'pay/pay at:1', 'pay/tell at:1', 'end/pay at:1' }
  named(usual, { 'pay/pay at:2', 'pay/tell at:2', 'end/pay at:2' }, 'both runs made the same calls')
  local said = named(usual, { 'pay/pay at:2', 'pay/pay at:2', 'pay/tell at:2', 'end/pay at:2' },
    '"pay at:1"', 'in step "pay" was repeated')
  assert(not said:find('tell', 1, true), said)
  named(usual, { 'pay/pay at:2', 'end/pay at:2' }, '"tell at:1"', 'was not made')
  named(usual, { 'pay/pay at:2', 'pay/tell at:2', 'end/pay at:2', 'mend/mend' }, 'in step "mend" was made, but')

  -- Only what is another in each run tells them apart.
  local twins = { 'pay/pay 5', 'pay/pay 6' }
  named(twins, { 'pay/pay 7', 'pay/pay 8', 'pay/pay 8' }, 'one of these calls', '"pay 5"', '"pay 6"')
  named(twins, { 'pay/pay 5', 'pay/pay 5' }, '"pay 5"', ': 2 times instead of 1', ': 0 times instead of 1')
end)
