-- Renders an environment's jobs, and notices if the checkout defines other jobs at a resume. runbook's own check of
-- changed files misses a checkout outside the project, and would also stop for an edit of another environment.

local jobs = require 'jobs'
local json = require 'json'

local rendering = {}

local ADVICE = 'To deploy the current checkout, run `runbook cancel %s`, and start a new run. To continue with the '
  .. 'earlier jobs, restore the checkout; then runbook resume'

--- Returns why the recorded jobs are outdated, or false.
local function find_change(recorded, current)
  if current.problem then
    local reason = current.problem.message or current.problem
    return 'cannot compare the jobs of this run with the checkout: ' .. reason
  end
  return json.encode(current.jobs) ~= json.encode(recorded)
    and 'the jobs in the checkout have changed since this run rendered them'
end

--- Runs the step `render`.
--- @param p table parameters ops, environment, job
--- @return table<string, table> jobs by name
--- @return fun() check fails if the jobs are outdated. Call it inside a step
function rendering.run(p)
  local tools = jobs.tools(p.ops)
  local current = setup(function() -- a failure here would also block `runbook cancel`
    local is_rendered, result = pcall(jobs.of, p.ops, tools, p.environment, p.job)
    return is_rendered and { jobs = result } or { problem = result }
  end)
  local rendered = step('render', function()
    return current.jobs or error(current.problem, 0)
  end)
  local change = find_change(rendered, current)
  return rendered, function()
    if change then -- the error of a loop omits its items' hints
      fail(('%s. %s'):format(change, ADVICE:format(run_id())))
    end
  end
end

return rendering
