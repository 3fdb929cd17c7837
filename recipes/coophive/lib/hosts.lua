-- Programs of CoopHive on other machines: their files, settings and units.

local crypto = require 'crypto'
local deals = require 'deals'
local health = require 'health'
local json = require 'json'
local loopback = require 'loopback'
local ssh = require 'ssh'
local state = require 'state'
local systemd = require 'systemd'

local hosts = {}

local PLACES = 'coophive/units'
local POLL_SECONDS = 10

-- systemd.unit starts a unit anew when its text has changed: the first lines change with the program and its settings.
local UNIT = [[
# program %s
# settings %s
[Unit]
Description=CoopHive %s
After=network-online.target
Wants=network-online.target

[Service]
EnvironmentFile=%s
ExecStart=%s
Restart=always
RestartSec=5s

[Install]
WantedBy=multi-user.target
]]

local reached = {}

--- Escapes systemd's specifiers.
--- @param text string
--- @return string
local function without_specifiers(text)
  return (text:gsub('%%', '%%%%'))
end

--- A path for EnvironmentFile=, which takes a glob pattern.
--- @param path string
--- @return string
local function literal_path(path)
  return without_specifiers((path:gsub('[*?[\\]', '\\%0')))
end

--- A command for ExecStart=. Words are quoted only if they need it: a unit whose text changes is restarted.
--- @param words string[]
--- @return string
local function command_line(words)
  local quoted = {}
  for index, word in ipairs(words) do
    if word:find '[%s"\'\\]' then
      word = '"' .. word:gsub('["\\]', '\\%0'):gsub('\n', '\\n') .. '"'
    end
    quoted[index] = without_specifiers(word)
  end
  return table.concat(quoted, ' ')
end

--- A value for an EnvironmentFile=, quoted only if systemd would otherwise change it.
--- @param value string
--- @return string
local function environment_value(value)
  if value:find '[\\\r\n]' or value:find '^[%s"\']' or value:find '%s$' then
    return '"' .. value:gsub('["\\$`]', '\\%0') .. '"'
  end
  return value
end

--- A host, as root: by sudo where somebody else logs in.
--- @param name string as ssh knows it
--- @return ssh.Host
function hosts.of(name)
  if not reached[name] then
    local is_root = step('log in to ' .. name, function()
      return ssh.host(name):run({ 'id', '-u', reads = true }).text == '0'
    end)
    reached[name] = ssh.host { name, sudo = not is_root or nil }
  end
  return reached[name]
end

hosts.ask = loopback.get

