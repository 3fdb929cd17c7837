-- Decides whether the workspace `consul` is needed. By default it has only the intentions of another project.

local flakes = require 'flakes'
local fs = require 'fs'
local json = require 'json'
local state = require 'state'

local intentions = {}

-- The resource names of bitte's samples. Most have a second copy for a development branch.
local SAMPLES = {
  connector_node = true, connector_postgres = true, ['count-dashboard_count-api'] = true, ingress_connector = true,
  ingress_landing = true, ingress_web = true, node_bitcoind = true, node_postgres = true,
}
local BRANCH_SUFFIX = '%-develop%-2598%-1980ac7a'

--- Whether a Terraform configuration manages anything besides the samples.
--- @param file string
--- @return boolean
local function has_own_resources(file)
  local configuration = json.decode(fs.read(file))
  for resource_type, resources in pairs(configuration.resource or {}) do
    for name, resource in pairs(resources) do
      local is_sample = SAMPLES[name:gsub(BRANCH_SUFFIX, '')] and resource.action == 'allow'
      if resource_type ~= 'consul_intention' or not is_sample then
        return true
      end
    end
  end
  return next(configuration.module or {}) ~= nil
end

--- Whether the workspace has resources of the cluster's own, or once had some, which an apply removes. Call it in a
--- step.
--- @param c bitte.Cluster
--- @return boolean
function intentions.are_managed(c)
  local key = ('bitte/%s/intentions'):format(c.name)
  if state.get(key) then
    return true
  end
  flakes.build(c, ('clusters.%s.tf.consul.output'):format(c.name), 'intentions.tf.json')
  local current, previous = flakes.link(c, 'intentions.tf.json'), flakes.link(c, 'consul.tf.json')
  if has_own_resources(current) or fs.exists(previous) and has_own_resources(previous) then
    state.put(key, true)
    return true
  end
  log "the workspace consul has only bitte's sample intentions, so it is not applied"
  return false
end

return intentions
