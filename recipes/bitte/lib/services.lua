-- What runs on the servers of a cluster, in the order in which one needs the other.

local systemd = require 'systemd'

local services = {}

services.ORDER = {
  'consul', 'consul-policies', 'consul-initial-tokens', 'vault-consul-token', 'vault', 'vault-bootstrap', 'vault-setup',
  'vault-agent', 'nomad', 'nomad-bootstrap', 'nomad-namespaces', 'nomad-acl', 'vault-acl',
}

-- What the first start of vault and of nomad leaves behind, on the first server alone.
local MARKS = { '/var/lib/vault/.bootstrap-done', '/var/lib/nomad/.bootstrap-done' }

--- What keeps a server from being done: its services that do not run, in their order. One needs help if it has failed,
--- also if systemd starts it again and again; or if it is stopped, and nothing is about to start it, as after a failure
--- of one that it needs.
--- @param machine table
--- @return table[] { service, place, machine, state, needs_help }
function services.missing(machine)
  local words = { 'systemctl', 'show', '--property=LoadState,ActiveState,SubState,Job', reads = true }
  for place, name in ipairs(services.ORDER) do
    words[3 + place] = name .. '.service'
  end
  local found, place = {}, 0
  for shown in (machine.host:run(words).stdout .. '\n\n'):gmatch '(.-)\n\n+' do
    place = place + 1
    local said = {}
    for key, value in shown:gmatch '(%w+)=([^\n]*)' do
      said[key] = value
    end
    if services.ORDER[place] and said.LoadState ~= 'not-found' and said.ActiveState ~= 'active' then
      found[#found + 1] = {
        service = services.ORDER[place], place = place, machine = machine.name,
        state = ('%s (%s)'):format(said.ActiveState, said.SubState),
        needs_help = said.ActiveState == 'failed' or said.SubState == 'auto-restart'
          or said.ActiveState == 'inactive' and (said.Job or '0'):find '^0?$' ~= nil,
      }
    end
  end
  return found
end

-- At the first start, bitte's units fail and retry for about four minutes by design.
local STALLED_POLLS = 30 -- five minutes

--- Returns a check for a wait: whether all services of the servers run, and the first server has set up Vault and
--- Nomad. Its reason recommends the troubleshoot recipe if no further service has started for several minutes.
--- @param servers table[]
--- @return fun(): boolean, string?
function services.watch(servers)
  local fewest, stalled = math.huge, 0
  return function()
    local first, count = nil, 0
    for _, machine in ipairs(servers) do
      local missing = services.missing(machine)
      first, count = first or missing[1], count + #missing
    end
    stalled = count < fewest and 0 or stalled + 1
    fewest = math.min(fewest, count)
    if first then
      local reason = ('%s on %s is %s'):format(first.service, first.machine, first.state)
      local is_stalled = first.needs_help and stalled >= STALLED_POLLS
      return false, is_stalled and reason .. '; in another terminal: ' .. servers[1].troubleshoot or reason
    end
    for _, mark in ipairs(MARKS) do
      if servers[1].host:run({ 'test', '-e', mark, reads = true, check = false }).code ~= 0 then
        return false, ('%s has not written %s yet'):format(servers[1].name, mark)
      end
    end
    return true
  end
end

--- Starts a server's upload of the repository if that has failed or never begun. Call it in a step.
--- @param server table
function services.start_upload(server)
  local upload = systemd.status { 's3-upload', host = server.host }
  local is_new = upload.state == 'inactive' and (upload.invocation == '' or upload.result ~= 'success')
  if upload.exists and (is_new or upload.state == 'failed') then
    server.host:run { 'systemctl', 'start', '--no-block', 's3-upload', idempotent = true }
  end
end

--- Whether a server has uploaded the repository. Call it in a step.
--- @param server table
--- @return boolean
--- @return string reason
function services.has_uploaded(server)
  local upload = systemd.status { 's3-upload', host = server.host }
  local has_run = upload.invocation ~= '' -- a unit that never ran is inactive too
  return not upload.exists or has_run and upload.state == 'inactive' and upload.result == 'success',
    ('s3-upload is %s (%s)'):format(upload.state, upload.result)
end

-- In generation C of bitte, the ExecStartPost of consul and vault waits for tokens that only a running vault can issue.
-- This systemd drop-in removes that wait for the first start.
local DROP_IN_FOLDERS = { '/run/systemd/system/consul.service.d', '/run/systemd/system/vault.service.d' }

