-- Vault's intermediate CA, and the certificate chain of the machines. Call these functions in a step.

local administrators = require 'administrators'
local encrypted = require 'encrypted'
local flakes = require 'flakes'
local fs = require 'fs'
local json = require 'json'
local process = require 'process'
local sops = require 'sops'
local vault = require 'vault'

local certificates = {}

-- How long what cfssl signs is valid, and for what.
local SIGNING = {
  signing = {
    default = { expiry = '87600h' },
    profiles = {
      intermediate = {
        usages = { 'signing', 'key encipherment', 'cert sign', 'crl sign' }, expiry = '43800h',
        ca_constraint = { is_ca = true },
      },
    },
  },
}

local function trimmed(text)
  return text:match '^%s*(.-)%s*$'
end

--- Whether a file contains this chain. Version 0.4 and earlier wrote blank lines between the certificates.
--- @param path string
--- @param chain string
--- @return boolean
local function has_chain(path, chain)
  local saved = fs.exists(path) and fs.read(path) or ''
  return saved:gsub('\n', '') == chain:gsub('\n', '')
end

--- Logs in to Vault as the present IAM user.
--- @param c bitte.Cluster
--- @param address string of Vault, "127.0.0.1:8200"
--- @return { address: string, ca_file: string, token: string }
local function log_in(c, address)
  local url, ca_file = 'https://' .. address, c.folder .. '/secrets/ca.pem'
  local role = administrators.caller(c.account, c.admins)
  local token = vault.login('aws', { address = url, ca_file = ca_file, json = { role = role }, env = c.env() })
  return { address = url, ca_file = ca_file, token = token }
end

--- `bitte certs`: signs vault's intermediate CA with the root CA, and writes the chain. A signed CA is kept. Vault
--- generates a new key for each CSR, so an interrupted attempt starts again with a new CSR.
--- @param c bitte.Cluster
--- @param address string of vault, "127.0.0.1:8200"
function certificates.sign_intermediate(c, address)
  local folder, at = c.folder .. '/secrets/', log_in(c, address)
  local function ask(method, path, document)
    return vault.run(method, path, {
      address = at.address, ca_file = at.ca_file, token = at.token, json = document, public = true, idempotent = true,
    }).value
  end

  local is_answer, there = pcall(ask, 'GET', 'pki/cert/ca')
  if not is_answer and (there.detail or {}).status ~= 400 then -- 400: a newer vault has no authority yet
    error(there, 0)
  end
  local issuing = trimmed(is_answer and there and there.data and there.data.certificate or '')
  fs.write(folder .. 'issuing.pem', issuing .. '\n')
  if issuing == '' or not encrypted.is_signed(c, 'secrets/issuing.pem') then
    local request = ask('POST', 'pki/intermediate/generate/internal', { common_name = 'vault.' .. c.domain }).data.csr
    fs.write(folder .. 'issuing-ca.csr', request)
    fs.write(folder .. 'ca-config.json', json.encode(SIGNING))
    issuing = trimmed(process.run({
      'cfssl', 'sign', '-ca', 'secrets/ca.pem', '-ca-key', 'secrets/ca-key.pem', '-hostname', 'vault.service.consul',
      '-config', 'secrets/ca-config.json', '-profile', 'intermediate', 'secrets/issuing-ca.csr',
      cwd = c.folder, env = c.env(), decode = 'json', idempotent = true,
    }).value.cert)
    fs.write(folder .. 'issuing.pem', issuing .. '\n')
    local chain = issuing .. '\n' .. trimmed(fs.read(folder .. 'ca.pem'))
    ask('POST', 'pki/intermediate/set-signed', { certificate = chain })
    if not encrypted.is_signed(c, 'secrets/issuing.pem') then
      fail {
        'openssl cannot verify the certificate that cfssl signed',
        hint = 'inspect the certificates in secrets/issuing.pem and secrets/ca.pem',
      }
    end
  end

  local full = table.concat({ trimmed(fs.read(folder .. 'cert.pem')), issuing, trimmed(fs.read(folder .. 'ca.pem')) },
    '\n')
  if not has_chain(folder .. 'full.pem', full) then
    local file = c.folder .. '/encrypted/cert.json'
    local own = sops.decrypt(file, { env = c.env(), plain = encrypted.PUBLIC_FIELDS })
    own.full = full
    sops.encrypt(file, own, { env = c.env(), kms = c.kms })
    fs.write(folder .. 'full.pem', full, { mode = '0600' }) -- last: it says that the encrypted one is as new
  end
  flakes.stage(c.folder)
end

--- Fails unless the current certificate chain is installed on a machine.
--- @param c bitte.Cluster
--- @param machine table
function certificates.check_installed(c, machine)
  local there = trimmed(machine.host:read '/etc/ssl/certs/full.pem')
  if there ~= trimmed(fs.read(c.folder .. '/secrets/full.pem')) then
    fail {
      machine.name .. ' still has the old certificates',
      hint = ('ssh -F %s/secrets/ssh_config root@%s systemctl restart secret-certs')
        :format(c.folder, machine.ip), exit = 12,
    }
  end
end

local REQUESTS_CERTIFICATE = 'nodes: nodes ? routing.config.security.acme.certs.routing'
local PUBLIC_PATH = 'kv/bootstrap/letsencrypt'
local REPAIR = [[
to request and store it, run on the machine routing:
systemctl start acme-routing && cd /var/lib/acme/routing
export VAULT_ADDR=http://127.0.0.1:8200 VAULT_TOKEN=$(cat /run/keys/vault-token)
for name in key fullchain cert; do vault kv put %s/$name value=@$name.pem; done]]

--- Fails unless the machine `routing` has stored its certificate in Vault. NixOS tries that only once.
--- @param c bitte.Cluster
--- @param address string of Vault, "127.0.0.1:8200"
function certificates.check_public(c, address)
  if not flakes.eval(c, 'nodes', REQUESTS_CERTIFICATE) then
    skip 'no machine stores a certificate in Vault'
  end
  for _, name in ipairs(vault.list(PUBLIC_PATH, log_in(c, address))) do
    if name == 'cert' then
      return
    end
  end
  fail {
    ('Vault has no public certificate at %s/cert, so clients cannot log in at vault.%s'):format(PUBLIC_PATH, c.domain),
    hint = REPAIR:format(PUBLIC_PATH), exit = 12,
  }
end

return certificates
