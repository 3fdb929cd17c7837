-- A cluster of several DONs, all but its pods: steps.

local artefact = require 'artefact'
local at_every_start = require 'at_every_start'
local configuration = require 'configuration'
local deployed = require 'deployed'
local dons = require 'dons'
local eth = require 'eth'
local feeds = require 'feeds'
local forwarder = require 'forwarder'
local funding = require 'funding'
local jobspecs = require 'jobspecs'
local nodes = require 'nodes'
local ocr3_jobs = require 'ocr3_jobs'
local ocr3_settings = require 'ocr3_settings'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local registry = require 'registry'
local streams = require 'streams'
local verifier = require 'verifier'
local workflows = require 'workflows'

--- @param p table parameters of recipes/crib/provision
--- @return table what it gives out
return function(p)
  local CONTRACTS = { 'ocr3', 'forwarder', 'registry' }
  local VERIFIERS = { 'verifier_proxy', 'verifier' }
  local MULTICHAIN = true -- what nodes of this era sign with

  local chain = eth.chain { url = p.rpc_url, key = p.key, chain_id = p.chain_id }
  local place = deployed.place(chain, p.namespace)
  local everybody = nodes.of(p)
  local known = dons.known(p, chain, place, everybody)
  local list = dons.of(known, everybody)
  local workflow_don = dons.workflow_don(list)
  local answering, silent = nodes.answering(dons.members(list))

  -- What is there, and whether what is wanted can be.
  local found = step('look at what is deployed', function()
    local kinds = { 'ocr3', 'forwarder', 'registry', 'verifier_proxy', 'verifier', p.receiver and 'receiver' or nil }
    local contracts = p.fresh_contracts and {} or deployed.look(chain, place, p.artefacts, everybody, kinds)
    local ocr3 = contracts.ocr3
    contracts.on_chain = ocr3 and configuration.on_chain(chain, ocr3.address, MULTICHAIN) or { count = 0 }
    return contracts
  end)
  local keys = dons.keys(list, answering, {
    chain_id = p.chain_id,
    multichain = MULTICHAIN,
    contract = found.ocr3 and found.ocr3.address,
    signers = found.on_chain.count > 0 and found.on_chain.set.signers or nil,
    bundles = p.ocr2_bundles,
  })
  local oracles = dons.in_order(workflow_don.part, keys)
  local transmitters = {}
  for index, node in ipairs(oracles) do
    transmitters[index] = node.EthAddress
  end
  local fund = { addresses = transmitters, target = p.fund_to, below = p.fund_below }
  local verifies = (found.verifier or p.verifier_bytecode_file)
    and (found.verifier_proxy or p.verifier_proxy_bytecode_file)
  if not verifies then
    log 'skipping the feeds: they require verifier_proxy_bytecode_file and verifier_bytecode_file'
  end

  step('check what was asked for', function()
    local complete = true
    for _, kind in ipairs(CONTRACTS) do
      if not found[kind] then
        complete = false
        deployed.check_bytecode(p, kind)
      end
    end
    for _, kind in ipairs(verifies and VERIFIERS or {}) do
      if not found[kind] then
        deployed.check_bytecode(p, kind)
      end
    end
    funding.check(chain, { addresses = transmitters, target = fund.target, below = fund.below, sends = not complete })
    ocr3_settings.read(p.ocr_config)
  end)
  -- Read and checked in one step: a resume reads what was corrected.
  local settings = #silent == 0 and step('check the OCR3 configuration', function()
    local config = ocr3_settings.read(p.ocr_config)
    ocr3_settings.check(config, oracles, MULTICHAIN)
    return config
  end)

  -- The contracts, the OCR3 contract first, as in 01.
  local addresses, transactions = {}, 0
  for _, kind in ipairs(CONTRACTS) do
    addresses[kind] = deployed.ensure(chain, place, kind, found[kind], p[kind .. '_bytecode_file']).address
    transactions = transactions + (found[kind] and 0 or 1)
  end
  if verifies then
    local contracts, sent = verifier.ensure(chain, place, found, p)
    addresses.verifier_proxy, addresses.verifier = contracts.proxy, contracts.verifier
    addresses.initialized_verifier = contracts.verifier
    transactions = transactions + sent
  end
  if p.receiver then
    addresses.receiver = deployed.ensure(chain, place, 'receiver', found.receiver, deployed.RECEIVER_FILE).address
    transactions = transactions + (found.receiver and 0 or 1)
  end
  step('write deployed_contracts.json', function()
    return artefact.write(p.artefacts, addresses, found.on_chain.block or 0)
  end)
  transactions = transactions + funding.fill(chain, fund)
  nodes.require_all(silent, 'the remaining provisioning steps cannot run until all nodes respond')

  -- Who can do what, and with whom.
  local told = registry.fill(chain, addresses.registry,
    registry.wanted(list, keys, { admin = chain.sender, name = p.operator }))
  step('remember which DONs there are', function()
    return dons.remember(place, known)
  end)

  -- What the nodes that run workflows agree on, and their jobs.
  local set_config = ocr3_settings.set_config(p, settings, oracles, {
    multichain = MULTICHAIN, contract = addresses.ocr3,
  })
  local on_chain, sent = configuration.settle(chain, {
    on_chain = found.on_chain,
    set_config = set_config,
    chain_id = p.chain_id,
    contract = addresses.ocr3,
    multichain = MULTICHAIN,
  })
  step('write the block into deployed_contracts.json', function()
    return artefact.write(p.artefacts, addresses, on_chain.block)
  end)
  -- A forwarder that does not know who signs refuses every report.
  local configured = forwarder.configure(chain, place, {
    contract = addresses.forwarder,
    since = found.forwarder and found.forwarder.block,
    new = found.forwarder == nil,
    don_id = told.dons[workflow_don.name],
    version = 1,
    f = set_config.f,
    signers = ocr3_settings.evm_signers(oracles),
    multichain = MULTICHAIN,
  })
  transactions = transactions + told.sent + sent + (configured and 1 or 0)

  local put = ocr3_jobs.put(place, workflow_don.nodes, {
    boot = workflow_don.boot,
    keys = keys,
    templates = at_every_start(function()
      return jobspecs.of_era 'late'
    end),
    chain_id = p.chain_id,
    contract = addresses.ocr3,
    p2p_port = p.p2p_port,
    block = on_chain.block,
  })

  -- Prices.
  local written = put.written
  for _, don in ipairs(list) do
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
  written = written + workflows.put(place, workflow_don.part, workflows.text(p, place)).written

  local file = overrides_file(p.artefacts .. '/crib-postprovision.yaml', function()
    return overrides.of(p.namespace, dons.overrides(list, keys, {
      registry = addresses.registry,
      forwarder = addresses.forwarder,
      chain_id = p.chain_id,
      capabilities_port = p.capabilities_port,
    }))
  end)

  if transactions + written + put.replayed == 0 then
    log 'nothing to do: contracts, registry, jobs and funds are up to date'
  end
  return {
    contracts = addresses,
    dons = told.dons,
    set_config_block = on_chain.block,
    transactions = transactions,
    jobs_written = written,
    logs_replayed = put.replayed,
    overrides = file.path,
  }
end
