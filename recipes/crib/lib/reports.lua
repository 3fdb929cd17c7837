-- Whether the nodes' reports arrive: the forwarder logs each that it has accepted, and whether the contract that it was
-- for took it.

local reports = {}

local PROCESSED = {
  'ReportProcessed(address indexed receiver, bytes32 indexed workflowExecutionId, bool result)', -- of June 2024
  'ReportProcessed(address indexed receiver, bytes32 indexed workflowExecutionId, bytes2 indexed reportId, '
    .. 'bool result)',
}

--- The reports since a block, for a function that looks.
--- @return table list of { receiver, result = whether it took the report, block }
function reports.since(chain, forwarder, block)
  local found = {}
  for _, event in ipairs(PROCESSED) do
    for _, entry in ipairs(chain:logs { event, address = forwarder, from_block = block }) do
      found[#found + 1] = { receiver = entry.arguments.receiver, result = entry.arguments.result, block = entry.block }
    end
  end
  return found
end

--- Waits for a report that its receiver takes. None is an error, which names who refused one.
--- @param options table forwarder, since = block, timeout
--- @return table { receiver, block }
function reports.wait(chain, options)
  local refused
  return wait_until('wait for a report', {
    timeout = options.timeout,
    every = '2s',
    why = function()
      if refused then
        return ('%s rejected the report from the forwarder; target_address must be a contract that receives reports')
          :format(refused)
      end
      return ('no report has reached the forwarder %s since block %s'):format(
        options.forwarder, tostring(options.since))
    end,
  }, function()
    for _, report in ipairs(reports.since(chain, options.forwarder, options.since)) do
      if report.result then
        return { receiver = report.receiver, block = report.block }
      end
      refused = report.receiver
    end
  end)
end

return reports
