-- Creates the machines for an environment and region with your own terraform modules, and writes their kubeconfig.
--
--   runbook run recipes/teranode/infrastructure -p modules=../teranode-infra -p environment=staging -p region=eu-west-1

local fs = require 'fs'
local git_ignore = require 'git_ignore'
local terraform = require 'terraform'

local p = recipe {
  name = 'teranode/infrastructure',
  summary = 'Create a Kubernetes cluster with your terraform modules',
  params = {
    modules = param.path { help = 'directory of the .tf files' },
    environment = param.string {
      help = 'environment name; passed to terraform as var.environment, and used as the first part of the workspace '
        .. 'name',
    },
    region = param.string { help = 'region name; passed to terraform as var.region, and used as the second part of the '
      .. 'workspace name' },
    vars = param.json { default = {}, may_change = true, help = 'additional terraform variables: {"node_count": 3}' },
    var_files = param.list { default = {}, may_change = true, help = 'terraform variable files' },
    program = param.enum { 'terraform', 'tofu', default = 'terraform', help = 'terraform-compatible program to run' },
    output = param.string {
      default = 'kubeconfig', may_change = true, help = 'terraform output that holds the kubeconfig or its path',
    },
    kubeconfig = param.path {
      required = false, help = 'path to write the kubeconfig to (default: teranode/ENVIRONMENT-REGION.kubeconfig)',
    },
  },
  lock = function(p) return ('teranode/%s-%s'):format(p.environment, p.region) end,
}

local name = ('%s-%s'):format(p.environment, p.region)
local vars = { environment = p.environment, region = p.region }
for key, value in pairs(p.vars) do
  vars[key] = value
end
local infra = terraform.workspace {
  cwd = p.modules, workspace = name, program = p.program, create = true, vars = vars, var_files = p.var_files,
}

local planned = step('plan', { timeout = '30m' }, function()
  return infra:plan()
end)
log 'note: the Teranode recipes have not been tested on a cloud cluster, and this plan may create paid resources'
local approved = infra:approve(planned)
step('apply', { timeout = '2h' }, function()
  return infra:apply(approved)
end)

local path = p.kubeconfig or ('teranode/%s.kubeconfig'):format(name)
step('write the kubeconfig', { on_replay = 'repeat' }, function()
  local outputs = infra:output()
  local found = outputs[p.output]
  if type(found) ~= 'string' then
    local names = {}
    for key in pairs(outputs) do
      names[#names + 1] = key
    end
    table.sort(names)
    fail {
      ('the terraform output %s is missing or does not contain a kubeconfig'):format(p.output),
      hint = #names > 0 and 'run `runbook resume -p output=NAME`, where NAME is one of ' .. table.concat(names, ', ')
        or ('add to the modules: output "%s" { value = …, sensitive = true }. To apply it, run `runbook cancel %s`, '
          .. 'and run this recipe again'):format(p.output, run_id()),
    }
  end
  local file = p.modules .. '/' .. found
  if not found:find '\n' and fs.exists(file) then -- a module may write it itself
    found = fs.read(file)
  end
  git_ignore.file(path)
  fs.write(path, found, { mode = '0600', parents = true })
end)
output { kubeconfig = path, next = 'runbook run recipes/teranode/environment -p kubeconfig=' .. path }
