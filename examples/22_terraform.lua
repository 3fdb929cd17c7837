-- Infrastructure by terraform: what would change is shown, a person approves it, and exactly that is done. Its test,
-- 22_terraform_test.lua, mocks terraform. The first run, which finds no state in infra/, needs -p create=true.
--
--   runbook test examples/22_terraform_test.lua; runbook test --crash examples/22_terraform_test.lua

local terraform = require 'terraform'

local p = recipe {
  summary = 'Show what terraform would change, and do it once somebody has approved it',
  params = {
    workspace = param.string { default = 'default' },
    servers = param.integer { default = 2, min = 1, help = 'how many there are to be' },
    create = param.boolean { default = false, may_change = true, help = 'the workspace or its state may be new' },
  },
}
local infra = terraform.workspace {
  cwd = 'infra', workspace = p.workspace, create = p.create, vars = { servers = p.servers },
}

local planned = step('plan', function()
  return infra:plan()
end)

-- On a terminal it asks there; elsewhere the run is saved and ends with exit 10, and any terminal will do:
--   runbook approve @last 'approve infrastructure'; runbook resume
local approved = infra:approve(planned) -- (planned, { by = '@ops' }) would let only members of that group answer

-- If a provider refuses a change, the others stay: runbook resume does the rest.
step('apply', function()
  return infra:apply(approved)
end)

local address = step('read the address', function()
  return infra:output().address
end)
output { address = address }
