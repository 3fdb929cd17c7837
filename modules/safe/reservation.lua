-- Chooses a proposal's nonce and records it, or adopts the open proposal with the same calls.
local reservation, handles = ...
local eth = require 'runbook.eth'
local calls, contracts = require 'runbook.safe.calls', require 'runbook.safe.contracts'
local records, service = require 'runbook.safe.records', require 'runbook.safe.service'
local publication, transaction = require 'runbook.safe.publication', require 'runbook.safe.transaction'

local MAX_DEFERRALS = 6

--- How often a step has waited for another proposal, by the tokens of both.
local deferrals = {}

local function draft(account, options)
  local version, identity = contracts.version(account), account.chain:connect()
  local proposal = {
    safe = account.address, chain_id = identity.chain_id, genesis = identity.genesis, calls = {}, file = options.file,
    safe_tx_gas = options.safe_tx_gas or 0, run = run_id(), token = options.token,
  }
  for position, call in ipairs(options.calls) do
    proposal.calls[position] = calls.encode(call, position)
    if call.signature then
      contracts.require_code(account, { call.to }, 'contract for ' .. call.signature)
    end
  end
  if #proposal.calls > 1 then
    local own = account.options.multi_send
    local addresses = own and { eth.to_checksum_address(own) } or contracts.MULTI_SEND[version]
    proposal.multi_send = contracts.require_code(account, addresses, 'MultiSendCallOnly contract',
      'set multi_send in safe.account to its address on this chain')
  end
  proposal.id = eth.keccak256 { calls.pack(proposal.calls), hex = true }
  return proposal
end

-- A development chain that was reset keeps its ID and its addresses.
local function is_same_chain(one, other)
  return one.genesis == other.genesis or not one.genesis or not other.genesis
end

-- Waits for a run that has reserved the nonce but not published it yet. Skipping the nonce would leave a gap that
-- blocks the Safe's queue if that run never continues, so the nonce is shared in the end.
local function defer_to_others(proposal, open, nonce)
  for _, other in pairs(open) do
    if other.nonce == nonce and is_same_chain(other, proposal) then
      local pair = proposal.token .. other.token
      local message = ('run %s has reserved Safe nonce %d for other calls'):format(other.run, nonce)
      deferrals[pair] = (deferrals[pair] or 0) + 1
      if deferrals[pair] <= MAX_DEFERRALS and not situation().dry_run then
        error({ code = 'RB2002', message = message, transient = true }, 0)
      end
      log(('warning: %s, but they are not in the queue. Using the same nonce.'):format(message))
    end
  end
end

local function choose_nonce(account, proposal, open, wanted)
  local nonce = proposal.first_nonce
  if wanted and wanted < nonce then
    handles.refuse('RB0306', ("propose: nonce %d is already used; the Safe's next nonce is %d"):format(wanted, nonce))
  elseif situation().fork then
    return nonce -- reading the service would make the rest of the plan uncertain
  end
  for _, queued in ipairs(service.queue(account, nonce)) do
    if queued.hash == transaction.hashes(handles.over(proposal, { nonce = queued.nonce })) then
      return queued.nonce
    end
    nonce = math.max(nonce, queued.nonce + 1)
  end
  if not wanted then
    defer_to_others(proposal, open, nonce)
  end
  return wanted or nonce
end

local function mention_others(proposal, open)
  for _, other in pairs(open) do
    if is_same_chain(other, proposal) and (other.file or other.nonce >= proposal.first_nonce) then
      log(('%s of run %s has other calls, and may still execute'):format(publication.title(other), other.run))
    end
  end
end

--- @param account safe.Account
--- @param options safe.reserve.Options
--- @return safe.Proposal
function reservation.reserve(account, options)
  local proposal = draft(account, options)
  local adopted
  records.update(proposal, function(open)
    local recorded = open[proposal.id]
    if recorded and is_same_chain(recorded, proposal) then
      adopted = recorded
      return false
    end
    proposal.block = account.chain:block().number:to_number()
    proposal.first_nonce = contracts.nonce(account, proposal.block)
    if not proposal.file then
      contracts.check_proposer(account)
      proposal.nonce = choose_nonce(account, proposal, open, options.nonce)
      proposal.hash, proposal.domain_hash, proposal.message_hash = transaction.hashes(proposal)
    end
    mention_others(proposal, open)
    open[proposal.id] = proposal
    return true
  end)
  if adopted and adopted.token ~= proposal.token then
    log(('adopted the proposal of run %s, which has the same calls'):format(adopted.run))
  end
  return adopted or proposal
end

return reservation
