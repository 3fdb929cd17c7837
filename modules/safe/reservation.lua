-- Records a new proposal, or this run's adoption of an existing one.
local reservation, handles = ...
local eth, adoption = require 'runbook.eth', require 'runbook.safe.adoption'
local calls, contracts = require 'runbook.safe.calls', require 'runbook.safe.contracts'
local publication, queue = require 'runbook.safe.publication', require 'runbook.safe.queue'
local records = require 'runbook.safe.records'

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
  handles.warn('safe adoption', ('%s of run %s was already executed in transaction %s, so nothing is proposed. To make '
    .. 'the calls again, start a new run after this one.'):format(publication.title(proposal), proposal.run, hash))
end

local function report_adoption(adopted, status, wanted)
  local title = publication.title(adopted)
  if status.state == 'executed' then
    warn_of_execution(adopted, status.transaction)
    return
  elseif adopted.found then
    log(('adopted %s from the queue'):format(title))
  elseif adopted.run == run_id() then
    log(('continuing with %s, which this run reserved earlier'):format(title))
  else
    log(('adopted the proposal of run %s, which has the same calls: %s'):format(adopted.run, title))
  end
  if not agree(adopted, wanted, { 'file', 'safe_tx_gas', wanted.nonce and 'nonce' }) then
    handles.warn('safe options', ('the owners may already have %s, so it keeps its delivery, nonce and safe_tx_gas. To '
      .. 'change them, the owners must reject it first.'):format(title))
  end
end

-- Whether an equal transaction in the queue may have another purpose. The option `nonce` identifies one.
local function is_foreign(proposal, options)
  return proposal.found and proposal.found.origin ~= 'runbook ' .. run_id() and proposal.nonce ~= options.nonce
end

-- Returns a record for the draft. An unpublished `reserved` is replaced, unless the draft is the same transaction.
local function new_record(account, proposal, all, reserved, options)
  if reserved then
    records.remove(all.open, reserved.proposal)
  end
  queue.place(account, proposal, all, options)
  if reserved and agree(reserved.proposal, proposal, { 'file', proposal.file and 'first_nonce' or 'hash' }) then
    return reserved
  end
  return { proposal = proposal, paths = {}, publishers = {} }
end

-- Returns the proposal whose execution the same group saw before a rewind or --rerun.
local function executed_earlier(seen, proposal)
  local earlier = seen and seen.query.proposal
  local is_equal = earlier and agree(earlier, proposal, { 'id', 'safe', 'chain_id' })
  if is_equal and records.is_same_chain(earlier, proposal) then
    warn_of_execution(earlier, seen.transaction)
    return handles.over(earlier, { was_executed = true, execution = seen.safe_tx_hash })
  end
  return nil
end

--- @param account safe.Account
--- @param options safe.reserve.Options
--- @return safe.Proposal
function reservation.reserve(account, options)
  local proposal, path, executions = draft(account, options), options.path or step_path(), records.executions()
  local earlier = executed_earlier(executions[path], proposal)
  if earlier then
    return earlier
  end
  local record, status, duplicates
  records.update(proposal, function(open, all)
    record = records.find(open, proposal)
    if record then
      return false -- an earlier attempt has saved it
    end
    record, status, duplicates = adoption.choose(account, open, proposal, options)
    if record then
      claim(record, path, executions)
    end
    if not record or not (next(record.publishers) or status.state == 'executed' or status.is_nonce_used) then
      if #duplicates > 0 then
        record = nil
        return false
      end
      publication.require_free_file(account, proposal, path)
      record = new_record(account, proposal, all, record, options)
      if is_foreign(proposal, options) then
        record, duplicates = nil, { adoption.queued_duplicate(proposal) }
        return false
      end
      claim(record, path, executions)
    end
    record.purpose = record.purpose or handles.run_purpose()
    record.proposal.calls = record.proposal.calls or proposal.calls
    records.add(open, record)
    return true
  end)
  if not record then
    return { duplicates = duplicates }
  elseif record.proposal.token ~= proposal.token then
    report_adoption(record.proposal, status, handles.over(proposal, { nonce = options.nonce }))
  end
  return record.proposal
end

return reservation
