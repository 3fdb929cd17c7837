-- The last step of the recipes that start or upgrade nodes. A resume keeps the earlier health checks, so without this
-- step it would miss a service that has stopped since.

local node = require 'node'

local final_check = {}

local ADVICE = 'If it does not recover, run `runbook cancel %s`, and run this recipe again'

--- Waits until no node has a problem.
local function check(nodes, patience, find_problem)
  node.wait_for(nodes, 'wait for all services', { timeout = patience, every = '2s' }, function(one)
    local problem = find_problem(one)
    return not problem, problem and ('%s. %s'):format(problem, ADVICE:format(run_id())) or ''
  end)
end

local function unready_service(one)
  local is_checked = {} -- the services of one process share a page
  for _, service in ipairs(one.services) do
    if not is_checked[one.health[service]] then
      is_checked[one.health[service]] = true
      local is_ready, reason = node.health(one, service)
      if not is_ready then
        return ('%s.%s is no longer ready: %s'):format(one.name, node.processes(one, service)[1], reason)
      end
    end
  end
end

--- After --reuse, or if the program was replaced, a resume restarts only the processes of unfinished steps.
local function reject_old_settings(one)
  local way, names = require('ways')[one.way], {}
  for name, state in pairs(way.look(one)) do
    if state.runs and not way.runs(one, name) then
      table.insert(names, name)
    end
  end
  if names[1] then
    table.sort(names)
    fail {
      ('the settings or the program of %s have changed since the start of %s'):format(one.name,
        table.concat(names, ', ')),
      hint = 'to apply the change, run this recipe again', exit = 12, final = true,
    }
  end
end

--- Checks that every service of local nodes has the current settings, and is still ready.
--- @param nodes teranode.Node[]
--- @param patience string
function final_check.nodes(nodes, patience)
  step('verify the nodes', function()
    for _, one in ipairs(nodes) do
      if one.way ~= 'containers' then
        reject_old_settings(one)
      end
    end
    check(nodes, patience, unready_service)
  end)
end

local function unready_deployment(one, image)
  local deployments = {}
  for _, deployment in ipairs(one.place:list { 'deployments' }) do
    deployments[deployment.metadata.name] = deployment
  end
  for _, service in ipairs(one.list) do
    local deployment = deployments[service.kubernetes.deployment]
    local name = ('the deployment %s of %s'):format(service.kubernetes.deployment, one.name)
    if not deployment then
      return name .. ' no longer exists'
    elseif image and deployment.spec.template.spec.containers[1].image ~= image then
      return ('%s no longer runs %s'):format(name, image)
    elseif ((deployment.status or {}).readyReplicas or 0) == 0 then
      return name .. ' has no ready pod'
    end
  end
end

--- Checks that every service of the miners still has a ready pod. Skips the miners that the run found stopped.
--- @param miners teranode.Miner[]
--- @param patience string
--- @param image_of? fun(one: teranode.Miner): string the image that a miner must run
function final_check.miners(miners, patience, image_of)
  step('verify the miners', function()
    check(miners, patience, function(one)
      return not one.is_stopped and unready_deployment(one, image_of and image_of(one))
    end)
  end)
end

return final_check
