-- Vault's root token and Nomad's bootstrap token. bitte creates them once and keeps them only on core-1, whose units
-- need them at every start. Call these functions in a step.

local crypto = require 'crypto'
local fs = require 'fs'
local local_api = require 'local_api'
local sops = require 'sops'

local bootstrap_tokens = {}

--- @class bitte.BootstrapToken
--- @field program 'Nomad'|'Vault'
--- @field saved string the encrypted file in the repository
--- @field key string the token's field in that file
--- @field directory string on core-1
--- @field file string in that directory
--- @field check string an API path that needs a valid token

--- @type bitte.BootstrapToken
local NOMAD = {
  program = 'Nomad', saved = 'encrypted/nomad-token.enc.json', key = 'token',
  directory = '/var/lib/nomad/', file = 'bootstrap.token', check = 'acl/tokens',
}

--- @type bitte.BootstrapToken
local VAULT = {
  program = 'Vault', saved = 'encrypted/vault.enc.json', key = 'root_token',
  directory = '/var/lib/vault/', file = 'vault.enc.json', check = 'auth/token/lookup-self',
}

-- Without this file, bitte initializes a second Vault if the new server has not joined the others yet.
local DONE = '.bootstrap-done'

--- @param server table
--- @param path string
--- @return boolean
local function exists(server, path)
  return server.host:run({ 'test', '-e', path, reads = true, expect = { 0, 1 } }).code == 0
end

--- @param c bitte.Cluster
--- @param token bitte.BootstrapToken
--- @return string? secret
local function read_saved(c, token)
  local path = c.folder .. '/' .. token.saved
  return fs.exists(path) and sops.decrypt(path, { key = token.key, env = c.env() }) or nil
end

--- @param server table core-1
--- @return string secret
function bootstrap_tokens.read_nomad_token(server)
  return server.host:run({ 'cat', NOMAD.directory .. NOMAD.file, reads = true, keep = 'nomad token' }).text
end

--- Encrypts Nomad's token into the repository, unless it is already there.
--- @param c bitte.Cluster
--- @param server table core-1
function bootstrap_tokens.save_nomad_token(c, server)
  local saved = read_saved(c, NOMAD)
  local current = bootstrap_tokens.read_nomad_token(server)
  if not saved or crypto.sha256(saved) ~= crypto.sha256(current) then
    sops.encrypt(c.folder .. '/' .. NOMAD.saved, { [NOMAD.key] = current }, { env = c.env(), kms = c.kms })
  end
end

--- Explains why a saved token cannot be restored. Returns nil if a surviving server accepts it.
--- @param token bitte.BootstrapToken
--- @param value? string
--- @param survivors table[]
--- @return string? problem
local function problem_with(token, value, survivors)
  if not value then
    return token.saved .. ' does not exist'
  end
  local responses = {}
  for index, server in ipairs(survivors) do
    local status = local_api.status(server, token.program, token.check, value)
    if status == 'HTTP 200' then
      return nil
    end
    responses[index] = ('%s: %s'):format(server.name, status)
  end
  return ('no other server accepts the one in %s (%s)'):format(token.saved, table.concat(responses, ', '))
end

--- Whether the other servers run a Vault that this core-1 has not initialized. Otherwise, the cluster's first start may
--- merely be unfinished.
--- @param server table core-1
--- @param survivors table[]
--- @return boolean
local function is_replacement(server, survivors)
  for _, survivor in ipairs(survivors) do
    if local_api.is_vault_unsealed(survivor) then
      return not exists(server, VAULT.directory .. VAULT.file) and not exists(server, VAULT.directory .. DONE)
    end
  end
  return false
end

--- @param c bitte.Cluster
--- @param token bitte.BootstrapToken one that core-1 lacks
--- @param server table core-1
--- @param survivors table[]
local function restore_token(c, token, server, survivors)
  local value = read_saved(c, token)
  local problem = problem_with(token, value, survivors)
  if not problem then
    local content = token == VAULT and fs.read(c.folder .. '/' .. token.saved) or value .. '\n'
    server.host:run { 'mkdir', '-p', token.directory, idempotent = true }
    server.host:run { 'touch', token.directory .. DONE, idempotent = true }
    server.host:write(token.directory .. token.file, content, { mode = '0600' })
    log(("restored %s's token on %s"):format(token.program, server.name))
    return
  end
  local message = ("%s lacks %s's token, and %s"):format(server.name, token.program, problem)
  local advice = ('see "Replacing a machine" in %s'):format(recipe_file 'README.md')
  if is_replacement(server, survivors) then
    fail { message, hint = advice, exit = 12 }
  elseif value then -- either the other servers are down, or the token belongs to a deleted cluster
    fail {
      message, exit = 12,
      hint = ('if this cluster has never finished its first start, the token belongs to an earlier cluster: remove '
        .. '%s/%s. Otherwise, %s'):format(c.folder, token.saved, advice),
    }
  end
end

--- Gives core-1 each saved token that it lacks and that a surviving server accepts. The token of an earlier cluster
--- would make bitte skip Nomad's ACL bootstrap.
--- @param c bitte.Cluster
--- @param servers table[]
--- @param new_machines table[]
function bootstrap_tokens.restore(c, servers, new_machines)
  local is_new, survivors = {}, {}
  for _, machine in ipairs(new_machines) do
    is_new[machine.name] = true
  end
  for index = 2, #servers do
    if not is_new[servers[index].name] then
      table.insert(survivors, servers[index])
    end
  end
  if not survivors[1] then
    skip 'the cluster is new'
  end
  for _, token in ipairs { NOMAD, VAULT } do -- Vault's is last, because `is_replacement` looks for it
    if not exists(servers[1], token.directory .. token.file) then
      restore_token(c, token, servers[1], survivors)
    end
  end
end

return bootstrap_tokens
