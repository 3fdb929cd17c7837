-- 02 and 04, once the contracts are deployed and configured.
local crib = require 'for_tests'
local fs = require 'fs'
local test = require 'test'

local ARTEFACT = 'artefacts/deployed_contracts.json'
local CONTRACTS, JOBS, DELETE = '01_deploy_contracts', '02_deploy_jobspecs', '04_delete_ocr3_jobs'

--- How many jobs a run has created, replaced and deleted, and how often it had logs replayed.
local function done(run)
  local counts = {}
  for index, name in ipairs { 'create_job', 'replace_job', 'delete_job', 'replay' } do
    counts[index] = crib.count(run, 'chainlink.' .. name)
  end
  return table.concat(counts, ' ')
end

--- Has a node fail to replay its logs.
local function break_replays(at, name)
  at.calls['chainlink.replay'] = function(call)
    return call.node == name and test.failure('RB3407', 'the node answered 500')
      or at.stand_in['chainlink.replay'](call)
  end
end

crib.test('each node has one job and replays once, and a second run changes nothing', function(at)
  crib.says(at:run(JOBS, {}, 2), 'crib-test has no OCR3 contract on this chain', '01_deploy_contracts')
  at:run(CONTRACTS)
  local first = at:run(JOBS)
  test.equal(done(first), '5 0 0 5')
  test.equal(first.outputs, {
    jobs_written = 5, logs_replayed = 5, from_block = 3, nodes_with_problems = 0, consensus = 'running',
  })
  test.equal({ at:job_names(1), at:job_names(5) }, { 'Keystone boot', 'Keystone' })
  test.equal(at:jobs(5).Keystone.p2pv2Bootstrappers, { at.keys[1].P2PPeerID .. '@node1:6690' })
  local second = at:run(JOBS)
  test.equal(done(second), '0 0 0 0')
  crib.says(second, 'nothing to do')
  test.equal(done(at:run(JOBS, { only_replay = true })), '0 0 0 5')
  -- The job of another contract is replaced.
  at:run(CONTRACTS, { fresh_contracts = true })
  test.equal(done(at:run(JOBS)), '0 5 0 5')
  test.equal(at:jobs(3).Keystone.contractID, crib.created(crib.FIRST_RUN))
  -- In a folder that knows nothing of them, also while a node is down.
  at:move()
  at.files[ARTEFACT] = nil
  at.nodes['http://node3'].down = true
  crib.says(at:run(JOBS, {}, 12), 'the nodes have jobs for the OCR3 contract ' .. crib.created(crib.FIRST_RUN):lower())
end)

crib.test('a job that a node has made is found, although its answer was lost', function(at)
  at:run(CONTRACTS)
  at.calls['chainlink.create_job'] = function(call)
    local made = at.stand_in['chainlink.create_job'](call)
    return call.node == 'node2' and test.failure('RB3407', 'the node answered 500', { unknown = true, result = made })
      or made
  end
  test.equal(done(at:run(JOBS)), '5 0 0 5')
  test.equal(at:job_names(2), 'Keystone')
end)

crib.test('nodes that answer get their jobs, the one that is down is named, and a resume does the rest', function(at)
  at:run(CONTRACTS)
  at.nodes['http://node3'].down = true
  local run = at:run(JOBS, {}, 1)
  crib.says(run, 'is unreachable', 'the job for that node is still pending')
  test.equal(done(run), '4 0 0 4')
  at.nodes['http://node3'].down = nil
  test.equal(done(at:resume(run)), '5 0 0 5')
end)

crib.test('with the file alone another folder gives a node the job that it lacks', function(at)
  at:run(CONTRACTS)
  at.nodes['http://node3'].down = true
  at:run(JOBS, {}, 1)
  at.nodes['http://node3'].down = nil
  at:move()
  test.equal(done(at:run(JOBS)), '1 0 0 5')
end)

