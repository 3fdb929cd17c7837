-- The open proposals in the project state. Each Safe has one key, so that runs choose their nonces atomically.
local records = ...
local state = require 'runbook.state'

--- Calls `change` with the open proposals by ID, and saves them if it returns true. Repeats this if another run has
--- saved them in the meantime. A dry run saves nothing.
--- @param proposal safe.Proposal selects the Safe
--- @param change fun(open: table<string, safe.Proposal>): boolean
function records.update(proposal, change)
  local key = ('safe/%s/%s'):format(proposal.chain_id, proposal.safe:lower())
  repeat
    local entry = state.list(key)[key] -- state.get would return this run's own last value
    local value = entry and entry.value or { revision = 0, open = {} }
    value.revision = value.revision + 1
  until not change(value.open) or situation().dry_run or state.put_revision(key, value)
end

--- Removes a proposal, but not a newer one with the same calls.
--- @param proposal safe.Proposal
function records.remove(proposal)
  records.update(proposal, function(open)
    local recorded = open[proposal.id]
    open[proposal.id] = nil
    return recorded ~= nil and recorded.token == proposal.token
  end)
end

return records
