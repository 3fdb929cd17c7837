-- A CRIB cluster as devspace deploys it: the project beside devspace.yaml, its pods, and what both are told. What is
-- running is read from the cluster: colleagues deploy it from other folders.

local _, handles = ...

local devspace = require 'devspace'
local fs = require 'fs'
local json = require 'json'
local key_loss = require 'key_loss'
local kubectl = require 'kubectl'
local kubernetes_nodes = require 'kubernetes_nodes'
local layers = require 'override_layers'
local lifetime = require 'lifetime'
local namespaces = require 'namespaces'
local overrides = require 'overrides'
local pipelines = require 'pipelines'
local pod_configuration = require 'pod_configuration'

local deployment = {}

local PROFILE = 'keystone'
--- ConfigMap that says what the namespace was deployed with, to whoever deploys it next.
local RECORD = 'crib-deployment'
local USED_CHOSEN_EXPIRY = 'crib: the pipeline finished with the chosen expiry'

--- What devspace.yaml is told by the environment, as parameters: whatever is missing is named at once.
local SETTINGS = {
  DEVSPACE_IMAGE = { 'image', 'container image of the nodes, without the tag' },
  DEVSPACE_INGRESS_CIDRS = { 'ingress_cidrs', 'CIDR ranges that may reach the nodes' },
  DEVSPACE_INGRESS_BASE_DOMAIN = { 'ingress_base_domain', "base domain of the nodes' host names" },
  DEVSPACE_INGRESS_CERT_ARN = { 'ingress_cert_arn', 'ARN of the certificate for the base domain' },
  CHAINLINK_CLUSTER_HELM_CHART_URI = { 'chart', 'helm chart of the cluster' },
  KEYSTONE_ETH_WS_URL = { 'ws_url', 'WebSocket endpoint that the nodes use to reach the chain', param.url },
}
local STORED_HELP = ' (default: the value of the last deployment)'
--- The settings that may contain the RPC provider's API key.
local URL_SETTINGS = { 'KEYSTONE_ETH_HTTP_URL', 'KEYSTONE_ETH_WS_URL' }

--- Parameters of what deploys, for parameters.of.
--- @param options? { stored: boolean } stored: the settings are optional, for deployment.with_stored_settings
function deployment.parameters(options)
  local is_stored = options ~= nil and options.stored
  local own = {
    ttl = param.string {
      required = false,
      may_change = true,
      help = 'time from now until the namespace expires, such as 72h or 7d (default: keep the current expiry)',
    },
    image_tag = param.string { required = false, help = 'image tag (default: the tag from devspace.yaml)' },
    pod_timeout = param.duration {
      default = '600s',
      env = 'DEVSPACE_K8S_POD_WAIT_TIMEOUT',
      help = 'timeout for the pods to become ready',
    },
    overrides = param.path {
      required = false,
      help = 'file with your helm values under "helm: values:", or a generated file such as crib-preprovision.yaml',
    },
  }
  for variable, setting in pairs(SETTINGS) do
    own[setting[1]] = (setting[3] or param.string) {
      env = variable, required = not is_stored, help = setting[2] .. (is_stored and STORED_HELP or ''),
    }
  end
  if is_stored then
    own.rpc_url = param.url {
      env = 'KEYSTONE_ETH_HTTP_URL', required = false, may_change = true,
      help = 'JSON-RPC endpoint of the chain' .. STORED_HELP,
    }
  end
  return own
end

--- What devspace.yaml finds in the environment.
--- @param p table parameters of deployment.parameters, rpc_url
local function settings_of(p)
  local variables = { DEVSPACE_K8S_POD_WAIT_TIMEOUT = p.pod_timeout, KEYSTONE_ETH_HTTP_URL = p.rpc_url }
  for variable, setting in pairs(SETTINGS) do
    variables[variable] = p[setting[1]]
  end
  return variables
end

