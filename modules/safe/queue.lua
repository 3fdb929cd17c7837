-- Chooses a new proposal's place in the Safe's queue.
local queue, handles = ...
local contracts, publication = require 'runbook.safe.contracts', require 'runbook.safe.publication'
local records, service = require 'runbook.safe.records', require 'runbook.safe.service'
local transaction = require 'runbook.safe.transaction'

local MAX_DEFERRALS = 6
local LAG_SECONDS = 10

--- How often a step has waited for another proposal, by the tokens of both.
local deferrals = {}

local function hash_at(proposal, nonce)
  return (transaction.hashes(handles.over(proposal, { nonce = nonce })))
end

local function record_with(others, hash)
  for _, record in ipairs(others) do
    if record.proposal.hash == hash then
      return record
    end
  end
  return nil
end

-- Waits for a run that has reserved the nonce but not published it yet. Skipping the nonce would leave a gap that
-- blocks the Safe's queue if that run never continues, so the nonce is shared in the end.
local function defer_to_others(proposal, others, nonce)
  for _, record in ipairs(others) do
    local other = record.proposal
    if other.nonce == nonce then
      local pair = proposal.token .. other.token
      local message = ('run %s has reserved Safe nonce %d for another proposal'):format(other.run, nonce)
      deferrals[pair] = (deferrals[pair] or 0) + 1
      if deferrals[pair] <= MAX_DEFERRALS and not situation().dry_run then
        error({ code = 'RB2002', message = message, transient = true }, 0)
      end
      handles.warn('safe nonce', message .. ', which is not in the queue. Using the same nonce.')
    end
  end
end

local function is_published_by_other(others, hash)
  local record = record_with(others, hash)
  return record ~= nil and next(record.publishers) ~= nil
end

-- Returns the nonce, and the queued transaction with the same calls if no other run has recorded it, and the operator
-- has not declined it.
local function choose_nonce(proposal, queued, others, options)
  local nonce, wanted, declined = proposal.first_nonce, options.nonce, options.declined or {}
  for _, entry in ipairs(queued) do
    local is_equal = entry.hash == hash_at(proposal, entry.nonce)
    if is_equal and not entry.is_executed and not record_with(others, entry.hash) and not declined[entry.hash] then
      return entry.nonce, entry
    end
    nonce = math.max(nonce, entry.nonce + 1)
  end
  if wanted and is_published_by_other(others, hash_at(proposal, wanted)) then
    handles.refuse('RB0306', ('propose: another run has proposed the same calls with nonce %d'):format(wanted),
      'choose another nonce, because one execution cannot satisfy both proposals')
  elseif wanted then
    return wanted
  end
  defer_to_others(proposal, others, nonce)
  while is_published_by_other(others, hash_at(proposal, nonce)) do -- deleted from the service, but still valid
    nonce = nonce + 1
  end
  return nonce
end

-- Returns the lowest nonce that must be used before the proposal's, but has no transaction.
local function first_gap(proposal, queued)
  local nonce = proposal.first_nonce
  for _, entry in ipairs(queued) do
    if entry.nonce == nonce then
      nonce = nonce + 1
    end
  end
  return nonce < proposal.nonce and nonce or nil
end

local function place_in_service(account, proposal, others, options)
  contracts.check_proposer(account)
  local wanted = options.nonce
  if wanted and wanted < proposal.first_nonce then
    handles.refuse('RB0306',
      ("propose: nonce %d is already used; the Safe's next nonce is %d"):format(wanted, proposal.first_nonce))
  elseif situation().fork then
    proposal.nonce = proposal.first_nonce -- reading the service would make the rest of the plan uncertain
  else
    local queued = service.queue(account, proposal.first_nonce)
    local nonce, found = choose_nonce(proposal, queued, others, options)
    proposal.nonce, proposal.found = nonce, found and { origin = found.origin }
    proposal.gap = first_gap(proposal, queued)
  end
  proposal.hash, proposal.domain_hash, proposal.message_hash = transaction.hashes(proposal)
end

-- A replica that lags would offer the nonce of an execution that another run has just seen. The wait is limited,
-- because a development chain may have been reverted.
local function current_block(account, proposal, seen)
  local head = account.chain:block().number:to_number()
  for _ = 1, LAG_SECONDS do
    if not seen or head >= seen.block or not records.is_same_chain(seen, proposal) then
      break
    end
    handles.pause(1)
    head = account.chain:block().number:to_number()
  end
  return head
end

--- Completes a draft with its block and nonce.
--- @param account safe.Account
--- @param proposal safe.Proposal
--- @param all safe.Records
--- @param options safe.reserve.Options
function queue.place(account, proposal, all, options)
  local others = {}
  for _, record in pairs(all.open) do
    if records.is_same_chain(record.proposal, proposal) then
      table.insert(others, record)
    end
  end
  proposal.block = current_block(account, proposal, all.seen)
  proposal.first_nonce = contracts.nonce(account, proposal.block)
  if not proposal.file then
    place_in_service(account, proposal, others, options)
  end
  for _, record in ipairs(others) do
    local other = record.proposal
    if other.id == proposal.id and other.hash and other.hash == proposal.hash then
      records.remove(all.open, other) -- never published, and one execution must not satisfy both
    elseif other.id ~= proposal.id and not other.execution and (other.file or other.nonce >= proposal.first_nonce) then
      log(('%s of run %s has other calls, and may still execute'):format(publication.title(other), other.run))
    end
  end
end

return queue
