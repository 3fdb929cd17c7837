-- How a cluster is: for the bodies of steps, which change nothing.

local configuration = require 'configuration'
local contracts = require 'contracts'
local data = require 'data'
local jobs = require 'jobs'
local node_keys = require 'node_keys'
local nodes = require 'nodes'
local reports = require 'reports'
local secrets = require 'ocr3_secrets'
local tolerant = require 'tolerant'

local inspection = {}

--- The jobs of a node, and what is wrong with it or with them, which is logged too.
--- @return table { jobs = names, problems = sentences }
function inspection.node(node)
  local problems, names = data.array {}, data.array {}
  local list = tolerant(problems, 'its jobs', function()
    return nodes.api(node):jobs { with_errors = true }
  end) or {}
  for index, job in ipairs(list) do
    names[index] = job.name or job.external_id
  end
  for _, problem in ipairs(jobs.errors(list, node)) do
    problems[#problems + 1] = problem
  end
  for _, problem in ipairs(problems) do
    log(problem)
  end
  return { jobs = names, problems = problems }
end

--- The nodes that take part in OCR3, by their jobs.
local function oracles(list, contract)
  local found = {}
  for _, node in ipairs(list) do
    for _, job in ipairs(jobs.of_contract(nodes.api(node):jobs(), contract)) do
      found[#found + 1] = job.type == 'offchainreporting2' and node or nil
    end
  end
  return found
end

--- Whether the configuration of the OCR3 contract is the one that these nodes and ocr_config make.
--- @param p table parameters chain_id, artefacts, ocr_config, ocr_seed, ocr2_bundles
--- @param list table nodes
--- @return string a sentence
function inspection.configuration(p, chain, place, list)
  local contract = contracts.address(place, p.artefacts, 'ocr3')
  if not contract then
    return ('this project has no record of an OCR3 contract for %s'):format(place.namespace)
  end
  local era = contracts.is_first_era(chain, place, p.artefacts) and '2024-06' or '2024-10'
  local live = configuration.on_chain(chain, contract, era)
  local part, keys = oracles(list, contract), {}
  if not live.set or #part == 0 then
    return live.set and 'no node has a job for the contract' or 'the contract has no configuration yet'
  end
  for index, node in ipairs(part) do
    keys[index] = node_keys.look(node, {
      chain_id = p.chain_id, multichain = era ~= '2024-06', contract = contract, signers = live.set.signers,
      bundles = p.ocr2_bundles,
    })
  end
  -- Without the seed or the deployer's key, any private secret counts as up to date.
  local inputs = { chain_id = p.chain_id, era = era, ocr_seed = p.ocr_seed, key = '00' }
  local wanted = configuration.wanted(inputs, configuration.read_file(p.ocr_config), keys, contract)
  return configuration.describe(live, secrets.changes(inputs, contract, wanted, live.set))
end

--- Whether reports have arrived in the last blocks.
--- @param p table parameters artefacts, blocks
--- @return string a sentence
function inspection.reports(p, chain, place)
  local forwarder = contracts.address(place, p.artefacts, 'forwarder')
  if not forwarder then
    return ('this project has no record of a forwarder for %s'):format(place.namespace)
  end
  local newest = chain:block().number:to_number()
  local list = reports.since(chain, forwarder, math.max(0, newest - p.blocks))
  local taken, last = 0, nil
  for _, report in ipairs(list) do
    taken = taken + (report.result and 1 or 0)
    last = (not last or report.block > last.block) and report or last
  end
  return last and ('reports in the last %d blocks: %d, accepted: %d; the latest is in block %s, for the receiver '
    .. '%s'):format(
    p.blocks, #list, taken, tostring(last.block), last.receiver)
    or ('no report has reached the forwarder %s in the last %d blocks'):format(forwarder, p.blocks)
end

return inspection
