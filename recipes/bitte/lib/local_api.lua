-- Requests to the Consul, Nomad and Vault of one server, sent from that server. Call these functions in a step.

local local_api = {}

local APIS = {
  Consul = { url = 'http://127.0.0.1:8500/v1/', header = 'X-Consul-Token' },
  Nomad = { url = 'https://127.0.0.1:4646/v1/', header = 'X-Nomad-Token' },
  Vault = { url = 'https://127.0.0.1:8200/v1/', header = 'X-Vault-Token' },
}

--- Sends a GET request, and discards the response's body, which may contain secrets.
--- @param server table
--- @param program 'Consul'|'Nomad'|'Vault'
--- @param path string below /v1/
--- @param token? string
--- @return string status such as "HTTP 200", or "no response"
function local_api.status(server, program, path, token)
  local api = APIS[program]
  local result = server.host:run {
    'curl', '--silent', '--show-error', '--output', '/dev/null', '--write-out', '%{http_code}', '--max-time', '10',
    '--retry', '3', '--cacert', '/etc/ssl/certs/full.pem', '--header', '@-', api.url .. path,
    stdin = token and ('%s: %s\n'):format(api.header, token) or '\n', reads = true, check = false,
  }
  return result.code == 0 and 'HTTP ' .. result.text or 'no response'
end

--- Whether a server's Vault is initialized and unsealed.
--- @param server table
--- @return boolean
function local_api.is_vault_unsealed(server)
  return local_api.status(server, 'Vault', 'sys/health?standbyok=true') == 'HTTP 200'
end

return local_api
