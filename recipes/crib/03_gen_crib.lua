-- Writes the configuration overrides that give the nodes the contract addresses. To apply them, set redeploy=true, or
-- pass the file to deploy as overrides.
--
--   runbook run recipes/crib/03_gen_crib -p namespace=crib-henry -p context=main-stage-cluster-crib -p redeploy=true

local consensus = require 'consensus'
local contracts = require 'contracts'
local deployment = require 'deployment'
local dons = require 'dons'
local eth = require 'eth'
local fs = require 'fs'
local job_errors = require 'job_errors'
local jobs = require 'jobs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local parameters = require 'parameters'
local releases = require 'releases'

local p = recipe {
  name = 'crib/03_gen_crib',
  summary = "Write the contract addresses to the nodes' helm overrides, and optionally redeploy the cluster",
  params = parameters.of({
    'namespace', 'any_namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts',
    'ocr2_bundles', 'devspace_folder', 'dons', 'capabilities_port', 'usual_ttl',
  }, {
    era = param.enum {
      '2024-06',
      '2024-10',
      'late',
      default = '2024-06',
      help = 'cluster version; the value "late" means a cluster with several DONs and a capabilities registry',
    },
    outpath = param.path { default = '../crib', help = 'directory to write crib-cluster-overrides.yaml to; it must '
      .. 'already exist' },
    redeploy = param.boolean {
      default = false,
      help = 'redeploy the cluster with devspace and wait for its pods; requires the context parameter',
    },
    image_tag = param.string { required = false, help = 'image tag to deploy when redeploy=true (default: the tag that '
      .. 'is currently running)' },
    pod_timeout = param.duration { default = '10m', help = 'how long to wait for the pods when redeploy=true' },
    consensus_timeout = param.duration {
      required = false, help = 'how long to wait for a committed round when redeploy=true (default: pod_timeout)',
    },
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local FILE_NAME = 'crib-cluster-overrides.yaml'

if p.redeploy and not p.context then
  fail { 'redeploy requires a kube context', hint = 'pass -p context=NAME', exit = 2 }
end

-- 1. Read the contract addresses and the nodes' keys.
local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
local place = contracts.place(chain, p.namespace)
local cluster = nodes.of(p)
local target = p.redeploy and deployment.at(p)
if target then
  target.env.DEVSPACE_IMAGE = step('read the stored image', function()
    return deployment.look(target).settings.DEVSPACE_IMAGE
  end)
  deployment.check(target.project, FILE_NAME)
  if not p.image_tag then
    step('check the Chainlink version', function() releases.check_overrides(cluster[#cluster]) end)
  end
end

local known = dons.known(p, chain, place, cluster, { check_file = true })
local groups = (known or p.era == 'late') and dons.of(known, cluster) or nil
local found = step('find deployed contracts', { on_replay = 'repeat' }, function()
  if not fs.exists(p.outpath) then
    fail {
      ('the directory %s for the overrides does not exist'):format(p.outpath),
      hint = 'create the directory, then resume', exit = 2,
    }
  end
  local kinds = { 'ocr3', 'forwarder', groups and 'registry' }
  return contracts.require_all(chain, place, p.artefacts, cluster, kinds)
end)

local key_options = { chain_id = p.chain_id, contract = found.ocr3.address, bundles = p.ocr2_bundles }
local keys = groups and dons.keys(groups, cluster, key_options) or node_keys.of(cluster, key_options)

-- 2. Write the overrides, which give each node the forwarder and its own transmitter address.
local file = overrides_file(p.outpath .. '/' .. FILE_NAME, function()
  local forwarder = found.forwarder.address
  return overrides.of(p.namespace, groups and dons.overrides(groups, keys, {
    registry = found.registry.address, forwarder = forwarder, chain_id = p.chain_id,
    capabilities_port = p.capabilities_port,
  }) or overrides.seed { nodes = keys, forwarder = forwarder, chain_id = p.chain_id })
end)
log(file.changed and 'the overrides have changed' or 'the overrides are unchanged')

-- 3. Redeploy the running image with the overrides, and report job errors and oracles that commit no rounds.
local problems = 0
if target then
  deployment.deploy(target, p, { overrides = file.path, keep_image = true })
  local members = groups and dons.workflow_don(groups).nodes or cluster
  local _, ailing = jobs.ailing(members, found.ocr3.address)
  local rounds = consensus.check(members, found.ocr3.address, p.consensus_timeout or p.pod_timeout)
  problems = job_errors.count_nodes(rounds.nodes, ailing)
end

output { overrides = file.path, changed = file.changed, deployed = p.redeploy, nodes_with_problems = problems }
