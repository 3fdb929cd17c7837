-- Miners that run on Kubernetes: where they are, and what a person does with them. Each is a teranode.Node
-- (lib/node.lua) that is asked inside of its pods: nothing of it has to be reachable from here.

local cluster = require 'cluster'
local cluster_services = require 'cluster_services'
local data = require 'data'
local crypto = require 'crypto'
local definitions = require 'definitions'
local hints = require 'hints'
local json = require 'json'
local kubectl = require 'kubectl'
local node = require 'node'
local order = require 'order'
local pending_restart = require 'pending_restart'
local service_variables = require 'service_variables'
local services = require 'services'
local timeouts = require 'timeouts'
local transactions = require 'transactions'
local upgrade_history = require 'upgrade_history'

local miner = {}

--- Where the operator is.
miner.HOME = 'teranode-operator'

--- @class teranode.Miner: teranode.Node
--- @field place kubectl.Cluster its namespace
--- @field list teranode.Service[] its services
--- @field image? string set by miner.find, like the fields below
--- @field previous? string the image that a rollback restores
--- @field upgrade? teranode.Upgrade its last upgrade
--- @field is_stopped? boolean somebody has stopped it: its Cluster is there, and nothing of it runs

--- Returns parameters of a recipe, with those that say which Kubernetes cluster is meant, and how long it may take.
--- @param more table
--- @return table
function miner.parameters(more)
  more.patience = param.duration {
    default = '10m', may_change = true, help = 'timeout for a service to become healthy',
  }
  more.kubeconfig = param.path {
    required = false, help = 'kubeconfig file, such as the one that the infrastructure recipe writes (default: your '
      .. 'kubeconfig)',
  }
  more.context = param.string { required = false, help = 'kube context (default: the current context)' }
  return more
end

--- @param p table parameters
--- @return kubectl.Cluster the namespace of the operator
function miner.home(p)
  return kubectl.cluster { kubeconfig = p.kubeconfig, context = p.context, namespace = miner.HOME }
end

-- It logs in with what the pod has in its environment: no password is in an argument, nor leaves the cluster.
local ASK = [[
umask 077
login=$(mktemp)
trap 'rm "$login"' EXIT
printf 'user = %s\npassword = %s\nauth_no_challenge = on\n' "$rpc_user" "$rpc_pass" >"$login"
wget --config="$login" -qO- --content-on-error --header='Content-Type: application/json' --post-data="$0" \
  http://localhost:9292/
]]

--- Runs a command in a pod. The usual hint for a timeout names an option that these recipes do not have.
local function exec(one, call)
  local has_finished, result = pcall(one.place.exec, one.place, call)
  if has_finished then
    return result
  elseif result.code == 'RB0613' then
    result.hint = ('%s is slow or unhealthy. Check it with: %s; then runbook resume'):format(one.name,
      hints.status(one))
  end
  error(result, 0)
end

--- Calls JSON-RPC from within the pod that answers it.
local function call_rpc(one, method, params, options)
  local answer = exec(one, {
    'sh', '-c', ASK, json.encode { jsonrpc = '1.0', id = 'runbook', method = method, params = data.array(params) },
    object = 'deployment/rpc', check = false, timeout = '30s', reads = not options or options.reads,
    idempotent = options and options.idempotent,
  })
  local is_json, said = pcall(json.decode, answer.stdout)
  if not is_json then -- not with `fail`, which would end a wait
    local reason = answer.code == 6 and 'the node rejected the credentials from its Secret'
      or answer.stderr .. answer.stdout
    error({
      code = 'RB0712', transient = true, message = ('%s did not respond to %s: %s'):format(one.name, method, reason),
      hint = 'the node serves at most three clients at once, and none during startup. To retry, run: runbook resume',
    }, 0)
  elseif said.error then
    error({
      code = 'RB0711', hint = 'check the log with: ' .. hints.kubectl(one, 'logs deployment/rpc'),
      message = ('%s returned error %s for %s: %s'):format(one.name, said.error.code, method, said.error.message),
    }, 0)
  end
  return said.result
