-- Finds the outcome of a proposal on the chain. The Transaction Service is not asked: it has quotas, and may lag.
local execution, handles = ...
local eth = require 'runbook.eth'
local contracts, transaction = require 'runbook.safe.contracts', require 'runbook.safe.transaction'

local STATES = {
  [eth.keccak256 'ExecutionSuccess(bytes32,uint256)'] = 'executed',
  [eth.keccak256 'ExecutionFailure(bytes32,uint256)'] = 'failed',
}

--- A reorganization can move an execution to a block before the proposal's.
local REORG_MARGIN = 64

-- Returns the Safe's executions up to a block: { safe_tx_hash, transaction, block, state }.
local function read_events(account, proposal, block)
  local events = {}
  local first = math.max(proposal.block - REORG_MARGIN, 0)
  for _, entry in ipairs(account.chain:logs { address = proposal.safe, from_block = first, to_block = block }) do
    local state = STATES[entry.topics[1]]
    if state then
      events[#events + 1] = {
        safe_tx_hash = entry.topics[2] or entry.data:sub(1, 66), -- not indexed in version 1.3
        transaction = entry.hash, block = entry.block:to_number(), state = state,
      }
    end
  end
  return events
end

-- Returns the hashes that the proposal can have. The Safe web app chooses the nonce and the MultiSend contract of a
-- file, so the value for a batch in a file is that contract, which must have code. All other values are true.
local function own_hashes(proposal, next_nonce)
  if not proposal.file then
    return { [proposal.hash] = true }
  end
  local hashes, routes = {}, { proposal.multi_send or false }
  for _, addresses in pairs(proposal.multi_send and contracts.MULTI_SEND or {}) do
    handles.joined(routes, addresses)
  end
  for nonce = proposal.first_nonce, next_nonce - 1 do
    for _, route in ipairs(routes) do
      hashes[transaction.hashes(handles.over(proposal, { nonce = nonce, multi_send = route }))] = route or true
    end
  end
  return hashes
end

local function own_events(account, options, events, next_nonce)
  local hashes, own = own_hashes(options.proposal, next_nonce), {}
  for _, event in ipairs(events) do
    local route = hashes[event.safe_tx_hash]
    local is_accepted = event.transaction == options.accepted and event.state == 'executed' and #own == 0
    if is_accepted or route == true or route and account.chain:code(route) ~= '0x' then
      own[#own + 1] = event
    end
  end
  return own
end

local function rejection_hash(proposal)
  local empty_call = { to = proposal.safe, value = '0', data = '0x' }
  return (transaction.hashes(handles.over(proposal, { calls = { empty_call }, multi_send = false, safe_tx_gas = 0 })))
end

local function lagging()
  return { state = 'open', why = "the Safe's nonce has advanced, but the node does not return its transactions yet" }
end

-- Returns the status when other transactions have used the nonces. Each nonce has one event, so missing logs show.
local function status_after_others(options, events, next_nonce)
  local proposal, recent = options.proposal, {}
  for _, event in ipairs(events) do
    if event.block > proposal.block then
      table.insert(recent, event)
    end
  end
  if #recent < next_nonce - proposal.first_nonce then
    return lagging()
  end
  local function event_at(nonce)
    return recent[#recent - (next_nonce - 1 - nonce)]
  end
  if not proposal.file then
    local event = event_at(proposal.nonce)
    local state = event.safe_tx_hash == rejection_hash(proposal) and 'rejected' or 'replaced'
    return { state = state, transaction = event.transaction }
  end
  local others = {}
  for nonce = options.reviewed or proposal.first_nonce, next_nonce - 1 do
    local hash = event_at(nonce).transaction
    if hash ~= others[#others] then
      table.insert(others, hash)
    end
  end
  return { state = #others > 0 and 'unclear' or 'open', others = others, next_nonce = next_nonce }
end

--- @param account safe.Account
--- @param options table the fields of safe.status.Options, and optionally `confirmations`
--- @return safe.Status
function execution.status(account, options)
  local chain, proposal = account.chain, options.proposal
  local confirmations = options.confirmations or chain.options.confirmations or 1
  local block = chain:block().number:to_number() - (confirmations - 1)
  local next_nonce = proposal.first_nonce
  if block >= proposal.block then
    next_nonce = contracts.nonce(account, block)
  end
  local nonce = proposal.nonce or proposal.first_nonce
  if next_nonce < nonce then
    return { state = 'open', why = ('nonce %d must execute first'):format(next_nonce) }
  elseif next_nonce == nonce then
    return { state = 'open' }
  end
  local events = read_events(account, proposal, block)
  local own = own_events(account, options, events, next_nonce)
  if #own == 0 then
    return status_after_others(options, events, next_nonce)
  end
  local event = own[1]
  local receipt = chain:receipt(event.transaction)
  if not receipt then
    return lagging()
  end
  receipt = handles.over(receipt, { safe_tx_hash = event.safe_tx_hash })
  return { state = event.state, transaction = event.transaction, receipt = receipt, executions = #own }
end

return execution
