--- Accesses Consul's KV store, cluster health and ACL tokens through the HTTP API.
--- @class consul
local M, handles = ...
local crypto, http = require 'crypto', require 'http'

M.preview = {}

--- @class consul.Access
--- @field token? secret Consul ACL token
--- @field datacenter? string datacenter to query; default: the agent's datacenter
--- @field ca_file? path CA bundle (PEM) to use instead of the system trust store
--- @field timeout? duration timeout for each request; default: 30s

--- @class consul.Options: consul.Access
--- @field address? url agent URL, such as "https://consul.example"; required unless called on a handle

-- As handles.meaning takes them: Consul's words, what they mean, what helps, detail.reason, and whether it may pass.
local MEANINGS = {
  { 'acl not found', 'the token has expired or was deleted', 'provide a new token; then runbook resume', 'token' },
  { 'permission denied', 'the token lacks the permission for this request',
    "check the token's policies: consul acl token read -self", 'right' },
  { 'no cluster leader', 'the cluster has no leader',
    'check that a quorum of servers is up; then runbook resume', 'leader', true },
}

--- Asks, and says in plain words why there is no answer; the error's detail.reason is "token", "right" or "leader".
local function ask(options, method, path, call)
  if not options.address then
    handles.refuse('RB0308', 'consul: address is missing', 'consul.cluster { address = "…" }')
  end
  local is_answered, answer = pcall(http.request, handles.over(call, {
    method = method, url = options.address:gsub('/+$', '') .. '/v1/' .. handles.api_path('consul', path),
    ca_file = options.ca_file, timeout = options.timeout, headers = { ['X-Consul-Token'] = options.token },
    query = handles.over(call.query or {}, { dc = options.datacenter }),
  }))
  if is_answered then
    return answer
  end
  local detail = type(answer) == 'table' and answer.code == 'RB0704' and answer.detail or {}
  local meaning = handles.meaning(detail.body or '', MEANINGS)
  if meaning then
    answer.message = ('consul, %s %s: %s: %s'):format(method, path, meaning[2], detail.body)
    answer.hint, detail.reason, answer.transient = meaning[3], meaning[4], meaning[5]
  end
  error(answer, 0)
end

--- What Consul leaves out for lack of a right looks like nothing. From 1.11 on it says so, but not to who has no token.
local function whole(options, answer, path)
  local headers, value = answer.headers, answer.value
  local is_empty = value == nil or type(value) == 'table' and next(value) == nil
  if headers['x-consul-results-filtered-by-acls'] == 'true'
    or is_empty and not options.token and headers['x-consul-default-acl-policy'] == 'deny' then
    local who = options.token and 'the token' or 'the anonymous token'
    handles.refuse('RB0704', ('consul, %s: %s is not allowed to read all results'):format(path, who), MEANINGS[2][3],
      { status = answer.status, reason = 'right' })
  end
  return answer
end

--- @class consul.Connection
--- @field datacenter string
--- @field cluster string cluster ID; "" if Connect is disabled

--- Identifies the cluster, which consul.cluster records as a target of the run.
--- Effect: read
--- Replay: reverts nothing
--- Errors: RB0701 · RB0702 · RB0703 · RB0704
--- @param options consul.Options
--- @return consul.Connection
function M.connect(options)
  local has_id, roots = pcall(ask, options, 'GET', 'connect/ca/roots', {})
  if not has_id and not ((roots.detail or {}).body or ''):find 'must be enabled' then
    error(roots, 0)
  end
  return {
    datacenter = options.datacenter or ask(options, 'GET', 'catalog/datacenters', {}).value[1],
    cluster = has_id and roots.value.TrustDomain or '',
  }
end

--- @class consul.Health
--- @field leader string address of the leader; "" if there is no leader
--- @field peers string[] addresses of the voting servers

--- Returns the cluster's leader and voting servers. Requires no token.
--- Effect: read
--- Errors: RB0701 · RB0702 · RB0703 · RB0704
--- @param options consul.Options
--- @return consul.Health
function M.health(options)
  return {
    leader = ask(options, 'GET', 'status/leader', {}).value, peers = ask(options, 'GET', 'status/peers', {}).value,
  }
end

--- @class consul.get.Options: consul.Options
--- @field public? boolean the value is not a secret: it is recorded unmasked and can be compared with a string

--- @class consul.Entry
--- @field value string the value; a secret of the run unless the public option is set
--- @field index integer ModifyIndex of the key, for the check option of consul.put

