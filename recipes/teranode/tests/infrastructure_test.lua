-- Terraform makes what a person approves, and the kubeconfig is handed on.
local fs = require 'fs'
local test = require 'test'

local CONFIG = 'apiVersion: v1\nkind: Config\n'

--- Runs the recipe with these outputs of terraform. Its `applied` says whether anything was made.
local function make(outputs, answer)
  local applied
  local run = test.run('../infrastructure.lua', {
    params = { modules = 'infra', environment = 'staging', region = 'eu', vars = { nodes = 3 } },
    files = { ['infra/main.tf'] = '', ['infra/written/kubeconfig'] = CONFIG },
    answers = { ['approve infrastructure'] = answer },
    calls = {
      ['terraform.connect'] = { backend = 'local' },
      ['terraform.plan'] = function(call)
        test.equal(call.workspace, 'staging-eu')
        test.equal(call.vars, { environment = 'staging', region = 'eu', nodes = 3 })
        return {
          id = 'p1', add = 1, change = 0, destroy = 0, lost = {}, drift = {},
          changes = { { address = 'terraform_data.cluster', action = 'create' } },
        }
      end,
      ['terraform.apply'] = function(call)
        applied = call.plan
        return { add = 1, change = 0, destroy = 0, plan = call.plan }
      end,
      ['terraform.output'] = { values = outputs },
    },
  })
  return run, applied
end

test('an approved plan is applied, and the kubeconfig is written, through crashes', function()
  for _, outputs in ipairs { { kubeconfig = CONFIG }, { kubeconfig = 'written/kubeconfig' } } do
    local run, applied = make(outputs, true)
    test.equal({ run.status, applied }, { 'ok', 'p1' })
    test.equal(fs.read(run.folder .. '/' .. run.outputs.kubeconfig), CONFIG)
  end
end)

test('nothing is made that nobody approves', function()
  local run, applied = make({ kubeconfig = CONFIG }, false)
  test.equal({ run.status == 'ok', applied }, { false, nil })
end)

test('without the output the run names those that there are', function()
  local run = make({ config = CONFIG, address = 'a' }, true)
  test.equal(run.error.hint, 'run `runbook resume -p output=NAME`, where NAME is one of address, config')
  test.equal(run:resume({ params = { output = 'config' } }).status, 'ok')
end)
