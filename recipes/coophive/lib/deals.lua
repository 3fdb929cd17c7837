-- Decides which of the solver's deals are running jobs.

local deals = {}

--- The states of an unfinished deal. The solver's responses number them from 0.
deals.OPEN_STATES = { 'DealNegotiating', 'DealAgreed', 'ResultsSubmitted' }
deals.NEGOTIATING = 0

local AGREED = 1

-- A job may take hours, but agreeing to a deal and accepting its result take seconds. A deal that stays in one of those
-- states has lost its client or its provider, and never leaves it.
local GRACE_SECONDS = 30

--- @alias coophive.Deal { id: string, state: integer }

--- Identifies a deal in its present state.
--- @param deal coophive.Deal
--- @return string
function deals.key(deal)
  return ('%s %d'):format(deal.id, deal.state)
end

--- Returns a function that tells whether a deal is running. Call it for each deal once per poll.
--- @param interval integer seconds between polls
--- @return fun(deal: coophive.Deal): boolean
function deals.watcher(interval)
  local ages = {}
  return function(deal)
    local key = deals.key(deal)
    local age = ages[key] or 0
    ages[key] = age + interval
    return deal.state == AGREED or (deal.state < #deals.OPEN_STATES and age < GRACE_SECONDS)
  end
end

return deals
