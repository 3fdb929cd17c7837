-- Renders an environment's jobs, and notices if the checkout defines other jobs at a resume. runbook's own check of
-- changed files misses a checkout outside the project, and would also stop for an edit of another environment.

local _, handles = ...

local jobs = require 'jobs'
local json = require 'json'

local rendering = {}

local ADVICE = 'To deploy the current checkout, run `runbook cancel %s`, and start a new run. To continue with the '
  .. 'earlier jobs, restore the checkout; then runbook resume'

--- Returns why the recorded jobs are outdated, or false.
local function find_change(recorded, render)
  local is_rendered, current = pcall(render)
  if not is_rendered then
    return 'cannot compare the jobs of this run with the checkout: ' .. tostring(current.message or current)
  end
  return json.encode(current) ~= json.encode(recorded)
    and 'the jobs in the checkout have changed since this run rendered them'
end

--- Runs the step `render`.
--- @param p table parameters ops, environment, job
--- @return table<string, table> jobs by name
--- @return fun() check fails if the jobs are outdated, or warns before edition 3. Call it inside a step
function rendering.run(p)
  local tools, is_fresh = jobs.tools(p.ops), false
  local function render()
    return jobs.of(p.ops, tools, p.environment, p.job)
  end
  local rendered = step('render', { timeout = '10m', on_replay = 'reuse' }, function()
    is_fresh = true
    return render()
  end)
  local change = setup(function() -- a failure here would also block `runbook cancel`
    return not is_fresh and find_change(rendered, render)
  end)
  return rendered, function()
    if change and handles.edition() >= 3 then
      fail(('%s. %s'):format(change, ADVICE:format(run_id()))) -- the error of a loop omits its items' hints
    elseif change then
      handles.warn('changed jobs', change .. '. This run deploys the earlier jobs')
    end
  end
end

return rendering
