-- Beside the primitives: a handle, which is a table of options with the primitives as methods, and
-- declares its cluster as a target of the run.
local M, handles = ...

--- @class nomad.ClusterOptions
--- @field address string URL of the cluster, such as https://nomad.example:4646
--- @field token? string ACL token (a secret), if the cluster has ACLs enabled
--- @field vault_token? string Vault token (a secret) to submit with jobs, if the cluster requires one
--- @field consul_token? string Consul token (a secret) to submit with jobs, if the cluster requires one
--- @field region? string default: the region of the agent given by the address option
--- @field namespace? string default: the namespace in the job file, or "default"
--- @field ca_file? string CA bundle (PEM) to use instead of the system trust store
--- @field client_cert? string client certificate (PEM) for mutual TLS
--- @field client_key? string private key (PEM) of the client certificate
--- @field request_timeout? string timeout for each API request; default: 30s
--- @field cluster? string name of the handle and its target; default: "cluster", then "cluster 2" …

--- A handle for a Nomad cluster and namespace. Every primitive is available as a method with the same options:
--- `cluster:run_job 'web.nomad.hcl'`, `cluster:logs('web')`.
--- @class nomad.Cluster
--- @field name string
local Cluster = handles.class(M, 'address')

--- Returns a cluster handle and records the cluster as a target of the run. A resume against a different address or
--- namespace is rejected.
--- Errors: RB3601 no response · RB3604 no such namespace · RB1209 the target has changed
--- ```lua
--- local nomad = require 'nomad'
--- local cluster = nomad.cluster { address = env 'NOMAD_ADDR', token = secret('token', { env = 'NOMAD_TOKEN' }) }
--- step('read the job', function() return cluster:job 'web' end)
--- ```
--- @param options nomad.ClusterOptions
--- @return nomad.Cluster
function M.cluster(options)
  return handles.targeted(Cluster, 'cluster', options, function(known)
    local reached = {}
    for _, option in ipairs { 'address', 'token', 'region', 'namespace', 'ca_file', 'client_cert', 'client_key',
                              'request_timeout' } do
      reached[option] = known[option]
    end
    return M.connect(reached)
  end)
end

return M
