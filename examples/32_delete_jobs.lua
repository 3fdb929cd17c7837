-- Deletes jobs by name on several Chainlink nodes, after approval.
--
--   runbook test examples/32_delete_jobs_test.lua
--   NODE_PASSWORD=… runbook run examples/32_delete_jobs.lua -p nodes=URL,URL -p email=EMAIL -p names=Keystone

local chainlink = require 'chainlink'

local p = recipe {
  summary = 'Delete jobs by name on several Chainlink nodes',
  params = {
    nodes = param.list { of = 'url', help = 'URLs of the nodes' },
    names = param.list { help = 'names of the jobs to delete' },
    email = param.string { help = 'API user of the nodes' },
    password = param.secret { env = 'NODE_PASSWORD' },
  },
}

-- A step's name cannot contain a slash, so each node is named by its host and port.
local nodes = {}
for _, url in ipairs(p.nodes) do
  local name = url:match '://([^/]+)'
  if nodes[name] then fail('two nodes have the address ' .. name) end
  nodes[name] = chainlink.node { url = url, email = p.email, password = p.password }
end

local is_wanted = {}
for _, name in ipairs(p.names) do
  is_wanted[name] = true
end

-- The lists are recorded, so a resume deletes exactly the jobs that were approved.
local found = each('list the jobs', nodes, { jobs = 4 }, function(node)
  local matches = {}
  for _, job in ipairs(node:jobs()) do
    if is_wanted[job.name] then table.insert(matches, { id = job.id, name = job.name }) end
  end
  return matches
end)

local count = 0
for _, matches in pairs(found) do
  count = count + #matches
end

if count > 0 then
  gate('approve the deletion', { text = 'Delete these jobs?', show = found })

  -- With keep_going, a node that is down does not hold up the others. A resume retries only that node.
  each('delete the jobs', nodes, { jobs = 4, keep_going = true }, function(node, name)
    for _, job in ipairs(found[name]) do
      node:delete_job { id = job.id } -- succeeds if the job is already gone
    end
  end)
end

output { deleted = count }
