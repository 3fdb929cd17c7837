-- Chainlink nodes for tests of recipes: they answer what chainlink.* would ask them.

local helpers = ...
local data, node_jobs = helpers.part 'data', helpers.part 'nodes/jobs'
local new_keys = helpers.part 'nodes/keys'
local refused = node_jobs.refused

local function address_of(url)
  return (url:gsub('/+$', ''))
end

local function unreachable(called, why)
  data.refuse('RB3401', ('%s is unreachable: %s'):format(called, why), nil, nil, true)
end

local M = {}

for name, answer in pairs(node_jobs.functions) do
  M[name] = answer
end

function M.health(node)
  local is_ready = node.now >= node.began + data.seconds(node.options.starts or '0s') and not node.has_capability
  local words = node.options.unhealthy
  return { ready = is_ready, healthy = is_ready and not words, checks = data.list {
    { name = 'EVM.LogPoller', status = words and 'failing' or 'passing', output = words or '' },
    { name = 'JobSpawner', status = 'passing', output = '' },
    node.has_capability and { name = 'PluginOCR3Capability.OCR3ReportingPluginFactory', status = 'failing',
      output = 'service is "Unstarted", not started' } or nil,
  } }
end

function M.metrics(node, call)
  local samples = data.list()
  if node.options.metrics == false then
    return { readable = false, reason = '/metrics returned status 401', samples = samples }
  elseif call.name == 'process_start_time_seconds' then
    samples[1] = { labels = {}, value = node.began + node.restarts }
  end
  for _, job in ipairs(node.jobs) do
    if call.name == 'ocr3_committed_sequence_number' and job.consensus == 'running' then
      job.rounds = (job.rounds or 0) + (node.options.commits == false and 0 or 1)
      samples[1] = { value = job.rounds, labels = { job_name = job.spec.name or '',
        config_digest = '0001' .. ('0'):rep(60), offchain_public_key = ('0'):rep(64) } }
    end
  end
  return { readable = true, samples = samples }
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
  local node = { url = url, options = options, jobs = {}, next_job = 1, replays = {}, called = url, restarts = 0,
    bridges = data.copy(options.bridges or {}), keys = new_keys(url, options) }
  for _, text in ipairs(options.jobs or {}) do
    node_jobs.store(node, { toml = text })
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
      if name ~= 'health' and name ~= 'metrics' then
        check_login(node, call)
      end
      return answer(node, call)
    end
  end
  local stand_in = data.stand_in('chainlink', functions, function() end)

  --- Restarts a node, which starts its jobs again.
  --- @param url string
  function stand_in.restart(url)
    local node = assert(nodes[address_of(url)], 'test.nodes has no node at this URL')
    node.restarts, node.has_capability = node.restarts + 1, false
    for _, job in ipairs(node.jobs) do
      node_jobs.start(node, job)
    end
  end

  --- Returns how often a node was restarted.
  --- @param url string
  --- @return integer
  function stand_in.restarts(url)
    return assert(nodes[address_of(url)], 'test.nodes has no node at this URL').restarts
  end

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
