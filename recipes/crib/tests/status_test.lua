-- How a cluster is; and the contract that takes its reports.
local eth = require 'eth'
local fs = require 'fs'
local test = require 'test'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

crib.test('it says how a cluster is, and changes nothing', function(at)
  crib.says(at:run 'status', 'this project has no record of an OCR3 contract for crib-test',
    'this project has no record of a forwarder for crib-test')
  at:run('01_deploy_contracts', { receiver = true })
  crib.says(at:run 'status', 'no node has a job for the contract', 'no report has reached the forwarder')
  at:run '02_deploy_jobspecs'
  at:run '06_deploy_workflows'
  at:report_to(crib.created(2))
  at:report_to(crib.OTHER)
  local before, sent = at.stand_in.state(), at:sent()
  local found = at:run('status').outputs
  test.equal(found.problems, require('data').array {})
  test.equal(found.nodes.node1.jobs, { 'Keystone boot' })
  test.equal(#found.nodes.node2.jobs, 2)
  test.equal(found.balances[at.keys[5].EthAddress], '0.05 ether')
  assert(found.configuration:find 'is up to date'
    and found.reports:find '^reports in the last 1000 blocks: 2, accepted: 1')
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
  crib.says(at:run 'status', 'differs in MaxRoundsPerEpoch')
  test.equal({ at.stand_in.state(), at:sent() }, { before, sent })
end)

crib.test('it says which image runs, also where nobody put down what was deployed', function(at)
  local answers, pods = pods_of.new { namespaces = { 'crib-test' } }
  local objects = pods_of.node('node-1', 'crib-test')
  pods.cluster['kubectl.apply'] { context = 'x', namespace = 'crib-test', objects = objects }
  at.calls = answers
  test.equal(at:run('status', { context = 'x', node_list = 'nodes.txt' }).outputs.image_tag, 'v7')
end)

crib.test('it tells what it can where a node and the chain were stopped', function(at)
  at:run '01_deploy_contracts'
  at:run '02_deploy_jobspecs'
  at.nodes['http://node3'].down = true
  crib.says(at:run 'status', 'its jobs: ', '0.05 ether', 'read the OCR3 configuration: ')
  at.calls.eth = test.failure('RB0701', 'the chain was stopped')
  crib.says(at:run 'status', 'the chain: ', 'Keystone boot')
end)

crib.test('the contract that takes reports is what its source says, and knows ERC-165', function(at)
  -- The first column of the listing is what it is compiled to.
  local compiled = {}
  for line in fs.read('recipes/crib/templates/receiver.txt'):gmatch '[^\n]+' do
    local bytes = line:sub(1, 13):gsub(' ', '')
    compiled[#compiled + 1] = bytes:find '^%x*$' and bytes or nil
  end
  test.equal(table.concat(compiled) .. '\n', fs.read 'recipes/crib/templates/receiver.bin')
  for _ = 1, 2 do
    at:run('01_deploy_contracts', { receiver = true })
    test.equal(at:sent(), crib.FIRST_RUN + 1)
  end
  assert(at.files['artefacts/deployed_contracts.json']:find('"ReportReceiver":"' .. crib.created(2), 1, true))
  for id, answer in pairs { ['0x01ffc9a7'] = true, ['0xffffffff'] = false } do
    test.equal(eth.call {
      'supportsInterface(bytes4 id) returns (bool)', { id }, to = crib.created(2), url = at.url,
    }, answer)
  end
end)
