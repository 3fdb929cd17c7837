-- Shows a terraform plan, waits for approval, and applies exactly that plan. Its test, 22_terraform_test.lua, mocks
-- terraform. The first run finds no state in infra/ and needs -p create=true.
--
--   runbook test examples/22_terraform_test.lua; runbook test --crash examples/22_terraform_test.lua

local terraform = require 'terraform'

local p = recipe {
  summary = 'Show the terraform plan, and apply it after approval',
  params = {
    workspace = param.string { default = 'default' },
    servers = param.integer { default = 2, min = 1, help = 'number of servers' },
    create = param.boolean { default = false, may_change = true, help = 'allow a new workspace or state' },
  },
}
local infra = terraform.workspace {
  cwd = 'infra', workspace = p.workspace, create = p.create, vars = { servers = p.servers },
}

local planned = step('plan', function()
  return infra:plan()
end)

-- On a terminal this prompts. Otherwise the run is saved and exits with code 10; approve from any terminal:
--   runbook approve @last 'approve infrastructure'; runbook resume
local approved = infra:approve(planned) -- (planned, { by = '@ops' }) would restrict approval to that group

-- If a provider rejects a change, the other changes remain applied, and runbook resume applies the rest.
step('apply', function()
  return infra:apply(approved)
end)

local address = step('read the address', function()
  return infra:output().address
end)
output { address = address }
