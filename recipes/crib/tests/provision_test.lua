-- A cluster of two DONs, five nodes each, whole; and preprovision.
local fs = require 'fs'
local test = require 'test'
local crib = require 'for_tests'

local PROVISION = 'provision'
local ARTEFACT = 'artefacts/deployed_contracts.json'
--- Of the first run: five contracts and the proxy's, a transmitter, five of the registry, the configuration, the
--- forwarder's, three feeds.
local TRANSACTIONS = 17

--- What it takes to deploy the contracts.
local function bytecode(more)
  local params = more or {}
  for kind, name in pairs {
    ocr3 = 'MultichainOCR3Capability', forwarder = 'VersionedKeystoneForwarder', registry = 'CapabilitiesRegistry',
    verifier_proxy = 'VerifierProxy', verifier = 'Verifier',
  } do
    params[kind .. '_bytecode_file'] = ('%s/%s.bin'):format(crib.BYTECODE, name)
  end
  return params
end

local function provision_test(name, work)
  crib.test(name, function(at)
    at:use_nodes(crib.two_dons())
    at.calls['chainlink.metrics'] = function(call) -- test.nodes has no metrics for feeds
      local result = at.stand_in['chainlink.metrics'](call)
      if call.name == 'ocr3_committed_sequence_number' and call.node ~= at.idle_node then
        for _, coin in ipairs { 'BTC', 'LINK', 'NATIVE' } do
          table.insert(result.samples, { value = 1, labels = { job_name = ('mercury-feed-%s/USD'):format(coin) } })
        end
      end
      return result
    end
    work(at)
  end)
end

--- What a run has done to the nodes.
local function done(run)
  return {
    jobs = crib.count(run, 'chainlink.create_job') + crib.count(run, 'chainlink.replace_job'),
    replays = crib.count(run, 'chainlink.replay'),
  }
end

provision_test('a cluster of two DONs is provisioned whole, and a second run changes nothing', function(at)
  local first = at:run(PROVISION, bytecode())
  test.equal(at:sent(), TRANSACTIONS)
  test.equal(done(first), { jobs = 24, replays = 20 }) -- jobs: five of OCR3, fifteen of feeds, four workflows
  crib.says(first, 'start_feeds.sql')
  assert(at:jobs(5).keystone_workflow.workflow:find "\nowner: '0x[0-9a-f]+'")
  local said = first.outputs
  test.equal({ said.transactions, said.jobs_written, said.logs_replayed }, { TRANSACTIONS, 24 + 15, 5 }) -- and bridges
  local names = {}
  for index, position in ipairs { 1, 5, 6, 10 } do
    names[index] = at:job_names(position)
  end
  test.equal(names, {
    'ocr3_bootstrap', 'keystone_workflow, ocr3_oracle', 'boot-BTC/USD, boot-LINK/USD, boot-NATIVE/USD',
    'mercury-feed-BTC/USD, mercury-feed-LINK/USD, mercury-feed-NATIVE/USD',
  })
  for number, name in ipairs { 'BTC', 'LINK', 'NATIVE' } do
    test.equal(at:jobs(10)[('mercury-feed-%s/USD'):format(name)].feedID:sub(1, 14), '0x00030000000' .. number)
  end
  local feed_job = at:jobs(10)['mercury-feed-BTC/USD']
  test.equal(next(feed_job.pluginConfig), nil) -- with any entry, a node requires a Mercury server
  test.equal({ feed_job.relayConfig.triggerCapabilityVersion, said.consensus }, { '1.0.0', 'running' })
  local _, block = at:configured()
  local registry = said.contracts.registry
  local both = ('"setConfigTxBlock":%d,"CapabilitiesRegistry":"%s"'):format(block, registry)
  assert(at.files[ARTEFACT]:find(both, 1, true))
  local told = at.files['artefacts/crib-postprovision.yaml']
  for _, line in ipairs { "Address = '" .. registry, "FromAddress = '" .. at.keys[2].EthAddress } do
    assert(told:find(line, 1, true), line)
  end

  local second = at:run(PROVISION)
  crib.says(second, 'nothing to do')
  test.equal({ at:sent(), done(second) }, { TRANSACTIONS, { jobs = 0, replays = 0 } })
  at.idle_node = 'node10'
  test.equal(done(at:run(PROVISION)), { jobs = 0, replays = 3 })

  -- 01, 02 and 06 act on the DON that runs workflows, in other folders, too.
  for _ = 1, 2 do
    at:run('01_deploy_contracts', { era = '2024-10', only_set_config = true })
    test.equal(done(at:run('02_deploy_jobspecs', { era = '2024-10' })).jobs, 0)
    test.equal(done(at:run '06_deploy_workflows').jobs, 0)
    test.equal(at:sent(), TRANSACTIONS)
    at:move()
  end
end)

provision_test('a wrong workflow file is rejected before the first transaction', function(at)
  at.files['wrong.toml'] = 'name = "mine"'
  crib.says(at:run(PROVISION, bytecode { workflow = 'wrong.toml' }, 2), 'is not a valid workflow job spec')
  test.equal(at:sent(), 0)
end)

provision_test('what it does is done once, also through crashes', function(at)
  test.equal(at:run(PROVISION, bytecode()).outputs.transactions, TRANSACTIONS)
end)

