-- Tests of recipes, for `runbook test`: what `require 'test'` gives. Each test is a step of the session that runs its
-- file. A run under test is a process of its own, and the test answers its calls.
local raw = ...

local function part(name, ...)
  return assert(load(raw.source(name), '=test/' .. name))(...)
end

local failure = part 'failure'
local answers = part('answers', failure, part('redirect', failure))
local compare = part 'compare'
local recording = part 'recording'
local may_ask = part 'may_ask'
local operator = part('operator', may_ask)
local tested_run = part('tested_run', raw, answers, failure, recording, may_ask, operator)
local crash = part('crash', compare, part('suspects', compare), may_ask, part 'varying_files', operator,
  part('findings', operator))
local generated = part('generated', answers)
local plan_calls = part('plan_calls', compare)
local plan = part('plan', plan_calls, part('plan_check', compare, plan_calls))

-- What stand-ins are made of, and each other.
local parts = {}
local helpers = { failure = failure.new, json = require 'json', yaml = require 'yaml' }
function helpers.part(name)
  parts[name] = parts[name] or part(name, helpers)
  return parts[name]
end

local M = {}
local tests, settings = {}, {}
local count = 0 -- of runs
local is_end_checked = false -- only the first run of a generated test must reach the end
local others = {} -- runs in steps of tests
local runs = setmetatable({}, { __mode = 'k' }) -- of each test, by the coroutine that it runs in

