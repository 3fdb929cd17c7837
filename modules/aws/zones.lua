-- Hosted zones of Route 53.
local zones = ...
local command = require 'runbook.aws.command'
local ask, refuse = command.ask, command.refuse

--- Returns the ID of the public zone with exactly this name.
--- @param options aws.Options
--- @param domain string in lower case, without a trailing dot
--- @return string?
function zones.find(options, domain)
  local found = {}
  for _, zone in ipairs(ask(options, { 'route53', 'list-hosted-zones-by-name' }, { DNSName = domain }).HostedZones) do
    if zone.Name == domain .. '.' and not (zone.Config or {}).PrivateZone then
      found[#found + 1] = zone.Id:match '[^/]+$'
    end
  end
  if found[2] then
    refuse(('found %d hosted zones named %s: %s'):format(#found, domain, table.concat(found, ', ')),
      'delete the unused zone: aws route53 delete-hosted-zone --id …')
  end
  return found[1]
end

--- Returns an existing zone.
--- @param options aws.Options
--- @param id string
--- @return aws.Zone
function zones.get(options, id)
  local found = ask(options, { 'route53', 'get-hosted-zone' }, { Id = id })
  return { id = id, name_servers = found.DelegationSet.NameServers }
end

return zones
