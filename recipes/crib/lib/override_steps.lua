-- The steps that write the nodes' overrides and redeploy the cluster with them. 03_gen_crib and up share them.

local consensus = require 'consensus'
local deployed = require 'deployed'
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
local releases = require 'releases'

local override_steps = {}

local FILE_NAME = 'crib-cluster-overrides.yaml'

--- @class crib.OverrideSteps
--- @field p table<string, any> the recipe's parameters
--- @field chain eth.Chain
--- @field place table<string, string> the result of deployed.place
--- @field all_nodes table[] every node of the cluster
--- @field target table<string, any> the result of deployment.at; set if redeploy = true
--- @field dons? table[] the result of dons.of, if the cluster has several DONs; set by read_contracts
--- @field contracts table<string, { address: string }> set by read_contracts
--- @field keys table<any, table> public keys in node order, or by node name with several DONs; set by read_node_keys
--- @field file { path: string, changed: boolean } set by write_overrides
--- @field nodes_with_problems number set by check_jobs
local Steps = {}
Steps.__index = Steps

--- Connects to the chain and finds the nodes.
--- @param p table<string, any> the parameters of 03_gen_crib
--- @return crib.OverrideSteps
function override_steps.connect(p)
  if p.redeploy and not p.context then
    fail { 'redeploy requires a kube context', hint = 'pass -p context=NAME', exit = 2 }
  end
  local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local steps = setmetatable({
    p = p, chain = chain, place = place, all_nodes = nodes.of(p), nodes_with_problems = 0,
  }, Steps)
  if p.redeploy then
    steps.target = deployment.at(p)
  end
  return steps
end

--- Rejects a devspace.yaml that runs the original provisioner or does not read the overrides.
function Steps:check_pipeline()
  deployment.check(self.target.project, FILE_NAME)
end

--- Finds the cluster's DONs and contracts.
function Steps:read_contracts()
  local p = self.p
  local kinds = { 'ocr3', 'forwarder' }
  local known_dons = dons.known(p, self.chain, self.place, self.all_nodes, { check_file = true })
  if known_dons or p.era == 'late' then
    self.dons = dons.of(known_dons, self.all_nodes)
    table.insert(kinds, 'registry')
  end
  self.contracts = step('find deployed contracts', { on_replay = 'repeat' }, function()
    if not fs.exists(p.outpath) then
      fail {
        ('the directory %s for the overrides does not exist'):format(p.outpath),
        hint = 'create the directory, then resume', exit = 2,
      }
    end
    return deployed.find(self.chain, self.place, p.artefacts, self.all_nodes, kinds)
  end)
end

--- Reads the nodes' public keys, and creates the keys that a node lacks.
function Steps:read_node_keys()
  local options = { chain_id = self.p.chain_id, contract = self.contracts.ocr3.address, bundles = self.p.ocr2_bundles }
  if self.dons then
    self.keys = dons.keys(self.dons, self.all_nodes, options)
  else
    self.keys = node_keys.of(self.all_nodes, options)
  end
end

--- @param self crib.OverrideSteps
--- @return string
local function render(self)
  local forwarder, chain_id = self.contracts.forwarder.address, self.p.chain_id
  if not self.dons then
    return overrides.seed { nodes = self.keys, forwarder = forwarder, chain_id = chain_id }
  end
  return dons.overrides(self.dons, self.keys, {
    registry = self.contracts.registry.address,
    forwarder = forwarder,
    chain_id = chain_id,
    capabilities_port = self.p.capabilities_port,
  })
end

function Steps:write_overrides()
  self.file = overrides_file(self.p.outpath .. '/' .. FILE_NAME, function()
    releases.check_overrides(self.all_nodes[#self.all_nodes])
    return overrides.of(self.p.namespace, render(self))
  end)
end

--- Deploys the running image with the overrides, and waits for the pods.
function Steps:redeploy()
  deployment.deploy(self.target, self.p, { overrides = self.file.path, keep_image = true })
end

--- Logs the nodes whose OCR3 job is missing or has errors.
--- @param consensus_timeout? string if set, also logs the oracles that commit no new round within this time
function Steps:check_jobs(consensus_timeout)
  local members = self.all_nodes
  if self.dons then
    members = dons.workflow_don(self.dons).nodes
  end
  local contract = self.contracts.ocr3.address
  local count, names = jobs.ailing(members, contract)
  if consensus_timeout then
    count = job_errors.count_nodes(consensus.check(members, contract, consensus_timeout).nodes, names)
  end
  self.nodes_with_problems = count
end

--- @return table<string, any> outputs of 03_gen_crib
function Steps:finish()
  log(self.file.changed and 'the overrides have changed' or 'the overrides are unchanged')
  return {
    overrides = self.file.path,
    changed = self.file.changed,
    deployed = self.p.redeploy,
    nodes_with_problems = self.nodes_with_problems,
  }
end

--- Runs the steps in the order of 03_gen_crib, for up, which checks consensus at its end.
--- @param p table<string, any> the parameters of 03_gen_crib
--- @return table<string, any> outputs
function override_steps.run_all(p)
  local cluster = override_steps.connect(p)
  if p.redeploy then
    cluster:check_pipeline()
  end
  cluster:read_contracts()
  cluster:read_node_keys()
  cluster:write_overrides()
  if p.redeploy then
    cluster:redeploy()
    cluster:check_jobs()
  end
  return cluster:finish()
end

return override_steps