--- Lets consul and vault start without their tokens. Call it in a step.
--- @param servers table[]
function services.disable_token_wait(servers)
  for _, machine in ipairs(servers) do
    for _, folder in ipairs(DROP_IN_FOLDERS) do
      machine.host:run { 'mkdir', '-p', folder, idempotent = true }
      machine.host:write(folder .. '/first-start.conf', '[Service]\nExecStartPost=\n')
    end
    machine.host:run { 'systemctl', 'daemon-reload', idempotent = true }
  end
end

--- Undoes `disable_token_wait`. Call it in a step.
--- @param servers table[]
function services.restore_token_wait(servers)
  for _, machine in ipairs(servers) do
    for _, folder in ipairs(DROP_IN_FOLDERS) do
      machine.host:run { 'rm', '-f', folder .. '/first-start.conf', idempotent = true }
    end
    machine.host:run { 'systemctl', 'daemon-reload', idempotent = true }
  end
end

--- Whether the servers of consul have agreed on a leader. Each may be asked.
local function has_leader(servers)
  for _, machine in ipairs(servers) do
    local said = machine.host:run {
      'curl', '--silent', '--max-time', '5', 'http://127.0.0.1:8500/v1/status/leader', reads = true, check = false,
    }
    if said.code == 0 and said.text:find '%d' then
      return true
    end
  end
  return false
end

local ELECTION_CHECKS = 12 -- two minutes

--- Waits until it is known which services need help. If none does, consul must have a leader.
--- @param name string of the step
--- @param servers table[]
--- @return table[] as missing() returns them, in the order in which they are restarted
function services.failed(name, servers)
  local reason, quiet = nil, 0
  return wait_until(name, { timeout = '15m', every = '10s', why = function() return reason end }, function()
    local failed, starting = {}, nil
    for _, machine in ipairs(servers) do
      for _, one in ipairs(services.missing(machine)) do
        if one.needs_help then
          failed[#failed + 1] = one
        else
          starting = one
        end
      end
    end
    table.sort(failed, function(a, b)
      return a.place < b.place or a.place == b.place and a.machine < b.machine
    end)
    quiet = starting and 0 or quiet + 1 -- some end a few seconds after their start: so all is looked at twice
    reason = starting and ('%s on %s is %s'):format(starting.service, starting.machine, starting.state)
      or 'all services are running; checking again in ten seconds'
    if failed[1] then
      return failed
    elseif quiet < 2 then
      return false
    elseif has_leader(servers) then
      return failed
    end
    reason = 'no service has failed, but consul has no leader'
    if quiet > ELECTION_CHECKS then
      fail { reason, hint = 'on each server, check: journalctl --unit consul', final = true }
    end
  end)
end

local function host_of(servers, name)
  for _, machine in ipairs(servers) do
    if machine.name == name then
      return machine.host
    end
  end
end

--- Restarts what has failed, in order. Where consul has a leader, one server at a time, and none that runs: of three
--- two must always be there. Where it has none, all begin together: one alone would wait for the others for ever.
--- @param failed table[] as failed() returns them
--- @param servers table[]
function services.restart(failed, servers)
  local is_led = step('check the consul leader', function()
    return has_leader(servers)
  end)
  local function restart(one)
    local host = host_of(servers, one.machine)
    if not systemd.status({ one.service, host = host }).active then -- it may have come back by itself
      systemd.restart { one.service, host = host }
    end
  end
  for _, name in ipairs(services.ORDER) do
    local its = {}
    for _, one in ipairs(failed) do
      if one.service == name then
        table.insert(its, one)
      end
    end
    if its[1] then
      local jobs = name == 'consul' and not is_led and #its or 1
      local options = { key = 'machine', jobs = jobs, keep_going = true, on_replay = 'repeat' }
      local is_up, problem = pcall(each, 'restart ' .. name, its, options, restart)
      if not is_up then
        log(problem.message) -- the next round looks again
      elseif name == 'consul' then
        pcall(wait_until, 'wait for a consul leader', { timeout = '2m', every = '2s' }, function()
          return has_leader(servers)
        end)
      end
    end
  end
end

--- What a person has to know of services that have failed.
--- @param failed table[]
--- @param servers table[]
--- @return string markdown
function services.told(failed, servers)
  return step('read the service logs', function()
    local text = { 'These services still fail after a restart. Repair them, then confirm this step.' }
    for _, one in ipairs(failed) do
      local lines = systemd.logs { one.service, host = host_of(servers, one.machine), lines = 5 }
      text[#text + 1] = ('**%s on %s**: %s\n```\n%s\n```'):format(one.service, one.machine, one.state,
        table.concat(lines, '\n'))
    end
    return table.concat(text, '\n\n')
  end)
end

return services
