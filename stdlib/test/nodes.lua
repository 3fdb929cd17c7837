-- Chainlink nodes for tests of recipes: they answer what chainlink.* would ask them.

local helpers = ...
local data, toml = helpers.part 'data', require 'toml'
local new_keys = helpers.part 'nodes/keys'

local function address_of(url)
  return (url:gsub('/+$', ''))
end

-- A node's own refusal of a request.
local function refused(node, request, status, words, code)
  data.refuse(code or 'RB3404', ('%s responded to %s with %d: %s'):format(node.called, request, status, words), nil,
    { status = status, said = words })
end

local function unreachable(called, why)
  data.refuse('RB3401', ('%s is unreachable: %s'):format(called, why), nil, nil, true)
end

local required = {
  offchainreporting2 = { 'contractID', 'relay', 'relayConfig', 'pluginType', 'pluginConfig' },
  bootstrap = { 'contractID', 'relay', 'relayConfig' },
  workflow = {},
  cron = {},
  webhook = {},
  standardcapabilities = {},
  directrequest = {},
  gateway = {},
}

-- Refuses what a node sees before it changes anything.
local function check_spec(node, request, spec)
  local keys = required[spec.type]
  if not keys or spec.schemaVersion ~= 1 then
    refused(node, request, 422, 'failed to parse TOML: unknown job type or schema version')
  end
  for _, key in ipairs(keys) do
    if spec[key] == nil then
      refused(node, request, 400, 'missing required key ' .. key)
    end
  end
end

-- Refuses keys that the node has not, which it sees late: a job that is replaced is deleted by then.
local function check_keys(node, request, spec)
  if spec.ocrKeyBundleID and not node.keys:has_bundle(spec.ocrKeyBundleID) then
    refused(node, request, 400, 'CreateJobFailed: no such key bundle exists', 'RB3408')
  elseif spec.pluginType == 'plugin' and spec.transmitterID
    and spec.transmitterID:lower() ~= node.keys.address:lower() then
    refused(node, request, 400, 'CreateJobFailed: no such transmitter key exists', 'RB3408')
  end
end

-- The spec as a table, and the externalJobID that it has or gets.
local function read_spec(node, call)
  local read, spec = pcall(toml.decode, call.toml)
  if not read then
    data.refuse('RB3404', 'the job spec is not valid TOML: ' .. (type(spec) == 'table' and spec.message or spec))
  end
  local own, given = spec.externalJobID, call.external_id
  for name, id in pairs { externalJobID = own, external_id = given } do
    if not id:match '^%x+%-%x+%-%x+%-%x+%-%x+$' or #id ~= 36 then
      data.refuse('RB0306', ('%s "%s" is not a UUID'):format(name, id))
    end
  end
  if own and given and own:lower() ~= given:lower() then
    data.refuse('RB0306', ('the job spec has externalJobID %s, but option "external_id" is %s'):format(own, given))
  end
  return spec, (own or given or data.uuid(node.url .. call.toml)):lower()
end

local own_fields = { contractID = 'contract_id', workflowId = 'workflow_id', workflowOwner = 'workflow_owner',
  workflowName = 'workflow_name' }

-- A job as chainlink.jobs lists it.
local function shown(node, job)
  local spec, words = job.spec, (node.options.errors or {})[job.spec.name]
  local result = {
    id = job.id,
    name = spec.name or '',
    type = spec.type,
    external_id = job.external_id,
    errors = data.list { words and { description = words, occurrences = 1 } },
  }
  for theirs, ours in pairs(own_fields) do
    result[ours] = spec[theirs]
  end
  return result
end

local function find_job(node, field, value)
  for _, job in ipairs(node.jobs) do
    if value ~= nil and value ~= '' and (job[field] or job.spec[field]) == value then
      return job
    end
  end
end

-- The job that one of id, external_id and name means.
local function selected(node, call)
  local given = (call.id ~= nil and 1 or 0) + (call.external_id and 1 or 0) + (call.name and 1 or 0)
  if given ~= 1 then
    data.refuse('RB0306', 'specify exactly one of the options id, external_id and name')
  end
  return find_job(node, 'id', call.id ~= nil and tostring(call.id) or nil)
    or find_job(node, 'external_id', call.external_id and call.external_id:lower())
    or find_job(node, 'name', call.name)
end

