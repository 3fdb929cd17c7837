-- On a real chain, and nodes that the test answers for.
local crib = require 'for_tests'
local data = require 'data'
local eth = require 'eth'
local test = require 'test'

local CONTRACTS = '01_deploy_contracts'
local ARTEFACT = 'artefacts/deployed_contracts.json'

local function artefact(at)
  local _, block = at:configured()
  return ('{"ocrContract":"%s","forwarderContract":"%s","setConfigTxBlock":%d}'):format(
    crib.created(0), crib.created(1), block)
end

crib.test('it deploys, configures and funds once, and a second run finds all done', function(at)
  local outputs = {
    ocr3_contract = crib.created(0), forwarder_contract = crib.created(1), set_config_block = 3, contracts_deployed = 2,
    configurations_set = 2, transmitters_funded = 1,
  }
  test.equal(at:run(CONTRACTS).outputs, outputs)
  test.equal(at:sent(), crib.FIRST_RUN)
  test.equal(at:configured(), 1)
  test.equal(at:balance(at.keys[1].EthAddress), '0')
  for position = 2, 5 do
    test.equal(at:balance(at.keys[position].EthAddress), '0.05')
  end
  test.equal(at.files[ARTEFACT], artefact(at))
  at:set_balance(crib.ACCOUNT, 0)
  local second = at:run(CONTRACTS)
  crib.says(second, 'nothing to do', 'the configuration from block 3 is up to date')
  outputs.contracts_deployed, outputs.configurations_set, outputs.transmitters_funded = 0, 0, 0
  test.equal(second.outputs, outputs)
  test.equal(at:sent(), crib.FIRST_RUN)
  at.files[ARTEFACT] = nil
  at:run(CONTRACTS)
  test.equal(at.files[ARTEFACT], artefact(at))
  test.equal(at:sent(), crib.FIRST_RUN)
end)

crib.test('a signer replaces the key', function(at)
  local signer = { url = at.url } -- anvil signs for its own accounts
  local function rejects(params, reason)
    local ok, problem = pcall(at.run, at, CONTRACTS, params)
    assert(not ok and tostring(problem):find(reason, 1, true), tostring(problem))
  end
  rejects({ signer = signer, sender = crib.ACCOUNT }, 'cannot be combined with key')
  at.env.KEYSTONE_ACCOUNT_KEY = nil
  rejects({}, 'key is missing')
  rejects({ signer = signer, sender = crib.ACCOUNT }, 'requires sender and ocr_seed')
  at.env.KEYSTONE_OCR_SEED = 'correct-horse-battery'
  at:run(CONTRACTS, { signer = signer, sender = crib.ACCOUNT })
  test.equal(at:sent(), crib.FIRST_RUN)
  test.equal(at.files[ARTEFACT], artefact(at))
end)

crib.test('where file, state and chain disagree it stops, and deploys anew only when told to', function(at)
  at:run(CONTRACTS)
  local ours = at.files[ARTEFACT]
  local function refuses(sentence)
    crib.says(at:run(CONTRACTS, {}, 12), sentence, 'fresh_contracts=true')
  end
  at.files[ARTEFACT] = ours:gsub('aa3"', 'aa4"')
  refuses('but this project deployed ' .. crib.created(0))
  at.files[ARTEFACT] = '{'
  refuses 'deployed_contracts.json is corrupt'
  at.files[ARTEFACT] = ours
  at.calls['eth.call'] = test.failure('RB0701', 'the chain does not answer now', { transient = true })
  crib.says(at:run(CONTRACTS, {}, 1), 'the chain does not answer now')
  at.calls = {}
  at:rpc('anvil_setCode', crib.created(1), '0x')
  refuses(('the forwarder contract %s, but this chain has no contract there'):format(crib.created(1)))
  at:rpc('anvil_setCode', crib.created(1), eth.code { crib.created(0), url = at.url })
  refuses 'this chain has another kind of contract there'
  test.equal(at:sent(), crib.FIRST_RUN)
  at:run(CONTRACTS, { fresh_contracts = true })
  test.equal(at:sent(), crib.FIRST_RUN + 4)
  assert(at.files[ARTEFACT]:find(crib.created(crib.FIRST_RUN), 1, true))
end)

