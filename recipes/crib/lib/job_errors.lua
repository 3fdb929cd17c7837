-- The errors that nodes report for their jobs, including jobs that failed to start.

local data = require 'data'
local jobs = require 'jobs'
local nodes = require 'nodes'

local job_errors = {}

--- Logs the errors, in one step for each node.
--- @param list table[] nodes
--- @param job_type? string default: all jobs
--- @return string[] names of the nodes that have errors
function job_errors.check(list, job_type)
  local has_errors = each('check for job errors', list, { key = 'name', jobs = 8 }, function(node)
    local selected = {}
    for _, job in ipairs(nodes.api(node):jobs { with_errors = true }) do
      if not job_type or job.type == job_type then
        table.insert(selected, job)
      end
    end
    local errors = jobs.errors(selected, node)
    for _, message in ipairs(errors) do
      log(message)
    end
    return #errors > 0
  end)
  local names = data.array {}
  for _, node in ipairs(list) do
    if has_errors[node.name] then
      table.insert(names, node.name)
    end
  end
  return names
end

--- @param ... string[] lists of node names
--- @return integer count of the distinct names
function job_errors.count_nodes(...)
  local count = 0
  for _ in pairs(jobs.set_of(...)) do
    count = count + 1
  end
  return count
end

return job_errors
