-- The secrets of a cluster: plain in secrets/, which git ignores, and for everybody else in encrypted/. Each is made
-- once. The repository's own scripts make most of them, and look only at one of the two places: so what a fresh clone
-- lacks is brought back before they run. Call these functions in a step.

local clusters = require 'clusters'
local crypto = require 'crypto'
local flakes = require 'flakes'
local fs = require 'fs'
local nix = require 'nix'
local process = require 'process'
local repository = require 'repository'
local sops = require 'sops'

local encrypted = {}

-- The fields of the generated files that hold certificates and public keys.
encrypted.PUBLIC_FIELDS = { 'ca', 'cert', 'csr', 'full', 'public' }

-- The secret half comes last: where it is, both are, and before that nobody uses the public one. So it may run again.
local NEW_KEY = [[set -eu
nix-store --generate-binary-cache-key "$0" new-key new-key.pub
mv new-key.pub nix-public-key-file
mv new-key nix-secret-key-file]]

-- What the repository's scripts make. Others may lie beside it, and be as their owners want them.
local MADE = { 'ca', 'cert', 'consul-clients', 'consul-core', 'nix-cache', 'nomad' }

local function has(path)
  local found = fs.stat(path)
  return found ~= nil and found.size > 0
end

--- Writes plain files for their owner alone, unless they are there.
local function write_missing(folder, files)
  for name, content in pairs(files) do
    if not has(folder .. name) then
      fs.write(folder .. name, content, { mode = '0600' })
    end
  end
end

--- Whether an encrypted file can be taken back from here; one that a failed sops left empty is none.
local function is_kept(c, name)
  local path = ('%s/encrypted/%s'):format(c.folder, name)
  if fs.exists(path) and not has(path) then
    fs.remove(path)
  end
  return fs.exists(path)
end

--- Creates the signing key pair of the nix cache, unless it exists. `make secrets/nix-public-key-file` would replace
--- the pair each time, and name it "-0" if BITTE_CLUSTER is not set.
--- @param c bitte.Repository
--- @param account aws.Account
function encrypted.make_cache_key(c, account)
  local function env()
    return clusters.environment(account.env) { PATH = clusters.read_path(c) }
  end
  local plain, public = c.folder .. '/secrets/', c.folder .. '/encrypted/nix-public-key-file'
  fs.make_directory(c.folder .. '/encrypted')
  fs.make_directory(c.folder .. '/secrets')
  fs.make_directory(c.folder .. '/.terraform')
  process.run { 'chmod', '700', 'secrets', '.terraform', cwd = c.folder, idempotent = true } -- states and logins
  local is_used = is_kept(c, 'nix-public-key-file')
  local function is_ours()
    return has(plain .. 'nix-secret-key-file') and has(plain .. 'nix-public-key-file')
      and (not is_used or fs.read(plain .. 'nix-public-key-file') == fs.read(public))
  end
  if not is_ours() and is_kept(c, 'nix-cache.json') then
    local pair = sops.decrypt(c.folder .. '/encrypted/nix-cache.json', { env = env(), plain = encrypted.PUBLIC_FIELDS })
    fs.write(plain .. 'nix-secret-key-file', pair.private, { mode = '0600' })
    fs.copy(public, plain .. 'nix-public-key-file')
  elseif not is_ours() and is_used then
    fail {
      "secrets/nix-secret-key-file does not match the cluster's key pair: either the key was regenerated, or this "
        .. 'checkout is a clone without the original key',
      hint = ('restore %snix-secret-key-file and nix-public-key-file from the checkout that created the cluster')
        :format(plain),
      exit = 12,
    }
  elseif not is_ours() and has(plain .. 'nix-secret-key-file') then
    fail {
      'secrets/nix-public-key-file, the public key for secrets/nix-secret-key-file, is missing',
      hint = ('nix --extra-experimental-features nix-command key convert-secret-to-public <%snix-secret-key-file '
        .. '>%snix-public-key-file'):format(plain, plain), exit = 12,
    }
  elseif not is_ours() then
    process.run { 'sh', '-c', NEW_KEY, c.name .. '-0', cwd = plain, idempotent = true }
  end
  local name = fs.read(plain .. 'nix-public-key-file'):match '^(.-):'
  if not is_used and name ~= c.name .. '-0' then -- one that is in use works by any name
    fail {
      ('the key pair of the nix cache is named %s, but %s-0 was expected: BITTE_CLUSTER was not set when the pair '
        .. 'was generated')
        :format(name, c.name),
      hint = ('delete the key pair with: rm %snix-*-key-file'):format(plain), exit = 12,
    }
  end
  fs.copy(plain .. 'nix-public-key-file', public)