crib.test('what only a file tells of is taken over, if the chain agrees and no other namespace has it', function(at)
  at:run(CONTRACTS)
  at:move()
  crib.says(at:run(CONTRACTS), 'importing the OCR3 contract 0x')
  test.equal(at:sent(), crib.FIRST_RUN + 1) -- a forwarder of June 2024 does not show its configuration
  test.equal(at:run(CONTRACTS, { namespace = 'crib-other' }).outputs.contracts_deployed, 2)
  test.equal(at:sent(), crib.FIRST_RUN + 5) -- the transmitters have funds
  at:run(CONTRACTS)
  at:run(CONTRACTS, { namespace = 'crib-other' })
  test.equal(at:sent(), crib.FIRST_RUN + 5)
  at:move()
  at:rpc('anvil_reset')
  crib.says(at:run(CONTRACTS, {}, 12), 'this chain has no contract there')
end)

crib.test('a new seed is applied, and only a seed replaces the secret that came from one', function(at)
  local function change_rounds(from)
    at:edit('ocr_config.json', '"MaxRoundsPerEpoch": ' .. from, '"MaxRoundsPerEpoch": ' .. from + 1)
  end
  at:run(CONTRACTS)
  at.env.KEYSTONE_ACCOUNT_KEY = at.env.KEYSTONE_ACCOUNT_KEY:sub(3):upper() -- the same key gives the same secret
  change_rounds(25)
  test.equal(at:run(CONTRACTS).steps['compare the OCR3 configuration'].result.text,
    'the configuration from block 3 differs in MaxRoundsPerEpoch')
  at.env.KEYSTONE_OCR_SEED = 'correct-horse-battery'
  crib.says(at:run(CONTRACTS), 'differs in SharedSecretEncryptions')
  test.equal({ (at:configured()), at.files[ARTEFACT] }, { 3, artefact(at) })

  at.env.KEYSTONE_OCR_SEED = nil
  crib.says(at:run(CONTRACTS), 'nothing to do')
  change_rounds(26)
  crib.says(at:run(CONTRACTS, { receiver = true }, 2), 'cannot change MaxRoundsPerEpoch', 'without ocr_seed')
  test.equal(at:sent(), crib.FIRST_RUN + 2)
end)

crib.test('what nodes would not work with is refused, and read again by a resume', function(at)
  at:edit('ocr_config.json', '"MaxFaultyOracles": 1', '"MaxFaultyOracles": 2')
  local run = at:run(CONTRACTS, {}, 2)
  crib.says(run, 'MaxFaultyOracles = 2 requires at least 7 nodes')
  at:edit('ocr_config.json', '"MaxFaultyOracles": 2', '"MaxFaultyOracles": 1')
  local stage = '"DeltaStageMillis": 45000'
  for wrong, sentence in pairs {
    ['"DeltaStageMillis": 1.5'] = 'DeltaStageMillis = 1.5 is not a valid integer',
    ['"DeltaStageMillis":'] = 'ocr_config.json is not valid JSON',
  } do
    at:edit('ocr_config.json', stage, wrong)
    at:resume(run, {}, 2)
    crib.says(run, sentence)
    at:edit('ocr_config.json', wrong, stage)
  end
  test.equal(at:sent(), 0)
  at:resume(run)
  test.equal(at:sent(), crib.FIRST_RUN)
end)

crib.test('what deployed_contracts.json tells of other contracts is kept', function(at)
  at:run(CONTRACTS)
  local whole = at.files[ARTEFACT]:gsub('}', ',"CapabilitiesRegistry":"0x5FbDB2315678afecb367f032d93F642f64180aa4"')
  for _, name in ipairs { 'VerifierContract', 'VerifierProxy', 'InitializedVerifierAddress' } do
    whole = ('%s,"%s":"0x%s"'):format(whole, name, ('0'):rep(40))
  end
  at.files[ARTEFACT] = whole .. '}'
  at:run(CONTRACTS)
  test.equal(at.files[ARTEFACT], whole .. '}')
  at:run(CONTRACTS, { fresh_contracts = true })
  assert(not at.files[ARTEFACT]:find 'CapabilitiesRegistry')
end)

