-- A cluster of several DONs, all but its pods: steps.

local at_every_start = require 'at_every_start'
local capability_ids = require 'capability_ids'
local consensus = require 'consensus'
local contract_steps = require 'contract_steps'
local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local feeds = require 'feeds'
local job_errors = require 'job_errors'
local jobspecs = require 'jobspecs'
local nodes = require 'nodes'
local ocr3_jobs = require 'ocr3_jobs'
local ocr3_settings = require 'ocr3_settings'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local registry = require 'registry'
local releases = require 'releases'
local restarts = require 'restarts'
local streams = require 'streams'
local verifier = require 'verifier'
local workflows = require 'workflows'

--- @param p table parameters of recipes/crib/provision. up adds known_dons, and skip_checks because it redeploys first
--- @return table what it gives out
return function(p)
  local VERIFIERS = { 'verifier_proxy', 'verifier' }

  local chain = eth.chain { url = p.rpc_url, key = p.key, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local everybody = nodes.of(p)
  local known = p.known_dons or dons.known(p, chain, place, everybody, { check_file = true }) or dons.KEYSTONE
  local list = dons.of(known, everybody)
  local workflow_don = dons.workflow_don(list)
  local answering, silent = nodes.answering(dons.members(list))

  -- Read the chain and the nodes, and check the inputs.
  local contracts = contract_steps.new {
    p = p, chain = chain, place = place, all_nodes = everybody, answering = answering, unreachable = silent,
    required = { 'ocr3', 'forwarder', 'registry' }, multichain = true, signer_nodes = workflow_don.part,
  }
  contracts:read_deployed(VERIFIERS)
  local found, addresses = contracts.found, contracts.addresses
  local resolved = step('check the node versions and capability IDs', function()
    local result = capability_ids.resolve(p, known, chain, found.registry and found.registry.address)
    if not p.workflow then
      capability_ids.write_target(p, result)
    end
    releases.check_several_dons(answering, capability_ids.trigger(result))
    return result
  end)
  local keys = dons.keys(list, answering, contracts:key_options())
  contracts.oracles = dons.in_order(workflow_don.part, keys)
  local verifies = (found.verifier or p.verifier_bytecode_file)
    and (found.verifier_proxy or p.verifier_proxy_bytecode_file)
  if verifies then
    contracts:check_inputs(VERIFIERS)
  else
    log 'skipping the feeds: they require verifier_proxy_bytecode_file and verifier_bytecode_file'
    contracts:check_inputs()
  end
  if p.workflow then
    workflows.text(p, place) -- rejects an invalid file
  end
  if contracts:all_nodes_respond() then
    contracts:check_ocr3_config()
  end

  -- Deploy the missing contracts, and fund the transmitters.
  local transactions = 0
  contracts:deploy 'ocr3'
  contracts:deploy 'forwarder'
  contracts:deploy 'registry'
  if verifies then
    local verifiers, sent = verifier.ensure(chain, place, found, p)
    addresses.verifier_proxy, addresses.verifier = verifiers.proxy, verifiers.verifier
    addresses.initialized_verifier = verifiers.verifier
    transactions = transactions + sent
  end
  if p.receiver then
    contracts:deploy 'receiver'
  end
  contracts:write_addresses()
  contracts:fund_transmitters()
  nodes.require_all(silent, 'the remaining provisioning steps cannot run until all nodes respond')

  -- Register the capabilities, nodes and DONs.
  local told = registry.fill(chain, addresses.registry,
    registry.wanted(dons.of(resolved, everybody), keys, { admin = chain.sender, name = p.operator }))
  local registered = step('record the DONs', function()
    return dons.remember(place, resolved)
  end)

  -- Configure the contracts for the workflow DON, and create its jobs.
  contracts:set_ocr3_config()
  contracts:configure_forwarder(told.dons[workflow_don.name])
  transactions = transactions + told.sent + contracts:transaction_count()

  local put = ocr3_jobs.put(place, workflow_don.nodes, {
    boot = workflow_don.boot,
    keys = keys,
    templates = at_every_start(function()
      return jobspecs.of_era 'late'
    end),
    chain_id = p.chain_id,
    contract = addresses.ocr3,
    p2p_port = p.p2p_port,
    block = contracts.config_block,
    cluster = restarts.cluster(p),
  })

  -- Prices.
  local written = put.written
  for index, don in ipairs(list) do
    if streams.is_meant(don) then
      group('feeds of ' .. don.name, function()
        written = written + streams.put_bridges(don.nodes, feeds.KEYSTONE)
        if verifies then
          transactions = transactions + verifier.configure(chain, feeds.KEYSTONE, {
            contract = addresses.verifier,
            chain_id = p.chain_id,
            configuration = verifier.configuration(dons.in_order(don.part, keys), {
              f = don.f,
              secrets = ocr3_settings.secrets(p, addresses.verifier),
            }),
          })
          written = written + streams.put_jobs(place, don.nodes, {
            feeds = feeds.KEYSTONE,
            trigger = capability_ids.trigger { registered[index] },
            blocks = verifier.config_blocks(chain, feeds.KEYSTONE, addresses.verifier),
            boot = don.boot,
            keys = keys,
            contract = addresses.verifier,
            chain_id = p.chain_id,
            p2p_port = p.p2p_port,
          })
        end
      end)
    end
  end

  -- What they do with them.
  written = written + workflows.put(place, workflow_don.part, workflows.text(p, place, false, registered)).written

  local file = overrides_file(p.artefacts .. '/crib-postprovision.yaml', function()
    return overrides.of(p.namespace, dons.overrides(list, keys, {
      registry = addresses.registry,
      forwarder = addresses.forwarder,
      chain_id = p.chain_id,
      capabilities_port = p.capabilities_port,
    }))
  end)

  local outputs = {
    contracts = addresses,
    dons = told.dons,
    set_config_block = contracts.config_block,
    transactions = transactions,
    jobs_written = written,
    logs_replayed = put.replayed,
    overrides = file.path,
  }
  if not p.skip_checks then
    local logs = { chain_id = p.chain_id, block = contracts.config_block }
    local result = consensus.check(workflow_don.nodes, addresses.ocr3, p.consensus_timeout or '5m', logs)
    outputs.logs_replayed = math.max(put.replayed, #(result.replayed or {}))
    outputs.consensus = result.state
    outputs.nodes_with_problems = job_errors.count_nodes(result.nodes, job_errors.check(answering))
  end
  if transactions + written + outputs.logs_replayed == 0 then
    log 'nothing to do: contracts, registry, jobs and funds are up to date'
  end
  return outputs
end