--- The project in a namespace, and the cluster that it is deployed to: targets of the run, so call it before the first
--- step. A namespace that is not of CRIB is refused.
--- @param p table parameters namespace, any_namespace, context, kubeconfig, devspace_folder
--- @param namespace? string that of the parameter if absent
--- @return table { namespace, project, cluster, env = the default environment of the project's calls }
function deployment.at(p, namespace)
  namespaces.check(p)
  namespace = namespace or p.namespace
  local options = { context = p.context, namespace = namespace, kubeconfig = p.kubeconfig }
  local cluster = kubectl.cluster(options)
  options.cwd, options.profiles, options.bind_context = p.devspace_folder, { PROFILE }, true
  options.env = { DEVSPACE_IMAGE = p.image } -- devspace cannot even print its configuration without the image
  return { namespace = namespace, project = devspace.project(options), cluster = cluster, env = options.env }
end

deployment.check = pipelines.check

local function read_overrides(path, namespace)
  local text = fs.text(path)
  layers.check_format(path, text)
  local owner = overrides.namespace(text)
  if owner and owner ~= namespace then
    fail {
      ('%s refers to the contracts of %s, not of %s'):format(path, owner, namespace),
      hint = ('replace the file, then runbook resume. To regenerate it, run "runbook cancel @last", then '
        .. 'crib/03_gen_crib or crib/provision with -p namespace=%s'):format(namespace),
      exit = 2,
    }
  end
  return text
end

--- Rejects overrides that are malformed or name another namespace's contracts. Call it before anything is changed.
--- @param path? string
function deployment.check_overrides(path, namespace)
  return path and step('check the overrides', { on_replay = 'reuse' }, function()
    read_overrides(path, namespace)
  end)
end

--- The tag of the image that the nodes are to run. Where nobody put down which image that is, beside others there is no
--- telling.
local function image_tag(workloads, image)
  for _, workload in ipairs(workloads) do
    for _, container in ipairs(workload.spec.containers) do
      local tag = container.image:match ':([%w_.-]+)$'
      local is_alone = #workload.spec.containers == 1 and not container.image:find('@', 1, true)
      if tag and (image and container.image == image .. ':' .. tag or not image and is_alone) then
        return tag
      end
    end
  end
end

--- Returns a stored URL as a secret, unless it has only a host. `keep` cannot select a part of a ConfigMap's value, so
--- the URL is read back from a private file.
local function secret_url(name, url)
  if not url or url:find '^%a+://[%w.:-]+/?$' then
    return url
  end
  local file = ('%s/%s'):format(fs.temp(), name)
  fs.write(file, url, { mode = '0600' })
  local rows = fs.rows { file, keep = { ['stored ' .. name] = '/0/0' } }
  fs.remove(file)
  return rows[1][1]
end

--- How a namespace is deployed now, read from the cluster, for the body of a step.
--- @param to table { namespace, cluster }
--- @param with_urls? boolean include the chain's URLs in the settings
--- @return table { lives_until = label, created, settings, overrides = text, layers, pending_databases, image_tag,
---   nodes }
function deployment.look(to, with_urls)
  local space = to.cluster:get('namespace/' .. to.namespace)
  if not space then
    return { settings = {}, nodes = {} }
  end
  local record = (to.cluster:get('configmap/' .. RECORD) or {}).data or {}
  local settings = json.decode(record.settings or '{}')
  for _, name in ipairs(URL_SETTINGS) do
    settings[name] = with_urls and secret_url(name, settings[name]) or nil
  end
  local workloads = kubernetes_nodes.workloads(to.cluster)
  return {
    lives_until = (space.metadata.labels or {})[lifetime.LABEL],
    created = space.metadata.creationTimestamp,
    settings = settings,
    overrides = record.overrides,
    layers = record.user_overrides and { generated = record.generated_overrides, user = record.user_overrides },
    pending_databases = (space.metadata.annotations or {})[key_loss.PENDING],
    image_tag = image_tag(workloads, settings.DEVSPACE_IMAGE),
    nodes = pod_configuration.read(to.cluster, workloads),
  }
end

local function read_stored_settings(to, omitted)
  local stored, found, missing = deployment.look(to, true).settings, {}, {}
  for variable, name in pairs(omitted) do
    found[name] = stored[variable]
    if not found[name] then
      table.insert(missing, ('%s (%s)'):format(name, variable))
    end
  end
  if #missing > 0 then
    table.sort(missing)
    fail {
      ('these settings are missing, and not stored in %s: %s'):format(to.namespace, table.concat(missing, ', ')),
      hint = "pass CRIB's settings file with -P ../crib/.env, or set each one with -p or its environment variable",
      exit = 2,
      final = true,
    }
  end
  return found
end

--- Returns the parameters, with the last deployment's value for each omitted setting. Runs a step if there is one.
--- @param to table the result of deployment.at
--- @param p table<string, any>
--- @return table<string, any>
function deployment.with_stored_settings(to, p)
  local omitted = { KEYSTONE_ETH_HTTP_URL = not p.rpc_url and 'rpc_url' or nil }
  for variable, setting in pairs(SETTINGS) do
    omitted[variable] = not p[setting[1]] and setting[1] or nil
  end
  if not next(omitted) then
    return p
  end
  local stored = step('read the stored settings', function()
    return read_stored_settings(to, omitted)
  end)
  to.env.DEVSPACE_IMAGE, to.omitted_settings = p.image or stored.image, omitted
  return setmetatable({}, { __index = function(_, name)
    if p[name] == nil then
      return stored[name]
    end
    return p[name]
  end })
end

--- The file with the overrides: the one that was named, or what the namespace was deployed with last. That is written
--- in a step of its own: a deployment that is cut off must find it at the same place.
--- @param path? string
--- @param kept? string
local function overrides_file(project, path, kept)
  return path or kept and step('restore the previous overrides', function()
    local file = fs.temp() .. '/crib-cluster-overrides.yaml'
    pipelines.require_overrides_reader(project:print().config, file)
    fs.write(file, kept, { mode = '0600' })
    return file
  end)
end

--- Returns the layers to deploy. For the body of a step, so that a resume reads corrected files.
local function wanted_layers(namespace, before, options)
  local stored = options.clean and {} or before.layers or layers.with({}, before.overrides)
  local wanted = layers.with(stored, options.overrides and read_overrides(options.overrides, namespace))
  wanted.generated = wanted.generated or options.first_overrides and fs.text(options.first_overrides)
  return wanted
end

--- Returns `path` if that file has the text, and otherwise a private file with it. For the body of a step.
local function file_with(project, path, text)
  if not text then
    return nil
  elseif path and text == fs.text(path) then
    return path
  end
  local merged = step('prepare the merged overrides', function()
    local file = fs.temp() .. '/crib-merged-overrides.yaml'
    pipelines.require_overrides_reader(project:print().config, file)
    return file
  end)
  fs.write(merged, text, { mode = '0600', parents = true })
  return merged
end

--- `overrides` is the merged text.
local function remember(to, settings, wanted, text)
  local record = { settings = json.encode(settings), overrides = text }
  if wanted.user then
    record.generated_overrides, record.user_overrides = wanted.generated, wanted.user
  end
  return to.cluster:apply {
    objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = RECORD }, data = record } },
  }
