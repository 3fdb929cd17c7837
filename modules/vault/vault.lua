--- Manages Vault secrets, certificates and authentication through the HTTP API.
--- Program: vault version (https://developer.hashicorp.com/vault/install)
--- @class vault
local M, handles = ...
local process = require 'process'
local client, previews = require 'runbook.vault.client', require 'runbook.vault.preview'
local ask, fail, places, read, print_of = client.ask, client.fail, client.places, client.read, client.print_of

M.preview = {}

--- @class vault.Access
--- @field token? secret Vault token
--- @field namespace? string Vault Enterprise namespace
--- @field ca_file? path CA bundle (PEM) to use instead of the system trust store
--- @field timeout? duration timeout for each request; default: 30s

--- @class vault.Options: vault.Access
--- @field address? url server URL, such as "https://vault.example"; required unless called on a handle

--- @class vault.Health
--- @field state string "active", "standby", "sealed", "not initialised", "disconnected" or "removed" (from the cluster)
--- @field leader string address of the active server; "" if it is unknown or there is only one server
--- @field version string

local function health(options)
  local answer = ask(options, 'GET', 'sys/health', { expect = { 200, 429, 472, 473, 474, 501, 503, 530 } })
  local found = answer.value
  if answer.status == 530 or found.removed_from_cluster then
    return 'removed', found
  elseif not found.initialized then
    return 'not initialised', found
  elseif found.sealed then
    return 'sealed', found
  elseif answer.status == 474 then -- a standby that cannot reach the active server
    return 'disconnected', found
  end
  return found.standby and 'standby' or 'active', found
end

--- Returns the state of the server. An unhealthy state is a result, not an error. Requires no token.
--- Effect: read
--- Errors: RB0701 · RB0702 · RB0703 · RB0704
--- @param options vault.Options
--- @return vault.Health
function M.health(options)
  local state, found = health(options)
  local leader = {}
  if not found.sealed and state ~= 'removed' then
    leader = ask(options, 'GET', 'sys/leader', {}).value
  end
  return { state = state, leader = leader.leader_address or '', version = found.version }
end

--- @class vault.Connection
--- @field cluster string cluster ID
--- @field name string

--- Identifies the cluster, which vault.server records as a target of the run. Fails if the server is sealed.
--- Effect: read
--- Replay: reverts nothing
--- Errors: RB0701 · RB0702 · RB0703 · RB0704 the server is sealed or not initialized
--- @param options vault.Options
--- @return vault.Connection
function M.connect(options)
  local state, found = health(options)
  if state == 'removed' then
    fail('vault: this server was removed from its cluster', 'use the address of another server', 'sealed')
  elseif found.sealed then
    fail('vault: the server is ' .. state, ('vault operator %s; then runbook resume'):format(
      found.initialized and 'unseal' or 'init'), 'sealed')
  end
  return { cluster = found.cluster_id, name = found.cluster_name }
end

--- @class vault.Secret
--- @field data table the fields; strings are secrets (comparable with ==) unless listed in the plain option
--- @field version integer version to pass as the check option of vault.put; 0 if the engine is not versioned

--- @class vault.get.Options: vault.Options
--- @field plain? string[] fields that are not secret, by name or path: { "host", "database.port" }

--- Reads a secret from a KV secrets engine. Returns nil if the secret does not exist or was deleted.
--- Effect: read
--- Errors: RB0704 the token has expired or lacks the permission · RB0701 · RB0702 · RB0703
--- @param path string secret path in the form that `vault kv get` accepts, such as "secret/web"
--- @param options vault.get.Options
--- @return vault.Secret?
function M.get(path, options)
  local data, version = read(options, places(options, path, 'GET'))
  return data and { data = data, version = version }
end

--- Writes for a token that may not read the secret. Only Vault can check the version then.
local function put_unread(options, path, place, metadata, data)
  if not metadata then
    client.reject_check(options, path, place)
    ask(options, 'PUT', place, { json = data, idempotent = true })
    return 0
  end
  local answer = ask(options, 'PUT', place, {
    json = { data = data, options = { cas = options.check } }, idempotent = true, expect = { 200, 400 },
  })
  if answer.status == 400 then
    fail(('vault: %s was not written: %s'):format(path, table.concat(answer.value.errors, '; ')),
      "the secret may have been changed by another client or by this run's interrupted write; the token lacks the "
        .. 'read permission needed to find out. To inspect the secret, run: vault kv get ' .. path, 'changed')
  end
  return answer.value.data.version
end

--- Returns the secret's version.
local function write_secret(path, data, options)
  local place, metadata = places(options, path, 'PUT')
  local is_read, there, version = pcall(read, options, place, metadata)
  if not is_read then
    if type(there) ~= 'table' or (there.detail or {}).reason ~= 'right' then
      error(there, 0)
    end
    return put_unread(options, path, place, metadata, data)
  end
  if there and print_of(there) == print_of(data) then
    client.verify_unchanged(options, path, version)
    return version -- also where a session that was cut off has written it
  end
  client.require_version(options, path, there, version)
  if not metadata then
    ask(options, 'PUT', place, { json = data, idempotent = true })
    return version
  end
  -- Another session's write, or our own that was sent twice, is noticed by its version.
  local answer = ask(options, 'PUT', place, {
    json = { data = data, options = { cas = version } }, idempotent = true, expect = { 200, 204, 400 },
  })
  if answer.status ~= 400 then
    return answer.value.data.version
  end
  there, version = read(options, place, metadata)
  if print_of(there) == print_of(data) then
    return version
  end
  fail(('vault: %s was not written: %s'):format(path, table.concat(answer.value.errors, '; ')),
    'inspect the secret; then runbook resume', 'changed', true)
end

--- @class vault.put.Options: vault.get.Options
--- @field check? integer write only if the secret is still at this version; 0 writes only if it does not exist

--- Writes a secret, replacing all its fields. If the token can read the secret, an unchanged secret is not rewritten.
--- Effect: idempotent
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param path string secret path in the form that `vault kv put` accepts, such as "secret/web"
--- @param data table fields to write, such as { password = secret }
--- @param options vault.put.Options
--- @return integer version
function M.put(path, data, options)
  local version = write_secret(path, data, options)
  client.complete_check(options, path)
  return version
end

M.preview.put = previews.put

--- Deletes the latest version of a secret. Succeeds if the secret does not exist.
--- Effect: idempotent
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param path string path of the secret, such as "secret/web"
--- @param options vault.Options
function M.delete(path, options)
  ask(options, 'DELETE', (places(options, path, 'DELETE')), { idempotent = true })
end

M.preview.delete = previews.delete

--- Lists the keys under a path. A key that ends with "/" contains further keys.
--- Effect: read
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param path string path to list, such as "secret/"
--- @param options vault.Options
--- @return string[]
function M.list(path, options)
  local place, metadata = places(options, path, 'LIST')
  local answer = ask(options, 'LIST', metadata or place, { expect = { 200, 404 } })
  return answer.status == 200 and answer.value.data.keys or {}
end

--- @class vault.Token
--- @field id string token accessor, which is not a secret
--- @field name string display name of the token
--- @field policies string[]
--- @field expires? string expiry time; nil if the token does not expire
--- @field renewable boolean

--- Looks up the current token: its accessor, display name, policies and expiry time.
--- Effect: read
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param options vault.Options
--- @return vault.Token
function M.token(options)
  local own = ask(options, 'GET', 'auth/token/lookup-self', { keep = { '/data/id' } }).value.data
  return {
    id = own.accessor, name = own.display_name, policies = own.policies, expires = own.expire_time,
    renewable = own.renewable or false,
  }
end

--- @class vault.login.Options: vault.Options
--- @field path? string mount path of the auth method, such as "github-employees"; default: the method's name
--- @field json? table login parameters of the auth method: { token = secret }, or for aws { role = "ada" }
--- @field program? string vault executable for the aws method; default: vault on PATH
--- @field env? table environment variables for the vault executable, such as AWS_PROFILE or PATH
--- @field reusable? boolean the credentials can be used any number of times, so a dry run may log in with them

--- Logs in and returns a Vault token. Tokens expire, so log in inside setup(function() … end), which runs in every
--- session. The "aws" method runs the vault CLI with the environment's AWS credentials; other methods use HTTP.
--- Effect: read
--- Replay: reverts nothing
--- Errors: RB0704 · RB0612 · RB0611 · RB0701 · RB0702 · RB0703
--- @param method string auth method: "aws", "github", "approle", "userpass" …
--- @param options vault.login.Options
--- @return string token that is a secret of the run
function M.login(method, options)
  local path, fields = options.path or method, options.json or {}
  if situation().dry_run and not options.reusable then
    previews.require_reusable_login(method, fields)
  end
  if method ~= 'aws' then
    local place = ('auth/%s/login%s'):format(path, fields.username and '/' .. fields.username or '')
    local call = { json = fields, reads = true, keep = { '/auth/client_token' } }
    return ask(options, 'POST', place, call).value.auth.client_token
  end
  local words = { options.program or 'vault', 'login', '-method=aws', '-path=' .. path, '-no-store', '-format=json' }
  for name, value in pairs(fields) do
    words[#words + 1] = name .. '=' .. tostring(value)
  end
  words.env = handles.over(options.env or {}, {
    VAULT_ADDR = options.address, VAULT_CACERT = options.ca_file or false, VAULT_TOKEN = false,
    VAULT_NAMESPACE = options.namespace or false,
  })
  words.decode, words.keep, words.reads, words.timeout = 'json', { '/auth/client_token' }, true, options.timeout
  local is_done, result = pcall(process.run, words)
  if not is_done then
    local why = table.concat((result.detail or {}).lines or {}, '\n'):match '%* ([^\n]+)'
    result.message = why and 'vault login aws: ' .. why or result.message
    result.hint = why and 'to check your AWS identity, run: aws sts get-caller-identity' or result.hint
    error(result, 0)
  end
  return result.value.auth.client_token
end

-- Where answers have secrets. Of a token's policies and the like each word would be masked in all logs.
local SECRETS = {
  '/data', '/auth/client_token', '/wrap_info/token', '/root_token', '/keys', '/keys_base64', '/recovery_keys',
  '/recovery_keys_base64', '/otp', '/encoded_token', '/encoded_root_token',
}

--- @class vault.run.Options: vault.get.Options
--- @field query? table query parameters
--- @field json? any request body
--- @field public? boolean the response contains no secrets: its strings are returned and recorded as plain text
--- @field reads? boolean the request is read-only, so it can be resent at any time
--- @field idempotent? boolean the request is safe to repeat

--- @class vault.Answer
--- @field status integer HTTP status; 404 is not an error for GET and LIST
--- @field value any the decoded response; strings in its data are secrets unless the public option is set

local function run(method, path, options)
  local looks = method == 'GET' or method == 'LIST'
  local answer = ask(options, method, path, {
    query = options.query, json = options.json, reads = options.reads, idempotent = options.idempotent,
    expect = looks and { 200, 204, 404 } or nil, keep = not options.public and SECRETS or nil, plain = options.plain,
  })
  return answer and { status = answer.status, value = answer.value } -- nil after `mark call-done` without a result
end

--- Sends any other API request. GET and LIST are reads; other methods are non-idempotent by default.
--- Effect: once
--- Errors: RB0704 · RB0701 · RB0702 · RB0703 · RB0706
--- @param method string HTTP method: "GET", "LIST", "POST", "DELETE" …
--- @param path string API path, with or without /v1/, such as "pki/intermediate/generate/internal"
--- @param options vault.run.Options
--- @return vault.Answer
function M.run(method, path, options)
  return run(method, path, options)
end

function M.preview.run(method, path, options)
  local text = ('vault: %s %s'):format(method, path)
  if method == 'GET' or method == 'LIST' then
    return { changes = false, text = text, result = run(method, path, options) }
  elseif options.idempotent then
    return { unknown = 'the request may or may not change anything', will_run = true, text = text }
  end
  return { changes = true, text = text }
end

--- @class vault.ServerOptions: vault.Access
--- @field address url server URL, such as "https://vault.example"
--- @field vault? string name of the handle and its target; default: "vault", then "vault 2" …

--- A handle for the server or cluster at one address. Every function of the module is available as a method.
--- @class vault.Server
--- @field name string
local Server = handles.class(M, 'address')

--- Creates a handle for a Vault cluster and records it as a target of the run. A different cluster is rejected on
--- resume. The server must be unsealed; to
--- check its state, call vault.health { address = … }.
--- Errors: RB1209 the target has changed · RB0701 · RB0702 · RB0703 · RB0704
--- ```lua
--- local vault = require 'vault'
--- local server = vault.server { address = env 'VAULT_ADDR', token = secret('token', { env = 'VAULT_TOKEN' }) }
--- step('list the secrets', function() return server:list 'secret/' end)
--- ```
--- @param options vault.ServerOptions
--- @return vault.Server
function M.server(options)
  return handles.targeted(Server, 'vault', options, M.connect)
end

return M
