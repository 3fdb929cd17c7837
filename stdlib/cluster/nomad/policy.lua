-- The ACL policies that `runbook doctor --on NAME --print` writes.
local nomad_settings = require 'cluster.nomad.settings'
local validation = require 'cluster.validation'

local M = {}

local OPERATORS = [[
# For the tokens of the people and CI systems that submit runs and manage schedules.
namespace %q {
  capabilities = ["list-jobs", "read-job", "read-logs", "submit-job"]
}
]]

local JOBS = [[
# Lets jobs read their secrets. Attach it to the namespace with: nomad acl policy apply -namespace
namespace %q {
  variables {
%s  }
}
]]

--- Errors: RB1212 the jobs have no secrets
--- @param cluster table
--- @param holder 'operators'|'jobs'
--- @return string
function M.text(cluster, holder)
  local namespace = nomad_settings.read(cluster).namespace
  if holder == 'operators' then return OPERATORS:format(namespace) end

  local paths, rules = {}, ''
  for name in pairs(cluster.secrets or {}) do paths[nomad_settings.secret_reference(cluster, name)] = true end
  for path in pairs(paths) do rules = rules .. ('    path %q { capabilities = ["read"] }\n'):format(path) end
  if rules == '' then validation.reject(cluster, 'secrets', 'is not set', 'jobs without secrets need no policy') end
  return JOBS:format(namespace, rules)
end

return M
