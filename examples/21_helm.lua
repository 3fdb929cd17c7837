-- Upgrades a helm release, with an external health check and a rollback. Its test, 21_helm_test.lua, mocks the cluster.
--
--   runbook test examples/21_helm_test.lua; runbook test --crash examples/21_helm_test.lua

local helm, http = require 'helm', require 'http'

local p = recipe {
  summary = 'Upgrade the shop, and roll it back if customers cannot reach it',
  params = {
    context = param.string { help = 'kube context' },
    image = param.string { help = 'container image, such as shop:2' },
    url = param.url { default = 'https://shop.example' },
  },
}
local cluster = helm.cluster { context = p.context, namespace = 'shop' }

-- If the pods do not become ready, the error gives the reason, and helm rolls back automatically.
-- force_conflicts lets helm 4 revert manual changes, such as the ones that `runbook plan` reports.
local new = step('upgrade', function()
  return cluster:upgrade {
    'shop', 'charts/shop', values = { image = p.image }, rollback_on_failure = true, force_conflicts = true,
  }
end)

local is_reached, problem = pcall(wait_until, 'the shop answers', { timeout = '2m' }, function()
  return http.get(p.url).status == 200
end)
if not is_reached then
  if new.installed then
    error(problem, 0) -- a first install cannot be rolled back: runbook resume checks again
  end
  local back = step('roll back', function()
    return cluster:rollback('shop')
  end)
  fail { ('rolled back to revision %d: %s'):format(back.to, problem.message), final = true }
end

output { revision = new.revision }