crib.test('bytecode that is not there, or not what was pinned, is refused', function(at)
  crib.says(at:run(CONTRACTS, { ocr3_bytecode_sha256 = ('a'):rep(64) }, 2), 'OCR3Capability.bin has sha256 ')
  crib.says(at:run(CONTRACTS, { ocr3_bytecode_file = 'ocr_config.json' }, 2),
    'ocr_config.json does not contain creation code as hex')
  test.equal(at:sent(), 0)
end)

crib.test('while a node is down nothing is sent, and a resume does everything', function(at)
  at.nodes['http://node3'].down = true
  local run = at:run(CONTRACTS, {}, 1)
  crib.says(run, 'is unreachable')
  test.equal(at:sent(), 0)
  at.nodes['http://node3'].down = nil
  at:resume(run)
  test.equal({ at:sent(), at.files[ARTEFACT] }, { crib.FIRST_RUN, artefact(at) })
end)

crib.test('it says what the account lacks, and goes on once it has it', function(at)
  at:fund_others '0 ether'
  at:set_balance(crib.ACCOUNT, '0.05 ether')
  local run = at:run(CONTRACTS, {}, 1)
  crib.says(run, 'has 0.05 ether, but needs 0.2 ether for 4 transmitters')
  test.equal(at:sent(), 0)
  at:set_balance(crib.ACCOUNT, '1 ether')
  at:resume(run)
  test.equal(at:sent(), crib.FIRST_RUN + 3)
end)

crib.test('transmitters are given what they lack, unless told not to', function(at)
  local rich, poor = at.keys[3].EthAddress, at.keys[2].EthAddress
  at:use_nodes(at.keys, { { balance = 0 }, { balance = 0 } })
  at:fund_others '0 ether'
  local run = at:run(CONTRACTS, { skip_funding = true })
  crib.says(run, poor .. ' has zero balance')
  test.equal(run.outputs.transmitters_funded, 0)
  test.equal(at:sent(), 4)
  at:set_balance(poor, '0.02 ether')
  at:set_balance(rich, '7 ether')
  crib.says(at:run(CONTRACTS), poor .. ' has zero balance')
  test.equal({ at:sent(), at:balance(poor), at:balance(rich) }, { crib.FIRST_RUN + 2, '0.05', '7' })
end)

crib.test('it only configures where it is told to', function(at)
  crib.says(at:run(CONTRACTS, { only_set_config = true }, 2), 'only_set_config deploys nothing')
  at:run(CONTRACTS)
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
  at:set_balance(at.keys[2].EthAddress, 0)
  at:run(CONTRACTS, { only_set_config = true })
  test.equal(at:sent(), crib.FIRST_RUN + 1)
end)

crib.test('the bootstrap node takes part where it is asked to', function(at)
  at:run(CONTRACTS, { include_bootstrap = true })
  test.equal({ at:sent(), at:balance(at.keys[1].EthAddress) }, { crib.FIRST_RUN + 1, '0.05' })
end)

-- Where the chain or the nodes are not as hoped.

--- Makes somebody else the owner of the OCR3 contract: its first word of storage.
local function take_ownership(at)
  at:rpc('anvil_setStorageAt', crib.created(0), '0x0', '0x' .. ('0'):rep(24) .. ('e'):rep(40))
end

crib.test('a configuration that the contract refuses is not sent, and its reason is told', function(at)
  at:run(CONTRACTS)
  take_ownership(at)
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
  crib.says(at:run(CONTRACTS, {}, 1), 'Only callable by owner')
  test.equal(at:sent(), crib.FIRST_RUN)
end)

crib.test('a configuration that is refused only when it is mined fails the run, with the reason', function(at)
  at:run(CONTRACTS)
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
  at.calls['eth.send'] = test.real(function() take_ownership(at) end)
  crib.says(at:run(CONTRACTS, {}, 1), 'Only callable by owner')
  test.equal({ at:sent(), (at:configured()) }, { crib.FIRST_RUN + 1, 1 })
end)

--- Stops a run while its first contract waits to be mined, on a chain that mines nothing by itself.
--- @return test.Run
local function stop_while_waiting(at)
  at:rpc('evm_setAutomine', false)
  at.timeout = '5s'
  local run = at:run(CONTRACTS, {}, 124)
  while eth.nonce { crib.ACCOUNT, block = 'pending', url = at.url } == 0 do
    at:resume(run, {}, 124)
  end
  at.timeout = nil
  return run
end

