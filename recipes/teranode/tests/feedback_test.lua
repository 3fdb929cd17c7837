-- What is packed for others holds no secret, wherever it stood.
local fs = require 'fs'
local test = require 'test'
local teranode = require 'for_tests'

-- In settings of ours and of somebody's own, in URLs, lists and quotes.
local LOCAL = [[
rpc_pass='hunter2-rpc'
blockchain_store='postgres://teranode:hunter2%2Fdb@db.example.com:5432/teranode'
miner_wallet_private_keys='hunter2-one | hunter2-two'
asset_httpPublicAddress="https://ada:hunter2-web@node.example.com/api/v1"
something_new=hunter2-new
logLevel='DEBUG'
]]

-- As programs print them: raw, decoded, in a header, in JSON, in what the program says of settings that are not ours.
local LOG = [[
login hunter2-rpc, hunter2/db, hunter2%2Fdb and hunter2-two
Authorization: Basic dGVyYW5vZGU6aHVudGVyMi1ycGM=
{"level":"info","msg":"hunter2-new","private_key":"hunter3"}
PK1[docker]=hunter3
dial postgres://other:hunter3@10.0.0.1/x failed
block 17 has arrived
]]

local function packed(own, says, recipe)
  local run = test.run('../single_node.lua', teranode.options(teranode.docker { log = says }))
  fs.write(run.folder .. '/teranode/single-regtest/local.env', own)
  return test.run(recipe or '../feedback.lua', { after = run })
end

test('logs shows no secret, and accepts a short one', function()
  local text = packed(LOCAL .. "rpc_limit_pass='xyz'\n", LOG .. 'rpc_limit_pass[ENV]=xyz\n', '../logs.lua').outputs.logs
  assert(text:find 'block 17 has arrived' and not text:find 'hunter' and not text:find 'xyz', text)
end)

test('the file has versions, settings, states and logs, and no secret', function()
  local run = packed(LOCAL, LOG)
  test.equal(run.status, 'ok')
  local text = fs.read(run.folder .. '/teranode-feedback.txt')
  for _, secret in ipairs { 'hunter', 'aHVudGVy', fs.read(run.folder .. '/teranode/single-regtest/rpc_password') } do
    assert(not text:find(secret, 1, true), text)
  end
  for _, words in ipairs {
    'single-regtest on regtest: RUNNING, height 1', "\nlogLevel=DEBUG\n", '\nblockchain_store=postgres://(left out)\n',
    '\nblock 17 has arrived', 'v0.14.4',
  } do
    assert(text:find(words, 1, true), text)
  end
end)

test('the file is written when the containers do not respond', function()
  local docker = teranode.docker()
  local run, command = test.run('../single_node.lua', teranode.options(docker)), docker['process.run']
  docker['process.run'] = function(call)
    return table.concat(call.argv, ' '):find ' exec ' and test.failure('RB0613', 'timed out') or command(call)
  end
  run = test.run('../feedback.lua', { after = run })
  test.equal(run.status, 'ok')
  assert(fs.read(run.folder .. '/teranode-feedback.txt'):find 'its version is not known: timed out')
end)

test('a password that is too short to be found is named', function()
  local run = packed("rpc_pass='abc'\n", LOG)
  assert(run.error.message:find('^rpc_pass of single%-regtest is shorter than 6 characters'), run.error.message)
  test.equal(fs.exists(run.folder .. '/teranode-feedback.txt'), false)
end)

test('a short setting from the overrides file is shown, not taken for a password', function()
  local options = teranode.options(teranode.docker())
  options.files['teranode.yaml'] = 'settings: { utxostore_dbTimeoutDuration: 9s }'
  local run = test.run('../feedback.lua', { after = test.run('../single_node.lua', options) })
  test.equal(run.status, 'ok')
  assert(fs.read(run.folder .. '/teranode-feedback.txt'):find '\nutxostore_dbTimeoutDuration=9s\n')
end)
