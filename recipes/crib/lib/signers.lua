-- Compares the signers of an OCR3 contract with the nodes, so that the nodes of another cluster do not take the
-- contract from a running DON.

local _, handles = ...

local chainlink = require 'chainlink'
local data = require 'data'
local identities = require 'identities'
local state = require 'state'

local signers = {}

--- @param contracts crib.ContractSteps
--- @return string
local function state_key(contracts)
  return contracts.place.prefix .. 'signer_nodes'
end

--- @param list table[] nodes
--- @return string[]
local function urls_of(list)
  local urls = data.array {}
  for index, node in ipairs(list) do
    urls[index] = node.url
  end
  return urls
end

--- @param configured string[] the signers on the chain; a multichain signer contains the EVM key
--- @param oracles table[] the nodes' public keys
--- @return integer count of the nodes that are signers
local function count_configured(configured, oracles)
  local text, count = table.concat(configured, ' '):lower(), 0
  for _, keys in ipairs(oracles) do
    count = count + (text:find(keys.OCR2OnchainPublicKey:lower(), 1, true) and 1 or 0)
  end
  return count
end

--- Records the URLs of the configured nodes, which the chain does not have. Call it in a step.
--- @param contracts crib.ContractSteps
function signers.record(contracts)
  state.put(state_key(contracts), { contract = contracts.addresses.ocr3, urls = urls_of(contracts.signer_nodes) })
end

--- A URL that this run also uses belongs to a node that has lost its keys, not to a former signer.
--- @param contracts crib.ContractSteps
--- @return string[] urls
local function responding_former_signers(contracts)
  local record, is_used, responding = state.get(state_key(contracts)) or {}, {}, data.array {}
  for _, node in ipairs(contracts.all_nodes) do
    is_used[node.url] = true
  end
  for _, url in ipairs(record.contract == contracts.found.ocr3.address and record.urls or {}) do
    if not is_used[url] then
      local responds, problem = pcall(chainlink.health, { url = url, timeout = '5s' })
      if responds then
        table.insert(responding, url)
      else
        log('a former signer does not respond: ' .. (problem --[[@as table]]).message)
      end
    end
  end
  return responding
end

--- If most signers would be replaced, asks if one of them still responds, and otherwise warns. Runs steps.
--- @param contracts crib.ContractSteps
function signers.confirm_replacement(contracts)
  local configured = contracts.found.on_chain.count > 0 and contracts.found.on_chain.set.signers or {}
  local unread = math.min(#contracts.signer_nodes - #contracts.oracles, #contracts.unreachable)
  local replaced = #configured - count_configured(configured, contracts.oracles) - unread
  if replaced <= #configured / 2 then
    return
  end
  local change = ('%s%d of the %d signers of the OCR3 contract %s'):format(
    unread > 0 and 'at least ' or '', replaced, #configured, contracts.found.ocr3.address)
  local responding = step('check the former signers', function()
    local urls = responding_former_signers(contracts)
    if #urls == 0 then
      handles.warn('replaced signers', ('this run replaces %s. If their nodes still run, they are no longer '
        .. 'authorized'):format(change))
    end
    return urls
  end)
  if #responding > 0 then
    gate('replace the signers', {
      text = ('This run replaces %s, although former signers still respond. Their DON will stop working. If the new '
        .. 'nodes belong to another cluster, cancel the run, and correct `node_list`, `context` or `namespace`.')
        :format(change),
      show = { former_nodes = responding, new_nodes = urls_of(contracts.signer_nodes) },
    })
  end
end

--- Fails if nodes were added or removed after an earlier session had set the configuration. May run a step.
--- @param configured string[] the signers on the chain
--- @param oracles table[] the nodes' public keys
function signers.check_unchanged(configured, oracles)
  local kept = count_configured(configured, oracles)
  if kept ~= #configured or kept ~= #oracles then -- a dry run cannot apply < to an unknown value
    step('compare the nodes with the signers', function()
      fail {
        ('the oracles have changed since this run configured the OCR3 contract: %d removed, %d added')
          :format(#configured - kept, #oracles - kept),
        hint = 'restore the nodes, then runbook resume, or ' .. identities.RESTART_HINT,
      }
    end)
  end
end

return signers
