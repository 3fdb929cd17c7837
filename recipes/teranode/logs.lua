-- Shows the last log lines of a node's services, without secrets.
--
--   runbook run recipes/teranode/logs -p service=blockchain -p lines=100

local node = require 'node'
local node_log = require 'node_log'
local ways = require 'ways'

local p = recipe {
  name = 'teranode/logs',
  summary = 'Show the last log lines of the services',
  params = {
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    node = param.string { required = false, help = 'node name (default: all nodes)' },
    service = param.string { required = false, help = 'service name (default: all services)' },
    lines = param.integer { default = 10, min = 1, help = 'number of lines from each log' },
  },
}

local texts = {}
for _, one in ipairs(node.find(p.folder, p.node)) do
  for _, name in ipairs(node.processes(one, p.service)) do
    local key = one.name .. '.' .. name
    local lines = step('read ' .. key, function()
      return node_log.tail(ways[one.way], one, name, p.lines)
    end)
    texts[#texts + 1] = ('\n%s\n   %s'):format(key, table.concat(lines, '\n   '))
  end
end
output { logs = table.concat(texts) }