crib.test('a contract that is mined after its run was stopped stays the only one', function(at)
  stop_while_waiting(at)
  at:rpc('evm_setAutomine', true)
  at:rpc 'evm_mine'
  at:run(CONTRACTS) -- and cancels the other run
  test.equal(at:sent(), crib.FIRST_RUN)
  test.equal(at.files[ARTEFACT], artefact(at))
end)

crib.test('a contract that waits to be mined is voided with its run, and the next run deploys one', function(at)
  local run = stop_while_waiting(at)
  at:rpc('anvil_setNextBlockBaseFeePerGas', '0x2540be400') -- more than the contract's transaction pays
  at:rpc 'evm_mine'
  at:rpc('evm_setAutomine', true)
  run:cancel { timeout = false }
  test.equal({ run.status, at:sent() }, { 'cancelled', 1 })
  at:run(CONTRACTS)
  test.equal(at:sent(), crib.FIRST_RUN + 1)
  test.equal(eth.code { crib.created(0), url = at.url }, '0x')
  assert(at.files[ARTEFACT]:find(crib.created(1), 1, true))
end)

crib.test('a chain whose node is lost after every other transaction has each of them once', function(at)
  at:lose_sends()
  at:run(CONTRACTS)
  test.equal({ at:sent(), (at:configured()) }, { crib.FIRST_RUN, 1 })
  test.equal(at.files[ARTEFACT], artefact(at))
end)

--- Gives the third node a bundle more.
--- @return string its id
local function add_bundle(at)
  return at.stand_in['chainlink.create_ocr2_key'] {
    url = 'http://node3', email = 'a', password = 'b', chain_type = 'evm',
  }.id
end

crib.test('of two OCR2 bundles the one on chain is used, else the one that is named', function(at)
  local own, other = at.keys[3].OCR2BundleID, add_bundle(at)
  local run = at:run(CONTRACTS, {}, 2)
  crib.says(run, 'found 2 OCR2 bundles for evm, and none of them is in use', own, other, 'ocr2_bundles')
  test.equal(at:sent(), 0)
  at:resume(run, { ocr2_bundles = { node3 = other } })
  at:run(CONTRACTS)
  test.equal(at:sent(), crib.FIRST_RUN)
  at:run '02_deploy_jobspecs'
  at:run('03_gen_crib', { outpath = 'artefacts' })
end)

crib.test('a node without an OCR2 bundle is given one, once, also if it does not list it', function(at)
  local made, lists = 0, false
  at.calls['chainlink.create_ocr2_key'] = function(call)
    made = made + 1
    return at.stand_in['chainlink.create_ocr2_key'](call)
  end
  at.calls['chainlink.ocr2_keys'] = function(call)
    local found = at.stand_in['chainlink.ocr2_keys'](call)
    return call.node ~= 'node2' and found or data.array { lists and found[2] or nil }
  end
  crib.says(at:run(CONTRACTS, {}, 1), 'created a key (evm) but does not list it')
  test.equal({ made, at:sent() }, { 1, 0 })
  lists = true
  at:run(CONTRACTS)
  test.equal({ made, at:sent() }, { 1, crib.FIRST_RUN })
end)

crib.test('contracts of October 2024 are configured with signers of several chains, and found so', function(at)
  local era = {
    era = '2024-10',
    ocr3_bytecode_file = crib.BYTECODE .. '/MultichainOCR3Capability.bin',
    forwarder_bytecode_file = crib.BYTECODE .. '/VersionedKeystoneForwarder.bin',
  }
  at:use_nodes(crib.two_dons())
  at:edit('ocr_config.json', '"MaxFaultyOracles": 1', '"MaxFaultyOracles": 2')
  local run = at:run(CONTRACTS, era)
  test.equal({ crib.count(run, 'chainlink.create_ocr2_key'), crib.count(run, 'chainlink.create_aptos_key') }, { 9, 9 })
  at:move()
  crib.says(at:run(CONTRACTS, era), 'nothing to do')
  test.equal(at:sent(), crib.FIRST_RUN + 5) -- five more transmitters
  at:run('02_deploy_jobspecs', { era = '2024-10' })
end)

crib.test('what it does is done once, also through crashes', function(at)
  at:run(CONTRACTS)
  test.equal({ at:sent(), (at:configured()) }, { crib.FIRST_RUN, 1 })
end)
