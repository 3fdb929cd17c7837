-- Shipped recipes as children: on a real chain, with fake Chainlink nodes. lib/for_tests.lua links to that of CRIB.
local crib = require 'for_tests'
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local test = require 'test'

local SECOND_KEY = '0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d' -- of crib.OTHER
local UNUSED_KEY = '0x5de4111afa1a4b94908f83103eb1f1706367c2e68ca870fc3fb9a804cdab365a'

crib.test('each child uses its own libraries, and each call its own key', function(at)
  local function sent()
    local counts = {}
    for index, account in ipairs { crib.ACCOUNT, crib.OTHER, eth.address_of(UNUSED_KEY) } do
      counts[index] = eth.nonce { account, url = at.url }
    end
    return counts
  end
  at.files[crib.BYTECODE] = test.real
  local run = test.run('parent.lua', {
    files = at.files,
    env = {
      FIRST_KEY = at.env.KEYSTONE_ACCOUNT_KEY, SECOND_KEY = SECOND_KEY, KEYSTONE_ETH_HTTP_URL = at.url,
      KEYSTONE_ACCOUNT_KEY = UNUSED_KEY, -- a passed key takes precedence over the child's environment variable
    },
    calls = { at.stand_in, eth = test.real, jsonrpc = test.real, ['hardhat.compile'] = { compiled = 7, ms = 1 } },
    state = sent,
  })
  test.equal({ run.status, run.error }, { 'ok' })
  test.equal(run.outputs, {
    first = crib.created(0), second = eth.create_address { from = crib.OTHER, nonce = 0 }, compiled = 7,
  })
  test.equal(sent(), { crib.FIRST_RUN, crib.FIRST_RUN - 1, 0 }) -- the first call has funded the transmitter
  for _, name in ipairs { 'first', 'second' } do
    local artefact = json.decode(fs.read(('%s/%s/deployed_contracts.json'):format(run.folder, name)))
    test.equal(artefact.ocrContract, run.outputs[name])
  end
  test.equal(run.steps['coophive:contracts/compile'].state, 'ok')
end)
