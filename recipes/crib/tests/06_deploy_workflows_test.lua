-- 06, and 07, which deletes what it has put there.
local crib = require 'for_tests'
local test = require 'test'

local DEPLOY, DELETE = '06_deploy_workflows', '07_delete_workflows'
local MINE = 'type = "workflow"\nschemaVersion = 1\nname = "mine"\nworkflow = "first"\nworkflowOwner = "0x12"\n'

crib.test('the workflow is on all but the bootstrap node, and 07 deletes it', function(at)
  test.equal(at:run(DEPLOY).outputs.jobs_written, 4)
  test.equal({ at:job_names(1), at:job_names(5) }, { '', 'keystone_workflow' })
  assert(at:jobs(5).keystone_workflow.workflow:find('write_31337@1.0.0', 1, true))
  crib.says(at:run(DEPLOY), 'nothing to do')
  -- Another text takes the place of the job of this name.
  test.equal(crib.count(at:run(DEPLOY, { target_address = crib.OTHER }), 'chainlink.replace_job'), 4)
  test.equal(at:run(DELETE, { names = { 'another' } }).outputs.jobs_deleted, 0)
  test.equal(at:run(DELETE).outputs.jobs_deleted, 4)
  test.equal(at:job_names(5), '')
  crib.says(at:run(DELETE), 'nothing to do')
  test.equal(at:sent(), 0)
end)

crib.test('a workflow is taken from a file, if it is one; what was corrected is read again, for all nodes', function(at)
  crib.says(at:run(DEPLOY, { workflow = 'ocr_config.json' }, 2), 'is not a valid workflow job spec')
  at.files['mine.toml'] = MINE:gsub('schemaVersion = 1', 'schemaVersion = 2')
  local run = at:run(DEPLOY, { workflow = 'mine.toml' }, 1)
  at.files['mine.toml'] = MINE
  at.nodes['http://node3'].down = true
  crib.says(at:resume(run, {}, 1), 'the workflow for that node is still pending') -- only the check used the old file
  at.nodes['http://node3'].down = nil
  at:edit('mine.toml', 'first', 'second')
  at:resume_after_edit(run, 'mine.toml')
  for position = 2, 5 do
    test.equal({ at:job_names(position), at:jobs(position).mine.workflow }, { 'mine', 'second' })
  end
  test.equal(at:run(DELETE, { names = { 'mine' } }).outputs.jobs_deleted, 4)
end)

crib.test('the workflow is of the contracts\' era: nodes of June 2024 want its id, owner and name', function(at)
  at:run '01_deploy_contracts'
  at:move() -- the file tells it, too
  at:run(DEPLOY)
  local of_june = at:jobs(2)
  local name = next(of_june)
  test.equal({ of_june[name].workflowName, #of_june[name].workflowOwner }, { 'ccip_kiab1', 40 })
  assert(of_june[name].workflow:find '^name: "ccip_kiab1"\nowner: .0x%x+.\n') -- where 2.14 and later read them
  at:run(DEPLOY, { era = 'late' })
  assert(at:jobs(2).keystone_workflow.workflowOwner:find '^0x')
end)

crib.test('the write target is named after the chain, and is required for an unknown chain', function(at)
  at.write_target = nil
  local run = at:run(DEPLOY, {}, 2)
  crib.says(run, 'write_target is required for chain 31337')
  test.equal(at:resume(run, { write_target = 'write_mine@1.0.0' }).outputs.jobs_written, 4)
  at:rpc('anvil_setChainId', 11155111)
  at:run(DEPLOY, { chain_id = 11155111 })
  assert(at:jobs(5).keystone_workflow.workflow:find('id: write_ethereum-testnet-sepolia@1.0.0', 1, true))
end)

crib.test('a job that cannot start fails the run, and a missing trigger is reported', function(at)
  at.nodes['http://node3'].start_error = 'no such relayer'
  local run = at:run(DEPLOY, {}, 1)
  crib.says(run, 'no DON provides its trigger, streams-trigger@1.0.0', 'no such relayer')
  at.nodes['http://node3'].start_error = nil
  test.equal(at:resume(run).outputs.nodes_with_problems, 0)
end)

crib.test('the node that is down is named, and a resume puts its workflow there', function(at)
  at.nodes['http://node3'].down = true
  local run = at:run(DEPLOY, {}, 1)
  crib.says(run, 'is unreachable', 'the workflow for that node is still pending')
  at.nodes['http://node3'].down = nil
  test.equal(crib.count(at:resume(run), 'chainlink.create_job'), 4)
end)
