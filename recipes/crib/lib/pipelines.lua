-- Checks the pipelines of devspace.yaml before a deployment.

local json = require 'json'

local pipelines = {}

local OVERRIDES_VARIABLE = 'CRIB_CLUSTER_OVERRIDES'
--- What the provisioner that these recipes replace is called with.
local OLD_PROVISIONER = { 'deploy-contracts', 'deploy-jobspecs', 'generate-crib', 'provision-keystone' }

local function refuse_provisioner(kind, name, text)
  for _, command in ipairs(OLD_PROVISIONER) do
    if text:find(command, 1, true) then
      fail {
        ('%s %s in devspace.yaml runs %s, which would deploy and fund everything a second time and expose the private '
          .. 'key on the command line'):format(kind, name, command),
        hint = 'remove that command from devspace.yaml, then resume. The recipes 01, 02 and 03, or provision, replace '
          .. 'it. recipes/crib/README.md shows the whole pipeline',
        exit = 2,
      }
    end
  end
end

--- Rejects a configuration that mentions neither the variable nor the overrides file: the deployment would succeed
--- without the overrides.
--- @param config table the output of devspace print
--- @param path string the overrides file
function pipelines.require_overrides_reader(config, path)
  for section, value in pairs(config) do
    local text = json.encode { value }
    if section ~= 'vars' and (text:find(OVERRIDES_VARIABLE, 1, true) or text:find(path:match '[^/]+$', 1, true)) then
      return
    end
  end
  fail {
    ('devspace.yaml never reads $%s, so the nodes would not get the overrides'):format(OVERRIDES_VARIABLE),
    hint = ('in the deploy pipeline, pass --from-file "$%s" to "create_deployments app" when the variable is set, then '
      .. 'resume. recipes/crib/README.md shows the whole pipeline'):format(OVERRIDES_VARIABLE),
    exit = 2,
  }
end

--- Rejects pipelines that run the original provisioner or ignore the overrides. Call it before anything is changed.
--- @param overrides_path? string the path or name of the overrides file, if the run deploys with one
function pipelines.check(project, overrides_path)
  return step('read devspace.yaml', function()
    local config = project:print().config
    for name, pipeline in pairs(config.pipelines or {}) do
      refuse_provisioner('the pipeline', name, type(pipeline) == 'table' and pipeline.run or tostring(pipeline))
    end
    for name, text in pairs(config['functions'] or {}) do
      refuse_provisioner('the function', name, tostring(text))
    end
    if overrides_path then
      pipelines.require_overrides_reader(config, overrides_path)
    end
  end)
end

return pipelines
