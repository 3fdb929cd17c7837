-- Removes a miner and all its stored data from an environment, after approval.
--
--   runbook run recipes/teranode/remove_miner -p miner=miner3

local cluster = require 'cluster'
local helm = require 'helm'
local miner = require 'miner'
local operator = require 'operator'
local teardown = require 'teardown'

local p = recipe {
  name = 'teranode/remove_miner',
  summary = 'Remove a miner from Kubernetes, with its disk',
  params = miner.parameters(operator.parameters { miner = param.string { help = 'name of the miner' } }),
  needs = { kubectl = '>=1.27', helm = '>=3.15' },
  lock = 'teranode/environment',
}

local home = miner.home(p)
local releases = helm.cluster { kubeconfig = p.kubeconfig, context = p.context, namespace = miner.HOME }
local one = miner.choose(miner.find(home), { p.miner })[1]
local name = cluster.KIND .. '/' .. one.name

local function read_uid()
  local object = one.place:get(name)
  return object and object.metadata.uid
end

local lost = step('list volumes to delete', function()
  local disks = {}
  for index, claim in ipairs(one.place:list { 'persistentvolumeclaims' }) do
    disks[index] = ('%s (%s)'):format(claim.metadata.name, claim.spec.resources.requests.storage)
  end
  local namespace = home:get('namespace/' .. one.name)
  return {
    disks = table.concat(disks, ', '),
    uid = read_uid(),
    is_ours = not namespace or (namespace.metadata.labels or {})['app.kubernetes.io/managed-by'] == 'runbook',
  }
end)
local is_agreed, problem = pcall(gate, 'remove ' .. one.name, {
  text = ([[
This permanently deletes the miner %s on %s, with its wallet key and %s.
To back up the key, first run `kubectl --namespace %s get secret teranode --output yaml`

To stop the miner and keep its data, deny this request and run
`kubectl --namespace %s patch %s --type merge --patch '{"spec": {"enabled": false}}'`]]):format(one.name, one.network,
    lost.is_ours and 'these volumes: ' .. lost.disks or 'its shared disk. The namespace and its other volumes stay',
    one.name, one.name, name),
})
if not is_agreed then
  fail { 'nothing was removed: ' .. problem.message, final = true }
end

step('delete the services and volume', { timeout = '20m', on_replay = 'repeat' }, function()
  teardown.check_same_miner(one, lost.uid, read_uid())
  one.place:delete(name)
  for _, its in ipairs(one.list) do -- they go after it
    one.place:wait { 'deployment/' .. its.kubernetes.deployment, deleted = true }
  end
end)
step('remove the miner from the operator', { timeout = '20m', on_replay = 'repeat' }, function()
  operator.forget(home, releases, p.operator, one.name, p.operator_proxy)
end)
step('delete the stores and secrets', { timeout = '20m' }, function()
  if lost.is_ours then
    home:delete('namespace/' .. one.name)
  else
    releases:in_namespace(one.name):uninstall 'dependencies'
    for _, object in ipairs {
      'job/teranode-seed', 'secret/teranode-seed', 'secret/teranode', 'secret/teranode-given',
      'secret/teranode-check', 'configmap/teranode-config',
    } do
      one.place:delete(object)
    end
    log(('keeping the namespace %s, which existed before the miner'):format(one.name))
    teardown.report_volumes(one, one.place:list { 'persistentvolumeclaims' })
  end
end)