crib.test('logs that one run did not have replayed are replayed by the next', function(at)
  at:run(CONTRACTS)
  break_replays(at, 'node4')
  at:run(JOBS, {}, 1)
  test.equal({ at:job_names(4), #at.stand_in.state()['http://node4'].replays }, { 'Keystone', 0 })
  at.calls = {}
  test.equal(done(at:run(JOBS)), '0 0 0 1')
end)

crib.test('the errors that jobs have had are told', function(at)
  at:run(CONTRACTS)
  at.nodes['http://node5'].errors = { Keystone = 'no such binary' }
  local run = at:run(JOBS)
  crib.says(run, 'Keystone: no such binary (1 times)')
  test.equal(run.outputs.nodes_with_problems, 1)
end)

crib.test('templates that make no job are refused before it acts; what was corrected all nodes get', function(at)
  at:run(CONTRACTS)
  for _, role in ipairs { 'bootstrap', 'oracle' } do
    at.files[('own/%s.toml'):format(role)] = fs.read(('recipes/crib/templates/seed/%s.toml'):format(role))
  end
  at:edit('own/oracle.toml', '{{ chain_id }}', '{{ chain }}')
  local run = at:run(JOBS, { templates = 'own' }, 2)
  crib.says(run, 'the template uses {{ chain }}')
  test.equal(done(run), '0 0 0 0')
  at:edit('own/oracle.toml', '{{ chain }}', '{{ chain_id }}')
  at.nodes['http://node3'].down = true
  test.equal(done(at:resume(run, {}, 1)), '4 0 0 4')
  at.nodes['http://node3'].down = nil
  at:edit('own/oracle.toml', '"Keystone"', '"Mine"')
  break_replays(at, 'node5')
  at:resume_after_edit(run, 'own/oracle.toml', 1)
  at.calls = {}
  test.equal(done(at:resume(run)), '5 3 0 9') -- that of the new job of node5 again
  test.equal({ at:job_names(2), at:job_names(3) }, { 'Mine', 'Mine' })
end)

crib.test('the era is detected from the contract, and a resume can correct a wrong era', function(at)
  at:run(CONTRACTS, {
    era = '2024-10', ocr3_bytecode_file = crib.BYTECODE .. '/MultichainOCR3Capability.bin',
    forwarder_bytecode_file = crib.BYTECODE .. '/VersionedKeystoneForwarder.bin',
  })
  local run = at:run(JOBS, { era = '2024-06' }, 1)
  crib.says(run, 'runbook resume -p era=2024-10')
  test.equal(done(at:resume(run, { era = '2024-10' })), '5 0 0 5')
  test.equal(done(at:run(JOBS)), '0 0 0 0')
end)

crib.test('the recipes work in a folder of another name', function(at)
  at.recipes = fs.temp() .. '/tools/'
  fs.copy('recipes/crib', at.recipes)
  at:run(CONTRACTS)
  test.equal(done(at:run(JOBS)), '5 0 0 5')
  test.equal(done(at:run '06_deploy_workflows'), '4 0 0 0')
  test.equal(done(at:run(DELETE)), '0 0 5 0')
end)

crib.test('04 deletes the jobs of the contract and of our names, also without a chain', function(at)
  at:run(CONTRACTS)
  at:run(JOBS)
  at.calls.eth = test.failure('RB0701', 'the chain was stopped')
  local run = at:run(DELETE)
  crib.says(run, 'deleted job')
  test.equal({ done(run), run.outputs.deleted.node5 }, { '0 0 5 0', { 'Keystone' } })
  crib.says(at:run(DELETE), 'nothing to do')
  at.calls.eth = nil
  -- What was replayed for the old jobs, the new ones have not seen.
  test.equal(done(at:run(JOBS)), '5 0 0 5')
  at:move()
  at.files[ARTEFACT] = nil
  test.equal(at:run(DELETE).outputs.jobs_deleted, 5)
end)

crib.test('what it puts on the nodes is there once, also through crashes', function(at)
  at:run(CONTRACTS)
  test.equal(at:run(JOBS).outputs.jobs_written, 5)
end)

crib.test('04 deletes each job once, also through crashes', function(at)
  at:run(CONTRACTS)
  at:run(JOBS)
  test.equal(at:run(DELETE).outputs.jobs_deleted, 5)
end)
