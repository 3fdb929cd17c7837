-- Shows the state of a keystone cluster: image, expiry, nodes, jobs, balances, whether the on-chain configuration is up
-- to date, whether the DON commits rounds, and whether reports arrive. It is read-only and can run concurrently with
-- other recipes.
--
--   runbook run recipes/crib/status -p namespace=crib-henry -p context=main-stage-cluster-crib

local balances = require 'balances'
local consensus = require 'consensus'
local contracts = require 'contracts'
local data = require 'data'
local deployment = require 'deployment'
local eth = require 'eth'
local inspection = require 'inspection'
local kubectl = require 'kubectl'
local nodes = require 'nodes'
local parameters = require 'parameters'
local tolerant = require 'tolerant'

local p = recipe {
  name = 'crib/status',
  summary = "Show the cluster's nodes, jobs, balances, configuration, consensus and reports (read-only)",
  params = parameters.of({
    'namespace', 'rpc_url', 'chain_id', 'node_list', 'context', 'kubeconfig', 'artefacts', 'ocr2_bundles', 'ocr_config',
    'ocr_seed',
  }, {
    blocks = param.integer { default = 1000, min = 1, help = 'number of recent blocks to search for reports' },
    consensus_timeout = consensus.timeout_parameter '30s',
  }),
  needs = { kubectl = parameters.kubectl_for_nodes },
}

-- What cannot be looked at is said, and does not keep the rest from being told.
local problems = data.array {}

--- What a step finds; nil if it cannot look.
--- @param read function that is given a list, for sentences about parts that it cannot look at
local function look(name, read)
  local found = step(name, function()
    local unknown = {}
    local value = tolerant(unknown, name, function()
      return read(unknown)
    end)
    return { value = value, unknown = unknown }
  end)
  for _, problem in ipairs(found.unknown) do
    problems[#problems + 1] = problem
  end
  return found.value
end

nodes.check_place(p)
local list = tolerant(problems, 'the nodes', function()
  return nodes.of(p)
end) or {}

local pods = {}
local cluster = p.context and tolerant(problems, 'the cluster', function()
  return kubectl.cluster { context = p.context, namespace = p.namespace, kubeconfig = p.kubeconfig }
end)
if cluster then
  pods = look('inspect the pods', function()
    local found = deployment.look { namespace = p.namespace, cluster = cluster }
    return { image_tag = found.image_tag, lives_until = found.lives_until }
  end) or {}
end

local of_nodes = each('inspect nodes', list, { key = 'name', jobs = 8 }, inspection.node)

local on_chain = {}
local chain, place
tolerant(problems, 'the chain', function()
  chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id, patience = '10s' }
  place = contracts.place(chain, p.namespace)
end)
if place then
  on_chain.balances = look('read balances', function(unknown)
    return balances.look(p, list, unknown)
  end)
  on_chain.configuration = look('read the OCR3 configuration', function()
    return inspection.configuration(p, chain, place, list)
  end)
  on_chain.reports = look('list reports', function()
    return inspection.reports(p, chain, place)
  end)
  on_chain.consensus = look('check consensus', function(found)
    local contract = contracts.address(place, p.artefacts, 'ocr3')
    if contract and #list > 0 then
      local result = consensus.measure(list, contract, p.consensus_timeout)
      for index, problem in ipairs(result.problems) do
        found[index] = problem
      end
      return result.state
    end
  end)
end

for _, problem in ipairs(problems) do
  log(problem)
end
output {
  image_tag = pods.image_tag,
  lives_until = pods.lives_until,
  nodes = of_nodes,
  balances = on_chain.balances,
  configuration = on_chain.configuration,
  consensus = on_chain.consensus or 'not checked',
  reports = on_chain.reports,
  problems = problems,
}