--- The path of a key. People type a slash before it, as to `consul kv`, and Consul's keys begin with none. "/" alone
--- stays, and is refused: it would be all keys, also for delete.
local function path_of(key)
  return 'kv/' .. key:gsub('^/+([^/])', '%1')
end

local function get(options, key)
  local answer = ask(options, 'GET', path_of(key), {
    expect = { 200, 404 }, keep = not options.public and { '/0/Value' } or nil,
  })
  local found = answer.status == 200 and answer.value[1]
  return found and { value = crypto.base64_decode(found.Value or ''), index = found.ModifyIndex } or nil
end

--- Reads a key. Returns nil if the key does not exist.
--- Effect: read
--- Errors: RB0704 the token has expired or lacks the permission · RB0701 · RB0702 · RB0703
--- @param key string key, such as "web/config"
--- @param options consul.get.Options
--- @return consul.Entry?
function M.get(key, options)
  return get(options, key)
end

local function fail_changed(key, is_transient)
  error({
    code = 'RB0704', message = ('consul: %s was changed by another client'):format(key), transient = is_transient,
    hint = "inspect the key's current value; then runbook resume", detail = { reason = 'changed' },
  }, 0)
end

--- Handles the check option for a key that is at `index`. If the key already has the value, an outdated check is
--- excused only if it matched in an earlier attempt, which may have written that value. Returns the function to
--- call when the key has the value.
local function verify_check(key, options, index, has_value)
  if not options.check then
    return function() end
  end
  local matched, complete = handles.numbered_key(
    ('consul.put %s %s %d'):format(options.datacenter or '', key, options.check))
  if options.check == index then
    handles.step_flag(matched, true)
  elseif has_value and not handles.step_flag(matched) then
    handles.refuse('RB0704',
      ('consul: %s already has this value, but its index is %d, not %d'):format(key, index, options.check),
      'if it does not matter who wrote the value, compare it with consul.get first', { reason = 'changed' })
  end
  return complete
end

--- @class consul.put.Options: consul.Options
--- @field check? integer write only if the key still has this index (see consul.get); 0: only if it does not exist

--- Writes a key. Skips the write if the key already has this value.
--- Effect: idempotent
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param key string key, such as "web/config"
--- @param value string value to write; may be a secret
--- @param options consul.put.Options
function M.put(key, value, options)
  local function look()
    local there = get(options, key)
    return there and crypto.sha256(there.value) == crypto.sha256(value), there and there.index or 0
  end
  local is_there, index = look()
  local complete = verify_check(key, options, index, is_there)
  if is_there then
    return complete() -- an interrupted session may have written it
  end
  local is_current = options.check == nil or options.check == index
  -- Another session's write, or our own that was sent twice, is noticed by its index.
  local call = { query = { cas = index }, body = value, idempotent = true }
  if is_current and ask(options, 'PUT', path_of(key), call).value or look() then
    return complete()
  end
  fail_changed(key, is_current)
end

function M.preview.put(key, value, options)
  local text = 'consul kv put ' .. key
  local there = get(options, key)
  if there and crypto.sha256(there.value) == crypto.sha256(value) then
    verify_check(key, options, there.index, true)
    return { changes = false, text = text }
  end
  local index, note = 0, 'creates the key'
  if there then
    index, note = there.index, 'replaces the value (not shown: sensitive)'
  end
  if options.check and options.check ~= index then
    fail_changed(key, false)
  end
  return { changes = true, text = text, note = note }
end

local function require_key(key)
  if key == '' then
    handles.refuse('RB0306', 'consul.delete: the key is empty, and an empty prefix would match every key',
      'specify a key or prefix, such as "web/"')
  end
end

--- @class consul.delete.Options: consul.Options
--- @field below? boolean also delete all keys with this prefix

--- Deletes a key. Succeeds if the key does not exist.
--- Effect: idempotent
--- Errors: RB0306 the key is empty · RB0704 · RB0701 · RB0702 · RB0703
--- @param key string key, such as "web/config"; with below = true, a prefix such as "web/"
--- @param options consul.delete.Options
function M.delete(key, options)
  require_key(key)
  ask(options, 'DELETE', path_of(key), { query = options.below and { recurse = true }, idempotent = true })
end

local function list(options, prefix)
  local path = path_of(prefix)
  local answer = ask(options, 'GET', path, { query = { keys = true }, expect = { 200, 404 } })
  return whole(options, answer, path).value or {}
end