end

--- What a clone of the repository lacks, or an attempt that was cut off has not made.
local function complete(c)
  local plain, folder = c.folder .. '/secrets/', c.folder .. '/encrypted/'
  local options = { env = c.env(), kms = c.kms }
  if is_kept(c, 'ca.json') then
    local ca = sops.decrypt(folder .. 'ca.json', { env = c.env(), plain = encrypted.PUBLIC_FIELDS })
    write_missing(plain, { ['ca.pem'] = ca.cert, ['ca-key.pem'] = ca.key, ['ca.csr'] = ca.csr })
  elseif has(plain .. 'ca.pem') and has(plain .. 'ca-key.pem') then
    sops.encrypt(folder .. 'ca.json', {
      cert = fs.read(plain .. 'ca.pem'), csr = fs.read(plain .. 'ca.csr'),
      key = secret('key of the CA', { file = plain .. 'ca-key.pem' }),
    }, options)
  end
  if is_kept(c, 'cert.json') then
    local own = sops.decrypt(folder .. 'cert.json', { env = c.env(), plain = encrypted.PUBLIC_FIELDS })
    write_missing(plain, {
      ['cert.pem'] = own.cert, ['cert-key.pem'] = own.key, ['cert.csr'] = own.csr, ['full.pem'] = own.full,
    })
  end
end

--- Has the servers and their clients speak with one key: two that differ never hear each other.
local function agree(c)
  local folder = c.folder .. '/encrypted/'
  if not is_kept(c, 'consul-core.json') then
    return
  end
  local core = sops.decrypt(folder .. 'consul-core.json', { env = c.env() }).encrypt
  local clients = is_kept(c, 'consul-clients.json')
    and sops.decrypt(folder .. 'consul-clients.json', { env = c.env() }).encrypt
  if clients ~= core then
    log "copying the consul servers' gossip key to the clients"
    sops.encrypt(folder .. 'consul-clients.json', { encrypt = core }, { env = c.env(), kms = c.kms })
  end
end

--- The name of a value that is empty, since a program that was to make it failed: "acl.tokens.master".
local function gap_in(value, name)
  if value == '' then
    return name
  end
  for key, field in pairs(type(value) == 'table' and value or {}) do
    local gap = gap_in(field, (name and name .. '.' or '') .. tostring(key))
    if gap then
      return gap
    end
  end
end

--- Whether the cluster's CA has signed a certificate.
--- @param c table
--- @param path string in its repository
--- @return boolean
function encrypted.is_signed(c, path)
  return process.run({
    'openssl', 'verify', '-CAfile', 'secrets/ca.pem', path, cwd = c.folder, env = c.env(), reads = true, check = false,
    quiet = true,
  }).code == 0
end

--- Restores secrets/ from encrypted/ and the reverse, so that the generators do not replace a secret that is in use.
--- @param c bitte.Cluster
function encrypted.restore(c)
  complete(c)
  agree(c)
end

--- Runs a machine's `generate-secrets` script, which creates the missing secrets.
--- @param c bitte.Cluster
--- @param machine string name
function encrypted.generate(c, machine)
  flakes.stage(c.folder)
  nix.run {
    ('nixosConfigurations.%s-%s.config.secrets.generateScript'):format(c.name, machine),
    folder = c.folder, env = c.env { IP = '127.0.0.1' }, idempotent = true,
  }
end