end

--- Fails if a node has another tag of the image. Its pod might wait for an image that was never built.
local function check_image_tags(cluster, image, tag)
  for _, workload in ipairs(kubernetes_nodes.workloads(cluster)) do
    local found = image_tag({ workload }, image)
    if found and found ~= tag then
      fail {
        ('%s has the image tag %s instead of %s'):format(workload.name, found, tag),
        hint = 'the deploy pipeline must set the image of every node, as in recipes/crib/README.md. Correct '
          .. 'devspace.yaml, run "runbook cancel @last", and start again',
      }
    end
  end
end

--- Reads the namespace again, because others may have changed it since `before`. For the step that deploys.
local function read_current(to, p, before)
  local current = deployment.look(to, not p.image or to.omitted_settings ~= nil)
  if not next(current.settings) then -- no deployment has finished, or the namespace has expired
    current.settings, current.overrides, current.layers = before.settings, before.overrides, before.layers
  end
  if current.overrides == before.overrides then -- any new nodes come from this step's earlier attempts
    current.nodes = before.nodes
  end
  return current
end

--- Returns the given settings, and the stored value of each omitted one.
local function wanted_settings(to, p, stored)
  local settings = p.image and settings_of(p) or stored
  for variable in pairs(to.omitted_settings or {}) do
    settings[variable] = stored[variable] or settings[variable]
  end
  return settings