end

--- Describes a miner.
--- @param home kubectl.Cluster
--- @param name string
--- @param network string
--- @param list teranode.Service[]
--- @return teranode.Miner
function miner.of(home, name, network, list)
  local one = {
    name = name, network = network, list = list, place = home:in_namespace(name), cli = { 'teranode-cli' },
  }
  for _, its in ipairs(list) do
    one.rpc = its.name == 'rpc' and ('http://rpc.%s.svc.cluster.local:9292'):format(name) or one.rpc
  end
  function one.run(call)
    call.object, call.quiet = 'deployment/blockchain', nil
    return exec(one, call)
  end
  function one.call(method, params, options)
    return call_rpc(one, method, params, options)
  end
  return one
end

--- Finds the miners that these recipes have made. Where there is none the run ends.
--- @param home kubectl.Cluster
--- @return teranode.Miner[]
function miner.find(home)
  local found = step('find the miners', function()
    local list = {}
    for index, object in ipairs(home:list {
      cluster.KIND, all_namespaces = true, selector = 'app.kubernetes.io/managed-by=runbook',
    }) do
      local config = home:in_namespace(object.metadata.namespace):get('configmap/' .. object.spec.configMapName)
      list[index] = {
        name = object.metadata.name, network = config.data.network, image = object.spec.image,
        services = cluster_services.enabled(object), custom = cluster_services.custom(object),
        is_stopped = object.spec.enabled == false,
      }
      local annotations = object.metadata.annotations or {}
      local previous, upgrade = annotations[cluster.PREVIOUS], annotations[upgrade_history.ANNOTATION]
      list[index].upgrade = upgrade and json.decode(upgrade)
      list[index].previous = previous ~= '' and previous or nil
    end
    return list[1] and list or fail {
      'there are no miners in this cluster', hint = hints.cluster_recipe(home, 'environment'), final = true,
    }
  end)
  local miners = {}
  for index, one in ipairs(found) do
    local list = definitions.choose(one.custom or {}, one.services, one.network)
    miners[index] = miner.of(home, one.name, one.network, list)
    miners[index].image, miners[index].previous, miners[index].is_stopped = one.image, one.previous, one.is_stopped
    miners[index].upgrade = one.upgrade
  end
  return miners
end