--- Fails if a generated secret is empty, or if the certificates belong to different CAs.
--- @param c bitte.Cluster
function encrypted.verify(c)
  encrypted.restore(c)
  for _, name in ipairs(MADE) do
    local file = ('%s/encrypted/%s.json'):format(c.folder, name)
    local gap = fs.exists(file) and gap_in(sops.decrypt(file, { env = c.env(), plain = encrypted.PUBLIC_FIELDS }))
    if gap then
      fail {
        ('%s in encrypted/%s.json is empty: the program that generates it failed'):format(gap, name),
        hint = ('rm %s; then runbook resume --rerun "generate secrets"'):format(file),
        exit = 12,
      }
    end
  end
  local kept = sops.decrypt(c.folder .. '/encrypted/ca.json', { env = c.env(), plain = encrypted.PUBLIC_FIELDS }).cert
  local here = fs.read(c.folder .. '/secrets/ca.pem')
  if crypto.sha256(kept) ~= crypto.sha256(here) or not encrypted.is_signed(c, 'secrets/cert.pem') then
    fail {
      'encrypted/ca.json, secrets/ca.pem and the server certificate do not belong to the same CA',
      hint = ('to see when the CA was replaced, run: git -C %s log encrypted/ca.json. Restore the older version of '
        .. 'that file and remove secrets/ca*.pem'):format(c.folder), exit = 12,
    }
  end
  flakes.stage(c.folder)
end

-- Whether any machine runs oauth2_proxy, which protects the monitoring pages.
local USES_OAUTH = 'nodes: builtins.any (node: node.config.secrets.install ? oauth) (builtins.attrValues nodes)'

local GOOGLE = [[
The cluster's dashboards use Google sign-in. Create an OAuth client for them:

1. Open https://console.cloud.google.com/apis/credentials, and choose *Create credentials*, *OAuth client ID*, *Web
   application*.
2. Under *Authorized redirect URIs* add these:
%s
3. Paste the *Client ID* and the *Client secret* that Google shows.

By default, only `iohk.io` accounts can sign in. To allow your domain, add this to `%s`:
`services.oauth2_proxy.email.domains = lib.mkForce [ "example.com" ];`]]

--- Whether the cluster needs a Google OAuth client, and encrypted/oauth-secrets is missing.
--- @param c bitte.Cluster
--- @return boolean
function encrypted.needs_oauth_client(c)
  return not is_kept(c, 'oauth-secrets') and flakes.eval(c, 'nodes', USES_OAUTH)
end

--- The options of the manual step in which the operator creates the OAuth client. Does no I/O.
--- @param c bitte.Cluster
--- @return { text: string, ask: table }
function encrypted.oauth_question(c)
  local addresses = {}
  for index, name in ipairs { 'monitoring', 'consul', 'nomad', 'vault' } do
    addresses[index] = ('   - `https://%s.%s/oauth2/callback`'):format(name, c.domain)
  end
  return {
    text = GOOGLE:format(table.concat(addresses, '\n'), repository.cluster_file(c)),
    ask = {
      client_id = param.string { help = '….apps.googleusercontent.com' }, client_secret = param.secret {},
    },
  }
end

--- Writes encrypted/oauth-secrets.
--- @param c bitte.Cluster
--- @param client { client_id: string, client_secret: string }
function encrypted.save_oauth_client(c, client)
  local cookies = crypto.derive_key { client.client_secret, 'cookies of ' .. c.domain, bytes = 16 }
  sops.encrypt(c.folder .. '/encrypted/oauth-secrets', table.concat({
    'OAUTH2_PROXY_CLIENT_ID=' .. client.client_id, 'OAUTH2_PROXY_CLIENT_SECRET=' .. client.client_secret,
    'OAUTH2_PROXY_COOKIE_SECRET=' .. cookies, '',
  }, '\n'), { type = 'binary', env = c.env(), kms = c.kms })
end

--- Copies the encrypted file with vault's root token and recovery key from the first server, which has the only copy.
--- @param c bitte.Cluster
--- @param server table the first server
function encrypted.save_root_token(c, server)
  local found = server.host:run { 'cat', '/var/lib/vault/vault.enc.json', reads = true, expect = { 0, 1 } }
  if found.code ~= 0 then
    skip(server.name .. ' has no /var/lib/vault/vault.enc.json: vault was initialised in another way')
  end
  fs.write(c.folder .. '/encrypted/vault.enc.json', found.stdout)
end

--- Reads Consul's management token.
--- @param c bitte.Cluster
--- @return string secret
function encrypted.read_consul_token(c)
  return sops.decrypt(c.folder .. '/encrypted/consul-core.json', { env = c.env() }).acl.tokens.master
end

return encrypted
