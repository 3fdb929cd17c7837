-- Whether the DON commits rounds, and the restarts that a deleted or replaced oracle job requires.
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'
local test = require 'test'

local CONTRACTS, JOBS, DELETE = '01_deploy_contracts', '02_deploy_jobspecs', '04_delete_ocr3_jobs'

local function summary(run)
  return { run.outputs.consensus, run.outputs.nodes_with_problems or #run.outputs.problems }
end

local function set_on_all_nodes(at, option, value)
  for _, options in pairs(at.nodes) do
    options[option] = value
  end
end

crib.test('with a node list, the nodes that need a restart are named until they have restarted', function(at)
  at:run(CONTRACTS)
  at:run(JOBS)
  crib.says(at:run(DELETE), 'will need a restart')
  crib.says(at:run 'status', 'no node has an oracle job')
  for _, recipe in ipairs { JOBS, 'status' } do
    local run = at:run(recipe)
    crib.says(run, 'node2 needs a restart', 'node5 needs a restart')
    test.equal(summary(run), { 'stopped', 4 })
  end
  set_on_all_nodes(at, 'errors', { Keystone = 'runWithContractConfig: function returned error' })
  for position = 2, 4 do
    at.stand_in.restart('http://node' .. position)
  end
  test.equal(summary(at:run(JOBS, { context = 'x', node_list = 'nodes.txt' })), { 'running', 1 })

  at:run(CONTRACTS, { fresh_contracts = true })
  crib.says(at:run(JOBS, {}, 1), 'node5 needs a restart before its oracle job can be replaced')
  test.equal(at:job_names(5), 'Keystone')
end)

crib.test('in Kubernetes, each oracle is restarted once', function(at)
  local cluster, nodes = test.cluster { namespaces = { 'crib-test' } }, {}
  local function url(name)
    return ('https://crib-%s.example.test'):format(name)
  end
  for position = 1, 5 do
    local name = 'node' .. position
    cluster['kubectl.apply'] { context = 'x', namespace = 'crib-test', objects = pods_of.node(name, 'crib') }
    nodes[url(name)] = at.nodes['http://' .. name]
  end
  at.stand_in, at.calls = test.nodes(nodes), { cluster }
  at.calls['kubectl.rollout_restart'] = function(call)
    at.stand_in.restart(url(call.object:match 'node%d'))
    return cluster['kubectl.rollout_restart'](call)
  end
  local function expect_restarts(count)
    local run = at:run(JOBS, { context = 'x' })
    test.equal({ summary(run), crib.count(run, 'kubectl.rollout_restart') }, { { 'running', 0 }, count })
  end
  at:run(CONTRACTS, { context = 'x' })
  expect_restarts(0)
  at:run(DELETE, { context = 'x' })
  expect_restarts(4)
  expect_restarts(0)
  at:run(CONTRACTS, { context = 'x', fresh_contracts = true })
  expect_restarts(4)

  -- The run stops during the rollouts, and is resumed while the nodes are still starting.
  at:run(DELETE, { context = 'x' })
  at.calls['kubectl.rollout_status'] = test.failure('RB3102', 'the credentials have expired')
  local run = at:run(JOBS, { context = 'x' }, 1)
  at.nodes['http://node2'].down = true
  at.calls['kubectl.rollout_status'] = function(call)
    at.nodes['http://' .. call.object:match 'node%d'].down = false
    return cluster['kubectl.rollout_status'](call)
  end
  test.equal(summary(at:resume(run)), { 'running', 0 })
end)

crib.test('an oracle whose job was not running during its replay gets another one', function(at)
  local node, is_job_running = at.nodes['http://node3'], false
  node.commits = false
  at.calls['chainlink.replay'] = function(call)
    node.commits = node.commits or call.node == 'node3' and is_job_running
    return at.stand_in['chainlink.replay'](call)
  end
  at:run(CONTRACTS)
  test.equal(summary(at:run(JOBS, { consensus_timeout = '1s' })), { 'running', 1 })
  is_job_running = true
  local run = at:run(JOBS, { consensus_timeout = '8s' })
  test.equal({ summary(run), run.outputs.logs_replayed }, { { 'running', 0 }, 2 }) -- with the bootstrap node
  test.equal(crib.count(at:run(JOBS), 'chainlink.replay'), 0)
end)

crib.test('a DON whose sequence number does not rise is reported', function(at)
  at:run(CONTRACTS)
  test.equal(summary(at:run(JOBS)), { 'running', 0 })
  set_on_all_nodes(at, 'commits', false)
  for _, recipe in ipairs { JOBS, 'status' } do
    local run = at:run(recipe, { consensus_timeout = '5s' })
    crib.says(run, 'node2 commits no OCR3 rounds')
    test.equal(summary(run), { 'stopped', 4 })
  end
  at.nodes['http://node5'].down = true
  test.equal(at:run('status', { consensus_timeout = '1s' }).outputs.consensus, 'stopped')
end)

crib.test('without metrics consensus is not checked, and a restart is requested once', function(at)
  set_on_all_nodes(at, 'metrics', false)
  at:run(CONTRACTS)
  test.equal(summary(at:run(JOBS)), { 'not checked', 0 })
  test.equal(summary(at:run 'status'), { 'not checked', 0 })
  at:run(DELETE)
  test.equal(summary(at:run(JOBS)), { 'not checked', 4 })
  test.equal(summary(at:run(JOBS)), { 'not checked', 0 })
end)
