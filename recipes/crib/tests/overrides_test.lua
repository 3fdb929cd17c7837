-- Overrides are what the original tools write for five nodes, and as good for another number of them.
local test = require 'test'
local crib = require 'for_tests'
local overrides = require 'overrides'

test('overrides are those of the original tools', function()
  local nodes, given = crib.read 'PublicKeys.json', crib.read 'rendering.json'
  crib.expect_text('seed_overrides',
    overrides.seed { nodes = nodes, forwarder = given.forwarder, chain_id = given.chain_id })

  local pre = overrides.late_pre { dons = { { prefix = 'ks-wf-', size = 5 }, { prefix = 'ks-str-trig-', size = 5 } } }
  crib.expect_text('preprovision', pre)

  local sets = crib.read 'node_sets.json'
  local post = overrides.late_post {
    dons = {
      { prefix = 'ks-wf-', nodes = sets.Workflow.NodeKeys, accepts_workflows = true },
      { prefix = 'ks-str-trig-', nodes = sets.StreamsTrigger.NodeKeys },
    },
    registry = given.registry, forwarder = given.forwarder, chain_id = tostring(given.chain_id),
  }
  local second = require('yaml').decode(post).helm.values.chainlink.nodes['0-ks-wf-node2']
  local settings, keys = require('toml').decode(second.overridesToml), sets.Workflow.NodeKeys
  test.equal(settings.EVM[1].Workflow, { FromAddress = keys[2].EthAddress, ForwarderAddress = given.forwarder })
  test.equal(settings.Capabilities.ExternalRegistry.Address, given.registry)
  test.equal(settings.Capabilities.Peering.V2.DefaultBootstrappers,
    { keys[1].P2PPeerID .. '@app-0-ks-wf-bt-node1:6691' })
  crib.expect_text('postprovision', post)

  local seven = overrides.seed {
    nodes = { nodes[1], nodes[2], nodes[3], nodes[4], nodes[5], nodes[2], nodes[3] },
    forwarder = '0x12', chain_id = 1337,
  }
  local values = require('yaml').decode(seven).helm.values.chainlink.nodes
  local toml = require('toml').decode(values.node7.overridesToml)
  assert(toml.EVM[1].Workflow.FromAddress == nodes[3].EthAddress and toml.EVM[1].ChainID == '1337')
  assert(require('toml').decode(values.node1.overridesToml).EVM[1].Workflow == nil)

  local names = {}
  for index, node in ipairs(overrides.nodes { { prefix = 'ks-wf-', size = 2 }, { prefix = 'x-', size = 1 } }) do
    names[index] = node.service
  end
  test.equal(names, { 'app-0-ks-wf-bt-node1', 'app-0-ks-wf-node2', 'app-1-x-bt-node1' })
end)
