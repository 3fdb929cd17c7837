-- Shows the state and logs of the programs that `production` deployed to hosts, and starts, stops or restarts them.
--
--   runbook run recipes/coophive/units
--   runbook run recipes/coophive/units -p action=restart -p unit=mediator

local health = require 'health'
local hosts = require 'hosts'
local systemd = require 'systemd'

local p = recipe {
  name = 'coophive/units',
  summary = 'Show, start, stop or restart the programs on their hosts',
  params = {
    action = param.enum { 'status', 'logs', 'start', 'stop', 'restart', default = 'status' },
    unit = param.enum {
      'solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider', required = false,
      help = 'program to act on (default: all)',
    },
    host = param.string { required = false, help = 'act only on the programs on this host (default: all hosts)' },
    lines = param.integer { default = 20, min = 1, help = 'number of log lines to show' },
  },
  needs = { ssh = '>=8.4' }, -- no lock: it helps where `production` has failed
}

local known = step('read the service hosts', function()
  return hosts.known() or fail {
    'this project has not deployed programs to any host', hint = 'runbook run recipes/coophive/production',
    final = true,
  }
end)
local chosen, solver = {}, nil
for _, one in ipairs(known.units) do
  solver = one.name == 'solver' and one.host or solver
  if (not p.unit or p.unit == one.name) and (not p.host or p.host == one.host) then
    table.insert(chosen, p.action == 'stop' and 1 or #chosen + 1, one) -- the last one is stopped first
  end
end
if #chosen == 0 then
  fail {
    'no deployed program matches', hint = 'to see the host of each program, run: runbook run recipes/coophive/units',
    final = true,
  }
end

local acts = {
  start = function(name, place)
    if health.of_unit(place.host, name) ~= 'active' then
      systemd.restart(name, place)
    end
  end,
  stop = function(name, place)
    local status = systemd.status(name, place)
    if status.exists or status.active then -- systemctl fails for a unit that is not loaded
      place.host:run { 'systemctl', 'stop', name .. '.service', idempotent = true }
    end
  end,
  restart = systemd.restart,
}

local shown, dead, jobs_at = {}, {}, nil -- dead: by host, why nobody gets in there
for _, one in ipairs(chosen) do
  if dead[one.host] == nil then
    local answers, found = pcall(hosts.of, one.host)
    if not answers and acts[p.action] then
      error(found, 0)
    end
    dead[one.host] = not answers and found.message
  end
end
if p.action == 'stop' or p.action == 'restart' then
  local answers, found = pcall(hosts.of, solver)
  if answers then
    jobs_at = found
  else
    gate('approve skipping the job check', { text = found.message .. '. A job that runs may be lost.' })
  end
end

--- Does to a program what is wanted, and returns how it is then.
local function act_on(one)
  local place = { host = hosts.of(one.host) }
  local refuse_jobs = jobs_at and hosts.wait_for_jobs(jobs_at, known.folder, one.name)
  if p.action == 'start' then
    local status = step('read the state of ' .. one.name, function()
      return health.of_unit(place.host, one.name)
    end)
    if status == 'disconnected' then -- it is restarted, which could lose a job
      refuse_jobs = hosts.wait_for_jobs(hosts.of(solver), known.folder, one.name)
    end
  end
  return step(('%s %s'):format(p.action, one.name), { on_replay = 'repeat' }, function()
    if refuse_jobs then
      refuse_jobs()
    end
    if acts[p.action] then
      acts[p.action](one.name, place)
    end
    local found = systemd.status(one.name, place)
    local said = systemd.logs { one.name, host = place.host, lines = p.action == 'logs' and p.lines or 1 }
    local status, since = health.of_unit(place.host, one.name), ''
    if status == 'active' then
      since = ' since ' .. found.since
    elseif status == 'disconnected' then
      said[#said + 1] = health.cause(one.name) .. '. To restart it, run this recipe with -p action=start'
    end
    return ('\n%-18s %s on %s%s, restarted automatically %d times\n   %s')
      :format(one.name, status, one.host, since, found.restarts, table.concat(said, '\n   '))
  end)
end

--- A solver that cannot pay or register hangs before it opens its port, while its unit stays active.
local function check_solver()
  local host = hosts.of(solver)
  local responds, problem = pcall(wait_until, 'wait for the solver API', { timeout = '1m', every = '2s' }, function()
    local port = host:run({ 'sed', '-n', 's/^SERVER_PORT=//p', known.folder .. '/solver.env', reads = true }).text
    return hosts.ask(host, port, '/api/v1/resource_offers') ~= ''
  end)
  if not responds then
    fail {
      'the solver is not responding: ' .. problem.message, final = true,
      hint = 'check that it can reach the chain and pay for gas, then run this recipe again',
    }
  end
end

--- Fails if a program exits again or cannot reach the solver.
local function check_programs()
  local units = {}
  for index, one in ipairs(chosen) do
    units[index] = { name = one.name, host = hosts.of(one.host) }
  end
  local is_steady, problem = pcall(hosts.wait_until_steady, units)
  if not is_steady then
    fail { problem.message, hint = 'to see its log, run this recipe with -p action=logs', final = true }
  end
end

local starts = p.action == 'start' or p.action == 'restart'
for index, one in ipairs(chosen) do
  shown[index] = dead[one.host] and ('\n%-18s %s'):format(one.name, dead[one.host]) or act_on(one)
  if one.name == 'solver' and starts then
    check_solver()
  end
end
if starts then
  check_programs()
end
output { units = table.concat(shown) }
