-- The steps that create the OCR3 jobs. 02_deploy_jobspecs and up share them.

local at_every_start = require 'at_every_start'
local configuration = require 'configuration'
local consensus = require 'consensus'
local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local job_errors = require 'job_errors'
local jobs = require 'jobs'
local jobspecs = require 'jobspecs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local ocr3_jobs = require 'ocr3_jobs'
local restarts = require 'restarts'

local job_steps = {}

--- @class crib.JobSteps
--- @field p table<string, any> the recipe's parameters
--- @field chain eth.Chain
--- @field place table<string, string> the result of deployed.place
--- @field all_nodes table[] every node of the cluster
--- @field boot table<string, any> the bootstrap node of the workflow DON
--- @field answering table[] the nodes of that DON that respond
--- @field unreachable string[] a message for each of its nodes that does not respond
--- @field has_several_dons boolean
--- @field found { contract: string, block: number, signers: string[] } set by read_configuration
--- @field multichain boolean set by read_configuration
--- @field keys table<string, table> public keys by node name; set by read_node_keys
--- @field put { written: integer, replayed: integer } set by create_jobs_and_replay
--- @field nodes_with_problems number set by check_jobs
--- @field consensus? crib.Consensus set by check_consensus
local Steps = {}
Steps.__index = Steps

--- Connects to the chain and finds the nodes of the DON that runs workflows.
--- @param p table<string, any> the parameters of 02_deploy_jobspecs
--- @return crib.JobSteps
function job_steps.connect(p)
  local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local all_nodes = nodes.of(p)
  local known_dons = dons.known(p, chain, place, all_nodes, { check_file = true }) -- nil for a single DON
  local members = dons.that_run_workflows(known_dons, all_nodes)
  local answering, unreachable = nodes.answering(members)
  return setmetatable({
    p = p, chain = chain, place = place, all_nodes = all_nodes, boot = nodes.boot(members), answering = answering,
    unreachable = unreachable, has_several_dons = known_dons ~= nil,
  }, Steps)
end

--- Finds the OCR3 contract, its era, and the block and signers of its configuration.
function Steps:read_configuration()
  local p = self.p
  local found = step('find deployed contracts', { on_replay = 'repeat' }, function()
    local contract = deployed.find(self.chain, self.place, p.artefacts, self.all_nodes).ocr3.address
    local multichain = p.era ~= '2024-06'
    if not p.era then
      multichain = not deployed.is_first_era(self.chain, self.place, p.artefacts)
    end
    local on_chain = configuration.on_chain(self.chain, contract, multichain)
    if on_chain.count == 0 then
      fail {
        ('%s has no configuration yet, and the jobs cannot run without one'):format(contract),
        hint = 'run "runbook cancel @last", then set the configuration with crib/01_deploy_contracts',
        exit = 2,
      }
    end
    return { contract = contract, block = on_chain.block, signers = on_chain.set.signers, multichain = multichain }
  end)
  self.found, self.multichain = found, found.multichain
end

--- Reads the nodes' public keys, and creates the keys that a node lacks.
function Steps:read_node_keys()
  self.keys = node_keys.by_name(self.answering, {
    chain_id = self.p.chain_id,
    multichain = self.multichain,
    contract = self.found.contract,
    signers = self.found.signers,
    bundles = self.p.ocr2_bundles,
  })
  if not self.keys[self.boot.name] then
    nodes.require_all(self.unreachable,
      'the bootstrap node is required: the other nodes discover each other through it')
  end
end

--- @param self crib.JobSteps
--- @return table<string, string> templates by role
local function read_templates(self)
  if self.p.templates then
    return jobspecs.templates(self.p.templates)
  elseif self.has_several_dons then
    return jobspecs.of_era 'late'
  elseif self.multichain then
    return jobspecs.of_era 'multichain'
  end
  return jobspecs.of_era 'seed'
end

--- Creates or replaces each node's job, and makes the node replay the logs from the block of the configuration.
--- In Kubernetes, it restarts the nodes whose oracle job was deleted or replaced.
function Steps:create_jobs_and_replay()
  local templates = at_every_start(function()
    return read_templates(self)
  end)
  self.put = ocr3_jobs.put(self.place, self.answering, {
    boot = self.boot,
    keys = self.keys,
    templates = templates,
    chain_id = self.p.chain_id,
    contract = self.found.contract,
    p2p_port = self.p.p2p_port,
    block = self.found.block,
    only_replay = self.p.only_replay,
    cluster = restarts.cluster(self.p),
  })
end

--- Logs the oracles that commit no rounds or need a restart. If a node is down, the resume does this.
function Steps:check_consensus()
  if #self.unreachable == 0 then
    local logs = { chain_id = self.p.chain_id, block = self.found.block }
    self.consensus = consensus.check(self.answering, self.found.contract, self.p.consensus_timeout, logs)
    self.put.replayed = math.max(self.put.replayed, #(self.consensus.replayed or {}))
  end
end

--- Logs the errors that the nodes report for their jobs.
function Steps:check_jobs()
  local _, names = jobs.ailing(self.answering, self.found.contract)
  self.nodes_with_problems = job_errors.count_nodes(self.consensus and self.consensus.nodes or {}, names)
end

--- Fails if a node did not respond, so that a resume completes the work.
--- @return table<string, any> outputs of 02_deploy_jobspecs
function Steps:finish()
  nodes.require_all(self.unreachable, 'the job for that node is still pending')
  if self.put.written + self.put.replayed == 0 then
    log 'nothing to do: every node has its job and has replayed the configuration logs'
  end
  return {
    jobs_written = self.put.written,
    logs_replayed = self.put.replayed,
    from_block = self.found.block,
    nodes_with_problems = self.nodes_with_problems,
    consensus = self.consensus and self.consensus.state,
  }
end

--- Runs the steps in the order of 02_deploy_jobspecs, for up, which checks consensus at its end.
--- @param p table<string, any> the parameters of 02_deploy_jobspecs
--- @return table<string, any> outputs
function job_steps.run_all(p)
  local don = job_steps.connect(p)
  don:read_configuration()
  don:read_node_keys()
  don:create_jobs_and_replay()
  don:check_jobs()
  return don:finish()
end

return job_steps