end

--- Returns the expiry for a pipeline that labels the namespace. It is part of the call's identity, so `chosen` is
--- replaced only if it has passed, or if the namespace has a label to keep.
local function pipeline_expiry(p, current, chosen)
  if handles.step_flag(USED_CHOSEN_EXPIRY) then
    return chosen -- the call is only replayed
  end
  local kept = not (p.ttl or p.at) and current.lives_until
  return lifetime.choose({ at = p.at, usual_ttl = p.ttl or p.usual_ttl, relative = p.relative },
    { lives_until = kept or chosen, created = current.created })
end

--- Brings the cluster up, or deploys it again: pods only, and nothing on the chain. What it is not told stays as the
--- namespace has it. Steps.
--- @param to table of deployment.at
--- @param p table parameters image_tag, pod_timeout, usual_ttl; of deployment.parameters all or none: then the settings
---   are those of the last deployment; ttl, at, relative
--- @param options? table overrides = path; first_overrides = path, if no generated file is stored; clean = true:
---   as if nothing was ever deployed; keep_image = true: without image_tag the image that runs, and not a new one that
---   devspace.yaml builds
--- @return table { namespace, revision, nodes = their addresses, lives_until }
function deployment.deploy(to, p, options)
  options = options or {}
  local before = step('inspect the current deployment', function()
    return deployment.look(to, not p.image)
  end)
  local lives_until = step('choose the namespace TTL', function()
    return lifetime.choose(p, before)
  end)
  local file = overrides_file(to.project, options.overrides, not options.clean and before.overrides)
    or options.first_overrides
  local tag = p.image_tag or (options.keep_image and before.image_tag) or nil
  local deployed = step('deploy the cluster', { on_unknown = 'rerun', on_replay = 'repeat' }, function()
    local current = read_current(to, p, before)
    local settings = wanted_settings(to, p, current.settings)
    local wanted_tag = tag and (p.image_tag or current.image_tag or tag)
    local wanted = wanted_layers(to.namespace, current, options)
    local text = layers.merged(wanted)
    local variables = {
      DEVSPACE_PROFILE = PROFILE, NS_TTL = pipeline_expiry(p, current, lives_until),
      CRIB_CLUSTER_OVERRIDES = file_with(to.project, file, text),
    }
    for name, value in pairs(settings) do
      variables[name] = value
    end
    key_loss.confirm(to, current, text)
    pod_configuration.observe(to.cluster, before.nodes)
    log 'note: this may create paid resources, and has not been tested on AWS'
    return key_loss.track(to, current, text, function()
      local result = to.project:deploy { override_image_tag = wanted_tag, clean = options.clean, env = variables }
      handles.step_flag(USED_CHOSEN_EXPIRY, variables.NS_TTL == lives_until)
      remember(to, settings, wanted, text)
      result.image, result.image_tag = settings.DEVSPACE_IMAGE, wanted_tag
      return result
    end)
  end)
  local expiry = lifetime.label(to.cluster, to.namespace, p)
  if tag then
    step('check the image tags', function()
      check_image_tags(to.cluster, deployed.image, deployed.image_tag)
    end)
  end
  pod_configuration.renew(to.cluster, before.nodes, p.pod_timeout)
  local addresses = step('read node URLs', function()
    local urls = {}
    for index, node in ipairs(kubernetes_nodes.find(to.cluster, to.namespace)) do
      urls[index] = node.url
    end
    return urls
  end)
  local app = deployed.deployments.app
  return { namespace = to.namespace, revision = app and app.revision, nodes = addresses, lives_until = expiry }
end

return deployment
