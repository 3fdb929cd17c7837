-- For the tests of these recipes alone: their data, and a project whose recipes act on a chain of its own, which is
-- real, and on nodes that the test answers for.

local crypto = require 'crypto'
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'
local jsonrpc = require 'jsonrpc'
local service = require 'service'
local test = require 'test'

local M = {
  --- Who deploys and pays, and somebody else.
  ACCOUNT = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266',
  OTHER = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8',
  --- Transactions of the first run of 01: two contracts, their configurations, a transmitter.
  FIRST_RUN = 5,
  BYTECODE = 'tests/support/contracts/artifacts',
}

local DATA = 'tests/recipes/crib/data/'
-- A tested run looks for files beside its recipe in its own folder.
local TEMPLATES = 'recipes/crib/templates'
local KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80'
local CHAIN_ID = 31337
-- When all of the chains begin, so that they are the same.
local GENESIS = '1790000000'

--- Reads a JSON file of the test data. For its source, see tests/recipes/crib/README.md.
--- @return any
function M.read(name)
  return json.decode(fs.read(DATA .. name))
end

--- Expects a text to have the checksum that rendering.json lists under this name.
function M.expect_text(name, text)
  if crypto.sha256(text) ~= M.read('rendering.json').sha256[name] then
    error(('%s does not match its checksum in rendering.json:\n%s'):format(name, text), 2)
  end
end

--- Expects an error that says this.
--- @return table the error
function M.refused(sentence, work, ...)
  local ok, raised = pcall(work, ...)
  assert(not ok, 'accepted, though: ' .. sentence)
  assert(raised.message:find(sentence, 1, true), raised.message .. '\n  does not say: ' .. sentence)
  return raised
end

--- Expects each of these texts in what a run said: its log, its error, its outputs.
function M.says(run, ...)
  local problem = run.error or {}
  local said = table.concat({
    table.concat(run.log, '\n'), problem.message or '', problem.hint or '', json.encode { run.outputs },
  }, '\n')
  for _, text in ipairs { ... } do
    if not said:find(text, 1, true) then
      error(('it does not say: %s\n%s'):format(text, said), 2)
    end
  end
end

--- How often a run has made a call.
function M.count(run, name)
  local count = 0
  for _, call in ipairs(run.calls) do
    count = count + (call.name == name and 1 or 0)
  end
  return count
end

--- Where the account's transaction with this nonce creates a contract: 0 is the OCR3 contract, 1 the forwarder.
function M.created(nonce)
  return eth.create_address { from = M.ACCOUNT, nonce = nonce }
end

