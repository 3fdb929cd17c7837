-- The workflow on the nodes that run it: steps.

local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local job_errors = require 'job_errors'
local nodes = require 'nodes'
local workflows = require 'workflows'

--- @param p table parameters of recipes/crib/06_deploy_workflows
--- @return table what it gives out
return function(p)
  local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local everybody = nodes.of(p)
  local known = dons.known(p, chain, place, everybody)
  local answering, silent = nodes.answering(dons.workflow_nodes(known, everybody))
  local first_era = p.era == '2024-06' or not p.era and step('detect the contract version', function()
    return deployed.is_first_era(chain, place, p.artefacts)
  end)

  local put = workflows.put(place, answering, workflows.text(p, place, first_era, known))
  nodes.require_all(silent, 'the workflow for that node is still pending')

  if put.written == 0 then
    log 'nothing to do: every node has the workflow'
  end
  return { jobs = put.jobs, jobs_written = put.written, nodes_with_problems = #job_errors.check(answering, 'workflow') }
end
