-- Decides whether a run adopts a recorded proposal with the same calls. Equal calls do not prove an equal purpose: a
-- monthly payment has the same calls each month.
local adoption, handles = ...
local time = require 'time'
local execution, publication = require 'runbook.safe.execution', require 'runbook.safe.publication'
local records = require 'runbook.safe.records'

--- @class safe.Duplicate
--- @field record safe.Record
--- @field text string describes it for the operator
--- @field choice? string the answer that adopts it; default: the ID of its run

local function has_same_purpose(record)
  local own = handles.run_purpose()
  return record.purpose ~= nil and record.purpose.recipe == own.recipe and record.purpose.once_for == own.once_for
end

-- Whether an execution of the proposal counts for this run, even if it happened before the run started.
local function is_own(record)
  return record.paths[run_id()] ~= nil or has_same_purpose(record) and record.purpose.once_for ~= ''
end

local function date_of(account, number)
  local block = account.chain:block(number)
  return block and 'on ' .. time.format(block.timestamp) or 'in block ' .. tostring(number)
end

local function describe(account, record, status)
  local proposal, purpose = record.proposal, ''
  if record.purpose and record.purpose.once_for ~= '' then
    purpose = (' (%s for %s)'):format(record.purpose.recipe, record.purpose.once_for)
  elseif record.purpose then
    purpose = (' (%s)'):format(record.purpose.recipe)
  end
  local outcome = 'can still execute'
  if status.state == 'executed' then
    outcome = ('was executed %s in transaction %s'):format(date_of(account, status.receipt.block), status.transaction)
  elseif status.state == 'replaced' then
    outcome = 'was replaced by transaction ' .. status.transaction
  elseif status.state == 'unclear' or status.is_nonce_used then
    outcome = 'may have been executed'
  end
  return ('%s%s: %s was proposed %s, and %s'):format(proposal.run, purpose, publication.title(proposal),
    date_of(account, proposal.block), outcome)
end

-- Reads the status. An execution is assigned to the record, so that it cannot also count for an older one.
local function examine(account, open, record, calls)
  local proposal = handles.over(record.proposal, { calls = calls })
  local status = execution.status(account, { proposal = proposal, confirmations = 1, open = open })
  if status.state == 'executed' then
    record.proposal.execution = status.receipt.safe_tx_hash
  end
  return status
end

-- The record stays for its own run and --once-for value, possibly forever, so an executed one drops its calls.
local function decline(open, record, status)
  record.declined = handles.over(record.declined or {}, { [handles.run_purpose().recipe] = true })
  if record.proposal.execution then
    record.proposal.calls, record.taken = nil, nil
    record.proposal.executions = status.executions -- later ones belong to the new proposal
    records.add(open, record)
  end
end

-- Returns what to do with another run's record: 'adopt', 'ask', 'remove' or 'ignore'.
local function verdict(record, status)
  local is_decided = status.state == 'executed' or status.is_nonce_used
  local is_published = next(record.publishers) ~= nil
  if status.state == 'rejected' or status.state == 'failed' or status.state == 'replaced' and not is_published then
    return 'remove'
  elseif is_own(record) then
    return 'adopt'
  elseif is_decided or is_published then
    return 'ask'
  elseif not record.purpose or has_same_purpose(record) then
    return 'adopt' -- the owners have never seen it, so this run supersedes it
  end
  return 'ignore'
end

local function was_declined(record)
  local is_declined = (record.declined or {})[handles.run_purpose().recipe]
  return is_declined and not is_own(record) and (record.proposal.execution or not has_same_purpose(record))
end

--- Describes an equal transaction in the service's queue that no run of this store has recorded.
--- @param proposal safe.Proposal has that transaction's nonce and hash
--- @return safe.Duplicate
function adoption.queued_duplicate(proposal)
  local queued, origin = handles.over(proposal, { token = proposal.hash }), proposal.found.origin
  local source = origin and origin ~= '' and (' Its origin is %s.'):format(origin) or ''
  return {
    record = { proposal = queued, paths = {}, publishers = { queue = true } },
    choice = proposal.hash, text = ('%s is in the queue.%s'):format(publication.title(proposal), source),
  }
end

--- Returns the record to adopt, if there is one, and those about which the operator must decide before anything new
--- is proposed. Removes the records of other runs that can no longer execute.
--- @param account safe.Account
--- @param open table<string, safe.Record>
--- @param proposal safe.Proposal the draft
--- @param options safe.reserve.Options
--- @return safe.Record?
--- @return safe.Status?
--- @return safe.Duplicate[]
function adoption.choose(account, open, proposal, options)
  if options.adopt then -- its own run may have closed it since the question was asked
    local record = records.find(open, options.adopt.proposal) or options.adopt
    return record, examine(account, open, record, options.adopt.proposal.calls), {}
  end
  local equal = records.equal(open, proposal)
  for _, record in ipairs(equal) do
    if record.paths[run_id()] then
      return record, examine(account, open, record, proposal.calls), {}
    end
  end
  local adopted, adopted_status, duplicates = nil, nil, {}
  for _, record in ipairs(equal) do
    local status
    if not was_declined(record) then
      status = examine(account, open, record, proposal.calls)
    end
    local action = status and verdict(record, status)
    if action == 'remove' then
      records.remove(open, record.proposal)
    elseif status and (options.declined or {})[record.proposal.token] then
      decline(open, record, status)
    elseif action == 'adopt' and (not adopted or is_own(record) and not is_own(adopted)) then
      adopted, adopted_status = record, status
    elseif action == 'ask' then
      local whole = handles.over(record, { proposal = handles.over(record.proposal, { calls = proposal.calls }) })
      table.insert(duplicates, { record = whole, text = describe(account, record, status) })
    end
  end
  return adopted, adopted_status, duplicates
end

return adoption
