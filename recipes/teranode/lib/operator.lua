-- Teranode's operator, which makes deployments out of Clusters. It only looks into the namespaces that it is told, and
-- its chart makes there what pods need to start: a miner that is forgotten ends at its next restart.

local cluster = require 'cluster'
local miner = require 'miner'

local operator = {}

--- Of its chart.
operator.CHART = 'oci://ghcr.io/bsv-blockchain/helm/teranode-operator'
operator.VERSION = '0.2.1'

local RELEASE = 'teranode-operator'

--- Returns parameters of a recipe, with those of the operator.
--- @param more table
--- @return table
function operator.parameters(more)
  more.operator = param.string {
    default = operator.CHART, help = 'Helm chart of the Teranode operator: an oci:// URL or a directory',
  }
  more.operator_version = param.string {
    required = false, help = 'chart version; defaults to the installed version or, for a new installation, '
      .. 'to ' .. operator.VERSION,
  }
  return more
end

--- Makes a namespace for a miner. One that is there already is not taken for ours.
--- @param home kubectl.Cluster
--- @param name string
local function make_namespace(home, name)
  if not home:get('namespace/' .. name) then
    home:create_namespace { name, labels = cluster.LABELS }
  end
end

--- Returns the namespaces that the operator has to watch: those of all Clusters, and more or fewer.
local function watched(home, values, added, removed)
  local is_watched, names = {}, {}
  local list = (((values or {}).deployment or {}).env or {}).watch_namespace or ''
  for name in list:gmatch '[^, ]+' do
    is_watched[name] = home:get('namespace/' .. name) ~= nil or nil -- the chart fails for one that is gone
  end
  if home:get 'crd/clusters.teranode.bsvblockchain.org' then
    for _, object in ipairs(home:list { cluster.KIND, all_namespaces = true }) do
      is_watched[object.metadata.namespace] = true
    end
  end
  for _, name in ipairs(added) do
    is_watched[name] = true
  end
  for name in pairs(is_watched) do
    names[#names + 1] = name ~= removed and name or nil
  end
  table.sort(names)
  return table.concat(names, ','), list -- a blank would become part of a name
end

--- Makes the namespaces of miners, and has the operator watch them.
--- @param home kubectl.Cluster
--- @param releases helm.Cluster the namespace of the operator
--- @param p table parameters operator, operator_version
--- @param names string[] of the miners
function operator.watch(home, releases, p, names)
  each('make the namespace', { miner.HOME, unpack(names) }, function(name)
    make_namespace(home, name)
  end)
  step('have the operator watch them', { timeout = '20m' }, function()
    local there = releases:status(RELEASE)
    local wanted, seen = watched(home, there and there.values, names)
    local version = there and there.status == 'deployed' and there.chart:match '%-(%d[%w.+-]*)$'
    if version and wanted == seen and (p.operator_version or version) == version then
      return log 'the operator already watches these namespaces'
    end
    releases:upgrade {
      RELEASE, p.operator, version = p.operator_version or version or operator.VERSION, crds = true,
      reuse_values = true, values = { deployment = { env = { watch_namespace = wanted } } },
    }
  end)
end

--- Has the operator forget a namespace, for the body of a step.
--- @param home kubectl.Cluster
--- @param releases helm.Cluster the namespace of the operator
--- @param chart string
--- @param name string
function operator.forget(home, releases, chart, name)
  local there = releases:status(RELEASE)
  if not there then
    return
  end
  local wanted, seen = watched(home, there.values, {}, name)
  if wanted == '' then -- which would mean all namespaces
    releases:uninstall(RELEASE)
  elseif wanted ~= seen then
    releases:upgrade {
      RELEASE, chart, version = there.chart:match '%-(%d[%w.+-]*)$', reuse_values = true,
      values = { deployment = { env = { watch_namespace = wanted } } },
    }
  end
end

return operator