local function taken(node, job, what)
  data.refuse('RB3406', ('%s already has a job with this %s: job %s, "%s" of type %s'):format(
    node.called, what, job.id, job.spec.name or '', job.spec.type), nil, { id = job.id, external_id = job.external_id })
end

local function add_job(node, request, spec, external_id, id)
  local other = find_job(node, 'external_id', external_id) or nil
  if other then
    taken(node, other, 'externalJobID')
  end
  check_keys(node, request, spec)
  other = find_job(node, 'name', spec.name)
  if other then
    taken(node, other, 'name')
  end
  if not id then
    node.next_job = node.next_job + 1
  end
  local job = { id = id or tostring(node.next_job - 1), external_id = external_id, spec = spec }
  node.jobs[#node.jobs + 1] = job
  return job
end

local function remove_job(node, job)
  for index, one in ipairs(node.jobs) do
    if one == job then
      table.remove(node.jobs, index)
    end
  end
end

local M = {}

function M.health(node)
  local is_ready = node.now >= node.began + data.seconds(node.options.starts or '0s')
  local words = node.options.unhealthy
  return { ready = is_ready, healthy = is_ready and not words, checks = data.list {
    { name = 'EVM.LogPoller', status = words and 'failing' or 'passing', output = words or '' },
    { name = 'JobSpawner', status = 'passing', output = '' },
  } }
end

function M.build_info(node)
  return { version = node.options.version or '2.14.0', commit = data.digits(node.options.version or '2.14.0', 12) }
end

for _, name in ipairs { 'eth_keys', 'p2p_keys', 'ocr2_keys', 'csa_keys', 'aptos_keys' } do
  M[name] = function(node, call)
    return node.keys[name](node.keys, call)
  end
end

function M.create_ocr2_key(node, call)
  return node.keys:add_bundle(call.chain_type)
    or refused(node, 'POST /v2/keys/ocr2/' .. call.chain_type, 400, 'unknown chain type: ' .. call.chain_type)
end

function M.create_aptos_key(node)
  return node.keys:add_aptos()
end

function M.jobs(node)
  local jobs = data.list()
  for index, job in ipairs(node.jobs) do
    jobs[index] = shown(node, job)
  end
  return jobs
end

function M.job(node, call)
  local job = selected(node, call)
  if not job then
    return nil
  end
  local result = shown(node, job)
  result.schema_version, result.spec = 1, data.copy(job.spec)
  result.pipeline = { dotDagSource = job.spec.observationSource or '' }
  return result
end

function M.runs(node, call)
  local job = find_job(node, 'id', tostring(call.job))
  if not job then
    local request = ('GET /v2/jobs/%s/runs?size=%d&page=1'):format(call.job, call.limit or 25)
    refused(node, request, 404, 'job not found', 'RB3405')
  end
  local runs = data.list()
  for index, run in ipairs((node.options.runs or {})[job.spec.name] or {}) do
    runs[index] = index <= (call.limit or 25) and run or nil
  end
  return runs
end

function M.create_job(node, call)
  local spec, external_id = read_spec(node, call)
  local other = find_job(node, 'external_id', external_id)
  if other then
    taken(node, other, 'externalJobID')
  end
  check_spec(node, 'POST /v2/jobs', spec)
  return shown(node, add_job(node, 'POST /v2/jobs', spec, external_id))
end

function M.replace_job(node, call)
  local spec, external_id = read_spec(node, call)
  local id = tostring(call.id)
  local old, other = find_job(node, 'id', id), find_job(node, 'external_id', external_id)
  if not old then
    data.refuse('RB3405', ('%s has no job %s'):format(node.called, id))
  elseif other and other ~= old then
    taken(node, other, 'externalJobID')
  end
  local request = 'PUT /v2/jobs/' .. id
  check_spec(node, request, spec)
  remove_job(node, old)
  local made, job = pcall(add_job, node, request, spec, external_id, id)
  if not made then
    if type(job) == 'table' then
      job.message = ('%s; the node had already deleted job %s'):format(job.message, id)
      job.hint = 'correct the spec, then runbook resume to create the new job'
    end
    error(job, 0)
  end
  return shown(node, job)
end

function M.delete_job(node, call)
  local job = selected(node, call)
  if not job then
    return { deleted = false }
  end
  remove_job(node, job)
  local result = shown(node, job)
  result.errors, result.deleted = nil, true
  return result
end

function M.replay(node, call)
  local block, chain = tostring(call.block), tostring(call.chain_id)
  if bigint(block) < 1 then
    data.refuse('RB0306', 'option "block" (the first block to replay) must be at least 1')
  elseif not node.keys:has_chain(chain) then
    refused(node, ('POST /v2/replay_from_block/%s?evmChainID=%s&force=false'):format(block, chain), 422,
      'chain id does not match any local chains: ' .. chain)
  end
  node.replays[('chain %s from %s'):format(chain, block)] = true
  return { block = block, chain_id = chain, message = 'Replay started' }
end

local function bridge_of(node, name)
  return node.bridges[name] and { name = name, bridge_url = node.bridges[name], confirmations = 0 }
end

function M.bridges(node)
  local bridges = data.list()
  for index, name in ipairs(data.keys(node.bridges)) do
    bridges[index] = bridge_of(node, name)
  end
  return bridges
end

function M.bridge(node, call)
  return bridge_of(node, call.name)
end

function M.put_bridge(node, call)
  if not call.name:match '^[%w_-]+$' then
    data.refuse('RB0306', ('"%s" is not a valid bridge name: use letters, digits, - and _'):format(call.name))
  end
  local is_changed = node.bridges[call.name] ~= call.bridge_url
  node.bridges[call.name] = call.bridge_url
  return { name = call.name, bridge_url = call.bridge_url, changed = is_changed }
end

local function new_node(url, options)
  local node = { url = url, options = options, jobs = {}, next_job = 1, replays = {}, called = url,
    bridges = data.copy(options.bridges or {}), keys = new_keys(url, options) }
  for _, text in ipairs(options.jobs or {}) do
    local spec, external_id = read_spec(node, { toml = text })
    check_spec(node, 'POST /v2/jobs', spec)
    add_job(node, 'POST /v2/jobs', spec, external_id)
  end
  return node
end

-- Refuses who may not ask the node.
local function check_login(node, call)
  local ways = ((call.api_key or call.api_secret) and 1 or 0) + (call.email and 1 or 0) + (call.credentials and 1 or 0)
  if ways ~= 1 then
    data.refuse('RB0306', node.called .. ': specify exactly one of: email and password; credentials; api_key and '
      .. 'api_secret')
  end
  if node.options.refuses then
    refused(node, 'POST /sessions', 401, node.options.refuses, 'RB3402')
  end
end

--- Chainlink nodes by their addresses: a stand-in for the module chainlink. Where none is named, every address has one.
--- `state()` has jobs by name, bridges, replays and the number of keys of each, by address.
--- ```lua
--- local nodes = test.nodes { ['http://node1:6688'] = { starts = '1m' }, ['http://node2:6688'] = { down = true } }
--- ```
--- @param options? table<string, test.NodeOptions>
--- @return table
return function(options)
  local nodes = {}
  for key, value in pairs(options or {}) do
    local url = address_of(type(key) == 'number' and value or key)
    nodes[url] = new_node(url, type(value) == 'table' and value or {})
  end
  local all_answer = next(nodes) == nil

  local function node_of(call)
    local url = address_of(call.url)
    if all_answer then
      nodes[url] = nodes[url] or new_node(url, {})
    end
    local address = data.shown_address(url)
    local called = call.node and ('%s (%s)'):format(call.node, address) or address
    local node = nodes[url] or unreachable(called, 'test.nodes has no node at this URL')
    node.now = math.max(node.now or 0, call.at or 0)
    node.began, node.called = node.began or node.now, called
    local down = node.options.down
    if down == true or type(down) == 'string' and node.now < node.began + data.seconds(down) then
      unreachable(called, 'connection refused')
    end
    return node
  end

  local functions = {}
  for name, answer in pairs(M) do
    functions[name] = function(call)
      local node = node_of(call)
      if name ~= 'health' then
        check_login(node, call)
      end
      return answer(node, call)
    end
  end
  local stand_in = data.stand_in('chainlink', functions, function() end)

  --- All that the nodes hold.
  function stand_in.state()
    local state = {}
    for url, node in pairs(nodes) do
      local jobs = {}
      for _, job in ipairs(node.jobs) do
        jobs[job.spec.name or job.external_id] = { external_id = job.external_id, spec = data.copy(job.spec) }
      end
      state[url] = {
        jobs = jobs,
        bridges = data.copy(node.bridges),
        replays = data.keys(node.replays),
        keys = node.keys:count(),
      }
    end
    return state
  end

  return stand_in
end