--- A program as a unit.
--- @param host ssh.Host
--- @param name string of programs.lua
--- @param one table what programs.lua says of it
--- @param version table of programs.version
--- @param port? integer on which it listens
--- @param p table parameters app_folder, bin_folder
--- @return table { host, name, folder, program, version, port, file, settings, text }
function hosts.unit(host, name, one, version, port, p)
  local variables = { HOME = p.app_folder, PATH = p.bin_folder .. ':/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin' }
  for variable, value in pairs(one.env) do
    variables[variable] = value
  end
  local lines = {}
  for variable, value in pairs(variables) do
    lines[#lines + 1] = variable .. '=' .. environment_value(value) -- systemd ignores a line that begins with export
  end
  table.sort(lines)
  local settings = table.concat(lines, '\n') .. '\n'
  local file = ('%s/%s.env'):format(p.app_folder, name)
  local program = ('%s/%s'):format(p.bin_folder, name == 'bacalhau' and name or 'coophive')
  return {
    host = host, name = name, folder = p.app_folder, program = program, version = version, port = port, file = file,
    settings = settings, text = UNIT:format(version.hash, crypto.sha256(settings), name, literal_path(file),
      command_line { program, unpack(one.arguments) }),
  }
end

--- Whether a running unit needs a restart: it is disconnected, or its program or settings have changed.
local function is_old(unit)
  local status = health.of_unit(unit.host, unit.name)
  if status == 'active' then
    return unit.host:read(('/etc/systemd/system/%s.service'):format(unit.name)) ~= unit.text
  end
  return status == 'disconnected'
end

--- Brings a program and its settings to its host, starts it, and waits until its port is open if it has one. Where an
--- old one runs, it waits first until no job does.
--- @param solver ssh.Host
--- @param hint string what helps if the port never is open
--- @param provider? table a unit to stop before this one starts, if it is outdated: it would send its old offer to the
---   new solver
function hosts.start(unit, solver, hint, provider)
  local host, name = unit.host, unit.name
  local has_old = step(('see whether an old %s runs on %s'):format(name, host.name), function()
    return is_old(unit)
  end)
  local refuse_jobs = has_old and hosts.wait_for_jobs(solver, unit.folder, name)
  step(('start %s on %s'):format(name, host.name), { timeout = '20m', on_replay = 'repeat' }, function()
    local restarts = has_old and is_old(unit)
    if restarts then
      refuse_jobs()
    end
    if provider and (restarts or not systemd.status(name, { host = host }).active) and is_old(provider) then
      provider.host:run { 'systemctl', 'stop', provider.name .. '.service', idempotent = true }
    end
    host:run { 'mkdir', '-p', unit.folder .. '/data', unit.folder .. '/ipfs', idempotent = true }
    local there = host:run { 'sha256sum', unit.program, reads = true, check = false }
    if there.text:match '^%x+' ~= unit.version.hash then
      host:copy_to(unit.version.path, unit.program)
    end
    host:write { unit.file, unit.settings, mode = '0600' }
    if has_old and health.of_unit(host, name) == 'disconnected' then
      log(('%s %s; restarting it'):format(name, health.cause(name)))
      host:run { 'systemctl', 'stop', name .. '.service', idempotent = true }
    end
    systemd.unit { name .. '.service', unit.text, host = host }
  end)
  if unit.port then
    wait_until(('%s listens on %s'):format(name, host.name), {
      timeout = '2m',
      every = '2s',
      why = function()
        return ('port %d is not open yet (%s); last log line: %s'):format(unit.port, hint,
          systemd.logs({ name, host = host, lines = 1 })[1] or 'nothing')
      end,
    }, function()
      return host:run({
        'bash', '-c', 'exec 3<>"/dev/tcp/127.0.0.1/$0"', tostring(unit.port), reads = true, check = false,
      }).code == 0
    end)
  end
end

--- Waits until programs that do not say that they work run on, without an end or a complaint.
--- @param units table[]
function hosts.wait_until_steady(units)
  local before, calm, problem = {}, 0, 'the programs have just started'
  wait_until('wait for stable services', {
    timeout = '2m',
    every = '3s',
    why = function()
      return problem
    end,
  }, function()
    calm = calm + 1
    for _, unit in ipairs(units) do
      local place = { host = unit.host }
      local status = systemd.status(unit.name, place)
      local said = systemd.logs({ unit.name, host = unit.host, lines = 1 })[1] or 'nothing'
      local was = before[unit.name]
      local complains = said:find('Reconnecting', 1, true) and not (was and was.said == said)
      if not status.active or not was or was.pid ~= status.pid or complains then
        calm = 0
        problem = ('%s on %s is %s; last log line: %s'):format(unit.name, unit.host.name, status.state, said)
      end
      before[unit.name] = { pid = status.pid, said = said }
    end
    return calm > 1
  end)
end

--- Returns the unfinished deals of a host's solver. Those of a disconnected solver are omitted: they cannot finish.
local function open_deals(host, folder)
  local file, open = folder .. '/solver.env', {}
  local port = host:run({ 'sed', '-n', 's/^SERVER_PORT=//p', file, reads = true, check = false }).text
  for index, name in ipairs(deals.OPEN_STATES) do -- the list of all deals grows without limit
    local said = port == '' and '' or hosts.ask(host, port, '/api/v1/deals?state=' .. name)
    for _, deal in ipairs(said ~= '' and json.decode(said) or {}) do
      if deal.state == index - 1 then
        open[#open + 1] = deal
      end
    end
  end
  if open[1] and health.of_unit(host, 'solver') == 'disconnected' then
    return {}
  end
  return open
end

--- Waits until no job runs that would be lost: a solver that is started anew forgets its deals, and whoever waits for
--- one waits for ever.
--- @param host ssh.Host of the solver
--- @param folder string of its settings
--- @param name string what is about to be ended
--- @return fun() for the body of the step that ends it: fails if jobs have begun since, as in a run that is resumed the
---   next day; not if a person has skipped the wait
function hosts.wait_for_jobs(host, folder, name)
  local silent = 'the solver does not report its running jobs'
  local is_running, seen = deals.watcher(POLL_SECONDS), silent
  local title = ('wait for jobs that need %s'):format(name)
  local abandoned = wait_until(title, {
    timeout = '12h',
    every = POLL_SECONDS .. 's',
    why = function()
      return ("%s. To continue without waiting, press Ctrl-C and run: runbook skip @last '%s' --reason …, then runbook "
        .. 'resume'):format(
        seen, title)
    end,
  }, function()
    local answers, open = pcall(open_deals, host, folder)
    if not answers and open.code ~= 'RB0613' then
      error(open, 0)
    elseif not answers then
      seen = silent
      return false
    end
    local count, keys = 0, {}
    for _, deal in ipairs(open) do
      count = count + (is_running(deal) and 1 or 0)
      keys[deals.key(deal)] = true
    end
    seen = count == 1 and 'one job is running' or count .. ' jobs are running'
    return count == 0 and keys
  end)
  return function()
    if not abandoned then
      return
    end
    for _, deal in ipairs(open_deals(host, folder)) do
      if not abandoned[deals.key(deal)] then
        fail {
          ('new jobs that need %s have started'):format(name),
          hint = ("to wait for these jobs, run: runbook resume --rerun '%s'"):format(title),
        }
      end
    end
  end
end

--- Where `production` has put them, for the body of a step.
--- @return { folder: string, units: { name: string, host: string }[] }?
function hosts.known()
  return state.get(PLACES)
end

--- Whether a program has ended on a host that it has left, and stays so; false where the host does not answer.
--- Errors: RB1212, exit 12: it runs there · RB1404: the host answers, and refuses the login or shows another key
--- @param old { name: string, host: string }
--- @param new string the host on which it belongs
local function has_left(old, new)
  local answers, status = pcall(systemd.status, old.name, { host = old.host })
  if not answers and status.code == 'RB1404' and status.detail.reason == 'unreachable' then
    return false
  elseif not answers then
    error(status, 0)
  elseif status.active then
    fail {
      ('%s is still running on %s, but is now assigned to %s'):format(old.name, old.host, new),
      hint = ('runbook run recipes/coophive/units -p action=stop -p unit=%s; then runbook resume %s')
        :format(old.name, run_id()),
      exit = 12,
    }
  elseif status.exists then -- it would start again with that machine
    hosts.of(old.host):run { 'systemctl', 'disable', '--now', old.name .. '.service', idempotent = true }
  end
  return true
end

--- Remembers where the units are. Refused while one still runs where it was before: two with one key spend each other's
--- nonces. Of a host that does not answer a person says that nothing runs there.
--- @param units table[]
function hosts.remember(units)
  local known, places = { folder = units[1].folder, units = {} }, {}
  for index, unit in ipairs(units) do
    known.units[index] = { name = unit.name, host = unit.host.name }
    places[unit.name] = unit.host.name
  end
  local silent = step('check previous hosts', { on_replay = 'repeat' }, function()
    local silent = {}
    for _, old in ipairs((hosts.known() or { units = {} }).units) do
      local is_known = silent[#silent] == old.host
      if old.host ~= places[old.name] and not is_known and not has_left(old, places[old.name]) then
        silent[#silent + 1] = old.host
      end
    end
    return silent
  end)
  for _, host in ipairs(silent) do
    gate(('nothing runs on %s any more'):format(host), {
      text = 'This previous host is unreachable. Approve only if its CoopHive programs are '
        .. 'stopped and cannot start again, because they use the same keys as the new ones.',
    })
  end
  step('record the service hosts', function()
    state.put(PLACES, known)
  end)
end

return hosts