local function keys_to_delete(options, key)
  if options.below then
    return list(options, key)
  elseif get(options, key) then
    return { key }
  end
  return {}
end

function M.preview.delete(key, options)
  require_key(key)
  local text = 'consul kv delete ' .. key
  if options.below then
    text = 'consul kv delete -recurse ' .. key
  end
  local is_read, keys = pcall(keys_to_delete, options, key)
  if not is_read then
    if type(keys) ~= 'table' or (keys.detail or {}).reason ~= 'right' then
      error(keys, 0)
    end
    return { unknown = 'the token may not read these keys', text = text }
  end
  local lines = {}
  for position, name in ipairs(keys) do
    lines[position] = '- ' .. name
  end
  return { changes = #keys > 0, text = text, note = table.concat(lines, '\n') }
end

--- Lists the keys with a given prefix, without reading their values.
--- Effect: read
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param prefix string key prefix, such as "web/"
--- @param options consul.Options
--- @return string[]
function M.list(prefix, options)
  return list(options, prefix)
end

--- @class consul.Token
--- @field id string accessor ID of the token, which is not a secret
--- @field name string description of the token
--- @field policies string[]
--- @field expires? string expiry time; nil if the token does not expire

--- Looks up the current token: its accessor ID, description, policies and expiry time.
--- Effect: read
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param options consul.Options
--- @return consul.Token
function M.token(options)
  local own = ask(options, 'GET', 'acl/token/self', { keep = { '/SecretID' } }).value
  local policies = {}
  for position, policy in ipairs(own.Policies or {}) do
    policies[position] = policy.Name
  end
  return { id = own.AccessorID, name = own.Description, policies = policies, expires = own.ExpirationTime }
end

--- @class consul.run.Options: consul.Options
--- @field query? table query parameters
--- @field json? any request body
--- @field plain? string[] fields of the response that are not secret, by name or path: { "Name", "Addr" }
--- @field public? boolean the response contains no secrets: its strings are returned and recorded as plain text
--- @field reads? boolean the request is read-only, so it can be resent at any time
--- @field idempotent? boolean the request is safe to repeat

--- @class consul.Answer
--- @field status integer HTTP status; 404 is not an error for GET
--- @field value any the decoded response; its strings are secrets unless the public option is set

local function run(method, path, options)
  local answer = ask(options, method, path, {
    query = options.query, json = options.json, reads = options.reads, idempotent = options.idempotent,
    expect = method == 'GET' and { 200, 404 } or nil, keep = not options.public and { '' } or nil,
    plain = options.plain,
  })
  if not answer then
    return nil -- after `mark call-done` without a result
  end
  return { status = answer.status, value = whole(options, answer, path).value }
end

--- Sends any other API request. GET is treated as read-only. Requests with other methods are sent at most once,
--- unless the `idempotent` or `reads` option is set.
--- Effect: once
--- Errors: RB0704 · RB0701 · RB0702 · RB0703 · RB0706
--- @param method string HTTP method: "GET", "PUT", "DELETE" …
--- @param path string API path, such as "/v1/agent/members"
--- @param options consul.run.Options
--- @return consul.Answer
function M.run(method, path, options)
  return run(method, path, options)
end

function M.preview.run(method, path, options)
  local text = ('consul: %s %s'):format(method, path)
  if method == 'GET' then
    return { changes = false, text = text, result = run(method, path, options) }
  elseif options.idempotent then
    return { unknown = 'the request may or may not change anything', will_run = true, text = text }
  end
  return { changes = true, text = text }
end

--- @class consul.ClusterOptions: consul.Access
--- @field address url agent URL, such as "https://consul.example"
--- @field consul? string name of the handle and its target; default: "consul", then "consul 2" …

--- A handle for a cluster. Every function of the module is available as a method.
--- @class consul.Cluster
--- @field name string
local Cluster = handles.class(M, 'address')

--- Creates a handle for a Consul cluster and records it as a target of the run. A different cluster is rejected on
--- resume.
--- Errors: RB1209 the target has changed · RB0701 · RB0702 · RB0703 · RB0704
--- ```lua
--- local consul = require 'consul'
--- local cluster = consul.cluster { address = env 'CONSUL_HTTP_ADDR' }
--- step('read the version', function() return cluster:get('web/version', { public = true }) end)
--- ```
--- @param options consul.ClusterOptions
--- @return consul.Cluster
function M.cluster(options)
  return handles.targeted(Cluster, 'consul', options, M.connect)
end

return M
