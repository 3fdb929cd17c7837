-- Teranode's operator, which makes deployments out of Clusters. It only looks into the namespaces that it is told, and
-- its chart makes there what pods need to start: a miner that is forgotten ends at its next restart.

local cluster = require 'cluster'
local fs = require 'fs'
local miner = require 'miner'
local process = require 'process'

local operator = {}

--- Of its chart.
operator.CHART = 'oci://ghcr.io/bsv-blockchain/helm/teranode-operator'
operator.VERSION = '0.2.1'

local RELEASE = 'teranode-operator'

-- Chart 0.2.1 hard-codes this image, which gcr.io has deleted. The same image is available from registry.k8s.io.
local DELETED_PROXY = 'gcr.io/kubebuilder/kube-rbac-proxy:v0.15.0'
local PROXY = 'registry.k8s.io/kubebuilder/kube-rbac-proxy:v0.15.0'

-- The directory for the corrected copy of the chart, relative to the project root.
local CHART_COPY = 'teranode/operator-chart'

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
  more.operator_proxy = param.string {
    default = PROXY, may_change = true, help = "image that replaces the chart's " .. DELETED_PROXY,
  }
  return more
end

--- Copies a chart from a directory, an archive or a registry into CHART_COPY.
local function copy_chart(releases, chart, version)
  fs.remove(CHART_COPY, { recursive = true })
  fs.make_directory(CHART_COPY)
  if fs.exists(chart .. '/Chart.yaml') then
    fs.copy(chart .. '/.', CHART_COPY .. '/chart')
  elseif fs.exists(chart) then
    process.run { 'tar', '-xzf', chart, '-C', CHART_COPY, idempotent = true }
  else
    releases:run { 'pull', chart, '--version', version, '--untar', '--untardir', CHART_COPY, idempotent = true }
  end
end

--- Returns the chart to install: the given one or, if it uses the deleted image, a copy that uses `proxy` instead.
--- No chart value sets that image. Call it inside a step.
local function installable_chart(releases, chart, version, proxy)
  if proxy == DELETED_PROXY then -- the cluster has a mirror of it
    return chart
  end
  copy_chart(releases, chart, version)
  local result = chart
  for _, file in ipairs(fs.glob('*/templates/*.yaml', { root = CHART_COPY })) do
    local path = CHART_COPY .. '/' .. file
    local text, count = fs.read(path):gsub(DELETED_PROXY:gsub('%p', '%%%0'), proxy)
    if count > 0 then
      log(('replacing the deleted image %s with %s'):format(DELETED_PROXY, proxy))
      fs.write(path, text)
      result = CHART_COPY .. '/' .. file:match '^[^/]+'
    end
  end
  return result
end

--- @param release? table the result of helm.status
--- @return string? version the chart version, if the last installation or upgrade succeeded
local function deployed_version(release)
  return release and release.status == 'deployed' and release.chart:match '%-(%d[%w.+-]*)$' or nil
end

--- Finds the operator's containers that have the deleted image or its replacement.
--- @param home kubectl.Cluster
--- @param proxy string
--- @return { object: string, name: string, image: string }[]
local function find_proxies(home, proxy)
  local found = {}
  for _, deployment in ipairs(home:list { 'deployments' }) do
    for _, container in ipairs(deployment.spec.template.spec.containers) do
      if container.image == DELETED_PROXY or container.image == proxy then
        local object = 'deployment/' .. deployment.metadata.name
        found[#found + 1] = { object = object, name = container.name, image = container.image }
      end
    end
  end
  return found
end

--- Replaces the deleted image in an installed operator, whose pod could not start on a node that has not cached it.
--- It also waits for a container that has the new image, because an earlier run may have failed in that rollout.
--- @param home kubectl.Cluster
--- @param proxies table[] the result of find_proxies
--- @param proxy string
local function repair_installation(home, proxies, proxy)
  for _, container in ipairs(proxies) do
    if container.image ~= proxy then
      local containers = { { name = container.name, image = proxy } }
      log(('replacing the image %s with %s'):format(container.image, proxy))
      home:patch { container.object, patch = { spec = { template = { spec = { containers = containers } } } } }
    end
    home:rollout_status { container.object }
  end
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
--- @param p table parameters operator, operator_version, operator_proxy
--- @param names string[] of the miners
function operator.watch(home, releases, p, names)
  each('create namespaces', { miner.HOME, unpack(names) }, { on_replay = 'repeat' }, function(name)
    make_namespace(home, name)
  end)
  -- A failed attempt of the next step changes the release's status or the containers' image.
  local before = step('inspect the operator', function()
    local there = releases:status(RELEASE)
    return {
      revision = there and there.revision, version = deployed_version(there),
      proxies = find_proxies(home, p.operator_proxy),
    }
  end)
  step('install or update the operator', { timeout = '20m', on_replay = 'repeat' }, function()
    local there = releases:status(RELEASE)
    local wanted, seen = watched(home, there and there.values, names)
    local installed = deployed_version(there)
    local version = p.operator_version or installed or before.version or operator.VERSION
    local is_current, release = version == installed and wanted == seen, nil
    if not is_current or fs.exists(p.operator) then -- a local chart can change without a new version
      release = {
        RELEASE, installable_chart(releases, p.operator, version, p.operator_proxy), version = version, crds = true,
        reuse_values = true, values = { deployment = { env = { watch_namespace = wanted } } },
      }
    end
    if release and (not is_current or releases:diff(release).changed) then
      releases:upgrade(release)
    else
      local proxies = there.revision == before.revision and before.proxies or find_proxies(home, p.operator_proxy)
      repair_installation(home, proxies, p.operator_proxy)
      log 'the operator already watches these namespaces'
    end
  end)
end

--- Has the operator forget a namespace, for the body of a step.
--- @param home kubectl.Cluster
--- @param releases helm.Cluster the namespace of the operator
--- @param chart string
--- @param name string
--- @param proxy? string the operator_proxy parameter
function operator.forget(home, releases, chart, name, proxy)
  local there = releases:status(RELEASE)
  if not there then
    return
  end
  local wanted, seen = watched(home, there.values, {}, name)
  if wanted == '' then -- which would mean all namespaces
    releases:uninstall(RELEASE)
  elseif wanted ~= seen or there.status ~= 'deployed' then -- a failed upgrade has the new values too
    local version = there.chart:match '%-(%d[%w.+-]*)$'
    releases:upgrade {
      RELEASE, installable_chart(releases, chart, version, proxy or PROXY), version = version, reuse_values = true,
      values = { deployment = { env = { watch_namespace = wanted } } },
    }
  end
end

return operator
