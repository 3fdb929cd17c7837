-- What the nodes are told of the contracts, and the cluster deployed with that.
local fs = require 'fs'
local test = require 'test'
local crib = require 'for_tests'
local pods_of = require 'pods_for_tests'

local OVERRIDES = '03_gen_crib'
local FILE = 'out/crib-cluster-overrides.yaml'

--- A project whose contracts are deployed, with a folder for the overrides.
local function overrides_test(name, work)
  crib.test(name, function(at)
    at.env.DEVSPACE_NAMESPACE = 'crib-a'
    at.files['out/devspace.yaml'] = ''
    at:run '01_deploy_contracts'
    work(at)
  end)
end

overrides_test('the overrides are written for their owner alone, and the same again', function(at)
  crib.says(at:run(OVERRIDES, { outpath = 'out', redeploy = true }, 2), 'redeploy requires a kube context')
  local run = at:run(OVERRIDES, { outpath = 'out' })
  test.equal(fs.stat(run.folder .. '/' .. FILE).mode, '0600')
  local text = at.files[FILE]
  for _, line in ipairs {
    '        node5: \n          image: ${runtime.images.app}\n', "ForwarderAddress = '" .. crib.created(1),
    "FromAddress = '" .. at.keys[2].EthAddress,
  } do
    assert(text:find(line, 1, true), line)
  end
  assert(text:sub(-1) == "'" and not text:find(at.keys[1].EthAddress, 1, true))
  crib.says(at:run(OVERRIDES, { outpath = 'out' }), 'the overrides are unchanged')
  test.equal(at.files[FILE], text)
end)

--- Deploys the pods, then the overrides with them.
--- @param params table beside those that this takes
--- @return test.Run the second of the two
--- @return crib.Pods
local function redeploy(at, params)
  local answers, pods = pods_of.new()
  at.calls = answers
  pods_of.settings(at.env)
  at:run('deploy', { context = 'x', image_tag = 'v7', at = '2130-01-31T12:00:00Z' })
  for name, value in pairs {
    outpath = 'out', redeploy = true, context = 'x', devspace_folder = 'out', node_list = 'nodes.txt',
  } do
    params[name] = value
  end
  return at:run(OVERRIDES, params), pods
end

overrides_test('the image that runs is deployed with them, and pods that have others are replaced', function(at)
  local run, pods = redeploy(at, {})
  local said = pods.deploys[2]
  test.equal({ said.tag, said.told, said.env.DEVSPACE_IMAGE }, { 'v7', at.files[FILE], 'example.test/chainlink' })
  test.equal(pods.cluster.state()['crib-a/deployment.apps/app-node-1'].restarts, 1)
  crib.says(run, 'no job for ' .. crib.created(0))
  at.nodes['http://node5'].version = '2.14.0'
  crib.says(at:run(OVERRIDES, run.options.params, 2), 'Chainlink 2.14.0 does not start')
  pods.create = 'create_deployments app'
  crib.says(at:run(OVERRIDES, run.options.params, 2), 'devspace.yaml never reads $CRIB_CLUSTER_OVERRIDES')
  test.equal(#pods.deploys, 2)
end)

overrides_test('those of the late era are written once there is a registry', function(at)
  at:use_nodes(crib.two_dons())
  local dons = { crib.workflow_don(5) }
  local late = { outpath = 'out', era = 'late', dons = dons }
  crib.says(at:run(OVERRIDES, late, 2), 'crib-a has no capabilities registry on this chain')
  at:run('05_capabilities_registry', {
    dons = dons, registry_bytecode_file = crib.BYTECODE .. '/CapabilitiesRegistry.bin',
  })
  at:run(OVERRIDES, late)
  for _, line in ipairs {
    '                0-ks-wf-bt-node1:\n', ("Address = '%s'"):format(crib.created(crib.FIRST_RUN)),
    ("FromAddress = '%s'"):format(at.keys[5].EthAddress), "@app-0-ks-wf-bt-node1:6691']",
  } do
    assert(at.files[FILE]:find(line, 1, true), line)
  end
  at.answers = { ['deploy the cluster/discard node keys'] = true } -- the DON replaces the default node
  test.equal(redeploy(at, late).outputs.nodes_with_problems, 5) -- the other five are to have no such job
end)

overrides_test('oracles that commit no rounds after the redeployment are reported', function(at)
  at:run '02_deploy_jobspecs'
  for _, options in pairs(at.nodes) do
    options.commits = false
  end
  local run = redeploy(at, { pod_timeout = '3s' })
  crib.says(run, 'node2 commits no OCR3 rounds')
  test.equal(run.outputs.nodes_with_problems, 4)
end)
