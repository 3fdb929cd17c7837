--- Key-value pairs, health and tokens of Consul, by its HTTP API.
--- @class consul
local M, handles = ...
local crypto, http = require 'crypto', require 'http'

--- @class consul.Access
--- @field token? secret by which Consul knows who asks
--- @field datacenter? string another one than the agent's
--- @field ca_file? path PEM file of those who may vouch for it, instead of the system's
--- @field timeout? duration for one answer, 30s if absent

--- @class consul.Options: consul.Access
--- @field address? url of an agent: "https://consul.example"; every call says it, or its handle

-- As handles.meaning takes them: Consul's words, what they mean, what helps, detail.reason, and whether it may pass.
local MEANINGS = {
  { 'acl not found', 'the token has expired, or was deleted', 'give a new one; then runbook resume', 'token' },
  { 'permission denied', 'the token lacks the right', 'see its policies: consul acl token read -self', 'right' },
  { 'no cluster leader', 'it has no leader', 'are most of its servers up? then runbook resume', 'leader', true },
}

--- Asks, and says in plain words why there is no answer; the error's detail.reason is "token", "right" or "leader".
local function ask(options, method, path, call)
  if not options.address then
    handles.refuse('RB0308', 'consul: its address is missing', 'consul.cluster { address = "…" }')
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
    local who = options.token and 'the token' or 'who has no token'
    handles.refuse('RB0704', ('consul, %s: %s may not read all of it'):format(path, who), MEANINGS[2][3],
      { status = answer.status, reason = 'right' })
  end
  return answer
end

--- @class consul.Connection
--- @field datacenter string
--- @field cluster string its id; "" where Connect is off

--- Asks which cluster answers; consul.cluster records it as its target.
--- Effect: read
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
--- @field leader string address of the leader; "" while there is none
--- @field peers string[] addresses of the servers that vote

--- Asks who leads the cluster, and which servers vote. Needs no token.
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
--- @field public? boolean the value is no secret: it is recorded as it is, and can be compared with text

--- @class consul.Entry
--- @field value string a secret of the run, unless public was said
--- @field index integer of its last change, for check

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

--- Reads a key; nil if there is none.
--- Effect: read
--- Errors: RB0704 the token has expired, or lacks the right · RB0701 · RB0702 · RB0703
--- @param key string "web/config"
--- @param options consul.get.Options
--- @return consul.Entry?
function M.get(key, options)
  return get(options, key)
end

--- @class consul.put.Options: consul.Options
--- @field check? integer the index that get gave, or 0 for "not there yet": refused if somebody has changed it since

--- Writes a key. One that has the value already stays as it is.
--- Effect: idempotent
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param key string "web/config"
--- @param value string secrets too
--- @param options consul.put.Options
function M.put(key, value, options)
  local function look()
    local there = get(options, key)
    return there and crypto.sha256(there.value) == crypto.sha256(value), there and there.index or 0
  end
  local is_there, index = look()
  if is_there then
    return -- also where a session that was cut off has written it
  end
  local is_current = options.check == nil or options.check == index
  -- Another session's write, or our own that was sent twice, is noticed by its index.
  local call = { query = { cas = index }, body = value, idempotent = true }
  if is_current and ask(options, 'PUT', path_of(key), call).value or look() then
    return
  end
  error({
    code = 'RB0704', message = ('consul: somebody else has changed %s'):format(key), transient = is_current,
    hint = 'look at what is there; then runbook resume', detail = { reason = 'changed' },
  }, 0)
end

--- @class consul.delete.Options: consul.Options
--- @field below? boolean also all keys that begin with this one

--- Deletes a key; one that is not there is fine.
--- Effect: idempotent
--- Errors: RB0306 the key is empty · RB0704 · RB0701 · RB0702 · RB0703
--- @param key string "web/config", or with below = true "web/"
--- @param options consul.delete.Options
function M.delete(key, options)
  if key == '' then
    handles.refuse('RB0306', 'consul.delete: the key is empty, and every key begins with that', 'name it: "web/"')
  end
  ask(options, 'DELETE', path_of(key), { query = options.below and { recurse = true }, idempotent = true })
end

--- Lists the keys that begin with a text; their values stay where they are.
--- Effect: read
--- Errors: RB0704 · RB0701 · RB0702 · RB0703
--- @param prefix string "web/"
--- @param options consul.Options
--- @return string[]
function M.list(prefix, options)
  local path = path_of(prefix)
  local answer = ask(options, 'GET', path, { query = { keys = true }, expect = { 200, 404 } })
  return whole(options, answer, path).value or {}
end

--- @class consul.Token
--- @field id string its accessor, by which others know it, and which is no secret
--- @field name string what it was made for
--- @field policies string[]
--- @field expires? string when it ends; nothing if never

--- Asks whose token it is, and until when.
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
--- @field query? table added to the path
--- @field json? any the body
--- @field plain? string[] fields of the response that are not secret, by name or path: { "Name", "Addr" }
--- @field public? boolean the answer has no secrets: its texts are recorded as they are, and can be compared
--- @field reads? boolean it only looks: may be sent again at any time
--- @field idempotent? boolean to send it again is the same as once

--- @class consul.Answer
--- @field status integer 404 of a GET is no error
--- @field value any what the answer says; its texts are secrets of the run, unless public was said

--- Sends any other request to the API. GET looks; others act once unless idempotent or reads is said.
--- Effect: once
--- Errors: RB0704 · RB0701 · RB0702 · RB0703 · RB0706
--- @param method string "GET", "PUT", "DELETE" …
--- @param path string "/v1/agent/members"
--- @param options consul.run.Options
--- @return consul.Answer
function M.run(method, path, options)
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

--- @class consul.ClusterOptions: consul.Access
--- @field address url of an agent: "https://consul.example"
--- @field consul? string name of the handle and of its target; "consul", then "consul 2" …

--- A cluster. Every function of the module is a method of it.
--- @class consul.Cluster
--- @field name string
local Cluster = handles.class(M, 'address')

--- A cluster: a target of the run. Another one on resume is refused. Handles are told apart by their order, so make
--- them outside steps.
--- Errors: RB1209 another target · RB0701 · RB0702 · RB0703 · RB0704
--- @param options consul.ClusterOptions
--- @return consul.Cluster
function M.cluster(options)
  return handles.targeted(Cluster, 'consul', options, M.connect)
end

return M
