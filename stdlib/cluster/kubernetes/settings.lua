-- Validates the Kubernetes settings of a cluster in runbook.yaml.
local validation = require 'cluster.validation'

local M = {}

local is_text = validation.is_text

local function is_name(value)
  return is_text(value) and value:match '^[a-z0-9][a-z0-9.-]*$' ~= nil and value:match '[.-]$' == nil
end

local function is_cpu(value)
  return tostring(value):match '^%d*%.?%d+m?$' ~= nil
end

-- Requires a unit, because Kubernetes reads 512 as bytes and 512m as half a byte.
local function is_size(value)
  if not is_text(value) then return false end
  return value:match '^%d*%.?%d+[MGT]i?$' ~= nil
end

local PLATFORM = {
  context = { is_valid = is_text, expected = 'a context of the kubeconfig', example = 'prod', required = true },
  namespace = { is_valid = is_name, expected = 'the name of a namespace', example = 'ops', required = true },
  kubeconfig = { is_valid = is_text, expected = 'a path', example = 'kubeconfig.yaml' },
  service_account = { is_valid = is_name, expected = 'the name of a service account', example = 'runbook' },
  storage_class = { is_valid = is_name, expected = 'the name of a storage class', example = 'gp3' },
  volume_size = { is_valid = is_size, expected = 'a size with a unit', example = '10Gi' },
}

local RESOURCES = {
  cpu = { is_valid = is_cpu, expected = 'a number of cores or millicores', example = '500m' },
  memory = { is_valid = is_size, expected = 'a size with a unit', example = '512Mi' },
}

--- Returns the Secret and the key that fill an environment variable.
--- @param cluster table
--- @param variable string
--- @return { name: string, key: string, optional: boolean? }
function M.secret_reference(cluster, variable)
  local name, key = tostring(cluster.secrets[variable]):match '^([^/]+)/([%w._-]+)$'
  if not is_name(name) then
    validation.reject(cluster, 'secrets.' .. variable, 'must have the form SECRET/KEY',
      'name a Secret in the namespace and one of its keys, such as runbook/state-key')
  end
  return { name = name, key = key }
end

--- Errors: RB1212 a setting is invalid
--- @param cluster table
function M.check(cluster)
  validation.check_section(cluster, 'kubernetes', PLATFORM)
  validation.check_section(cluster, 'resources', RESOURCES)
  if not is_text(cluster.image) then
    validation.reject(cluster, 'image', 'must be set', 'name a container image that has runbook on its PATH')
  end
  for variable in pairs(cluster.secrets or {}) do M.secret_reference(cluster, variable) end
end

return M
