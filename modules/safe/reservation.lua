-- Chooses a proposal's nonce and records it, or adopts the open proposal with the same calls.
local reservation, handles = ...
local eth, execution = require 'runbook.eth', require 'runbook.safe.execution'
local calls, contracts = require 'runbook.safe.calls', require 'runbook.safe.contracts'
local records, service = require 'runbook.safe.records', require 'runbook.safe.service'
local publication, transaction = require 'runbook.safe.publication', require 'runbook.safe.transaction'

local MAX_DEFERRALS = 6

--- How often a step has waited for another proposal, by the tokens of both.
local deferrals = {}

local function draft(account, options)
  local version, identity = contracts.version(account), account.chain:connect()
  local proposal = {
    safe = account.address, chain_id = identity.chain_id, genesis = identity.genesis, file = options.file,
    safe_tx_gas = options.safe_tx_gas or 0, run = run_id(), token = options.token,
  }
  proposal.calls, proposal.id = calls.encode(options.calls)
  for position, call in ipairs(options.calls) do
    if call.signature and situation().dry_run and not situation().fork then -- it may have skipped the deployment
      proposal.calls[position].lacks_code = account.chain:code(call.to) == '0x'
    elseif call.signature then
      contracts.require_code(account, { call.to }, 'contract for ' .. call.signature)
    end
  end
  if #proposal.calls > 1 then
    local own = account.options.multi_send
    local addresses = own and { eth.to_checksum_address(own) } or contracts.MULTI_SEND[version]
    proposal.multi_send = contracts.require_code(account, addresses, 'MultiSendCallOnly contract',
      'set multi_send in safe.account to its address on this chain')
  end
  return proposal
end

-- A development chain that was reset keeps its ID and its addresses.
local function is_same_chain(one, other)
  return one.genesis == other.genesis or not one.genesis or not other.genesis
end

-- Waits for a run that has reserved the nonce but not published it yet. Skipping the nonce would leave a gap that
-- blocks the Safe's queue if that run never continues, so the nonce is shared in the end.
local function defer_to_others(proposal, others, nonce)
  for _, other in ipairs(others) do
    if other.nonce == nonce then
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

local function choose_nonce(account, proposal, others, wanted)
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
    defer_to_others(proposal, others, nonce)
  end
  return wanted or nonce
end

-- Completes a draft with its place in the Safe's queue.
local function place(account, proposal, open, wanted)
  local others = {}
  for id, record in pairs(open) do
    if id ~= proposal.id and is_same_chain(record.proposal, proposal) then
      table.insert(others, record.proposal)
    end
  end
  proposal.block = account.chain:block().number:to_number()
  proposal.first_nonce = contracts.nonce(account, proposal.block)
  if not proposal.file then
    contracts.check_proposer(account)
    proposal.nonce = choose_nonce(account, proposal, others, wanted)
    proposal.hash, proposal.domain_hash, proposal.message_hash = transaction.hashes(proposal)
  end
  for _, other in ipairs(others) do
    if other.file or other.nonce >= proposal.first_nonce then
      log(('%s of run %s has other calls, and may still execute'):format(publication.title(other), other.run))
    end
  end
end

local function agree(one, other, fields)
  for _, field in ipairs(fields) do
    if one[field] ~= other[field] then
      return false
    end
  end
  return true
end

-- Two steps of one run that pay the same amount must not both succeed with one payment.
local function claim(record, path, executions)
  local owner, hash = record.paths[run_id()] or path, record.proposal.hash
  for other, seen in pairs(executions) do -- a node that lags offers an executed nonce again
    if hash and seen.query.proposal.hash == hash then
      owner = other
    end
  end
  if owner ~= path then
    handles.refuse('RB0306', ('another step of this run has proposed the same calls: %s'):format(owner),
      'resume when that step has finished, or use one batch. If the step no longer exists, start a new run')
  end
  record.paths[run_id()] = path
end

local function warn_of_execution(proposal, hash)
  log(('warning: %s of run %s was already executed in transaction %s, so nothing is proposed. To make the calls again, '
    .. 'start a new run after this one.'):format(publication.title(proposal), proposal.run, hash))
end

local function report_adoption(adopted, status, wanted)
  log(('adopted the proposal of run %s, which has the same calls'):format(adopted.run))
  if status.state == 'executed' then
    warn_of_execution(adopted, status.transaction)
  elseif not agree(adopted, wanted, { 'file', 'safe_tx_gas', wanted.nonce and 'nonce' }) then
    log(('warning: the owners may already have %s, so it keeps its delivery, nonce and safe_tx_gas. To change them, '
      .. 'the owners must reject it first.'):format(publication.title(adopted)))
  end
end

--- @param account safe.Account
--- @param options safe.reserve.Options
--- @return safe.Proposal
function reservation.reserve(account, options)
  local proposal, path, executions = draft(account, options), options.path or step_path(), records.executions()
  local earlier = executions[path] and executions[path].query.proposal
  if earlier and agree(earlier, proposal, { 'id', 'safe', 'chain_id' }) and is_same_chain(earlier, proposal) then
    warn_of_execution(earlier, executions[path].transaction)
    return handles.over(earlier, { was_executed = true })
  end
  local record, status
  records.update(proposal, function(open)
    record = open[proposal.id]
    if record and not is_same_chain(record.proposal, proposal) then
      record = nil
    end
    if record and record.proposal.token == proposal.token then
      return false -- an earlier attempt has saved it
    elseif record then
      claim(record, path, executions)
      status = execution.status(account, { proposal = record.proposal, confirmations = 1 })
    end
    local is_replaceable = record and not next(record.publishers) and status.state ~= 'executed'
    if not record or is_replaceable then
      place(account, proposal, open, options.nonce)
      if not record or not agree(record.proposal, proposal, { 'file', proposal.file and 'first_nonce' or 'hash' }) then
        record = { proposal = proposal, paths = {}, publishers = {} }
        claim(record, path, executions)
      end
    end
    open[proposal.id] = record
    return true
  end)
  if record.proposal.token ~= proposal.token then
    report_adoption(record.proposal, status, handles.over(proposal, { nonce = options.nonce }))
  end
  return record.proposal
end

return reservation
