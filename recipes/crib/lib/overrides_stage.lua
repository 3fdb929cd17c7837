-- What the nodes are told of the contracts, and the cluster deployed with that: steps.

local deployed = require 'deployed'
local deployment = require 'deployment'
local dons = require 'dons'
local eth = require 'eth'
local fs = require 'fs'
local jobs = require 'jobs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'

--- @param p table parameters of recipes/crib/03_gen_crib
--- @return table what it gives out
return function(p)
  if p.redeploy and not p.context then
    fail { 'redeploy requires a kube context', hint = 'pass -p context=NAME', exit = 2 }
  end
  local chain = eth.chain { url = p.rpc_url, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local everybody = nodes.of(p)
  local to = p.redeploy and deployment.at(p)

  if to then
    deployment.check(to.project)
  end

  local known = dons.known(p, chain, place, everybody)
  local late = p.era == 'late' or known ~= nil
  local list = late and dons.of(known, everybody)

  local found = step('look at what is deployed', function()
    if not fs.exists(p.outpath) then
      fail {
        ('the directory %s for the overrides does not exist'):format(p.outpath),
        hint = 'create the directory, then resume', exit = 2,
      }
    end
    local kinds = late and { 'ocr3', 'forwarder', 'registry' } or nil
    return deployed.find(chain, place, p.artefacts, everybody, kinds)
  end)
  local options = { chain_id = p.chain_id, contract = found.ocr3.address, bundles = p.ocr2_bundles }
  local keys = late and dons.keys(list, everybody, options) or node_keys.of(everybody, options)

  local file = overrides_file(p.outpath .. '/crib-cluster-overrides.yaml', function()
    return overrides.of(p.namespace, late and dons.overrides(list, keys, {
      registry = found.registry.address,
      forwarder = found.forwarder.address,
      chain_id = p.chain_id,
      capabilities_port = p.capabilities_port,
    }) or overrides.seed { nodes = keys, forwarder = found.forwarder.address, chain_id = p.chain_id })
  end)

  if to then
    deployment.deploy(to, p, { overrides = file.path, keep_image = true })
  end
  local with_job = late and dons.workflow_don(list).nodes or everybody
  local ailing = to and jobs.ailing(with_job, found.ocr3.address) or 0
  log(file.changed and 'the overrides have changed' or 'the overrides are unchanged')
  return { overrides = file.path, changed = file.changed, deployed = p.redeploy, nodes_with_problems = ailing }
end