--- Returns those that people mean. Where one is missing the run ends, and names those that there are.
--- @param miners teranode.Miner[]
--- @param names? string[] if absent those of testing environments: a node for production has to be named
--- @return teranode.Miner[]
function miner.choose(miners, names)
  local by_name, there, of_tests, chosen = {}, {}, {}, {}
  for index, one in ipairs(miners) do
    by_name[one.name], there[index] = one, one.name
    of_tests[#of_tests + 1] = one.network == 'regtest' and one.name or nil
  end
  for index, name in ipairs(names or of_tests) do
    chosen[index] = by_name[name] or fail {
      ('there is no miner "%s"'):format(name), hint = 'available: ' .. table.concat(there, ', '),
      exit = 2, final = true,
    }
  end
  return chosen[1] and chosen or fail {
    'this cluster has no testing environment', hint = 'select miners with -p miners=NAMES; '
      .. 'available: ' .. table.concat(there, ', '), exit = 2,
    final = true,
  }
end

--- Returns the command that upgrades a testing environment, or the production node that `object` describes.
local function upgrade_command(home, object, image)
  local arguments = 'upgrade -p image=' .. image
  local config = home:in_namespace(object.metadata.namespace):get('configmap/' .. object.spec.configMapName)
  if config.data.network ~= 'regtest' then
    arguments = arguments .. ' -p miners=' .. object.metadata.name
  end
  return hints.cluster_recipe(home, arguments)
end

--- Returns what new miners run, for the body of a step: what was asked for, or what another one runs. Where one that is
--- there runs something else than was asked for the run ends, since an upgrade needs more care.
--- @param home kubectl.Cluster
--- @param names string[] of the miners, which need not be there
--- @param wanted? string
--- @return string
function miner.image(home, names, wanted)
  local found
  local is_known = home:get 'crd/clusters.teranode.bsvblockchain.org' ~= nil
  for _, name in ipairs(is_known and names or {}) do
    local object = home:in_namespace(name):get(cluster.KIND .. '/' .. name)
    found = object and object.spec.image or found
    if object and wanted and found ~= wanted then
      fail {
        ('%s runs %s, which is not the requested image'):format(name, found), exit = 2, final = true,
        hint = 'to change the image: ' .. upgrade_command(home, object, wanted),
      }
    end
  end
  return wanted or found or services.IMAGE
end

--- Writes a miner's ConfigMap or Secret and, if it changes, records that the pods need a restart. Call it in a step.
--- @param one teranode.Miner
--- @param name string 'configmap/teranode-config'
--- @param write fun()
--- @param version_of? fun(object: table): string default: its resourceVersion
function miner.write_settings(one, name, write, version_of)
  local function read_version()
    local object = one.place:get(name)
    return object and (version_of and version_of(object) or object.metadata.resourceVersion)
  end
  local before = step('read the current version', read_version)
  write()
  if before and before ~= read_version() then
    pending_restart.record(one)
  end
end

--- Writes the ConfigMap of a miner. Call it inside a step.
--- @param one teranode.Miner
--- @param values table<string, string> these take precedence over the settings that every miner has
--- @param exempt? table<string, boolean> the settings whose change needs no restart
function miner.configure(one, values, exempt)
  miner.write_settings(one, 'configmap/teranode-config', function()
    one.place:apply { objects = { cluster.config(one.name, values) }, server_side = true, force_conflicts = true }
  end, function(object)
    local compared = {}
    for key, value in pairs(object.data) do
      compared[key] = not (exempt or {})[key] and value or nil
    end
    return crypto.sha256(json.encode(compared))
  end)
end

--- Returns why a deployment is not yet what the Cluster asks for; nil if it is.
local function difference(deployment, spec, its)
  local wanted = spec[its.kubernetes.spec].spec.deploymentOverrides or {}
  if not deployment then
    return 'does not exist'
  elseif deployment.spec.template.spec.containers[1].image ~= spec.image then
    return 'has a different image'
  elseif wanted.replicas and deployment.spec.replicas ~= wanted.replicas then
    return 'has a different number of pods'
  elseif not service_variables.are_deployed(deployment, wanted.env) then
    return 'has different settings'
  end
end

--- Whether the pods of a deployment are the newest, and all ready.
local function is_rolled_out(deployment)
  local status, wanted = deployment.status or {}, deployment.spec.replicas
  return status.observedGeneration == deployment.metadata.generation and status.updatedReplicas == wanted
    and status.readyReplicas == wanted and status.replicas == wanted
end

--- Returns whether all pods of a miner are ready, and run the image of its Cluster. Call it inside a step.
--- @param one teranode.Miner
--- @return boolean
function miner.runs_its_image(one)
  local is_current = {}
  for _, deployment in ipairs(one.place:list { 'deployments' }) do
    local image = deployment.spec.template.spec.containers[1].image
    is_current[deployment.metadata.name] = image == one.image and is_rolled_out(deployment)
  end
  for _, its in ipairs(one.list) do
    if not is_current[its.kubernetes.deployment] then
      return false
    end
  end
  return true
end

--- The operator gives rpc a new image only when something else changes that service's resource.
local function update_rpc_image(one)
  local object, deployment = one.place:get(cluster.KIND .. '/' .. one.name), one.place:get 'deployment/rpc'
  if deployment and deployment.spec.template.spec.containers[1].image ~= object.spec.image then
    local resource = ('rpc.teranode.bsvblockchain.org/%s-rpc'):format(one.name)
    one.place:annotate { resource, { ['runbook/cluster-generation'] = object.metadata.generation }, overwrite = true }
  end
end

--- Waits until the operator has written down what the Cluster of a miner asks for. Its own word for that does not tell
--- whether it has seen the newest.
local function wait_for_operator(one, list, patience)
  local reason
  wait_until('wait for the operator to reconcile', {
    timeout = patience,
    every = '1s',
    why = function()
      return reason
    end,
  }, function()
    local object, there = one.place:get(cluster.KIND .. '/' .. one.name), {}
    for _, deployment in ipairs(one.place:list { 'deployments' }) do
      there[deployment.metadata.name] = deployment
    end
    for _, its in ipairs(list) do
      local name = its.kubernetes.deployment
      local problem = difference(there[name], object.spec, its)
      if problem then
        local status = (object.status or {}).conditions or {}
        reason = ('the deployment %s %s; operator status: %s'):format(name, problem, status[1] and status[1].message
          or 'none; check kubectl --namespace teranode-operator get pods')
        return false
      end
    end
    return true
  end)
end

--- Reads the health page of a service inside its pod.
local function health(one, its)
  local answer = one.place:exec {
    'wget', '-qO-', '--content-on-error', 'http://localhost:8000/health/readiness',
    object = 'deployment/' .. its.kubernetes.deployment, reads = true, check = false, timeout = '20s',
  }
  local failure
  if answer.code == 8 then -- wget's exit status for an HTTP error response
    failure = 'an HTTP error status'
  elseif answer.code ~= 0 then
    failure = 'its health page does not answer'
  end
  return node.read_health(answer.stdout, its.flag, failure)
end

--- Waits until services of a miner are as its Cluster says, run, and call themselves healthy; for the body of a step.
--- A pod that Kubernetes calls ready need not be: older versions answer its question with yes in any case.
--- @param one teranode.Miner
--- @param list teranode.Service[]
--- @param patience string for each of them
function miner.wait(one, list, patience)
  if definitions.named(list, 'rpc') then
    update_rpc_image(one)
  end
  wait_for_operator(one, list, patience)
  local is_ready = {}
  for _, deployment in ipairs(one.place:list { 'deployments' }) do -- one request instead of one for each service
    is_ready[deployment.metadata.name] = is_rolled_out(deployment)
  end
  for _, its in ipairs(list) do
    if not is_ready[its.kubernetes.deployment] then
      one.place:rollout_status { 'deployment/' .. its.kubernetes.deployment, timeout = patience }
    end
  end
  node.wait_for(list, 'wait for healthy pods', { timeout = patience, every = '1s' }, function(its)
    local is_well, why = health(one, its)
    return is_well, ('%s: %s'):format(its.name, why)
  end)
end

--- Makes a miner whose services do not run yet, for the body of a step. One that is there stays as it is.
--- @param one teranode.Miner
--- @param options teranode.ClusterOptions
function miner.make(one, options)
  if not one.place:get(cluster.KIND .. '/' .. one.name) then
    one.place:apply { objects = { cluster.manifest(one.name, options) }, server_side = true }
  end
end

--- Waits for services of a miner in the order in which they get ready, for the body of a step; the state machine leaves
--- IDLE on the way.
--- @param one teranode.Miner
--- @param list teranode.Service[]
--- @param patience string
--- @param is_new? boolean each is started once those before are ready; otherwise they run, or should
function miner.bring_up(one, list, patience, is_new)
  if is_new then
    transactions.configure(one)
  end
  for _, stage in ipairs(order.stages(list)) do
    local names = {}
    for index, its in ipairs(stage.services) do
      names[index] = its.name
    end
    step(table.concat(names, ', '), { retry = timeouts.retry(patience) }, function()
      if is_new then
        one.place:patch { cluster.KIND .. '/' .. one.name, cluster.enabling(stage.services), type = 'merge' }
      end
      miner.wait(one, stage.services, patience)
      if stage.leaves_idle then
        log(('the state machine of %s is in %s'):format(one.name, node.leave_idle(one)))
      end
    end)
  end
end

return miner
