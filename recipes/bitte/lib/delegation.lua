-- The NS record by which the world finds the zone of a cluster: it stands in the zone above.

local process = require 'process'

local delegation = {}

--- Whether two lists name the same servers.
local function are_same(names, others)
  local known = {}
  for _, name in ipairs(names) do
    known[name:lower():gsub('%.$', '')] = true
  end
  for _, name in ipairs(others) do
    if not known[name:lower():gsub('%.$', '')] then
      return false
    end
  end
  return #names == #others
end

--- The nearest zone above a domain that the account has.
local function zone_above(parent, domain)
  local above = domain:match '%.(.+)$'
  while above do
    local zone = parent:zone(above, { create = false })
    if zone then
      return { id = zone.id, name = above }
    end
    above = above:match '%.(.+)$'
  end
  fail {
    ('the account %s has no parent zone for %s'):format(parent.id, domain),
    hint = 'set -p parent_profile=… to a profile of the account that hosts the parent zone, or omit that parameter and '
      .. 'add the NS record manually',
    exit = 2,
    final = true,
  }
end

--- The servers that the zone above names; none if it has no such record.
local function servers_in(parent, above, domain)
  local input = { HostedZoneId = above.id, StartRecordName = domain, StartRecordType = 'NS', MaxItems = '1' }
  local servers = {}
  for _, record in ipairs(parent:call({
    'route53', 'list-resource-record-sets', input = input, reads = true,
  }).value.ResourceRecordSets) do
    if record.Name == domain .. '.' and record.Type == 'NS' then
      for index, value in ipairs(record.ResourceRecords) do
        servers[index] = value.Value
      end
    end
  end
  return servers
end

local function write_record(parent, above, domain, servers)
  local values = {}
  for index, server in ipairs(servers) do
    values[index] = { Value = server }
  end
  local change = { Action = 'UPSERT', ResourceRecordSet = {
    Name = domain, Type = 'NS', TTL = 300, ResourceRecords = values,
  } }
  local input = { HostedZoneId = above.id, ChangeBatch = { Changes = { change } } }
  local sent = parent:call({
    'route53', 'change-resource-record-sets', input = input, idempotent = true,
  }).value.ChangeInfo
  parent:call { 'route53', 'wait', 'resource-record-sets-changed', '--id', sent.Id, reads = true }
end

local function dig(...)
  local call = { 'dig', ... }
  call.reads, call.decode = true, 'lines'
  return process.run(call).value
end

--- What the servers of the zone above say: others may remember for hours that there was no record.
local function ask_above(domain)
  local above = domain:match '%.(.+)$'
  while above do
    local server = dig('+short', 'NS', above)[1]
    if server then
      local servers = {}
      for _, line in ipairs(dig('@' .. server, '+norecurse', '+noall', '+answer', '+authority', 'NS', domain)) do
        local name, value = line:match '^(%S+)%.%s+%d+%s+IN%s+NS%s+(%S+)$'
        if name == domain then
          table.insert(servers, value)
        end
      end
      return servers
    end
    above = above:match '%.(.+)$'
  end
  return {}
end

--- A person writes the record, where no account of ours has the zone above.
local function write_by_hand(domain, servers)
  local is_known = step('check the DNS delegation', function()
    return are_same(ask_above(domain), servers)
  end)
  if is_known then
    return
  end
  manual('write the NS record of ' .. domain, {
    text = ('Add this record to the parent zone of `%s`, at your registrar or DNS provider:\n\n- '
      .. 'name: `%s`\n- type: `NS`\n- TTL: `300`\n- values: `%s`')
      :format(domain, domain, table.concat(servers, '`, `')),
  })
  local seen = {}
  wait_until('wait for the DNS delegation', {
    timeout = '2h', every = '30s', why = function()
      return ('the parent zone delegates %s to %s'):format(domain, seen[1] and table.concat(seen, ', ') or 'no servers')
    end,
  }, function()
    seen = ask_above(domain)
    return are_same(seen, servers)
  end)
end

--- Fails if the account has no parent zone for the domain. Call it in a step.
--- @param parent aws.Account
--- @param domain string
function delegation.check_parent(parent, domain)
  zone_above(parent, domain)
end

--- Makes sure that the zone above names the servers of the cluster's zone.
--- @param parent aws.Account? who has that zone; a person writes the record if absent
--- @param domain string
--- @param zone aws.Zone
--- @param check_zone? fun() fails if the zone no longer exists
function delegation.write(parent, domain, zone, check_zone)
  if not parent then
    return write_by_hand(domain, zone.name_servers)
  end
  local above = step('find the parent zone', function()
    local found = zone_above(parent, domain)
    found.servers = servers_in(parent, found, domain)
    return found
  end)
  if are_same(above.servers, zone.name_servers) then
    return
  end
  if above.servers[1] then
    gate('approve the delegation change', {
      text = ('The parent zone `%s` lists %s as the name servers of `%s`. If you replace this '
        .. 'delegation, the DNS records on those servers stop resolving.')
        :format(above.name, table.concat(above.servers, ', '), domain),
    })
  end
  step('write the NS record', { retry = { attempts = 5 } }, function() -- Route 53 takes one change at a time
    if check_zone then
      check_zone()
    end
    write_record(parent, above, domain, zone.name_servers)
  end)
end

return delegation
