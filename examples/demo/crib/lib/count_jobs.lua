-- Outputs what each mock node has counted, read from the state files of start.lua's nodes.

local fs = require 'fs'
local json = require 'json'

recipe { summary = 'Count the jobs of the mock Chainlink nodes' }

output(step('read the counters', function()
  local created, deleted, left = {}, {}, {}
  for number = 1, 5 do
    local node = json.decode(fs.read(('node%d.state'):format(number)))
    created[number] = node.counts.jobs_created or 0
    deleted[number] = node.counts.jobs_deleted or 0
    left[number] = #node.jobs
  end
  return { created = table.concat(created, ' '), deleted = table.concat(deleted, ' '), left = table.concat(left, ' ') }
end))
