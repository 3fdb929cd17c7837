-- Shows each node's state, height, progress and problems. It fails if a service is down, or if a node is disconnected
-- or lags its peers without making progress, so it can serve as a periodic health check.
--
--   runbook run recipes/teranode/status

local hints = require 'hints'
local looking = require 'looking'
local node = require 'node'
local private_chain = require 'private_chain'

local p = recipe {
  name = 'teranode/status',
  summary = 'Show the state, block height and services of each node',
  params = {
    folder = param.path { default = 'teranode', help = 'data directory of the nodes' },
    node = param.string { required = false, help = 'node name (default: all nodes)' },
    patience = param.duration { default = '30m', help = 'how long a node that is behind its peers can go without '
      .. 'progress before it is reported as stuck' },
  },
  -- No lock, so that it can run while `binary` waits
}

local nodes = node.find(p.folder, p.node)
local found = each('inspect nodes', nodes, { key = 'name', jobs = 3 }, function(one)
  return looking.at(one, p.patience)
end)

local ready, stopped = {}, nil
for _, one in ipairs(nodes) do
  if not found[one.name].problem then
    ready[#ready + 1] = one
  elseif found[one.name].is_stopped then
    stopped = stopped or one
  end
end

local texts, problems = {}, private_chain.compare(ready)
for _, one in pairs(found) do
  texts[#texts + 1] = one.text
  problems[#problems + 1] = one.problem
end
table.sort(texts)
output { nodes = table.concat(texts) }
if #problems > 0 then
  log(table.concat(texts)) -- a run that fails shows no outputs
  table.sort(problems)
  local hint = hints.local_recipe(p.folder, 'logs -p service=NAME')
  if stopped then
    hint = ('to start %s, add any other parameters of its first run to this command:\n%s\n'
      .. 'if you did not stop it, read its log first:\n%s'):format(stopped.name, hints.start(stopped), hint)
  end
  fail { table.concat(problems, '; '), hint = hint, final = true }
end
