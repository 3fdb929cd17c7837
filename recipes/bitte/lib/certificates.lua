-- Vault's own authority, signed by that of the cluster, and the chain that the machines show.

local crypto = require 'crypto'
local encrypted = require 'encrypted'
local fs = require 'fs'
local json = require 'json'
local process = require 'process'
local repository = require 'repository'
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

--- Signs vault's authority and writes the chain. Vault makes another key for each request, so request, signature and
--- answer belong together: cut off in between, all is done again. An authority that is signed already stays.
--- @param c table
--- @param address string of vault, "127.0.0.1:8200"
--- @param user string as whom vault lets us in
function certificates.sign(c, address, user)
  local folder = c.folder .. '/secrets/'
  step('sign the authority of vault', { timeout = '10m', idempotent = true }, function()
    local at = { address = 'https://' .. address, ca_file = folder .. 'ca.pem' }
    at.token = vault.login('aws', {
      address = at.address, ca_file = at.ca_file, json = { role = user }, env = c.env(),
    })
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
    -- Secrets are compared by their hashes: put together from parts, one is not written as the whole is.
    if not fs.exists(folder .. 'full.pem') or crypto.sha256(fs.read(folder .. 'full.pem')) ~= crypto.sha256(full) then
      local file = c.folder .. '/encrypted/cert.json'
      local own = sops.decrypt(file, { env = c.env() })
      own.full = full
      sops.encrypt(file, own, { env = c.env(), kms = c.kms })
      fs.write(folder .. 'full.pem', full, { mode = '0600' }) -- last: it says that the encrypted one is as new
    end
    repository.stage(c.folder)
  end)
end

--- Fails unless a machine shows the chain.
--- @param c table
--- @param machine table
function certificates.check(c, machine)
  step('see that it shows them', function()
    local there = trimmed(machine.host:read '/etc/ssl/certs/full.pem')
    if there ~= trimmed(fs.read(c.folder .. '/secrets/full.pem')) then
      fail {
        machine.name .. ' still has the old certificates',
        hint = ('ssh -F %s/secrets/ssh_config root@%s systemctl restart secret-certs; then runbook resume')
          :format(c.folder, machine.ip), exit = 12,
      }
    end
  end)
end

return certificates
