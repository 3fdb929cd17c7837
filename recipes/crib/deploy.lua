-- Deploys the pods of a keystone cluster with devspace (profile keystone) and waits for them. It does not touch the
-- chain: use 01 or provision for that.
--
--   runbook run recipes/crib/deploy -p namespace=crib-henry -p context=main-stage-cluster-crib -p image_tag=v2.18.0

local artefact = require 'artefact'
local contracts = require 'contracts'
local deployment = require 'deployment'
local logins = require 'logins'
local parameters = require 'parameters'
local state = require 'state'

local own = deployment.parameters { stored = true }
own.context = param.string { help = 'kube context of the cluster' }
own.clean = param.boolean {
  default = false,
  help = 'deploy from scratch, without the stored overrides. New contracts are deployed the next time you run the '
    .. '01_deploy_contracts or provision recipe',
}
own.initial_overrides = param.path {
  required = false, help = 'generated overrides file to use only if the namespace has none yet',
}

local p = recipe {
  name = 'crib/deploy',
  summary = 'Deploy the pods of the cluster with devspace, and wait for them',
  params = parameters.of({
    'namespace', 'any_namespace', 'kubeconfig', 'rpc_url', 'chain_id', 'artefacts', 'devspace_folder', 'usual_ttl',
    'at', 'relative',
  }, own),
  needs = { devspace = '>=6', kubectl = parameters.kubectl },
  lock = function(p)
    return 'crib/' .. p.namespace
  end,
}

local to = deployment.at(p)
p = deployment.with_stored_settings(to, p)
deployment.check(to.project, p.overrides)
logins.check(p)
deployment.check_overrides(p.overrides, p.namespace)
local result = deployment.deploy(to, p, {
  clean = p.clean, overrides = p.overrides, first_overrides = p.initial_overrides,
})
-- Not before: if the cluster cannot be deployed, the old one still works with them.
if p.clean then
  step('clear the contract records', { on_replay = 'repeat' }, function()
    for key, record in pairs(contracts.known(p.chain_id, p.namespace)) do
      local prefix = key:sub(1, -#record.kind - 1)
      contracts.forget(prefix, { record.kind })
      state.put(prefix .. 'dons', false)
    end
  end)
  step('remove deployed_contracts.json', function() artefact.remove(p.artefacts) end)
end
output(result)
