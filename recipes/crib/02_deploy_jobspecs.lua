-- Creates the jobs of a keystone cluster: a bootstrap job for the peer-to-peer network, and an OCR3 job on every other
-- node. A node that already has its job is left unchanged. The recipe then checks that the DON commits rounds.
--
--   runbook run recipes/crib/02_deploy_jobspecs -p namespace=crib-henry -p context=main-stage-cluster-crib

local at_every_start = require 'at_every_start'
local configuration = require 'configuration'
local consensus = require 'consensus'
local contracts = require 'contracts'
local dons = require 'dons'
local eth = require 'eth'
local job_errors = require 'job_errors'
local jobs = require 'jobs'
local jobspecs = require 'jobspecs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local ocr3_jobs = require 'ocr3_jobs'
local parameters = require 'parameters'
local restarts = require 'restarts'

local p = recipe {
  name = 'crib/02_deploy_jobspecs',
  summary = "Create the bootstrap and oracle jobs, and make the nodes replay the contract's configuration events",
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts', 'ocr2_bundles',
    'p2p_port', 'templates', 'dons',
  }, {
    era = param.enum {
      '2024-06',
      '2024-10',
      required = false,
      may_change = true,
      help = 'version of the nodes and contracts (default: detected from the OCR3 contract)',
    },
    only_replay = param.boolean { default = false, help = "only make the nodes replay the contract's configuration "
      .. 'events; do not create jobs' },
    consensus_timeout = consensus.timeout_parameter '5m',
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

-- 1. Read the OCR3 configuration from the chain, and the keys from the nodes that respond.
local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
local place = contracts.place(chain, p.namespace)
local cluster = nodes.of(p)
local groups = dons.known(p, chain, place, cluster, { check_file = true }) -- nil for a single DON
local members = dons.that_run_workflows(groups, cluster)
local answering, unreachable = nodes.answering(members)

local found = step('find deployed contracts', { on_replay = 'repeat' }, function()
  local contract = contracts.require_all(chain, place, p.artefacts, cluster, { 'ocr3', 'forwarder' }).ocr3.address
  local era = p.era or contracts.is_first_era(chain, place, p.artefacts) and '2024-06' or '2024-10'
  local live = configuration.on_chain(chain, contract, era)
  if not live.set then
    fail {
      ('%s has no configuration yet, and the jobs cannot run without one'):format(contract),
      hint = 'run "runbook cancel @last", then set the configuration with crib/01_deploy_contracts',
      exit = 2,
    }
  end
  return { contract = contract, block = live.block, signers = live.set.signers, multichain = era ~= '2024-06' }
end)

local keys = node_keys.by_name(answering, { -- creates missing keys
  chain_id = p.chain_id, multichain = found.multichain, contract = found.contract, signers = found.signers,
  bundles = p.ocr2_bundles,
})
local boot = nodes.boot(members)
if not keys[boot.name] then
  nodes.require_all(unreachable, 'the bootstrap node is required: the other nodes discover each other through it')
end

-- 2. Create each node's job. The configuration is older than the job, so the node must replay the logs to see it.
--    A node whose oracle job was deleted or replaced needs a restart, which the recipe performs in Kubernetes.
local templates = at_every_start(function()
  return p.templates and jobspecs.templates(p.templates)
    or jobspecs.of_era(groups and 'late' or found.multichain and 'multichain' or 'seed')
end)
local put = ocr3_jobs.put(place, answering, {
  boot = boot, keys = keys, templates = templates, chain_id = p.chain_id, contract = found.contract,
  p2p_port = p.p2p_port, block = found.block, only_replay = p.only_replay, cluster = restarts.cluster(p),
})
nodes.require_all(unreachable, 'the job for that node is still pending')

-- 3. Report the oracles that commit no rounds, and the errors of the jobs.
local logs = { chain_id = p.chain_id, block = found.block }
local rounds = consensus.check(answering, found.contract, p.consensus_timeout, logs)
local _, ailing = jobs.ailing(answering, found.contract)

local replayed = math.max(put.replayed, #(rounds.replayed or {}))
if put.written + replayed == 0 then
  log 'nothing to do: every node has its job and has replayed the configuration logs'
end
output {
  jobs_written = put.written,
  logs_replayed = replayed,
  from_block = found.block,
  nodes_with_problems = job_errors.count_nodes(rounds.nodes, ailing),
  consensus = rounds.state,
}