--- Keys of ten nodes: five that run workflows, five that watch prices, the bootstrap node first in each.
function M.two_dons()
  local sets, all = M.read 'node_sets.json', {}
  for _, name in ipairs { 'Workflow', 'StreamsTrigger' } do
    for _, entry in ipairs(sets[name].NodeKeys) do
      all[#all + 1] = entry
    end
  end
  return all
end

--- The DON that runs workflows, as the parameter dons has it.
--- @param nodes integer how many
function M.workflow_don(nodes)
  return {
    name = 'workflow', prefix = 'ks-wf-', nodes = nodes, bootstrap = 1, f = 1, accepts_workflows = true,
    capabilities = { { id = 'offchain_reporting@1.0.0', type = 'consensus' } },
  }
end

--- @class crib.Project
--- @field url string of its chain
--- @field files table<string, string> of the project: a test may change them between two runs
--- @field env table<string, string>
--- @field calls table as test.Options has them, beside chain and nodes
--- @field answers? table as test.Options has them
--- @field timeout? string as test.Options has it
--- @field write_target? string passed to the recipes that have this parameter
--- @field recipes string their folder, from the tests on
--- @field keys table[] entries of PublicKeys.json, one for each node
--- @field nodes table<string, test.NodeOptions> by address: http://node1 is the bootstrap node
local Project = {}
Project.__index = Project

--- Has nodes with these keys, and a file that lists them.
--- @param keys table[] entries of PublicKeys.json
--- @param settings? table<integer, test.NodeOptions> by position
function Project:use_nodes(keys, settings)
  local lines = {}
  self.keys, self.nodes = keys, {}
  for index, entry in ipairs(keys) do
    local url = 'http://node' .. index
    local options = (settings or {})[index] or {}
    options.version = options.version or '2.18.0'
    options.keys = {
      eth = entry.EthAddress, p2p = entry.P2PPeerID, ocr2 = entry.OCR2BundleID,
      csa = entry.CSAPublicKey:gsub('^csa_', ''),
    }
    self.nodes[url] = options
    lines[index] = ('%s admin@chain.link node-password-%d\n'):format(url, index)
  end
  self.files['nodes.txt'] = table.concat(lines)
  self:fund_others '0.05 ether'
  self.stand_in = test.nodes(self.nodes)
end

--- Asks the node of the chain, which can do what no chain does: anvil_setBalance.
function Project:rpc(method, ...)
  return jsonrpc.call { url = self.url, method = method, params = { ... }, idempotent = true }
end

function Project:set_balance(address, amount)
  self:rpc('anvil_setBalance', address, bigint(amount):to_hex())
end

--- Gives all transmitters of 01 but the first this much. What they need is what they have unless a test says otherwise:
--- payments that are sent side by side are in one block now and in two then, what --crash takes for a difference.
function Project:fund_others(amount)
  for position = 3, 5 do
    self:set_balance(self.keys[position].EthAddress, amount)
  end
end

--- In ether, as text.
function Project:balance(address)
  return eth.balance({ address, url = self.url }):format 'ether'
end

--- How many transactions the account has sent.
function Project:sent()
  return eth.nonce { M.ACCOUNT, url = self.url }
end

--- @return integer how often the OCR3 contract was configured
--- @return integer in which block last
function Project:configured()
  local details = eth.call {
    'latestConfigDetails() returns (uint32 count, uint32 block, bytes32 digest)', to = M.created(0), url = self.url,
  }
  return bigint(details.count):to_number(), bigint(details.block):to_number()
end

--- The specs of the jobs on a node, by name.
--- @param position integer of the node, 1 is the bootstrap node
function Project:jobs(position)
  local specs = {}
  for name, job in pairs(self.stand_in.state()['http://node' .. position].jobs) do
    specs[name] = job.spec
  end
  return specs
end

--- Their names, in their order: 'Keystone, keystone_workflow'.
function Project:job_names(position)
  local names = {}
  for name in pairs(self:jobs(position)) do
    names[#names + 1] = name
  end
  table.sort(names)
  return table.concat(names, ', ')
end

--- Changes the one place of a file where this stands.
function Project:edit(file, from, to)
  local text = self.files[file]
  local first, last = text:find(from, 1, true)
  self.files[file] = text:sub(1, first - 1) .. to .. text:sub(last + 1)
end

--- Sends a transaction of the account that no run knows of, and waits until it is in a block.
--- @param to? string address, nil to create a contract
function Project:send(to, data)
  eth.wait { hash = self:rpc('eth_sendTransaction', { from = M.ACCOUNT, to = to, data = data }), url = self.url }
end

--- Brings a report to the forwarder, as nodes do once their workflow runs.
function Project:report_to(receiver)
  self:send(M.created(1), eth.encode_call {
    'report(address receiver, bytes rawReport, bytes context, bytes[] signatures)', { receiver, '0x12', '0x', {} },
  })
end

--- What a crash must not change on the chain.
local function held(at)
  local found = { sent = at:sent(), events = {}, balances = {} }
  for index, event in ipairs(at:rpc('eth_getLogs', { fromBlock = '0x0' })) do
    found.events[index] = { event.address, event.topics, event.data }
  end
  for index, entry in ipairs(at.keys) do
    found.balances[index] = at:balance(entry.EthAddress)
  end
  return found
end

--- The files as a run has left them: a test may change them before the next one.
local function keep(at, run, exit)
  at.files, at.left = {}, {}
  for _, path in ipairs(fs.glob { '**/*', root = run.folder }) do
    if path:find(TEMPLATES, 1, true) ~= 1 and path:find(M.BYTECODE, 1, true) ~= 1
      and fs.stat(run.folder .. '/' .. path).type == 'file' then
      at.files[path] = fs.read(run.folder .. '/' .. path)
      at.left[path] = at.files[path]
    end
  end
  if run.exit ~= (exit or 0) then
    error(('exit %d: %s\n%s'):format(run.exit, json.encode { run.error }, table.concat(run.log, '\n')), 3)
  end
  return run
end

--- What a test has changed of the files since.
local function changed_files(at)
  local changed = {}
  for path, content in pairs(at.files) do
    changed[path] = content ~= at.left[path] and content or nil
  end
  for path in pairs(at.left) do
    if not at.files[path] then
      fs.remove(at.last.folder .. '/' .. path)
    end
  end
  return changed
end

local function options_of(at, params)
  local calls = { at.stand_in, eth = test.real, jsonrpc = test.real }
  for name, answer in pairs(at.calls) do
    calls[type(name) == 'number' and name + 1 or name] = answer
  end
  local payments = {} -- sent side by side, they may lie in other blocks after a crash
  for index, entry in ipairs(at.keys) do
    payments[index] = ('steps.fund transmitters/%s.result'):format(entry.EthAddress)
  end
  return {
    params = params, files = changed_files(at), env = at.env, calls = calls, answers = at.answers,
    timeout = at.timeout or false,
    may_differ = payments,
    state = function()
      return held(at)
    end,
  }
end

--- Runs a recipe as somebody types it next in this project, with the parameters that most take, and these.
--- @param recipe string its name
--- @param params? table
--- @param exit? integer that it is to end with, 0 if absent
--- @return test.Run
function Project:run(recipe, params, exit)
  local usual, all = {
    chain_id = CHAIN_ID,
    node_list = not (params or {}).context and 'nodes.txt' or nil,
    ocr3_bytecode_file = M.BYTECODE .. '/OCR3Capability.bin',
    forwarder_bytecode_file = M.BYTECODE .. '/KeystoneForwarder.bin',
  }, {}
  if recipe == 'provision' or (params or {}).only_set_config then -- these files are for one DON, and for deploying
    usual.ocr3_bytecode_file, usual.forwarder_bytecode_file = nil, nil
  end
  local text = fs.read(('recipes/crib/%s.lua'):format(recipe))
  for name, value in pairs(usual) do
    all[name] = (text:find("'" .. name .. "'", 1, true) or text:find('fixed_' .. name)) and value or nil
  end
  if text:find 'write_target' or text:find 'workflows%.parameters' then
    all.write_target = self.write_target
  end
  for name, value in pairs(params or {}) do
    all[name] = value
  end
  local status = self.last and self.last.status
  if status and status ~= 'ok' and status ~= 'cancelled' then
    self.last:cancel()
  end
  local options = options_of(self, all)
  options.after, options.files[TEMPLATES], options.files[M.BYTECODE] = self.last, test.real, test.real
  self.last = test.run(self.recipes .. recipe .. '.lua', options)
  return keep(self, self.last, exit)
end

--- From now on it is another folder that has the same files, and knows nothing else: a colleague's.
function Project:move()
  self.last, self.left = nil, {}
end

--- Goes on with a run, with the files and nodes of now.
--- @param params? table that are another now
--- @param exit? integer
function Project:resume(run, params, exit)
  local all = {}
  for _, given in ipairs { run.options.params, params or {} } do
    for name, value in pairs(given) do
      all[name] = value
    end
  end
  return keep(self, run:resume(options_of(self, all)), exit)
end

--- Resumes a run after an edit of `file`. It must ask, and every undecided step is kept.
function Project:resume_after_edit(run, file, exit)
  local problem = self:resume(run, {}, 11).error
  assert(problem.message:find(file .. ' has changed', 1, true), problem.message)
  local options = options_of(self, run.options.params)
  options.reuse = {}
  for _, name in problem.hint:gsub('\n', ' '):gsub('$', ' '):gmatch "%-%-ANSWER ('?)([^']-)%1 " do
    table.insert(options.reuse, name)
  end
  return keep(self, run:resume(options), exit)
end

local started, running = 0, {}

--- Starts a server for one test.
--- @param servers table<string, boolean> the test's own, by name
--- @param words string[] program and arguments, as service.start takes them
--- @return string its address
local function start(servers, words)
  started = started + 1
  words.name, words.port, words.ready = 'server-' .. started, 'auto', { port = true }
  servers[words.name], running[words.name] = true, true
  return 'http://127.0.0.1:' .. service.start(words).port
end

local function stop(servers)
  for name in pairs(servers) do
    service.stop { name = name }
    running[name] = nil
  end
end

finally(function() -- of tests that were cut off
  stop(running)
end)

--- From now on recipes speak to the chain by a node that gets lost after every other transaction that it is sent.
function Project:lose_sends()
  self.env.KEYSTONE_ETH_HTTP_URL = start(self.servers, { 'node', DATA .. '../losing_node.mjs', '{port}', self.url })
end

--- A test with a project of its own: five nodes, and a chain on which nothing is.
--- @param name string
--- @param work fun(at: crib.Project)
function M.test(name, work)
  test(name, function()
    -- The platform's own package: killing npm's wrapper around it would leave it running.
    local binary = fs.glob('examples/node_modules/@foundry-rs/anvil-*/bin/anvil')[1]
      or fail { 'anvil is not installed', hint = 'sh examples/setup.sh node' }
    local servers = {}
    local at = setmetatable({
      url = start(servers, { binary, '--port', '{port}', '--silent', '--timestamp', GENESIS }), servers = servers,
      calls = {}, recipes = '../', left = {}, write_target = 'write_31337@1.0.0',
      files = { ['ocr_config.json'] = fs.read(DATA .. 'ocr_config.json') },
    }, Project)
    at.env = { KEYSTONE_ACCOUNT_KEY = KEY, KEYSTONE_ETH_HTTP_URL = at.url, DEVSPACE_NAMESPACE = 'crib-test' }
    at:use_nodes(M.read 'PublicKeys.json')
    local ok, problem = pcall(work, at)
    stop(servers)
    if not ok then
      error(problem, 0)
    end
  end)
end

return M
