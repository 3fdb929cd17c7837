-- Waits that show why they are still waiting.

local waits = {}

--- The options and the body of a `wait_until` that polls every ten seconds.
--- @param timeout string
--- @param check fun(): any, string? returns the wait's result, or false and the reason
--- @return table options
--- @return function body
function waits.poll(timeout, check)
  local reason
  return { timeout = timeout, every = '10s', why = function() return reason end }, function()
    local result
    result, reason = check()
    return result
  end
end

return waits
