-- The proposals in the project state. The open ones of a Safe share one key, so that runs choose their nonces
-- atomically. An executed one has a key for its run and path.
local records = ...
local state = require 'runbook.state'

--- @class safe.Record
--- @field proposal safe.Proposal
--- @field paths table<string, string> the group of steps that waits for it, by run
--- @field publishers table<string, true> the runs that may have delivered it to the owners

--- Calls `change` with the open proposals by ID, and saves them if it returns true. Repeats this if another run has
--- saved them in the meantime. A dry run saves nothing.
--- @param proposal safe.Proposal selects the Safe
--- @param change fun(open: table<string, safe.Record>): boolean
function records.update(proposal, change)
  local key = ('safe/%s/%s'):format(proposal.chain_id, proposal.safe:lower())
  repeat
    local entry = state.list(key)[key] -- state.get would return this run's own last value
    local value = entry and entry.value or { revision = 0, open = {} }
    value.revision = value.revision + 1
  until not change(value.open) or situation().dry_run or state.put_revision(key, value)
end

-- Ignores a newer proposal with the same calls.
local function record_of(open, proposal)
  local record = open[proposal.id]
  if record and record.proposal.token == proposal.token then
    return record
  end
  return nil
end

--- Records whether this run may have delivered a proposal.
--- @param proposal safe.Proposal
--- @param is_published boolean
--- @return boolean? changed nil if the proposal is no longer recorded
function records.set_published(proposal, is_published)
  local changed
  records.update(proposal, function(open)
    local record = record_of(open, proposal)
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

--- Returns the proposals whose execution this run has seen, by path.
--- @return table<string, { query: safe.status.Options, transaction: string }>
function records.executions()
  local prefix, found = execution_key '', {}
  for key, entry in pairs(state.list(prefix)) do
    found[key:sub(#prefix + 1)] = entry.value or nil
  end
  return found
end

--- Records the outcome of a proposal, so that other runs no longer adopt it.
--- @param path string
--- @param query safe.status.Options
--- @param status safe.Status
function records.close(path, query, status)
  if situation().dry_run then
    return
  elseif status.state == 'executed' then
    state.put(execution_key(path), { query = query, transaction = status.transaction })
  elseif query.proposal.was_executed then
    state.put(execution_key(path), false) -- a reorganization has replaced the execution
  end
  records.update(query.proposal, function(open)
    local record = record_of(open, query.proposal)
    open[query.proposal.id] = nil
    return record ~= nil
  end)
end

return records
