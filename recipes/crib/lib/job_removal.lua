-- The checks around the deletion of jobs. Call these functions in a step.

local data = require 'data'
local nodes = require 'nodes'
local restarts = require 'restarts'

local job_removal = {}

--- @alias crib.JobFilter fun(job: table, node: table): any

--- @param node table an entry of nodes.of
--- @param is_selected crib.JobFilter
--- @return { id: string, external_id: string, name: string }[]
function job_removal.list(node, is_selected)
  local found = data.array {}
  for _, job in ipairs(nodes.api(node):jobs()) do
    if is_selected(job, node) then
      table.insert(found, { id = job.id, external_id = job.external_id, name = job.name or job.external_id })
    end
  end
  return found
end

--- Returns whether the node still has the job, and records the restart that deleting it requires. A node with a new
--- database gives the listed ID to another job.
--- @param node table
--- @param job table an entry of job_removal.list
--- @return boolean
function job_removal.prepare(node, job)
  local current = nodes.api(node):job { id = job.id }
  if not current or current.external_id ~= job.external_id then
    return false
  end
  if restarts.is_oracle_job(node, job.id) then
    restarts.record(node, job.name)
    log 'this node will need a restart before it can run another oracle job'
  end
  return true
end

--- Fails if a selected job exists, such as one that was created between two sessions.
--- @param list table[] nodes
--- @param is_selected crib.JobFilter
function job_removal.check(list, is_selected)
  local remaining = {}
  for _, node in ipairs(list) do
    for _, job in ipairs(job_removal.list(node, is_selected)) do
      table.insert(remaining, ('%s on %s'):format(job.name, node.name))
    end
  end
  if #remaining > 0 then
    fail {
      'matching jobs still exist: ' .. table.concat(remaining, ', '),
      hint = "to delete them, run: runbook resume --rerun 'delete jobs'",
    }
  end
end

--- @param listed table<string, table[]> the results of job_removal.list, by node name
--- @return { deleted: table<string, string[]>, jobs_deleted: integer } outputs
function job_removal.summary(listed)
  local deleted, count = {}, 0
  for node, list in pairs(listed) do
    deleted[node], count = data.array {}, count + #list
    for index, job in ipairs(list) do
      deleted[node][index] = job.name
    end
  end
  if count == 0 then
    log 'nothing to do: no matching jobs'
  end
  return { deleted = deleted, jobs_deleted = count }
end

return job_removal
