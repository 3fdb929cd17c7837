-- The Lua face of the globals: sorts arguments into the order the host takes them, and no more. `host` holds the host's
-- functions, each already raising its errors; `has_old_lists`: a run of version 0.1.0 is resumed. The page of each word
-- stands above it: editors (`runbook meta`) and `runbook explain` show these comments.
local host, has_old_lists = ...

local G = {}

local function is_callable(value)
  return type(value) == 'function'
end

local function split(name, options, fn)
  if fn == nil and is_callable(options) then
    return name, nil, options
  end
  return name, options, fn
end

--- Runs a named unit of work once; later sessions get its recorded result.
--- Errors: RB1201 · RB1202 · RB1205 · RB1207 · RB1311 · whatever the body raises
--- ```lua
--- local process = require 'process'
---
--- local version = step('find the version', function()
---   return process.run { 'git', 'describe', '--always', reads = true }.text
--- end)
---
--- step('copy the files', function()
---   process.run { 'rsync', '-a', 'site/', 'web1:/srv/' .. version, idempotent = true }
--- end)
---
--- step('tell the team', function()
---   process.run { 'mail', '-s', 'released ' .. version, 'team@example.org' }
--- end)
--- ```
--- @param name string unique within the enclosing step
--- @param options? step.Options|function may be left out
--- @param fn? function the work; what it returns is recorded as data
--- @return any result
function G.step(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.step(name, options, fn)
end

--- @class step.Options
--- @field retry? integer|step.Retry attempts in all: retry = 3
--- @field timeout? string duration of one attempt
--- @field probe? step.Probe what became of an attempt that was cut off
--- @field undo? step.Undo takes it back
--- @field idempotent? boolean an attempt that was cut off, or a call that failed, may be made again
--- @field on_unknown? 'ask'|'rerun'|'fail' what to do where nobody can tell whether an effect happened; 'ask' if absent
--- @field renamed_from? string its name in earlier sessions, or the whole path: 'team/pay ada'
--- @field inputs? any compared on resume, to say what changed
--- @field reads? boolean it only looks

--- How often a step is tried. After an error that passes by itself (a busy server, a timeout) its body runs again.
--- After any other failure only the call that failed is repeated, if it reads, is idempotent, or has surely done
--- nothing. Mistakes of the recipe and `fail` end the step at once. With `on` exactly these errors repeat the body.
--- ```lua
--- local process = require 'process'
--- step('copy the files', { retry = 3 }, function()
---   process.run { 'rsync', '-a', 'site/', 'box:/srv/site/', idempotent = true }
--- end)
--- step('knock', { retry = { attempts = 5, initial = '2s', on = { 'RB0612' } } }, function()
---   process.run { './knock.sh' }
--- end)
--- ```
--- @class step.Retry
--- @field attempts? integer in all, 3 if absent
--- @field initial? string first pause, '1s' if absent
--- @field max? string longest pause, '1m' if absent
--- @field factor? number by which each pause is longer than the one before, 2 if absent
--- @field jitter? boolean false: the pauses are exact, not up to half shorter
--- @field on? string[] numbers of errors: { 'RB0612' }

--- Takes a finished step back. `runbook undo RUN` calls the undo functions of all finished steps, the last one first,
--- each as a step of its own. `situation()` has the item and its key in an `each`, and why the run failed.
--- ```lua
--- local process = require 'process'
--- step('add the user', { undo = function(name) process.run { 'userdel', name } end }, function()
---   process.run { 'useradd', 'ada' }
---   return 'ada'
--- end)
--- ```
--- @alias step.Undo fun(result: any): any

--- Finds out what became of an attempt that was cut off, and returns an `outcome`. It may only read, and gets the
--- calls that the attempt had begun: { { primitive, arguments, intent, result? } }. `situation()` has the item and its
--- key in an `each`, and the failure.
--- ```lua
--- local process = require 'process'
--- local function look()
---   local code = process.run { 'id', 'ada', reads = true, check = false }.code
---   return code == 0 and outcome.done 'ada' or outcome.not_done()
--- end
--- step('add the user', { probe = look }, function() process.run { 'useradd', 'ada' } end)
--- ```
--- @alias step.Probe fun(intents: table): table

--- Prefixes the names of the steps inside.
--- Errors: RB1201 · RB1202
--- ```lua
--- local process = require 'process'
--- group('web', function()
---   step('stop', function() process.run { 'systemctl', 'stop', 'web' } end)  -- web/stop
--- end)
--- ```
--- @param name string
--- @param options? group.Options|function may be left out
--- @param fn? function
--- @return any results of the function, not recorded
function G.group(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.group(name, fn, options)
end

--- @class group.Options
--- @field renamed_from? string its name in earlier sessions, or the whole path

local fan_out_options = { key = true, jobs = true, keep_going = true, renamed_from = true }

--- What each item was called, or the each itself.
local function old_names(renamed_from, keys, items)
  if not is_callable(renamed_from) then
    return renamed_from
  end
  local names = {}
  for index, key in ipairs(keys) do
    names[index] = tostring(renamed_from(items[index], key))
  end
  return names
end

local function fan_options(options, default_jobs)
  local item, fan = {}, { jobs = default_jobs, keep_going = false }
  if options ~= nil and type(options) ~= 'table' then
    error('the options must be a table, not a ' .. type(options), 3)
  end
  for name, value in pairs(options or {}) do
    if fan_out_options[name] then
      fan[name] = value
    else
      item[name] = value
    end
  end
  host.check_items(item)
  return item, fan
end

-- What each() goes through: the items, and where each stands. Of a table with list items and keys the former.
local function items_of(name, list)
  local items, places = {}, {}
  if has_old_lists then
    for index, item in ipairs(list) do
      items[index], places[index] = item, index
    end
    return items, places, false
  end
  local count = table.maxn(list)
  for index = 1, count do
    if list[index] == nil then
      local place = 'item ' .. index .. ' of ' .. count
      error('each("' .. name .. '"): ' .. place .. ' is nil: a list has no holes, and the keys of a map are texts', 3)
    end
    items[index], places[index] = list[index], index
  end
  if count == 0 then
    for key, item in pairs(list) do
      items[#items + 1], places[#places + 1] = item, key
    end
  end
  return items, places, count == 0
end

--- One step per item of a list or a map, `name/<key>`, one at a time unless `jobs` says otherwise. A map is gone
--- through in the order of its keys, and they name the steps. With `keep_going` the error RB1210 lists the error of
--- each failed item in `detail.failures`.
--- Errors: RB1201 · RB1202 · RB1210 · whatever an item raises
--- ```lua
--- local fs, process, yaml = require 'fs', require 'process', require 'yaml'
--- each('restart', { 'web1', 'web2' }, function(host)
---   process.run { 'ssh', host, 'systemctl restart web' }
--- end)
--- local hosts = step('read the hosts', function()
---   return yaml.decode(fs.read 'hosts.yaml')  -- web1: { ip: 10.0.0.1 }
--- end)
--- each('configure', hosts, { jobs = 4 }, function(host, name)
---   process.run { './configure.sh', name, host.ip }
--- end)
--- ```
--- @param name string
--- @param list table strings, numbers, or tables (in a list `key` is required then); or a map
--- @param options? each.Options|fun(item: any, key: string): any may be left out
--- @param fn? fun(item: any, key: string): any
--- @return table results by key
function G.each(name, list, options, fn)
  if fn == nil and is_callable(options) then
    options, fn = nil, options
  end
  local item_options, fan = fan_options(options, 1)
  if type(list) ~= 'table' then
    error('each("' .. tostring(name) .. '"): the list is a ' .. type(list), 2)
  end
  local items, places, is_map = items_of(tostring(name), list)
  local keys = {}
  for index, item in ipairs(items) do
    local key = fan.key
    if is_callable(key) then
      key = key(item, places[index])
    elseif key ~= nil then
      key = type(item) == 'table' and item[key] or nil
      if key == nil then
        local place = 'item ' .. tostring(places[index])
        error('each("' .. tostring(name) .. '"): ' .. place .. ' has no field "' .. tostring(fan.key) .. '"', 2)
      end
    elseif is_map then
      key = places[index]
    elseif type(item) == 'table' then
      error('each("' .. tostring(name) .. '"): items that are tables need key = "field" or key = function', 2)
    else
      key = item
    end
    keys[index] = tostring(key)
  end
  local old = old_names(fan.renamed_from, keys, items)
  return host.fan_out(name, item_options, fan.jobs, fan.keep_going, keys, items, fn, old)
end

--- @class each.Options: step.Options
--- @field key? string|fun(item: any, index: integer|string): any a field of the item, or a function, that names it
--- @field jobs? integer how many at once
--- @field keep_going? boolean one failure does not stop the others; they are raised together
--- @field renamed_from? string|fun(item: any, key: string): string its name in earlier sessions, or that of each item

--- Functions side by side, each a step `name/<key>`; the first failure cancels the others.
--- Errors: RB1201 · RB1202 · RB1210 · whatever a function raises
--- ```lua
--- local process = require 'process'
--- local built = parallel('build', {
---   web = function() return process.run { 'make', 'web', idempotent = true }.text end,
---   api = function() return process.run { 'make', 'api', idempotent = true }.text end,
--- })
--- log(built.web)
--- ```
--- @param name string
--- @param functions table functions by key
--- @param options? each.Options
--- @return table results by key
function G.parallel(name, functions, options)
  local item_options, fan = fan_options(options, 0)
  local keys, list = {}, {}
  if type(functions) ~= 'table' then
    error('parallel("' .. tostring(name) .. '"): the functions are a ' .. type(functions), 2)
  end
  for key, fn in pairs(functions) do
    keys[#keys + 1] = tostring(key)
    list[#list + 1] = fn
  end
  local old = old_names(fan.renamed_from, keys, list)
  return host.fan_out(name, item_options, fan.jobs, fan.keep_going, keys, list, nil, old)
end

--- A step that looks again and again until its function returns something. What a look finds out about the world (a
--- status, an exit code, a missing file) means "not yet"; `fail`, mistakes of the recipe and a refused login end it.
--- Errors: RB1201 · RB1202 · RB1206 · RB1214 · whatever ends the wait
--- ```lua
--- local http = require 'http'
--- wait_until('the page is there', { timeout = '5m', every = '2s' }, function()
---   return http.get('http://127.0.0.1:8080/ready').status == 200
--- end)
--- ```
--- @param name string
--- @param options? wait_until.Options|function may be left out
--- @param fn? function may only read; nil or false means not yet
--- @return any found
function G.wait_until(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.wait_until(name, options, fn)
end

--- @class wait_until.Options: step.Options
--- @field timeout? string duration of the whole wait, '10m' if absent
--- @field every? string duration between two looks, '5s' if absent
--- @field why? fun(): string what it sees, while it waits

--- A step that waits until somebody approves or denies it.
--- Errors: RB1218 · RB1219 · RB0119
--- ```lua
--- local answer = gate('release to everybody', { by = '@ops', expires = '24h', text = 'See the *dashboard* first.' })
--- log('approved by ' .. answer.by)
--- ```
--- @param name string
--- @param options? gate.Options
--- @return table { by, at, comment }
function G.gate(name, options)
  return host.question('gate', name, nil, options)
end

--- @class gate.Options
--- @field by? string|string[] user, "@group": who may answer
--- @field expires? string duration
--- @field show? table values to review; shown in full, one field or item per line
--- @field text? string markdown

--- A step that asks a person for values; they are recorded.
--- Errors: RB1218 · RB1219 · RB0116 · RB0119
--- ```lua
--- local answer = ask('where to', { region = param.enum { 'eu', 'us' } })
--- log(answer.region)
--- ```
--- @param name string
--- @param fields table what is asked for: { region = param.enum { 'eu', 'us' } }
--- @param options? gate.Options
--- @return table the answers by field
function G.ask(name, fields, options)
  return host.question('ask', name, fields, options)
end

--- A step that a person does by hand: it waits until they say that it is done.
--- Errors: RB1218 · RB1219 · RB0119
--- ```lua
--- local done = manual('order the certificate', {
---   text = 'Order it at the *registrar*.',
---   ask = { serial = param.string {} },
--- })
--- log(done.serial)
--- ```
--- @param name string
--- @param options? manual.Options
--- @return table the answers by field; { by, at, comment } if nothing is asked for
function G.manual(name, options)
  if type(options) ~= 'table' or options.ask == nil then
    return host.question('manual', name, nil, options)
  end
  local others = {}
  for key, value in pairs(options) do
    if key ~= 'ask' then
      others[key] = value
    end
  end
  return host.question('manual', name, options.ask, others)
end

--- @class manual.Options: gate.Options
--- @field ask? table fields that are wanted back, as for ask

--- Waits, also over sessions: a resume waits for what is left.
--- Errors: RB0816 · RB1201 · RB1202
--- ```lua
--- sleep('let the caches expire', '15m')
--- ```
--- @param name string
--- @param duration string "30s", "24h"
G.sleep = host.sleep

--- Runs at every start and resume, before the step that follows. May only read.
--- Errors: RB1214 · whatever the function raises
--- ```lua
--- local process = require 'process'
--- local branch = setup(function()
---   return process.run { 'git', 'branch', '--show-current', reads = true }.text
--- end)
--- ```
--- @param fn function
--- @return any result
G.setup = host.setup

--- Named results of the run, merged with earlier ones. `--output json` prints them, and `runbook show RUN`.
--- Errors: RB0306 · RB1310
--- ```lua
--- output { published = 'v7', url = 'https://example.org' }
--- ```
--- @param values table
G.output = host.output

--- Keeps a file's content in the journal.
--- Errors: RB0801 · RB0802
--- ```lua
--- attach('report.html', { caption = 'what was tested' })
--- ```
--- @param path string relative to the project's root
--- @param options? { caption: string }
--- @return table { name, sha256, size }
G.attach = host.attach

--- A remark in the journal, said once.
--- ```lua
--- note 'The *old* servers stay until Friday.'
--- ```
--- @param markdown string|number|boolean
G.note = host.note

--- A line on stderr and in the step's log, said once.
--- ```lua
--- log('three hosts are left')
--- ```
--- @param text string|number|boolean
G.log = host.log

--- @class fail.Problem
--- @field [integer] string what happened
--- @field message? string the same, by its name
--- @field hint? string what to do about it
--- @field code? string by which a recipe that catches it tells it from others
--- @field exit? 1|2|12|40 of the session, 1 if absent
--- @field final? boolean the run is over
--- @field transient? boolean it may pass

--- Raises; where nothing catches it, the session ends with this exit code, and `runbook resume` goes on. With
--- `final = true` the run is over instead, and shown as cancelled: its `finally` runs, and the next one can begin.
--- Errors: RB1212
--- ```lua
--- local fs = require 'fs'
--- step('check the report', function()
---   if not fs.exists 'report.html' then fail 'there is no report' end
---   if fs.read 'report.html' == '' then
---     fail { 'the report is empty', hint = 'make it anew, then runbook resume', exit = 12 }
---   end
--- end)
--- ```
--- `transient = true` says that it may pass by itself: then the step's `retry` tries again.
--- @param problem string|fail.Problem
G.fail = host.fail

--- What a recipe does about a failure: `pcall` catches it, and the next steps roll back. Without that an error ends the
--- session, and `runbook resume` goes on at the step that failed. Ctrl-C is never caught.
--- `undo` says how a step is taken back when somebody types `runbook undo RUN`; `on_fail` runs in each session that
--- fails, and `finally` once, at the end of the run. What `error 'text'` raises outside steps is caught as that text.
--- Also: pcall rollback
--- ```lua
--- local process = require 'process'
--- local ok, problem = pcall(step, 'release', function()
---   process.run { './switch.sh', 'new', idempotent = true }
---   process.run { './check.sh', reads = true }
--- end)
--- if not ok then
---   step('roll back', function() process.run { './switch.sh', 'old', idempotent = true } end)
---   fail { 'the old version is back: ' .. problem.message, final = true }  -- nothing is left to resume
--- end
--- ```
--- @class Error
--- @field code string 'RB0612'
--- @field message string what happened
--- @field hint string what to do; may be empty
--- @field path? string the step that failed
--- @field detail? any facts: { exit = 1 } of a command, { status = 503 } of a request
--- @field transient? boolean it may pass by itself: another try may succeed

--- Ends the innermost step as skipped; its result is nil.
--- Errors: RB1213
--- ```lua
--- local fs, process = require 'fs', require 'process'
--- step('migrate', function()
---   if fs.exists 'migrated' then skip 'it is migrated' end
---   process.run { './migrate.sh' }
--- end)
--- ```
--- @param reason string
G.skip = host.skip

--- Runs once, when the run ends for good: done, cancelled or undone. May act. `situation()` says how it ended.
--- Errors: RB1213
--- ```lua
--- local process = require 'process'
--- finally(function()
---   process.run { 'rm', '-rf', 'scratch', idempotent = true }
---   log('the run is ' .. situation().ended)
--- end)
--- ```
--- @param fn function
G.finally = host.finally

--- Runs once in each session that fails. May act. `situation()` has the failure.
--- Errors: RB1213
--- ```lua
--- local process = require 'process'
--- on_fail(function()
---   local failure = situation().failure
---   local place = failure.path or 'the recipe'  -- no path: it failed outside of its steps
---   process.run { 'mail', '-s', place .. ': ' .. failure.message, 'team@example.org' }
--- end)
--- ```
--- @param fn function
G.on_fail = host.on_fail

--- What an undo, a probe, an on_fail or a finally is called for. Elsewhere the table is empty.
--- ```lua
--- local fs = require 'fs'
--- each('make', { 'a', 'b' }, { undo = function() fs.remove(situation().item) end }, function(name)
---   fs.write(name, 'made')
--- end)
--- ```
--- @return situation.Result
G.situation = host.situation

--- @class situation.Result
--- @field item? any of each: what the step was made for, or which item failed
--- @field key? string of each and parallel: the name of the item
--- @field failure? { code: string, message: string, hint: string, path: string? } why the run failed, or the attempt
--- @field ended? 'ok'|'cancelled'|'undone' finally: how the run ended

--- The folder of the recipe, relative to the project's. For a file in it, see recipe_file.
--- ```lua
--- log('more is in ' .. recipe_folder() .. '/README.md')
--- ```
--- @return string folder '.' if they are the same; absolute if the recipe came with runbook
G.recipe_folder = recipe_folder -- the loader made it: also a header that is read without a run has it

--- The path of a file or folder that lies beside the recipe. If the recipe came with runbook, a project can have a file
--- of its own instead, at the same place: recipes/crib/templates/job.toml.
--- ```lua
--- local fs = require 'fs'
--- local text = step('read the template', function()
---   return fs.read(recipe_file 'templates/job.toml')
--- end)
--- ```
--- @param path string from the folder of the recipe on
--- @return string path for fs.read and the like; there need be no such file
G.recipe_file = recipe_file

--- Seconds since 1970, recorded.
--- ```lua
--- local began = now()
--- ```
--- @param name? string
--- @return number
G.now = host.now

--- Recorded: random() in [0, 1), random(n) in 1…n, random(low, high). Not for secrets: use crypto.random with keep.
--- ```lua
--- local port = random(20000, 30000)
--- ```
--- @param low? integer
--- @param high? integer
--- @return number
G.random = host.random

--- Recorded; inside a step the same for all its attempts: an idempotency key.
--- Not for secrets: use crypto.random with keep.
--- ```lua
--- local http = require 'http'
--- step('order', function()
---   http.post('http://127.0.0.1:8080/orders', { headers = { ['Idempotency-Key'] = uuid() }, json = { boxes = 2 } })
--- end)
--- ```
--- @param name? string
--- @return string
G.uuid = host.uuid

--- A variable of the environment, recorded. Not for secrets.
--- Errors: RB1216 · RB1217
--- ```lua
--- local region = env('REGION', 'eu')
--- ```
--- @param variable string
--- @param default? any without it an unset variable is an error
--- @return any
G.env = host.env

--- A reference to a secret: its value is in no journal, log or error. Each source of a name is a secret of its own.
--- Errors: RB1320 · RB1321 · RB1322
--- ```lua
--- local http = require 'http'
--- local token = secret('TOKEN', { env = 'API_TOKEN' })
--- step('who am I', function()
---   return http.get('http://127.0.0.1:8080/me', { headers = { Authorization = 'Bearer ' .. token } }).value
--- end)
--- ```
--- @param name string
--- @param options? secret.Options
--- @return string
G.secret = host.secret

--- @class secret.Options
--- @field env? string environment variable that holds it
--- @field file? string file that holds it

--- What the recipe says of itself, before its first step.
--- Errors: RB0203 · RB0205 · RB0103
--- ```lua
--- local p = recipe {
---   name = 'site/publish',
---   summary = 'publishes the site',
---   params = { host = param.string { env = 'SITE_HOST', default = 'localhost' } },
--- }
--- log(p.host)
--- ```
--- @param header recipe.Header
--- @return table parameters by name, read-only
G.recipe = host.recipe

--- @class recipe.Header
--- @field name? string "crib/deploy"
--- @field version? string
--- @field summary? string one line
--- @field description? string markdown
--- @field params? table<string, table> name = param.string { … }
--- @field needs? table<string, string>|string[] command line tools: { kubectl = ">=1.27" }, { "docker", "compose" }
--- @field target? fun(p: table): any what the run acts on: recorded, compared on resume
--- @field lock? string|fun(p: table): string one run at a time per name
--- @field allow? { run: string[]?, net: string[]?, write: string[]? } everything else is refused
--- @field limits? { lua_time: string?, memory: string? }

--- What the run acts on: recorded, and compared on resume.
--- Errors: RB1209 · RB1214
--- ```lua
--- local process = require 'process'
--- target('cluster', function()
---   return process.run { 'kubectl', 'config', 'current-context', reads = true }.text
--- end)
--- ```
--- @param name string
--- @param read fun(): any may only read
--- @param verify? fun(recorded: any, ended_calls: table[]): boolean|string|table instead of comparing
--- @param final? fun(recorded: any, ended_calls: table[]): boolean|string|table like verify, but called before the run
--- ends ok, before `finally`; { warning = message } is shown and accepted
G.target = host.target

--- What a step's probe returns.
--- ```lua
--- local fs, process = require 'fs', require 'process'
--- local function look() return fs.exists 'made' and outcome.done 'made' or outcome.not_done() end
--- step('make it', { probe = look }, function() process.run { './make.sh' } end)
--- ```
--- @class outcome
--- @field done fun(value: any): table it happened; the step's result
--- @field failed fun(problem: any): table it ended, and failed
--- @field not_done fun(): table it did not happen
--- @field in_progress fun(why: string): table it goes on: looked at again
--- @field cannot_tell fun(seen: string): table a person decides
G.outcome = {
  done = function(value)
    return { kind = 'done', value = value }
  end,
  failed = function(problem)
    return { kind = 'failed', error = problem }
  end,
  not_done = function()
    return { kind = 'not_done' }
  end,
  in_progress = function(why)
    return { kind = 'in_progress', text = why }
  end,
  cannot_tell = function(seen)
    return { kind = 'cannot_tell', text = seen }
  end,
}

-- Every Lua of the host has `bigint` (engine/lua/bigint.cc), also a header that is read without a run.

--- An amount on chain: a whole number from -2^255 to 2^256 - 1, exact or refused, never a double. With
--- + - * / % ^ and == ~= < <= it takes bigints, whole numbers up to 2^53, and strings of digits. / and %
--- truncate towards zero, as Solidity's do. As the key of a table it is like any object: use tostring(x).
--- Errors: RB1312 no whole number · RB1313 beyond 256 bits, or division by zero
--- ```lua
--- local price = bigint '0.05 ether'
--- log((price * 3):format 'ether')
--- ```
--- @class bigint
--- @field to_hex fun(self: bigint): string '0x1f'
--- @field to_number fun(self: bigint): number RB1313 beyond 2^53
--- @field format fun(self: bigint, unit?: string|integer): string '0.05' in a unit or with so many decimals
--- @operator add(bigint|number|string): bigint
--- @operator sub(bigint|number|string): bigint
--- @operator mul(bigint|number|string): bigint
--- @operator div(bigint|number|string): bigint
--- @operator mod(bigint|number|string): bigint
--- @operator pow(bigint|number|string): bigint
--- @operator unm: bigint
--- @operator concat(string): string

--- bigint '1000' · bigint '0x3e8' · bigint '0.05 ether' · bigint(2, 'gwei') · bigint('1.5', 6)
--- @alias bigint.make fun(value: bigint|number|string, unit?: 'wei'|'gwei'|'ether'|integer): bigint

return G
