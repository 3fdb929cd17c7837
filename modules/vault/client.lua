-- Sends requests to Vault, explains its errors, and reads from KV engines.
local client, handles = ...
local crypto, http, json = require 'crypto', require 'http', require 'json'

--- One request, as http.request takes it.
--- @param path string what people typed stays text in it
local function request(options, method, path, call)
  if not options.address then
    handles.refuse('RB0308', 'vault: address is missing', 'vault.server { address = "…" }')
  end
  return http.request(handles.over({
    method = method, url = options.address:gsub('/+$', '') .. '/v1/' .. handles.api_path('vault', path),
    ca_file = options.ca_file, timeout = options.timeout, headers = {
      ['X-Vault-Request'] = 'true', ['X-Vault-Token'] = options.token, ['X-Vault-Namespace'] = options.namespace,
      ['Content-Type'] = method == 'PATCH' and 'application/merge-patch+json' or nil,
    },
  }, call))
end

local NEEDS = { GET = '"read"', LIST = '"list"', DELETE = '"delete"', PATCH = '"patch"' }

local MOUNTS = 'sys/internal/ui/mounts'

--- Explains a 403, which Vault returns for an expired token, a missing permission and a missing mount alike.
--- @param operation? table { method, path } of the request for which the mount of the path was looked up
local function refused(options, method, path, operation)
  if not options.token then
    return 'a Vault token is required', 'token = secret("VAULT_TOKEN", { env = "VAULT_TOKEN" })', 'token'
  end
  local own = request(options, 'GET', 'auth/token/lookup-self', { expect = { 200, 403 }, keep = { '/data/id' } })
  -- Only the policy "default" allows that lookup. Any valid token may list the mounts that it can use.
  if own.status == 403 and request(options, 'GET', MOUNTS, { expect = { 200, 403 } }).status == 403 then
    return 'the token has expired or was revoked', 'get a new token (vault login); then runbook resume', 'token'
  end
  if own.status == 403 and path:find '^auth/token/%a+%-self$' then
    return 'the token lacks the permission, which the policy "default" grants',
      'use a token that has the policy "default"; then runbook resume', 'right'
  end
  local token = own.status == 200 and own.value.data or {}
  local who = token.display_name and 'the token of ' .. token.display_name or 'the token'
  local function rule(of_path, of_method)
    return ('path "%s" { capabilities = [%s] }'):format(of_path, NEEDS[of_method] or '"create", "update"')
  end
  if not operation then
    return who .. ' lacks the permission', 'add this rule to a policy of the token: ' .. rule(path, method), 'right'
  end
  local mount, name = operation.path:match '^([^/]*)/?(.*)'
  for _, policy in ipairs(token.policies or {}) do
    if policy == 'root' then
      return 'no secrets engine is mounted at this path', 'to list the mounts, run: vault secrets list', 'right'
    end
  end
  local place = ('%s/%s/%s'):format(mount, operation.method == 'LIST' and 'metadata' or 'data', name)
  return ('%s lacks the permission, or no secrets engine is mounted at this path'):format(who),
    ('check the path (vault secrets list). If %s/ is a KV version 2 mount, '
      .. 'a policy of the token needs this rule: %s'):format(mount, rule(place, operation.method)), 'right'
end

-- Engines whose GET requests only read. Others, such as database and aws, create credentials for a GET request.
local PASSIVE_ENGINES = {
  cubbyhole = true, generic = true, identity = true, kv = true, pki = true, ssh = true, transit = true,
}
-- The first path segment below the mount, for the settings of any engine.
local SETTINGS = { config = true, role = true, roles = true, ['static-roles'] = true }
local UNWRAPPING = { ['cubbyhole/response'] = true, ['sys/wrapping/rewrap'] = true, ['sys/wrapping/unwrap'] = true }

