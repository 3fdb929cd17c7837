-- The proposals in the project state. Those of a Safe whose outcome no run has seen share one key, so that runs choose
-- their nonces and claim their executions atomically. A seen execution has a key for its run and path.
local records, handles = ...
local json, state = require 'json', require 'runbook.state'

--- @class safe.Record
--- @field proposal safe.Proposal
--- @field paths table<string, string> the group of steps that waits for it, by run
--- @field publishers table<string, true> the runs that may have delivered it to the owners, or `queue`
--- @field purpose? { recipe: string, once_for: string } absent in records of version 0.2.0
--- @field declined? table<string, true> the recipes for which an operator chose a new proposal instead of this one
--- @field taken? table<string, true> the hashes of executions that have satisfied other proposals with the same calls

--- @class safe.Records
--- @field revision integer
--- @field open table<string, safe.Record>
--- @field seen? { block: integer, genesis: string? } the block of the execution that a run saw last

local function key_of(proposal)
  return ('safe/%s/%s'):format(proposal.chain_id, proposal.safe:lower())
end

--- @param proposal safe.Proposal selects the Safe
--- @return safe.Records
function records.read(proposal)
  local key = key_of(proposal)
  local entry = state.list(key)[key] -- state.get would return this run's own last value
  return entry and entry.value or { revision = 0, open = {} }
end

--- Calls `change` with the Safe's records, and saves them if it returns true. Repeats this if another run has saved
--- them in the meantime. A dry run saves nothing.
--- @param proposal safe.Proposal selects the Safe
--- @param change fun(open: table<string, safe.Record>, all: safe.Records): boolean
function records.update(proposal, change)
  repeat
    local value = records.read(proposal)
    value.revision = value.revision + 1
  until not change(value.open, value) or situation().dry_run or state.put_revision(key_of(proposal), value)
end

--- A development chain that was reset keeps its ID and its addresses.
--- @param one { genesis: string? }
--- @param other { genesis: string? }
--- @return boolean
function records.is_same_chain(one, other)
  return one.genesis == other.genesis or not one.genesis or not other.genesis
end

--- @param open table<string, safe.Record>
--- @param proposal safe.Proposal
--- @return safe.Record?
--- @return string? key
function records.find(open, proposal)
  for key, record in pairs(open) do
    if record.proposal.token == proposal.token and record.proposal.id == proposal.id then
      return record, key
    end
  end
  return nil
end

--- Returns the records of other proposals with the same calls, newest first.
--- @param open table<string, safe.Record>
--- @param proposal safe.Proposal
--- @return safe.Record[]
function records.equal(open, proposal)
  local found = {}
  for _, record in pairs(open) do
    local other = record.proposal
    if other.id == proposal.id and other.token ~= proposal.token and records.is_same_chain(other, proposal) then
      table.insert(found, record)
    end
  end
  table.sort(found, function(a, b)
    if a.proposal.block == b.proposal.block then
      return a.proposal.token < b.proposal.token
    end
    return a.proposal.block > b.proposal.block
  end)
  return found
end

--- @param open table<string, safe.Record>
--- @param proposal safe.Proposal
function records.remove(open, proposal)
  local _, key = records.find(open, proposal)
  if key then
    open[key] = nil
  end
end

--- Adds or replaces a record. Version 0.2.0 finds only the one whose key is the ID, and needs its calls.
--- @param open table<string, safe.Record>
--- @param record safe.Record
function records.add(open, record)
  local proposal = record.proposal
  records.remove(open, proposal)
  local first = open[proposal.id]
  if proposal.calls and not (first and records.is_same_chain(first.proposal, proposal)) then
    open[proposal.id] = record
  else
    open[proposal.id .. ' ' .. proposal.token] = record
  end
end

--- Returns the hashes of the executions that belong to other proposals with the same calls.
--- @param open table<string, safe.Record>
--- @param proposal safe.Proposal
--- @return table<string, true>
function records.taken(open, proposal)
  local own = records.find(open, proposal)
  local taken = handles.over(own and own.taken or {})
  for _, record in ipairs(proposal.file and records.equal(open, proposal) or {}) do
    local other = record.proposal
    if other.execution then
      taken[other.execution] = true
    elseif other.hash and next(record.publishers) then
      taken[other.hash] = true
    end
  end
  return taken
end

--- Records whether this run may have delivered a proposal.
--- @param proposal safe.Proposal
--- @param is_published boolean
--- @return boolean? changed nil if the proposal is no longer recorded
function records.set_published(proposal, is_published)
  local changed
  records.update(proposal, function(open)
    local record = records.find(open, proposal)
    changed = record and (record.publishers[run_id()] or false) ~= is_published
    if record then
      record.publishers[run_id()] = is_published or nil
    end
    return changed == true
  end)
  return changed
end

local function execution_key(path)
  return ('safe/executed/%s/%s'):format(run_id(), path)
end

--- @class safe.SeenExecution
--- @field query safe.status.Options
--- @field transaction string
--- @field safe_tx_hash? string absent in records of version 0.2.0, like the block
--- @field block? integer
--- @field block_hash? string

--- Returns the proposals whose execution this run has seen, by path.
--- @return table<string, safe.SeenExecution>
function records.executions()
  local prefix, found = execution_key '', {}
  for key, entry in pairs(state.list(prefix)) do
    found[key:sub(#prefix + 1)] = entry.value or nil
  end
  return found
end

-- Keeps an execution from satisfying another proposal, and records it for this run.
local function claim_execution(all, path, query, status)
  local proposal, receipt = query.proposal, status.receipt or {} -- an operator may have marked the wait
  local hash, block = receipt.safe_tx_hash, receipt.block and bigint(receipt.block):to_number()
  state.put(execution_key(path), {
    query = handles.over(query, { taken = records.taken(all.open, proposal) }), transaction = status.transaction,
    safe_tx_hash = hash, block = block, block_hash = receipt.block_hash,
  })
  if block then
    all.seen = { block = block, genesis = proposal.genesis }
  end
  for _, record in ipairs(hash and records.equal(all.open, proposal) or {}) do
    if not record.proposal.execution then
      record.taken = handles.over(record.taken or {}, { [hash] = true })
    end
  end
end

--- Records the outcome of a proposal, so that other runs no longer adopt it.
--- @param path string
--- @param query safe.status.Options
--- @param status safe.Status
--- @return boolean is_closed false if another proposal has claimed the execution since the status was read
function records.close(path, query, status)
  if situation().dry_run then
    return true
  end
  local proposal, is_taken = query.proposal, false
  records.update(proposal, function(open, all)
    local before = json.encode(all)
    is_taken = status.receipt ~= nil and records.taken(open, proposal)[status.receipt.safe_tx_hash] == true
    if status.state == 'executed' and not is_taken then
      claim_execution(all, path, query, status)
    elseif records.executions()[path] and (is_taken or proposal.was_executed) then
      state.put(execution_key(path), false) -- another run was faster, or a reorganization has replaced it
    end
    records.remove(open, proposal)
    return not is_taken and json.encode(all) ~= before -- a repeated attempt saves no further revision
  end)
  return not is_taken
end

return records
