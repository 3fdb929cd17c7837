-- Tests of recipes, for `runbook test`: what `require 'test'` gives. Each test is a step of the session that runs its
-- file. A run under test is a process of its own, and the test answers its calls.
local raw = ...

local function part(name, ...)
  return assert(load(raw.source(name), '=test/' .. name))(...)
end

local failure = part 'failure'
local answers = part('answers', failure)
local compare = part 'compare'
local recording = part 'recording'
local may_ask = part 'may_ask'
local tested_run = part('tested_run', raw, answers, failure, recording, may_ask)
local crash = part('crash', compare, part('suspects', compare), may_ask, part 'varying_files')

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
local others = {} -- runs in steps of tests
local runs = setmetatable({}, { __mode = 'k' }) -- of each test, by the coroutine that it runs in

--- A test: `test('what is true', function() … end)`. It fails if its function raises an error.
--- @param name string
--- @param fn function
local function declare(_, name, fn)
  if type(name) ~= 'string' or type(fn) ~= 'function' then
    error("a test is written test('what is true', function() … end)", 2)
  end
  tests[#tests + 1] = { name = name, fn = fn }
end

--- Runs a recipe to its end, or to where it fails or waits for a person.
--- @param recipe string its file, from the folder of the test on
--- @param options? test.Options
--- @return test.Run
function M.run(recipe, options)
  local after = (options or {}).after
  if after ~= nil and not tested_run.is_run(after) then
    error('after is the run before this one, as test.run returned it', 2)
  end
  count = count + 1
  local trial = crash.trial()
  if settings.crash and not trial then
    error('with --crash, test.run is called by the function of the test itself, not in a step of it', 2)
  end
  local folder = recipe_folder()
  local base = folder:find '^/' and folder or folder == '.' and settings.root or settings.root .. '/' .. folder
  local run = tested_run.new({
    recipe = recipe:find '^/' and recipe or base .. '/' .. recipe, root = settings.root, base = base,
    home = settings.folder .. '/' .. count, at = settings.at + (trial and trial.later or 0), trial = trial,
  }, options or {})
  table.insert(runs[coroutine.running()] or others, run)
  return run:start()
end

--- @class test.Options
--- @field after? test.Run the run before this one, in whose folder it begins: with its files, kept state and services,
--- its env, and all who answered its calls; `calls` are asked first
--- @field fresh? boolean begins also if a run of the recipe is unfinished there, as --fresh
--- @field timeout? string|false stops each session after so long, as --timeout
--- @field calls? table who answers which call: { ['process.run'] = { stdout = 'v1' } }
--- @field params? table parameters of the recipe
--- @field params_file? string|string[] files of parameters, as -P: in the run's folder, or beside the test
--- @field env? table variables of its environment, secrets too; of others it has only PATH
--- @field answers? table of gates (true or false) and questions ({ field = value }, or false), by step
--- @field files? table in the run's folder: { 'values.yaml' } is a copy from beside the test, { ['a.txt'] = 'text' } is
--- written, { ['node_modules'] = test.real } is the project's own
--- @field state? fun(run: test.Run): any what a crash must not change, beside what is compared anyway
--- @field may_differ? string[] what a crash may change, as its message names it: 'outputs.attempts'
--- @field may_ask? string[] steps at which a crash may need a person's decision, with the steps below them; a *
--- matches any part of one name: 'mail', 'hosts/*/restart'

--- @class test.Run
--- @field status string 'ok', 'failed', 'waiting', 'interrupted', 'unknown', 'cancelled' or 'undone'
--- @field exit integer as of runbook run
--- @field error? table { code, message, hint, path }
--- @field outputs table
--- @field steps table by path: { state, result, error, attempts }
--- @field calls table[] { name, step, options, result } of each call that reached outside, in order
--- @field log string[] what the recipe said
--- @field folder string where its files are
--- @field resume fun(self: test.Run, options?: test.Options): test.Run goes on with it, as runbook resume
--- @field cancel fun(self: test.Run, options?: test.Options): test.Run ends it for good, as runbook cancel
--- @field undo fun(self: test.Run, options?: test.Options): test.Run takes back what it did, as runbook undo

--- In `calls`: the call fails.
--- @param code string number of the error: 'RB3105'
--- @param message string
--- @param fields? table transient = true, detail = {…}; unknown = true: nobody knows whether it happened
--- @return table
function M.failure(code, message, fields)
  return failure.new(code, message, fields)
end

--- In `calls`: the call is made for real; test.real(function(call) … end) does something right before it. In `files`:
--- the project's own file or folder, by a link.
M.real = answers.real

--- Raises an error that shows both, unless they are equal, field by field.
--- @param found any
--- @param expected any
function M.equal(found, expected)
  local difference = compare.first_difference(expected, found)
  if difference then
    error(difference, 2)
  end
end

--- Answers one after the other; the last one stays. A session that resumes begins anew.
--- @param ... any
--- @return function
function M.in_order(...)
  return answers.in_order { ... }
end

--- @class test.ClusterOptions
--- @field objects? table[] manifests of what is there already and runs; their namespaces are there, too, a `status`
---   stays as it is, and a ResourceQuota holds for all that comes later
--- @field namespaces? string[] more of them, without objects
--- @field version? string of the cluster, 1.32 if absent
--- @field starts? string how long pods take to be ready, 3s if absent
--- @field broken? string[] images that cannot be pulled: 'web:2.0'
--- @field crashing? string[] images whose containers end at once
--- @field exec? fun(call: table): string|table what a command in a container prints, or { code, stdout, stderr }
--- @field logs? table<string, string|fun(call: table): string> what containers print, by 'deployment/web' or
--- 'pod/web-0'
--- @field files? table<string, string> in every container, by path, for kubectl.cp
--- @field ports? table<string, integer> where kubectl.port_forward leads on 127.0.0.1, by 'service/web'
--- @field urls? table<string, string> manifests that are fetched
--- @field kinds? string[] of custom resources: 'Widget.example.com', 'Site*.example.com' if in no namespace
--- @field status? table<string, fun(object: table, seconds: number): table> by kind, for what other controllers do;
---   `seconds` since its last change
--- @field contexts? string[] of the kubeconfig, the current one first; every name is one if absent
--- @field server? string address of the cluster
--- @field user? string whom the cluster knows, admin if absent
--- @field denied? string[] what kubectl.can_i says no to: 'create deployments'

--- A cluster, for `calls` (kubectl).
--- @param options? test.ClusterOptions
--- @return table
function M.cluster(options)
  return helpers.part 'cluster'(options or {})
end

--- @class test.ChainOptions
--- @field chain_id? integer 31337 if absent
--- @field genesis? string hash of block 0
--- @field accounts? table<string, string|bigint> balances by address: '10 ether'
--- @field contracts? table<string, table<string, function>> by address, or by the name of an artefact that eth.deploy
---   is given: { balanceOf = function(state, call, account) return state[account] or 0 end }
--- @field storage? table<string, table<string, string>> words of 32 bytes by address and slot, both as hex
--- @field sender? string address of those who send with a key of their own that no handle of eth.chain knows
--- @field gas_price? string|bigint 1 gwei if absent
--- @field block_time? string a block each so often; if absent, one for each transaction

--- A chain, for `calls` (eth).
--- @param options? test.ChainOptions
--- @return table
function M.chain(options)
  return helpers.part 'chain'(options or {})
end

--- @class test.NodeOptions
--- @field refuses? string why nobody may log in: 'Invalid password'
--- @field down? boolean|string it does not answer: never, or not in the first '30s' after it is first asked
--- @field starts? string it is not ready for so long after it is first asked
--- @field unhealthy? string what fails in it
--- @field version? string 2.14.0 if absent
--- @field chain_ids? (string|integer)[] EVM chains that it has a key for; any if absent
--- @field balance? string|bigint of these keys, 1 ether if absent
--- @field keys? table<string, string> { eth, p2p, csa, ocr2, aptos }: an address, a peer id, ids; made up if absent
--- @field jobs? string[] specs, as TOML, of the jobs that it has
--- @field errors? table<string, string> what a job complains about, by its name
--- @field runs? table<string, table[]> of jobs, the latest first, by name
--- @field bridges? table<string, string> addresses by name

--- Chainlink nodes, for `calls` (chainlink).
--- @param options? table<string, test.NodeOptions> by address
--- @return table
function M.nodes(options)
  return helpers.part 'nodes'(options or {})
end

--- What the real tools said when `runbook test --record` made the calls. A stand-in, for `calls`.
--- @param name? string of the recording, if the file has several
--- @return table
function M.recorded(name)
  local file = settings.file:gsub('%.lua$', name and '.' .. name .. '.json' or '.json')
  return recording.new(file, settings.record, answers.is_in_lua)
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
  error(ended and ('%s\nthe run: %s %s%s'):format(text, ended.code, ended.message, is_asked
    and ("\n  answers = { ['%s'] = true } says yes, { field = value } what is asked for"):format(ended.path) or '')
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
    end
    perform(test.fn)
  end)
  each('clear up', others, { key = 'home' }, tested_run.clear)
end

return setmetatable(M, { __call = declare })
