-- Wrong inputs of 01: each is named before it costs a transaction, and the command in the hint corrects it.
local crib = require 'for_tests'
local fs = require 'fs'
local json = require 'json'
local test = require 'test'

local CONTRACTS = '01_deploy_contracts'
local OCR3 = crib.BYTECODE .. '/OCR3Capability.bin'
local FORWARDER = crib.BYTECODE .. '/KeystoneForwarder.bin'
local MULTICHAIN_OCR3 = crib.BYTECODE .. '/MultichainOCR3Capability.bin'

crib.test('one run is corrected for chain_id, swapped files, era and a missing ocr_config.json', function(at)
  at.files['ocr_config.json'] = nil
  local run = at:run(CONTRACTS, { chain_id = 1337, ocr3_bytecode_file = FORWARDER, forwarder_bytecode_file = OCR3 }, 12)
  test.equal(run.error.code, 'RB1016')
  crib.says(at:resume(run, { chain_id = 31337 }, 2),
    'KeystoneForwarder.bin does not contain the OCR3 contract', 'runbook resume -p ocr3_bytecode_file=FILE')
  crib.says(at:resume(run, { ocr3_bytecode_file = MULTICHAIN_OCR3, forwarder_bytecode_file = FORWARDER }, 1),
    'is an OCR3 contract of era 2024-10', 'runbook resume -p era=2024-10')
  crib.says(at:resume(run, { era = '2024-10' }, 2),
    'ocr_config.json does not exist', 'cp ', 'templates/ocr_config.json')
  test.equal(at:sent(), 0)
  at.files['ocr_config.json'] = fs.read 'recipes/crib/templates/ocr_config.json'
  at:resume(run)
  test.equal(at:sent(), crib.FIRST_RUN)
  assert(not table.concat(run.log, '\n'):find 'warning')
  crib.says(at:run(CONTRACTS, { era = '2024-10' }, 12), ('%s has other code than'):format(crib.created(0)))
end)

crib.test('another contract and a misspelled key are rejected, and artifacts are accepted', function(at)
  crib.says(at:run(CONTRACTS, { ocr3_bytecode_file = crib.BYTECODE .. '/Reverter.json' }, 2),
    'Reverter.json does not contain the OCR3 contract')
  at.files['foundry.json'] = json.encode { bytecode = { object = '0x' .. fs.read(FORWARDER):match '%x+' } }
  at:edit('ocr_config.json', 'DeltaStageMillis', 'DeltaStageMilis')
  crib.says(at:run(CONTRACTS, {}, 2), 'DeltaStageMillis is missing; DeltaStageMilis is an unknown key')
  at:edit('ocr_config.json', 'DeltaStageMilis', 'DeltaStageMillis')
  local run = at:run(CONTRACTS, {
    ocr3_bytecode_file = crib.BYTECODE .. '/OCR3Capability.json', forwarder_bytecode_file = 'foundry.json',
  })
  test.equal({ run.outputs.ocr3_contract, run.outputs.contracts_deployed }, { crib.created(0), 2 })
end)

crib.test('a contract whose deployment never began is not reported by status', function(at)
  at.calls['eth.deploy'] = test.failure('RB0701', 'the node is down')
  at:run(CONTRACTS, {}, 1)
  local status = at:run('status').outputs
  test.equal({ status.configuration, #status.problems },
    { 'this project has no record of an OCR3 contract for crib-test', 0 })
end)

crib.test('a step that stopped between the two bundles of a node resumes, and creates each once', function(at)
  local node = at.stand_in
  -- The fake starts with an evm bundle, so node2 hides it.
  at.calls['chainlink.ocr2_keys'] = function(call)
    local listed = require('data').array {}
    for _, bundle in ipairs(node['chainlink.ocr2_keys'](call)) do
      if call.node ~= 'node2' or bundle.id ~= at.keys[2].OCR2BundleID then
        table.insert(listed, bundle)
      end
    end
    return listed
  end
  at.calls['chainlink.create_aptos_key'] = function(call)
    if call.node == 'node2' then
      return test.failure('RB3407', 'the node answered 500')
    end
    return node['chainlink.create_aptos_key'](call)
  end
  local run = at:run(CONTRACTS, { era = '2024-10', ocr3_bytecode_file = MULTICHAIN_OCR3 }, 1)
  at.calls['chainlink.create_aptos_key'] = nil
  at:resume(run)
  local created = {}
  for _, call in ipairs(run.calls) do
    if call.name == 'chainlink.create_ocr2_key' and call.options.node == 'node2' then
      table.insert(created, call.options.chain_type)
    end
  end
  test.equal(created, { 'evm', 'aptos' })
end)
