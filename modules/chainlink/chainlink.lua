-- Beside the primitives: a handle, which is a table of options with the primitives as methods.
local M, handles = ...

--- @class chainlink.NodeOptions
--- @field url string URL of the node
--- @field name? string name to show for the node in messages; default: the node's address
--- @field email? string email address of the API user
--- @field password? string password of the API user (a secret)
--- @field credentials? string contents of the node's API credentials file (a secret), instead of email and password
--- @field api_key? string API access key (a secret); an alternative to email and password
--- @field api_secret? string secret of the API key given in api_key; pass a secret value
--- @field token? string the node's Prometheus.AuthToken (a secret), for `metrics`
--- @field ca_file? string CA bundle (PEM) to use instead of the system trust store
--- @field timeout? string timeout for a whole call; default: 1m
--- @field request_timeout? string timeout for each request; default: 30s

--- A handle for a node and its credentials. Every primitive is available as a method and takes the same options
--- (`runbook explain chainlink.create_job`); the handle's own options are added automatically.
--- @class chainlink.Node
--- @field name? string
--- @field url string
local Node = handles.class(M, 'url')

--- Creates a handle for a node and its credentials. Sends no request: the first call that needs a session logs in.
--- ```lua
--- local chainlink = require 'chainlink'
--- local credentials = secret('node', { env = 'NODE_CREDENTIALS' })
--- local node = chainlink.node { url = 'https://node1.example', credentials = credentials }
--- step('read the version', function() return node:build_info().version end)
--- ```
--- @param options chainlink.NodeOptions
--- @return chainlink.Node
function M.node(options)
  local own = handles.over(options, { node = options.name })
  own.name = nil
  return setmetatable({ name = options.name, url = options.url, options = own }, Node)
end

return M
