-- The IDs under which nodes offer the write target and the streams trigger. A node accepts a workflow with any other
-- ID without an error, but never runs it.

local json = require 'json'

local capability_ids = {}

--- A node names its write target after the chain, with the names of smartcontractkit/chain-selectors.
local CHAIN_NAMES = {
  [1] = 'ethereum-mainnet',
  [1337] = 'geth-testnet',
  [2337] = 'geth-devnet-2',
  [17000] = 'ethereum-testnet-holesky',
  [43113] = 'avalanche-testnet-fuji',
  [80002] = 'polygon-testnet-amoy',
  [84532] = 'ethereum-testnet-sepolia-base-1',
  [421614] = 'ethereum-testnet-sepolia-arbitrum-1',
  [11155111] = 'ethereum-testnet-sepolia',
  [11155420] = 'ethereum-testnet-sepolia-optimism-1',
}
local TARGET_PATTERN, TRIGGER_PATTERN = '^write_', '^streams%-trigger@'
--- The IDs in dons.KEYSTONE, which fit only chain 1337 and releases after 2.18.
local UPSTREAM_TARGET, UPSTREAM_TRIGGER = 'write_geth-testnet@1.0.0', 'streams-trigger@1.1.0'

--- The only trigger ID of releases up to 2.18. Later releases take the version from the feed job.
capability_ids.DEFAULT_TRIGGER = 'streams-trigger@1.0.0'

--- @return string declaration of the parameter write_target
function capability_ids.write_target_parameter()
  return param.string {
    required = false,
    may_change = true,
    help = 'ID of the capability that writes to the chain (default: derived from chain_id, for well-known chains)',
  }
end

--- @param list? table[] DONs
--- @param pattern string
--- @return string?
local function find(list, pattern)
  for _, don in ipairs(list or {}) do
    for _, capability in ipairs(don.capabilities) do
      if capability.id:find(pattern) then
        return capability.id
      end
    end
  end
end

--- @param list? table[] DONs
--- @return string? id nil if no DON offers the trigger
function capability_ids.trigger(list)
  return find(list, TRIGGER_PATTERN)
end

--- Returns the ID from the parameter, the chain's name or the DONs, in that order. Fails if none of them has it.
--- @param p table<string, any> the parameters write_target and chain_id
--- @param list? table[] DONs
--- @return string
function capability_ids.write_target(p, list)
  local name, listed = CHAIN_NAMES[p.chain_id], find(list, TARGET_PATTERN)
  return p.write_target or name and ('write_%s@1.0.0'):format(name) or listed ~= UPSTREAM_TARGET and listed or fail {
    ('write_target is required for chain %s'):format(p.chain_id),
    hint = ('run: runbook resume -p write_target=write_NAME@1.0.0, where NAME is the name of the chain in the nodes\' '
      .. 'version of smartcontractkit/chain-selectors, or %s if it has none'):format(p.chain_id),
    exit = 2,
  }
end

--- Returns the DONs with the IDs to register. Those of the parameter dons and of an existing registry are kept.
--- For the body of a step.
--- @param p table<string, any> the parameters dons, write_target and chain_id
--- @param list table[] DONs, in the format of the parameter dons
--- @param chain eth.Chain
--- @param address? string the registry, if it exists
--- @return table[]
function capability_ids.resolve(p, list, chain, address)
  if p.dons then
    return p.dons
  end
  local registered, is_registered = { capabilities = {} }, {}
  for index, capability in ipairs(address and require('registry').read(chain, address).capabilities or {}) do
    local id = ('%s@%s'):format(capability.labelledName, capability.version)
    registered.capabilities[index], is_registered[id] = { id = id }, true
  end
  local resolved = json.decode(json.encode(list))
  for _, don in ipairs(resolved) do
    for _, capability in ipairs(don.capabilities) do
      if capability.id == UPSTREAM_TARGET and not is_registered[UPSTREAM_TARGET] then
        capability.id = find({ registered }, TARGET_PATTERN) or capability_ids.write_target(p)
      elseif capability.id == UPSTREAM_TRIGGER and not is_registered[UPSTREAM_TRIGGER] then
        capability.id = capability_ids.DEFAULT_TRIGGER
      end
    end
  end
  return resolved
end

return capability_ids