provision_test('a folder that knows nothing of the cluster changes nothing, and says what it lacks', function(at)
  at:run(PROVISION, bytecode())
  local artefact = at.files[ARTEFACT]
  at.files[ARTEFACT] = nil
  for recipe, params in pairs {
    [PROVISION] = bytecode(), ['01_deploy_contracts'] = { era = '2024-10' },
    ['02_deploy_jobspecs'] = { era = '2024-10' }, ['06_deploy_workflows'] = {},
  } do
    at:move()
    local run = at:run(recipe, params, 12)
    crib.says(run, 'copy deployed_contracts.json to')
    test.equal({ at:sent(), done(run).jobs }, { TRANSACTIONS, 0 })
  end
  local run = at:run('06_deploy_workflows', {}, 12)
  at.files[ARTEFACT] = artefact
  test.equal(done(at:resume(run)).jobs, 0)
end)

provision_test('without dons those that there are are kept, in other folders, too', function(at)
  local don = crib.workflow_don(5)
  don.bootstrap = 2
  at:run(PROVISION, bytecode({ dons = { don } }))
  test.equal(at:job_names(2), 'ocr3_bootstrap')
  local sent = at:sent()
  for _ = 1, 2 do
    test.equal({ done(at:run(PROVISION)).jobs, at:sent() }, { 0, sent })
    at:move()
  end
end)

provision_test('transmitters that have too little are topped up, and the contract is configured anew where it differs',
  function(at)
    local poor, rich = at.keys[2].EthAddress, at.keys[3].EthAddress
    at:set_balance(poor, '0.04 ether')
    at:set_balance(rich, '0.06 ether')
    at:run(PROVISION, bytecode())
    test.equal({ at:balance(poor), at:balance(rich), at:balance(at.keys[7].EthAddress) }, { '0.5', '0.06', '0' })
    test.equal(at:sent(), TRANSACTIONS)
    at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
    test.equal(done(at:run(PROVISION)), { jobs = 0, replays = 5 })
    test.equal({ at:sent(), (at:configured()) }, { TRANSACTIONS + 1, 2 })
  end)

provision_test('without the verifiers\' bytecode feeds have bridges, and it says what is left out', function(at)
  local params = bytecode()
  params.verifier_bytecode_file = nil
  crib.says(at:run(PROVISION, params, 2), 'no bytecode was given for the verifier')
  params.verifier_proxy_bytecode_file = nil
  local run = at:run(PROVISION, params)
  crib.says(run, 'skipping the feeds')
  test.equal({ at:sent(), at:job_names(10) }, { TRANSACTIONS - 6, '' })
  assert(at.files[ARTEFACT]:find(('"VerifierContract":"0x%s"'):format(('0'):rep(40)), 1, true))
  test.equal(crib.count(run, 'chainlink.put_bridge'), 15)
end)

provision_test('with a node down nothing is sent, and a resume does everything', function(at)
  at.nodes['http://node3'].down = true
  local run = at:run(PROVISION, bytecode(), 1)
  crib.says(run, 'is unreachable')
  test.equal(at:sent(), 0)
  at.nodes['http://node3'].down = nil
  test.equal({ done(at:resume(run)).jobs, at:sent() }, { 24, TRANSACTIONS })
end)

provision_test('a new seed reaches the feeds, and fresh_contracts replaces every contract', function(at)
  local old = at:run(PROVISION, bytecode()).outputs.contracts
  at.env.KEYSTONE_OCR_SEED = 'correct-horse-battery'
  test.equal(at:run(PROVISION, bytecode()).outputs.transactions, 4)
  at.env.KEYSTONE_OCR_SEED = nil
  test.equal(at:run(PROVISION, bytecode()).outputs.transactions, 0)
  local new = at:run(PROVISION, bytecode { fresh_contracts = true }).outputs.contracts
  for kind, address in pairs(old) do
    assert(new[kind] ~= address and at.files[ARTEFACT]:find(new[kind], 1, true), kind)
  end
  at:move()
  test.equal(at:run(PROVISION, bytecode { consensus_timeout = '0s' }).outputs.transactions, 0)
end)

provision_test('an unknown chain and an old release are rejected before the first transaction', function(at)
  at.write_target, at.nodes['http://node7'].version = nil, '2.16.0'
  local run = at:run(PROVISION, bytecode(), 2)
  crib.says(run, 'write_target is required for chain 31337')
  crib.says(at:resume(run, { write_target = 'write_mine@1.0.0' }, 2), 'node7 runs Chainlink 2.16.0')
  test.equal(at:sent(), 0)
  at.nodes['http://node7'].version, at.nodes['http://node8'].start_error = 'unset', 'no such relayer'
  crib.says(at:resume(run, { write_target = 'write_mine@1.0.0' }, 1), 'no such relayer')
  at.nodes['http://node8'].start_error = nil
  test.equal(at:resume(run, { write_target = 'write_mine@1.0.0' }).outputs.nodes_with_problems, 0)
  at:move() -- the registry has the ID
  test.equal(done(at:run '06_deploy_workflows').jobs, 0)
end)

provision_test('an existing registry keeps its capability IDs', function(at)
  local registry = at:run('05_capabilities_registry', {
    dons = require('dons').KEYSTONE, registry_bytecode_file = bytecode().registry_bytecode_file,
  }).outputs.registry
  at:move()
  test.equal(at:run('05_capabilities_registry', { registry = registry }).outputs.transactions, 0)
  crib.says(at:run(PROVISION, bytecode(), 2), 'the DONs use streams-trigger@1.1.0, but Chainlink 2.18.0 offers only')
  for _, node in pairs(at.nodes) do
    node.version = '2.19.0'
  end
  at:run(PROVISION, bytecode())
  test.equal(at:sent(), TRANSACTIONS)
  assert(at:jobs(5).keystone_workflow.workflow:find('id: streams-trigger@1.1.0', 1, true))
end)

test('the nodes of two DONs are written down before there are any', function()
  local written = fs.read(test.run('../preprovision.lua').folder .. '/artefacts/crib-preprovision.yaml')
  crib.expect_text('preprovision', written)
end)
