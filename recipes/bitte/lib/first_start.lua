-- What the first start of the machines needs: systems that build, and a running Vault for the public certificate.

local fs = require 'fs'
local machines = require 'machines'
local nix = require 'nix'
local repository = require 'repository'
local vault = require 'vault'

local first_start = {}

--- Builds the system of a machine that need not exist yet. Call it in a step.
--- @param c bitte.Cluster
--- @param name string
function first_start.build(c, name)
  repository.stage(c.folder)
  fs.make_directory(c.folder .. '/.terraform/runbook')
  nix.build(('nixosConfigurations.%s-%s.config.system.build.toplevel'):format(c.name, name), {
    folder = c.folder, link = ('%s/.terraform/runbook/%s'):format(c.folder, name),
  })
end

--- Separates the core nodes from the machines that need their Vault.
--- @param list table[] servers first
--- @return table[] servers
--- @return table[] others
function first_start.split(list)
  local servers = machines.servers(list)
  return servers, { unpack(list, #servers + 1) }
end

local REQUESTS_CERTIFICATE = 'nodes: nodes ? routing.config.security.acme.certs.routing'
local CERTIFICATE_PATH = 'kv/bootstrap/letsencrypt'
local MISSING_CERTIFICATE = [[
warning: Vault has no public certificate at PATH/cert, so clients cannot log in at vault.DOMAIN.
To request and store it, run on the machine routing:
  systemctl start acme-routing && cd /var/lib/acme/routing
  export VAULT_ADDR=http://127.0.0.1:8200 VAULT_TOKEN=$(cat /run/keys/vault-token)
  for name in key fullchain cert; do vault kv put PATH/$name value=@$name.pem; done]]

--- Warns if the machine `routing` has not stored its certificate in Vault. NixOS tries that only once for each
--- certificate. Call it in a step.
--- @param c bitte.Cluster
--- @param address string of Vault, "127.0.0.1:8200"
--- @param user string IAM user name, which is also the Vault role
function first_start.check_public_certificate(c, address, user)
  if not repository.eval(c, 'nodes', REQUESTS_CERTIFICATE) then
    skip 'no machine stores a certificate in Vault'
  end
  local url, ca_file = 'https://' .. address, c.folder .. '/secrets/ca.pem'
  local token = vault.login('aws', { address = url, ca_file = ca_file, json = { role = user }, env = c.env() })
  for _, name in ipairs(vault.list(CERTIFICATE_PATH, { address = url, ca_file = ca_file, token = token })) do
    if name == 'cert' then
      return
    end
  end
  log((MISSING_CERTIFICATE:gsub('%u+', { PATH = CERTIFICATE_PATH, DOMAIN = c.domain })))
end

return first_start
