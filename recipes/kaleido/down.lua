-- Deletes the cluster and its chain. The keys are kept.
--
--   runbook run recipes/kaleido/down

local minikube = require 'minikube'

local p = recipe {
  name = 'kaleido/down',
  summary = 'Delete the cluster and its chain',
  on_replay = 'repeat',
  params = { profile = param.string { default = 'minikube', help = 'minikube profile' } },
  needs = { minikube = '>=1.24' },
  lock = 'kaleido',
}

if p.profile == '' then -- as of a variable that is not set
  fail { 'the profile parameter is empty', hint = 'to list the profiles, run: minikube profile list', exit = 2 }
end
local is_agreed, problem = pcall(gate, 'delete the cluster', {
  text = ('The chain and all else in the cluster %s is lost. Keys stay.'):format(p.profile),
})
if not is_agreed then
  fail { 'nothing was deleted: ' .. problem.message, final = true }
end
step('delete it', { timeout = '10m' }, function()
  minikube.delete { profile = p.profile }
end)
