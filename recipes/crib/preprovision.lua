-- Writes the overrides that list the nodes of a cluster with several DONs. Deploy the cluster with this file (the
-- overrides parameter of deploy.lua), then run provision.lua.
--
--   runbook run recipes/crib/preprovision

local dons = require 'dons'
local overrides = require 'overrides'
local overrides_file = require 'overrides_file'
local parameters = require 'parameters'

local p = recipe {
  name = 'crib/preprovision',
  summary = 'Write the overrides for the first deployment of a cluster with several DONs',
  params = parameters.of { 'dons', 'artefacts' },
}

local file = overrides_file(p.artefacts .. '/crib-preprovision.yaml', function()
  return overrides.late_pre { dons = dons.sizes(p.dons) }
end)
output { overrides = file.path, changed = file.changed }
