-- Collects versions, settings, states and logs into one file for a support request. Secrets are removed, and you can
-- review the file before you send it.
--
--   runbook run recipes/teranode/feedback

local fs = require 'fs'
local looking = require 'looking'
local node = require 'node'
local node_log = require 'node_log'
local process = require 'process'
local secrets = require 'secrets'
local ways = require 'ways'

local p = recipe {
  name = 'teranode/feedback',
  summary = 'Collect versions, settings, states and logs into one file, without secrets',
  params = {
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    node = param.string { required = false, help = 'node name (default: all nodes)' },
    lines = param.integer { default = 200, min = 0, help = 'number of lines from each log' },
    file = param.path { default = 'teranode-feedback.txt', help = 'output file' },
  },
}

local nodes = node.find(p.folder, p.node)
each('collect secrets to redact', nodes, { key = 'name' }, secrets.mask) -- first: all that follows is read without them

local parts = { step('read the versions', function()
  return process.sh({
    [[. /etc/os-release; echo "$PRETTY_NAME"; uname -srm
{ runbook --version; docker --version; docker compose version; } 2>&1 || :]], reads = true, quiet = true,
  }).text
end) }

--- What `teranode.run --version` says.
local function version_of(one)
  local words = { unpack(one.cli) }
  words[#words] = one.program and one.program .. '/teranode.run' or 'teranode.run'
  words[#words + 1] = '--version'
  words.reads, words.check, words.quiet, words.timeout = true, false, true, '20s'
  local has_finished, said = pcall(process.run, words)
  if not has_finished then
    return 'its version is not known: ' .. said.message
  end
  return said.text ~= '' and said.text or said.stderr
end

for _, one in ipairs(nodes) do
  parts[#parts + 1] = step('look at ' .. one.name, function()
    return ('\n== %s\n%s\n%s\n\nSettings\n%s'):format(
      one.name, version_of(one), looking.at(one, '30m').text, secrets.settings(one))
  end)
  for _, name in ipairs(p.lines > 0 and node.processes(one) or {}) do
    parts[#parts + 1] = step(('read the log of %s.%s'):format(one.name, name), function()
      local lines = node_log.tail(ways[one.way], one, name, p.lines)
      return ('\n-- %s.%s\n%s'):format(one.name, name, table.concat(lines, '\n'))
    end)
  end
end

local size = step('write the feedback file', function()
  return fs.write(p.file, secrets.clean(table.concat(parts, '\n')) .. '\n', { mode = '0600' }).size
end)
output { file = p.file, size = ('%d kB'):format(math.ceil(size / 1000)), next = 'review the file, then send it' }
