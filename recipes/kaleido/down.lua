-- Deletes the cluster and its chain. The keys are kept.
--
--   runbook run recipes/kaleido/down

local minikube = require 'minikube'

local p = recipe {
  name = 'kaleido/down',
  summary = 'Delete the cluster and its chain',
  params = { profile = param.string { default = 'minikube', help = 'minikube profile' } },
  needs = { minikube = '>=1.24' },
  lock = 'kaleido',
}

if p.profile == '' then -- as of a variable that is not set
  fail { 'the profile parameter is empty', hint = 'to list the profiles, run: minikube profile list', exit = 2 }
end
local is_agreed, problem = pcall(gate, 'delete the cluster', {
  text = ('This permanently deletes the minikube cluster %s, with the chain and all other workloads and '
    .. 'data. Your local key files are kept.'):format(p.profile),
})
if not is_agreed then
  fail { 'nothing was deleted: ' .. problem.message, final = true }
end
step('run minikube delete', { timeout = '10m' }, function()
  minikube.delete { profile = p.profile }
  local status = minikube.run { 'status', '--output=json', profile = p.profile, reads = true, check = false }
  if status.stdout:find('"Host"', 1, true) then
    fail {
      ('the cluster %s still exists after minikube delete'):format(p.profile),
      hint = ('to see why, run: minikube delete --profile=%s --alsologtostderr; then runbook resume'):format(p.profile),
    }
  end
end)