--- Splits a path into its mount and the rest. Vault reports a mount in a child namespace with the namespace's full
--- path, whose first segments the request's path lacks.
--- @param path string
--- @param reported string the mount's path, as Vault returns it
--- @return string mount
--- @return string rest
local function split_at_mount(path, reported)
  local mount = reported
  while mount ~= '' do
    if (path .. '/'):sub(1, #mount) == mount then
      return mount, path:sub(#mount + 1)
    end
    mount = mount:match '^[^/]*/(.*)$' or ''
  end
  error({
    code = 'RB0704', message = ('vault: %s is not below its reported mount, %s'):format(path, reported),
    hint = 'check the path and the namespace: vault secrets list',
  }, 0)
end

--- Abandons the step of a dry run if the request could spend a wrapping token or create credentials.
local function require_harmless(options, method, path)
  path = path:gsub('^/?v1/', ''):gsub('^/+', '')
  if UNWRAPPING[path] then
    handles.refuse('RB1230', ('vault: %s would spend a single-use wrapping token'):format(path))
  end
  if method ~= 'GET' or not options.token or path:find '^sys/' or path:find '^auth/' then
    return
  end
  local answer = request(options, 'GET', MOUNTS .. '/' .. path, { expect = { 200, 403 } })
  if answer.status == 403 then
    return -- the token has no permission on this mount, so it cannot create anything there
  end
  local mount = answer.value.data
  local segment = select(2, split_at_mount(path, mount.path)):match '^[^/]*'
  if not PASSIVE_ENGINES[mount.type:gsub('^ns_', '')] and not SETTINGS[segment] then
    handles.refuse('RB1230', ('vault: reading %s may create credentials (%s engine)'):format(path, mount.type))
  end
end

--- Asks, and says in plain words why there is no answer; the error's detail.reason is "token", "right" or "sealed".
--- @param operation? table as `refused` takes it
local function ask(options, method, path, call, operation)
  if situation().dry_run then
    require_harmless(options, method, path)
  end
  local wire = method
  if method == 'LIST' then
    wire, call.query = 'GET', handles.over(call.query or {}, { list = true })
  end
  local is_answered, answer = pcall(request, options, wire, path, call)
  if is_answered then
    return answer
  end
  --- @cast answer any
  local detail = type(answer) == 'table' and answer.code == 'RB0704' and answer.detail or {}
  local is_json, said = pcall(json.decode, detail.body or '')
  --- @type any
  local why = is_json and type(said) == 'table' and said.errors and table.concat(said.errors, '; ')
  if detail.status == 403 and not path:find '/login' then
    why, answer.hint, detail.reason = refused(options, method, path, operation)
  elseif detail.status == 503 and (why or ''):find 'sealed' then
    why, answer.hint, detail.reason = 'the server is sealed', 'vault operator unseal; then runbook resume', 'sealed'
  end
  if operation then
    method, path = operation.method, operation.path
  end
  answer.message = why and ('vault, %s %s: %s'):format(method, path, why) or answer.message
  error(answer, 0)
end

local function fail(message, hint, reason, transient)
  error({ code = 'RB0704', message = message, hint = hint, detail = { reason = reason }, transient = transient }, 0)
end

--- Where the values of a path are, and its metadata; the latter only in version 2 of the engine.
local function places(options, path, method)
  path = path:gsub('^/+', '')
  local found = ask(options, 'GET', MOUNTS .. '/' .. path, {}, { method = method, path = path }).value.data
  if (found.options or {}).version ~= '2' then
    return path
  end
  local mount, name = split_at_mount(path, found.path)
  return mount .. 'data/' .. name, mount .. 'metadata/' .. name
end

--- What is there: its values, and the version that a write has to name.
local function read(options, place, metadata)
  local answer = ask(options, 'GET', place, {
    expect = { 200, 404 }, keep = { metadata and '/data/data' or '/data' }, plain = options.plain,
  })
  local found = answer.value.data or {}
  if not metadata then
    return answer.status == 200 and found or nil, 0
  end
  return found.data, found.metadata and found.metadata.version or 0
end

--- A text that is the same for the same values, whether they are secrets or not.
local function print_of(value)
  if type(value) ~= 'table' or next(value) == nil then
    return crypto.sha256(json.encode { value }) -- as JSON, a secret number equals the plain one
  end
  local prints = {}
  for name, part in pairs(value) do
    prints[name] = print_of(part)
  end
  return json.encode(prints)
end

--- Returns the key of the step's flag that the check option has matched, and the function that counts the call.
local function matched_key(options, path)
  return handles.numbered_key(('vault.put %s %s %d'):format(options.namespace or '', path, options.check))
end

--- Notes a successful write, so that its match does not excuse the check of a later one.
--- @param options vault.put.Options
--- @param path string
function client.complete_check(options, path)
  if options.check then
    select(2, matched_key(options, path))()
  end
end

--- Handles the check option for a secret that already has the data. An outdated check is excused only if it matched in
--- an earlier attempt, which may have written that data.
--- @param options vault.put.Options
--- @param path string
--- @param version integer the secret's current version
function client.verify_unchanged(options, path, version)
  local is_outdated = options.check and (options.check == 0 or options.check ~= version)
  if is_outdated and not handles.step_flag((matched_key(options, path))) then
    handles.refuse('RB0704',
      ('vault: %s already has this data, but does not match check = %d'):format(path, options.check),
      'if it does not matter who wrote the data, compare it with vault.get first', { reason = 'changed' })
  end
end

--- Fails if the check option does not match the secret.
--- @param options vault.put.Options
--- @param path string
--- @param there? table the secret's current fields
--- @param version integer its current version
function client.require_version(options, path, there, version)
  if options.check == 0 and there then -- an engine that keeps no versions has only this to say
    fail(('vault: %s already exists'):format(path), 'inspect the existing secret', 'changed')
  elseif options.check and options.check ~= version and (there or options.check ~= 0) then -- 0 also if it was deleted
    fail(('vault: %s was changed by another client: its version is %d, not %d'):format(path, version, options.check),
      'inspect the secret; then runbook resume --rerun STEP (STEP is the step that read the secret)', 'changed')
  elseif options.check then
    handles.step_flag(matched_key(options, path), true)
  end
end

--- Fails if the check option is set. For an unversioned secret that the token may not read.
--- @param options vault.put.Options
--- @param path string
--- @param place string API path of the secret
function client.reject_check(options, path, place)
  if options.check then
    fail(('vault: the check option requires permission to read %s: its secrets engine is not versioned'):format(path),
      ('remove the check option, or add to a policy: path "%s" { capabilities = ["read"] }'):format(place), 'right')
  end
end

client.ask, client.fail, client.places, client.read, client.print_of = ask, fail, places, read, print_of

return client
