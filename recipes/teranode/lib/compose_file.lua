-- The compose file of one node or of several (templates/compose.yaml). It has the order in which the services start,
-- and how each is asked for its health: so it also works without runbook.

local services = require 'services'
local template = require 'template'

local compose_file = {}

--- @class teranode.Containers what the file says of a node
--- @field name string
--- @field folder string of its settings, as the file names it: "" or "node1/"
--- @field prefix string before the names of its services: "" or "node1-"
--- @field services teranode.Service[] checked
--- @field ports table<string, string[]> by service: "127.0.0.1:8090:8090"
--- @field starts table<string, boolean> which dependencies are containers, too: postgres, aerospike, kafka

--- What has to be ready before a service, in the words of compose.
local function needs_of(one, starts)
  local needs = {}
  for _, need in ipairs(one.needs) do
    if need == 'blockchain' then
      needs[#needs + 1] = { need = 'leave-idle', is = 'completed_successfully' }
    elseif not services.DEPENDENCIES[need] then
      needs[#needs + 1] = { need = need, is = 'started' }
    end
  end
  for _, need in ipairs(one.name == 'blockchain' and { 'postgres', 'aerospike', 'kafka' } or {}) do
    needs[#needs + 1] = starts[need] and { need = need, is = 'healthy' } or nil
  end
  return needs
end

local function values_of(its, meets_others)
  local listed = {}
  for index, one in ipairs(its.services) do
    local needs = needs_of(one, its.starts)
    listed[index] = {
      service = one.name, says = one.says, flag = one.flag, ports = table.concat(its.ports[one.name], ', '),
      needs = needs, has_needs = #needs > 0, is_awaited = one.name == 'blockchain',
      has_settings = next(one.own_settings or {}) ~= nil,
    }
  end
  return {
    node = its.name, folder = its.folder, prefix = its.prefix, services = listed, meets_others = meets_others,
    postgres = its.starts.postgres, aerospike = its.starts.aerospike, kafka = its.starts.kafka,
  }
end

--- Returns the text of the file.
--- @param p { project: string, network: string, image: string }
--- @param nodes teranode.Containers[]
--- @return string
function compose_file.text(p, nodes)
  local listed, volumes, has_secrets = {}, {}, false
  for index, its in ipairs(nodes) do
    listed[index] = values_of(its, #nodes > 1)
    has_secrets = has_secrets or its.starts.postgres
    volumes[#volumes + 1] = its.prefix .. 'data'
    for _, name in ipairs { 'postgres', 'aerospike', 'kafka' } do
      volumes[#volumes + 1] = its.starts[name] and its.prefix .. name or nil
    end
  end
  local is_public = p.network ~= 'regtest'
  return template.render_file(recipe_file 'templates/compose.yaml', {
    project = p.project, network = p.network, image = p.image, nodes = listed, volumes = volumes,
    has_secrets = has_secrets, has_networks = #nodes > 1,
    -- A public chain comes from older nodes first, in a state that not all versions have.
    states = is_public and 'legacysyncing catchingblocks running' or 'running',
    wanted = is_public and 'state: [^I]' or 'state: RUNNING',
  })
end

return compose_file
