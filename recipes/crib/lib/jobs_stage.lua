-- The OCR3 jobs of a keystone cluster: steps.

local at_every_start = require 'at_every_start'
local configuration = require 'configuration'
local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local jobs = require 'jobs'
local jobspecs = require 'jobspecs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local ocr3_jobs = require 'ocr3_jobs'

--- @param p table parameters of recipes/crib/02_deploy_jobspecs
--- @return table what it gives out
return function(p)
  local multichain = p.era ~= '2024-06'
  local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local everybody = nodes.of(p)
  local members, one_of_several = dons.that_run_workflows(dons.known(p, chain, place, everybody), everybody)
  local boot = nodes.boot(members)
  local answering, silent = nodes.answering(members)

  local found = step('look at what is deployed', function()
    local contracts = deployed.find(chain, place, p.artefacts, everybody)
    local on_chain = configuration.on_chain(chain, contracts.ocr3.address, multichain)
    if on_chain.count == 0 then
      fail {
        ('%s has no configuration yet, and the jobs cannot run without one'):format(contracts.ocr3.address),
        hint = 'to set the configuration, run: runbook run recipes/crib/01_deploy_contracts',
        exit = 2,
      }
    end
    return { contract = contracts.ocr3.address, block = on_chain.block, signers = on_chain.set.signers }
  end)

  local keys = node_keys.by_name(answering, {
    chain_id = p.chain_id,
    multichain = multichain,
    contract = found.contract,
    signers = found.signers,
    bundles = p.ocr2_bundles,
  })
  if not keys[boot.name] then
    nodes.require_all(silent, 'the bootstrap node is required: the other nodes discover each other through it')
  end

  local era = one_of_several and 'late' or multichain and 'multichain' or 'seed'
  local templates = at_every_start(function()
    return p.templates and jobspecs.templates(p.templates) or jobspecs.of_era(era)
  end)

  local put = ocr3_jobs.put(place, answering, {
    boot = boot,
    keys = keys,
    templates = templates,
    chain_id = p.chain_id,
    contract = found.contract,
    p2p_port = p.p2p_port,
    block = found.block,
    only_replay = p.only_replay,
  })
  local ailing = jobs.ailing(answering, found.contract)
  nodes.require_all(silent, 'the job for that node is still pending')

  if put.written + put.replayed == 0 then
    log 'nothing to do: every node has its job and has replayed the configuration logs'
  end
  return {
    jobs_written = put.written, logs_replayed = put.replayed, from_block = found.block, nodes_with_problems = ailing,
  }
end