--- Declares a test: `test('description', function() … end)`. The test fails if the function raises an error.
--- @param name string
--- @param fn function
local function declare(_, name, fn)
  if type(name) ~= 'string' or type(fn) ~= 'function' then
    error("declare a test as test('description', function() … end)", 2)
  end
  tests[#tests + 1] = { name = name, fn = fn }
end

--- Runs a recipe until it finishes, fails or waits for an operator.
--- ```lua
--- local test = require 'test'
--- test('deploys', function()
---   local calls = { ['process.run'] = { stdout = 'v1' } }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'ok')
--- end)
--- ```
--- @param recipe string path of the recipe, relative to the test file
--- @param options? test.Options
--- @return test.Run
function M.run(recipe, options)
  local after = (options or {}).after
  if after ~= nil and not tested_run.is_run(after) then
    error('the `after` option must be a run returned by test.run', 2)
  end
  if (options or {}).retry_failed then
    error('a new run has no failed items; use run:resume { retry_failed = true }', 2)
  end
  if (options or {}).later then
    error("a new run has no earlier session; use run:resume { later = '3d' }", 2)
  end
  if options and (options.reuse or options['repeat']) then
    error("a new run has no conflicts; pass reuse or ['repeat'] to run:resume", 2)
  end
  count = count + 1
  local trial = crash.trial()
  if settings.crash and not trial then
    error('with --crash, call test.run directly in the test function, not inside a step', 2)
  end
  local plan_trial = plan.trial()
  if settings.plan and not plan_trial then
    error('with --plan, call test.run directly in the test function, not inside a step', 2)
  end
  local timed = trial or plan_trial
  local folder = recipe_folder()
  local base = folder:find '^/' and folder or folder == '.' and settings.root or settings.root .. '/' .. folder
  local run = tested_run.new({
    recipe = recipe:find '^/' and recipe or base .. '/' .. recipe, root = settings.root, base = base,
    home = settings.folder .. '/' .. count, at = settings.at + (timed and timed.later or 0), trial = trial,
    plan_trial = plan_trial,
  }, options or {})
  table.insert(runs[coroutine.running()] or others, run)
  return run:start()
end

--- @class test.Options
--- @field after? test.Run start in the directory of this earlier run. Its files, project state, services,
---   environment and mocks carry over; mocks given in `calls` take precedence
--- @field edition? integer accepted and ignored
--- @field fresh? boolean start even if the recipe has an unfinished run in the `after` directory, like --fresh
--- @field timeout? string|false stop each session after this duration, like --timeout
--- @field scheduled_time? string the result of `scheduled_time()`, as a timestamp: '2030-01-01T02:30:00Z'
--- @field limit? string select the items of loops that have the option `limit`, like --limit: 'web*,!web3'
--- @field retry_failed? boolean for one `resume`: retry the items whose failure was tolerated, like --retry-failed
--- @field later? string for one `resume`: first advance the clock by this duration, such as '3d'
--- @field reuse? string|string[] for one `resume`: steps whose conflicts get the earlier result, like --reuse
--- @field repeat? string|string[] for one `resume`: steps whose conflicting calls are made again, like --repeat
--- @field calls? table mocks, by call name: { ['process.run'] = { stdout = 'v1' } }
--- @field params? table parameters of the recipe
--- @field params_file? string|string[] parameter files, like -P; looked up in the run's directory, then next to the
---   test
--- @field env? table environment variables, including secrets; PATH is inherited
--- @field answers? table answers by step: true or false for a gate, { field = value } or false for a question
--- @field files? table files in the run's directory: { 'values.yaml' } copies a file that is next to the test,
---   { ['a.txt'] = 'text' } writes a file, and { ['node_modules'] = test.real } links to the project's directory
--- @field state? fun(run: test.Run): any returns additional values that a crash must not change
--- @field may_differ? string[] values that a crash may change, named as in the failure message: 'outputs.attempts'
--- @field may_ask? string[] steps, including their nested steps, that may need an operator's decision after a crash;
---   * is a wildcard within one step name. Examples: 'mail', 'hosts/*/restart'

--- @class test.Run
--- @field status string 'ok', 'failed', 'waiting', 'interrupted', 'unknown', 'cancelled' or 'undone'
--- @field exit integer the exit code that runbook run would return
--- @field error? table { code, message, hint, path }
--- @field outputs table
--- @field steps table by path: { state, result, error, attempts }
--- @field calls table[] { name, step, options, result } of each external call, in order
--- @field conflicts table[] { kind, step, call, text, asked } of each conflict that the run has warned or asked about
--- @field waits table[] { step, why, shown, since, checked, until } of each suspended wait
--- @field open_requests table[] { id, text } of each request that `note` has opened and not closed
--- @field log string[] lines that the recipe logged
--- @field folder string the run's working directory
--- @field resume fun(self: test.Run, options?: test.Options): test.Run continues the run, like runbook resume
--- @field cancel fun(self: test.Run, options?: test.Options): test.Run ends the run permanently, like runbook cancel
--- @field undo fun(self: test.Run, options?: test.Options): test.Run rolls the run back, like runbook undo

--- Returns a mock result for `calls` that makes the call fail.
--- ```lua
--- local test = require 'test'
--- test('stops if a command fails', function()
---   local calls = { process = test.failure('RB0612', 'the command failed') }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'failed')
--- end)
--- ```
--- @param code string error number: 'RB3105'
--- @param message string the error message
--- @param fields? table transient = true, detail = {…}; unknown = true if the outcome of the call is unknown
--- @return table
function M.failure(code, message, fields)
  return failure.new(code, message, fields)
end

--- Disables mocking for one entry. In the `calls` option, test.real makes the real call, and test.real(fn) runs
--- fn(call) first. In the `files` option, test.real links to the project's own file or directory.
M.real = answers.real

--- Compares two values field by field, and raises an error that shows the first difference.
--- ```lua
--- local test = require 'test'
--- test('compares tables', function() test.equal({ port = 80 }, { port = 80 }) end)
--- ```
--- @param found any the actual value
--- @param expected any the expected value
function M.equal(found, expected)
  local difference = compare.first_difference(expected, found)
  if difference then
    error(difference, 2)
  end
end

--- Returns a mock that gives these results in order and then repeats the last. Each session restarts the sequence.
--- ```lua
--- local test = require 'test'
--- test('waits for the service', function()
---   local calls = { ['http.get'] = test.in_order({ status = 503 }, { status = 200 }) }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'ok')
--- end)
--- ```
--- @param ... any the mocks
--- @return function
function M.in_order(...)
  local list = { ... }
  local next_one, session = 1, nil
  return function(call)
    if session ~= call.session then
      next_one, session = 1, call.session
    end
    local answer = list[math.min(next_one, #list)]
    next_one = next_one + 1
    return type(answer) == 'function' and answer(call) or answer
  end
end

--- @class test.ClusterOptions
--- @field objects? table[] manifests of objects that already exist and are running. Their namespaces are created too.
---   A `status` given in a manifest never changes. A ResourceQuota applies to all objects created later
--- @field namespaces? string[] additional, empty namespaces
--- @field version? string Kubernetes version (default: 1.32)
--- @field starts? string how long pods take to become ready (default: 3s)
--- @field broken? string[] images that cannot be pulled: 'web:2.0'
--- @field crashing? string[] images whose containers exit immediately
--- @field exec? fun(call: table): string|table output of a command in a container, or { code, stdout, stderr }
--- @field logs? table<string, string|fun(call: table): string> container logs, keyed by 'deployment/web' or
---   'pod/web-0'
--- @field files? table<string, string> files in every container, by path, for kubectl.cp
--- @field ports? table<string, integer> port on 127.0.0.1 that kubectl.port_forward returns, keyed by 'service/web'
--- @field urls? table<string, string> manifests, by the URL they are downloaded from
--- @field kinds? string[] custom resource kinds: 'Widget.example.com', or 'Site*.example.com' if cluster-scoped
--- @field status? table<string, fun(object: table, seconds: number): table> mock controllers, by kind. Each returns
---   an object's status; `seconds` is the time since the object last changed
--- @field contexts? string[] kubeconfig contexts, the current context first (default: any name is accepted)
--- @field server? string URL of the API server
--- @field user? string name of the authenticated user (default: admin)
--- @field denied? string[] actions that kubectl.can_i reports as forbidden: 'create deployments'

--- Returns a mock Kubernetes cluster for `calls` (module kubectl).
--- ```lua
--- local test = require 'test'
--- test('stops if the image is missing', function()
---   local calls = { test.cluster { broken = { 'web:2.0' } } }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'failed')
--- end)
--- ```
--- @param options? test.ClusterOptions
--- @return table
function M.cluster(options)
  return helpers.part 'cluster'(options or {})
end

--- @class test.ChainOptions
--- @field chain_id? integer default: 31337
--- @field genesis? string hash of block 0
--- @field accounts? table<string, string|bigint> balances by address: '10 ether'
--- @field contracts? table<string, table<string, function>> mock contracts, by address or by the name of the artifact
---   passed to eth.deploy: { balanceOf = function(state, call, account) return state[account] or 0 end }
--- @field deployments? table<string, string> addresses of existing named deployments, for eth.deployed
--- @field storage? table<string, table<string, string>> 32-byte words by address and slot, both in hex
--- @field sender? string the sender address for calls that pass a private key without using an eth.chain handle
--- @field gas_price? string|bigint default: 1 gwei
--- @field block_time? string interval between blocks (default: one block per transaction)

--- Returns a mock Ethereum chain for `calls` (module eth).
--- ```lua
--- local test = require 'test'
--- test('deploys on Sepolia', function()
---   local calls = { test.chain { chain_id = 11155111 } }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'ok')
--- end)
--- ```
--- @param options? test.ChainOptions
--- @return table
function M.chain(options)
  return helpers.part 'chain'(options or {})
end

--- @class test.NodeOptions
--- @field refuses? string reject every login with this message: 'Invalid password'
--- @field down? boolean|string true: the node never responds; '30s': it is down for that long after the first request
--- @field starts? string how long the node takes to become ready after the first request
--- @field unhealthy? string the failure that its health check reports
--- @field version? string default: 2.14.0
--- @field commits? boolean false: the metric ocr3_committed_sequence_number does not rise with each read
--- @field metrics? boolean false: the metrics are not readable
--- @field start_error? string why the node cannot start jobs; create_job and replace_job then fail
--- @field chain_ids? (string|integer)[] EVM chains that the node has a key for (default: all)
--- @field balance? string|bigint balance of each EVM key (default: 1 ether)
--- @field keys? table<string, string> { eth, p2p, csa, ocr2, aptos }: address, peer ID and key IDs (default: generated)
--- @field jobs? string[] TOML specs of the jobs that already exist
--- @field errors? table<string, string> error message of a job, by job name
--- @field runs? table<string, table[]> job runs, newest first, by job name
--- @field bridges? table<string, string> bridge URLs by name

--- Returns mock Chainlink nodes for `calls` (module chainlink).
--- As on a real node, an OCR3 oracle job that follows a deleted or replaced one commits no rounds until
--- `restart(url)`. `restarts(url)` counts the restarts.
--- ```lua
--- local test = require 'test'
--- test('waits for a slow node', function()
---   local calls = { test.nodes { ['https://node1.example'] = { starts = '30s' } } }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'ok')
--- end)
--- ```
--- @param options? table<string, test.NodeOptions> by node URL
--- @return table
function M.nodes(options)
  return helpers.part 'nodes'(options or {})
end

--- Returns a mock for `calls` that replays recorded results of the real tools.
--- Record them with `runbook test --record`.
--- ```lua
--- local test = require 'test'
--- test('deploys as recorded', function()
---   local calls = { test.recorded() }
---   test.equal(test.run('deploy.lua', { calls = calls }).status, 'ok')
--- end)
--- ```
--- @param name? string name of the recording, if the test file uses several
--- @return table
function M.recorded(name)
  local file = settings.file:gsub('%.lua$', name and '.' .. name .. '.json' or '.json')
  return recording.new(file, settings.record, answers.is_in_lua)
end

-- Serves mocks to the sessions of a project that are started with --mocks, and never returns. `runbook demo bitte`
-- uses it; it is not part of the test API.
function M.serve(project, calls)
  part('server', raw, answers, tested_run).serve(project, calls)
end

-- The body of the test that is generated for a recipe; it is not part of the test API. Only the first run is checked,
-- because --crash and --plan compare the later ones with it.
function M.run_generated(recipe, options)
  local run = M.run(recipe, options)
  generated.approve_gates(run)
  if not is_end_checked then
    generated.check_end(run)
    is_end_checked = true
  end
end

-- Calls the function of a test, and leaves nothing of its runs. What it raises says why its last run did not end well.
local function perform(fn)
  local own = {}
  runs[coroutine.running()] = own
  local ok, problem = pcall(fn)
  for _, run in ipairs(own) do
    tested_run.clear(run)
  end
  if ok or crash.is_over(problem) then
    return
  end
  local text = type(problem) == 'table' and problem.message or tostring(problem)
  local ended = own[#own] and own[#own].error
  local is_asked = ended and ended.code == 'RB0119'
  error(ended and ('%s\nrun error: %s %s%s'):format(text, ended.code, ended.message, is_asked
    and ("\n  use answers = { ['%s'] = true } to approve a gate, or { field = value } to answer a "
      .. 'question'):format(ended.path) or '')
    or text, 0)
end

-- When this share of the time until `ends` is over; nil: never.
local function end_of_share(ends, share)
  return ends and now() + (ends - now()) * math.min(1, share)
end

-- Runs what the file has declared; `runbook test` says how.
function M.run_all(given)
  for key, value in pairs(given) do
    settings[key] = value
  end
  answers.know(settings.primitives)
  local chosen = {}
  for _, test in ipairs(tests) do
    if test.name:find(settings.filter or '', 1, true) then
      chosen[#chosen + 1] = test
    end
  end
  local waiting, ends_file = #chosen, end_of_share(settings.ends, 1 / settings.files_left)
  each('tests', chosen, { key = 'name', jobs = settings.jobs, keep_going = true }, function(test)
    if settings.crash then
      local ends = end_of_share(ends_file, settings.jobs / waiting)
      waiting = waiting - 1
      return crash.test(perform, test.fn, settings, ends)
    elseif settings.plan then
      return plan.test(perform, test.fn, settings)
    end
    perform(test.fn)
  end)
  each('clear up', others, { key = 'home' }, tested_run.clear)
end

return setmetatable(M, { __call = declare })
