-- Every example ends as its text says, also if it is killed anywhere on its way.
local fs = require 'fs'
local test = require 'test'

local examples = {
  ['01_hello'] = {},
  ['02_params'] = { params = { region = 'eu' } },
  ['03_each_and_parallel'] = {},
  ['04_retry_and_wait'] = {},
  ['05_once_and_probe'] = {},
  ['06_service'] = {},
  ['07_secrets'] = { env = { EXAMPLE_TOKEN = 'correct-horse' } },
  ['08_finally_and_state'] = {},
  ['09_gate'] = { answers = { ['go-live'] = true } },
  ['10_ask'] = { answers = { where = { region = 'eu' } } },
  ['11_undo'] = {},
  ['12_rewind'] = { files = { ['size.txt'] = '3' } },
  ['13_cancel'] = {},
  ['14_manual'] = { answers = { ['create the organisation'] = { id = 'org-1234' } } },
  ['15_made_secrets'] = { answers = { ['choose a password'] = { password = 'correct-horse' } } },
  ['16_lib'] = {},
  ['17_amounts'] = { params = { budget = '0.5 ether' } },
  ['25_own_tool'] = { files = { ['examples/parcel.sh'] = test.real } },
}

-- These start a chain.
local files = { ['examples/node_modules'] = test.real, ['tests/support/contracts/artifacts/Coin.json'] = test.real }
local env = { DEPLOYER_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80' }
for _, name in ipairs { 'quickstart', '18_deploy', '19_top_up' } do
  -- After a kill payments may lie in other blocks than before.
  examples[name] = { files = files, env = env, has_chain = true, may_differ = { 'steps' } }
end

for name, options in pairs(examples) do
  test(name, function()
    if options.has_chain and not fs.exists 'examples/node_modules' then
      skip 'sh examples/setup.sh node fetches the chain'
    end
    options.calls = { ['*'] = test.real }
    test.equal(test.run(name .. '.lua', options).status, 'ok')
  end)
end
