-- Calls the kubectl module in the context and namespace of a cluster.
local kubectl = require 'kubectl'

local M = {}

--- @class cluster.KubernetesClient
--- @field context string
--- @field namespace string
--- @field kubeconfig? string
local Client = {}
Client.__index = Client

local function shell_word(text)
  if text:match '^[%w_@%%+=:,./-]+$' then return text end
  return "'" .. text:gsub("'", [['\'']]) .. "'"
end

--- Calls a primitive of the kubectl module.
--- @param primitive string
--- @param options table
--- @return any
function Client:call(primitive, options)
  options.context, options.namespace, options.kubeconfig = self.context, self.namespace, self.kubeconfig
  return kubectl[primitive](options)
end

--- Returns a kubectl command line for a hint.
--- @param ... string arguments
--- @return string
function Client:command(...)
  local words = { 'kubectl', '--context', self.context, '-n', self.namespace, ... }
  if self.kubeconfig then table.insert(words, 2, '--kubeconfig=' .. self.kubeconfig) end
  for position, word in ipairs(words) do words[position] = shell_word(word) end
  return table.concat(words, ' ')
end

--- Errors: RB3101 the cluster is unreachable · RB3102 the credentials were rejected · RB3108 no such context
--- @param cluster table
--- @return cluster.KubernetesClient
function M.connect(cluster)
  local place = cluster.kubernetes
  local kubeconfig = place.kubeconfig
  if kubeconfig and kubeconfig:sub(1, 1) ~= '/' then kubeconfig = cluster.root .. '/' .. kubeconfig end
  local client = setmetatable({ context = place.context, namespace = place.namespace, kubeconfig = kubeconfig }, Client)
  -- Other commands repeat API discovery five times before they report that the server does not respond.
  client:call('run', { 'get', '--raw=/version', '--request-timeout=8s', reads = true })
  return client
end

return M
