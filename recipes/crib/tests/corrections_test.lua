-- Files, nodes and jobs that change between two sessions of a run, or between two runs.
local crib = require 'for_tests'
local test = require 'test'

local CONTRACTS = '01_deploy_contracts'
local ARTEFACT = 'artefacts/deployed_contracts.json'
local OUTAGE = test.failure('RB0704', 'the RPC node rejected the request')

--- Starts a run that fails at this call, which works afterwards.
local function fail_at(at, call, recipe, params)
  at.calls[call] = OUTAGE
  local run = at:run(recipe or CONTRACTS, params, 1)
  at.calls[call] = nil
  return run
end

local function edit_config(at)
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
end

--- Replaces the databases of these nodes. All nodes lose their jobs.
local function replace_keys(at, ...)
  local keys, spare = { unpack(at.keys) }, crib.two_dons()
  for _, position in ipairs { ... } do
    keys[position] = spare[position + 5]
  end
  at:use_nodes(keys)
end

--- Starts ten nodes. nodes.txt lists the first five, and other.txt the rest.
local function two_clusters(at)
  at:use_nodes(crib.two_dons())
  at.files['nodes.txt'], at.files['other.txt'] = at.files['nodes.txt']:match '^(.*)(http://node6.*)$'
end

crib.test('a resume validates and sends the corrected OCR3 configuration', function(at)
  local run = fail_at(at, 'eth.deploy')
  at:edit('ocr_config.json', '"MaxFaultyOracles": 1', '"MaxFaultyOracles": 2')
  crib.says(at:resume(run, {}, 2), 'requires at least 7 nodes')
  at:edit('ocr_config.json', '"MaxFaultyOracles": 2', '"MaxFaultyOracles": 1')
  edit_config(at)
  at:resume(run)
  crib.says(at:run(CONTRACTS), 'nothing to do')
  test.equal(at:sent(), crib.FIRST_RUN)
end)

crib.test('a correction is also sent if the earlier file matched the chain', function(at)
  at:run(CONTRACTS)
  local run = fail_at(at, 'eth.deploy', CONTRACTS, { receiver = true })
  edit_config(at)
  test.equal({ at:resume(run).outputs.configurations_set, (at:configured()) }, { 1, 2 })
end)

crib.test('a corrected deployed_contracts.json needs only a resume', function(at)
  at:run(CONTRACTS)
  local correct = at.files[ARTEFACT]
  for recipe, wrong in pairs { [CONTRACTS] = '{', ['02_deploy_jobspecs'] = (correct:gsub('aa3"', 'aa4"')) } do
    at.files[ARTEFACT] = wrong
    local run = at:run(recipe, {}, 12)
    at.files[ARTEFACT] = correct
    at:resume(run)
  end
  test.equal(at:sent(), crib.FIRST_RUN)
end)

for _, call in ipairs { 'eth.send', 'eth.top_up' } do
  crib.test(('a resume does not pass lost keys to %s, and the next run keeps the contracts'):format(call), function(at)
    local run, lost = fail_at(at, call), at.keys[2].EthAddress
    local sent = at:sent()
    replace_keys(at, 2)
    crib.says(at:resume(run, {}, 12), 'node2 no longer has the keys', 'runbook cancel @last')
    test.equal(at:sent(), sent)
    local outputs = at:run(CONTRACTS).outputs
    test.equal({ outputs.contracts_deployed, outputs.configurations_set }, { 0, 2 })
    test.equal({ at:balance(lost), at:balance(at.keys[2].EthAddress) }, { '0', '0.05' })
  end)
end

crib.test('a resume neither registers lost keys nor creates jobs with them', function(at)
  at:run(CONTRACTS)
  local run = fail_at(at, 'chainlink.create_job', '02_deploy_jobspecs')
  replace_keys(at, 1)
  crib.says(at:resume(run, {}, 1), 'node1 no longer has the keys', 'cancel the run')
  test.equal(at:job_names(2), '')
  run = fail_at(at, 'eth.send', '05_capabilities_registry', {
    dons = { crib.workflow_don(5) }, registry_bytecode_file = crib.BYTECODE .. '/CapabilitiesRegistry.bin',
  })
  replace_keys(at, 3)
  crib.says(at:resume(run, {}, 12), 'node3 no longer has the keys')
end)

crib.test('the nodes of another cluster need approval before any transaction', function(at)
  two_clusters(at)
  at:run(CONTRACTS)
  local run = at:run(CONTRACTS, { node_list = 'other.txt' }, 10)
  at:resume(run, {}, 10)
  test.equal(at:sent(), crib.FIRST_RUN)
  at.answers = { ['replace the signers'] = true }
  test.equal(at:resume(run).outputs.configurations_set, 2)
end)

crib.test('no approval is needed for half of the signers, for stopped nodes or for new contracts', function(at)
  two_clusters(at)
  at:run(CONTRACTS)
  at:run(CONTRACTS, { node_list = 'other.txt', fresh_contracts = true })
  at:edit('other.txt', 'node7', 'node1')
  at:edit('other.txt', 'node8', 'node2')
  assert(not table.concat(at:run(CONTRACTS, { node_list = 'other.txt' }).log):find 'replaces')
  at.nodes['http://node9'].down, at.nodes['http://node10'].down = true, true
  crib.says(at:run(CONTRACTS), 'this run replaces 3 of the 4 signers')
end)

crib.test('nodes that have new keys at the same URLs need no approval', function(at)
  at:run(CONTRACTS)
  replace_keys(at, 2, 3, 4, 5)
  crib.says(at:run(CONTRACTS), 'this run replaces 4 of the 4 signers')
end)

crib.test('a node that was removed after the configuration fails the resume', function(at)
  local run, all = fail_at(at, 'eth.top_up'), at.files['nodes.txt']
  at.files['nodes.txt'] = all:gsub('http://node5.*', '')
  crib.says(at:resume(run, {}, 1), 'does not have the requested configuration')
  at.files['nodes.txt'] = all
  at:resume(run)
end)

crib.test('a resume does not ignore another bundle for a node whose keys were read', function(at)
  local run = fail_at(at, 'eth.deploy')
  crib.says(at:resume(run, { ocr2_bundles = { node2 = 'ab' } }, 12), 'but ocr2_bundles names ab')
  at:resume(run, { ocr2_bundles = { node2 = at.keys[2].OCR2BundleID } })
end)

crib.test('04 deletes nothing if a name belongs to a job of another type', function(at)
  at:run '06_deploy_workflows'
  crib.says(at:run('04_delete_ocr3_jobs', { names = { 'keystone_workflow' } }, 1), 'is a workflow job, not an OCR3 job')
  test.equal(at:job_names(2), 'keystone_workflow')
end)

crib.test('jobs that remain after 04 fail the run', function(at)
  at:run(CONTRACTS)
  at:run '02_deploy_jobspecs'
  at.calls['chainlink.delete_job'] = { deleted = true }
  crib.says(at:run('04_delete_ocr3_jobs', {}, 1), 'matching jobs still exist: Keystone boot on node1')
end)

crib.test('a resume of 04 keeps another job that has the recorded ID', function(at)
  at:run(CONTRACTS)
  at:run '02_deploy_jobspecs'
  local run = fail_at(at, 'chainlink.delete_job', '04_delete_ocr3_jobs')
  at:use_nodes(at.keys, { { jobs = { 'type = "workflow"\nschemaVersion = 1\nname = "mine"\nworkflow = "text"\n' } } })
  at:resume(run)
  test.equal(at:job_names(1), 'mine')
end)
