-- A cluster from nothing to reports on the chain.
local test = require 'test'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

--- A namespace in which nothing is yet.
local function up_test(name, work)
  crib.test(name, function(at)
    local answers, pods = pods_of.new()
    at.calls = answers
    at.env.DEVSPACE_NAMESPACE = 'crib-a'
    pods_of.settings(at.env)
    work(at, pods)
  end)
end

local function up(at, params, exit)
  params = params or {}
  params.context, params.node_list, params.at = 'x', 'nodes.txt', '2130-01-31T12:00:00Z'
  params.report_timeout, params.consensus_timeout = '1s', '10s'
  return at:run('up', params, exit or 1)
end

up_test('a cluster is brought up in one run, which ends when the DON commits rounds', function(at)
  at.nodes['http://node3'].commits = false
  local run = up(at)
  crib.says(run, 'node3 commits no OCR3 rounds', "--rerun 'replay the logs on idle oracles'")
  test.equal(crib.count(run, 'chainlink.replay'), 5 + 2) -- again on node3 and the bootstrap node
  at.nodes['http://node3'].commits = nil
  local outputs = at:resume(run).outputs
  test.equal({ outputs.consensus, outputs.nodes_with_problems, outputs.first_report }, { 'running', 0 })
  test.equal(at:sent(), crib.FIRST_RUN + 1) -- with the receiver
  local names = at:job_names(5)
  assert(names:find '^Keystone, ' and require('json').encode(at:jobs(5)):find(crib.created(2), 1, true), names)
end)

up_test('an unknown chain requires write_target before anything is deployed', function(at, pods)
  at.write_target = nil
  crib.says(up(at, {}, 2), 'write_target is required')
  test.equal({ at:sent(), #pods.deploys }, { 0, 0 })
end)

up_test('the input files are checked before the pods are deployed', function(at, pods)
  at.files['wrong'] = 'neither code nor JSON'
  crib.says(up(at, { ocr3_bytecode_file = 'wrong' }, 2), 'does not contain creation code')
  crib.says(up(at, { ocr_config = 'wrong' }, 2), 'is not valid JSON')
  crib.says(up(at, { workflow = 'wrong' }, 2), 'is not a valid workflow job spec')
  at.files['toml.yaml'] = 'helm: { values: { chainlink: { nodes: { node2: { overridesToml: mine } } } } }'
  crib.says(up(at, { overrides = 'toml.yaml' }, 2), 'your overrides set overridesToml for node2')
  test.equal(#pods.deploys, 0)
end)

up_test('the nodes keep their funded keys: both deployments have the values of the user', function(at, pods)
  at.files['db.yaml'] = 'helm: { values: { db: { image: postgres-15 } } }'
  up(at, { overrides = 'db.yaml' }, 0)
  local database = pods.cluster['kubectl.get'] {
    context = 'x', namespace = 'crib-a', object = 'deployment/app-node-1-db',
  }
  test.equal({ database.metadata.generation, at:balance(at.keys[2].EthAddress) }, { 1, '0.05' })
  assert(pods.deploys[2].told:find 'ForwarderAddress')
end)

up_test('with a workflow file it waits for a report that its receiver accepts', function(at)
  at:run('01_deploy_contracts', { receiver = true })
  at.files['mine.toml'] = 'type = "workflow"\nschemaVersion = 1\nname = "mine"\nworkflow = "text"\n'
  local run = up(at, { workflow = 'mine.toml' })
  crib.says(run, 'no report has reached the forwarder ' .. crib.created(1))
  at:report_to(crib.OTHER)
  crib.says(at:resume(run, {}, 1), 'rejected the report')
  at:report_to(crib.created(2))
  test.equal(at:resume(run).outputs.first_report.receiver, crib.created(2))
end)

up_test('nodes that use another chain than the contracts are on are named', function(at)
  at:use_nodes(at.keys, { { balance = 0 }, { balance = 0 }, { balance = 0 }, { balance = 0 }, { balance = 0 } })
  crib.says(up(at), 'uses a different chain than rpc_url')
end)

up_test('what keeps nodes from each other is named before there are contracts', function(at, pods)
  pods.offers_p2p = false
  crib.says(up(at), 'the Service app-node-1 does not expose port 6690', 'runbook resume --rerun pods')
  crib.says(up(at, { namespace = 'crib-b', era = 'late', dons = { crib.workflow_don(5) } }),
    'the Service app-0-ks-wf-bt-node1 does not expose port 6691')
  pods.create = 'create_deployments app'
  crib.says(at:run('up', { context = 'x', node_list = 'nodes.txt' }, 2), 'never reads $CRIB_CLUSTER_OVERRIDES')
  test.equal({ at:sent(), #pods.deploys }, { 0, 2 })
end)

up_test('overrides and an OCR3 configuration that are corrected before their use need only a resume', function(at, pods)
  pods.hook_fails = true
  at.files['mine.yaml'] = 'helm: { values: { prometheusMonitor: true } }'
  local run = up(at, { overrides = 'mine.yaml' })
  at.files['mine.yaml'], pods.hook_fails = 'prometheusMonitor: false', false
  crib.says(at:resume(run, {}, 2), 'does not have the format of a devspace deployment')
  at.files['mine.yaml'] = 'helm: { values: { prometheusMonitor: false } }'
  at:edit('ocr_config.json', '"MaxRoundsPerEpoch": 25', '"MaxRoundsPerEpoch": 26')
  at:resume(run)
  assert(pods.deploys[#pods.deploys].told:find 'prometheusMonitor: false')
  crib.says(at:run '01_deploy_contracts', 'nothing to do')
end)

up_test('an oracle that has stopped since an earlier session fails the resume', function(at)
  at.files['mine.toml'] = 'type = "workflow"\nschemaVersion = 1\nname = "mine"\nworkflow = "text"\n'
  at:run('01_deploy_contracts', { receiver = true })
  local run = up(at, { workflow = 'mine.toml' })
  at:report_to(crib.created(2))
  at.nodes['http://node3'].commits = false
  crib.says(at:resume(run, {}, 1), 'node3 commits no OCR3 rounds')
end)

up_test('a workload that was deleted after its rollout fails the resume', function(at, pods)
  pods.names = { 'node-1', 'node-2' }
  at.calls['kubectl.rollout_status'] = function(call)
    return call.object:find '2$' and test.failure('RB3105', 'the pod is not ready')
      or pods.cluster['kubectl.rollout_status'](call)
  end
  local run = at:run('deploy', { context = 'x' }, 1)
  at.calls['kubectl.rollout_status'] = nil
  pods.cluster['kubectl.delete'] { context = 'x', namespace = 'crib-a', object = 'deployment/app-node-1' }
  crib.says(at:resume(run, {}, 1), 'no longer exist: deployment/app-node-1')
end)
