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

--- Runs a named unit of work once and checkpoints its result. A resumed run gets the recorded result.
--- Errors: RB1201 · RB1202 · RB1205 · RB1207 · RB1311 · any error raised by the body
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
--- @param name string must be unique within the enclosing step or group, and cannot contain `/`
--- @param options? step.Options|function may be omitted
--- @param fn? function the step's body; its return value is recorded as data
--- @return any result
function G.step(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.step(name, options, fn)
end

--- @class step.Options
--- @field retry? integer|step.Retry total number of attempts, such as 3 (default: 1)
--- @field timeout? string duration that each attempt may take, such as "5m" (default: unlimited)
--- @field probe? step.Probe determines the outcome of an interrupted attempt
--- @field evidence? 'local'|'remote' 'remote' if the probe is valid in any working directory (default: 'local')
--- @field undo? step.Undo rolls the step back
--- @field idempotent? boolean true if an interrupted attempt or a failed call is safe to repeat
--- @field on_unknown? 'ask'|'rerun'|'fail' if the outcome of a call is unknown: let the operator decide (the default),
---   repeat the call, or fail the step
--- @field on_replay? 'reuse'|'repeat'|'ask' if a new attempt conflicts with an earlier one: use the earlier result,
---   make the call again, or let the operator decide (default: as in the enclosing step or the recipe's header).
---   'reuse' also keeps the step's work after a change of a file that Git does not track
--- @field on_change? 'ask'|'rerun'|'reuse' if a correction affects the finished step: let the operator decide, run it
---   again (a build), or keep it unless it has used the change (a backup). A step with a non-idempotent call needs
---   `idempotent = true` for 'rerun' (default: as in the enclosing step or loop, or else 'ask')
--- @field renamed_from? string the step's previous name or full path, such as 'team/pay ada'
--- @field reads? boolean true if the whole step is read-only; each attempt then repeats its commands

--- The retry policy of a step, with exponential backoff. After a transient error (a busy server, a timeout) the whole
--- body runs again. After other errors, runbook retries just the failed call, provided that the call is read-only,
--- is idempotent, or is known to have had no effect. A call to `fail` or a programming error in the recipe ends the
--- step immediately.
--- If the `on` option is set, the body runs again only for the listed errors.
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
--- @field attempts? integer total number of attempts (default: 3)
--- @field initial? string delay before the first retry (default: '1s')
--- @field max? string maximum delay (default: '1m')
--- @field factor? number multiplier applied to the delay after each retry (default: 2)
--- @field jitter? boolean by default each delay is randomly shortened by up to half; false makes delays exact
--- @field on? string[] error codes to retry, such as { 'RB0612' }

--- Rolls back a finished step. `runbook undo RUN` calls the undo functions of all finished steps in reverse order,
--- each as a separate step. Inside an undo function, `situation()` returns the run's failure. In an `each` loop,
--- `situation()` also returns the item and its key.
--- ```lua
--- local process = require 'process'
--- step('add the user', { undo = function(name) process.run { 'userdel', name } end }, function()
---   process.run { 'useradd', 'ada' }
---   return 'ada'
--- end)
--- ```
--- @alias step.Undo fun(result: any): any

--- Determines whether an interrupted attempt took effect, and returns an `outcome`. A probe must be read-only. It
--- receives the calls that the attempt had started: { { primitive, arguments, intent, result? } }. Inside a probe,
--- `situation()` returns the failure. In an `each` loop, it also returns the item and its key.
--- ```lua
--- local process = require 'process'
--- local function look()
---   local code = process.run { 'id', 'ada', reads = true, check = false }.code
---   return code == 0 and outcome.done 'ada' or outcome.not_done()
--- end
--- step('add the user', { probe = look }, function() process.run { 'useradd', 'ada' } end)
--- ```
--- @alias step.Probe fun(intents: table): table

--- Groups steps under a common name prefix.
--- Errors: RB1201 · RB1202
--- ```lua
--- local process = require 'process'
--- group('web', function()
---   step('stop', function() process.run { 'systemctl', 'stop', 'web' } end)  -- web/stop
--- end)
--- ```
--- @param name string
--- @param options? group.Options|function may be omitted
--- @param fn? function
--- @return any results the function's return values, which are not recorded
function G.group(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.group(name, fn, options)
end

--- @class group.Options
--- @field renamed_from? string the group's previous name or full path

local fan_out_options = {
  key = true, jobs = true, keep_going = true, renamed_from = true,
  batches = true, canary = true, max_failures = true, check = true, limit = true,
}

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
  local item, fan = {}, { keep_going = false }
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
  if fan.batches ~= nil or fan.max_failures ~= nil or fan.check ~= nil or fan.canary then
    if fan.keep_going then
      error('keep_going cannot be combined with batches, max_failures or check; use max_failures = "100%"', 3)
    end
    fan.rollout = { batches = fan.batches, canary = fan.canary, max_failures = fan.max_failures, check = fan.check }
  end
  if fan.jobs == nil and fan.batches ~= nil then
    fan.jobs = 0 -- the whole batch at once
  elseif fan.jobs == nil then
    fan.jobs = default_jobs
  end
  return item, fan
end

-- Runs the items that --limit selects, or all items.
local function run_items(name, item_options, fan, keys, items, fn)
  if fan.limit then
    local all_keys, all_items = keys, items
    keys, items = {}, {}
    for index, position in ipairs(host.select_items(name, all_keys, fan.limit)) do
      keys[index], items[index] = all_keys[position], all_items[position]
    end
  end
  local old = old_names(fan.renamed_from, keys, items)
  return host.fan_out(name, item_options, fan.jobs, fan.keep_going, keys, items, fn, old, fan.rollout)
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
      error('each("' .. name .. '"): ' .. place .. ' is nil: lists must have no holes, and map keys must be strings', 3)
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

--- Runs one step, `name/<key>`, for each item of a list or map. Items run one at a time unless `jobs` is set. A map is
--- processed in key order, and its keys name the steps. With `keep_going`, error RB1210 lists the error of each failed
--- item in `detail.failures`. For a rolling change, set `batches`, `max_failures` and `check`.
--- Errors: RB1201 · RB1202 · RB1210 · RB1224 · any error raised by an item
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
--- @param list table a map, or a list of strings, numbers or tables (a list of tables requires `key`)
--- @param options? each.Options|fun(item: any, key: string): any may be omitted
--- @param fn? fun(item: any, key: string): any the body of each item's step
--- @return table results, table<string, Error>? failures both by key; failures are those that `max_failures` tolerated
function G.each(name, list, options, fn)
  if fn == nil and is_callable(options) then
    options, fn = nil, options
  end
  local item_options, fan = fan_options(options, 1)
  if type(list) ~= 'table' then
    error('each("' .. tostring(name) .. '"): expected a list or map, got ' .. type(list), 2)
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
      error('each("' .. tostring(name) .. '"): items that are tables need key = "field" or key = function to name '
        .. 'their steps', 2)
    else
      key = item
    end
    keys[index] = tostring(key)
  end
  return run_items(name, item_options, fan, keys, items, fn)
end

--- @class each.Options: step.Options
--- @field key? string|fun(item: any, index: integer|string): any the field or function that gives each item its name
--- @field jobs? integer maximum number of items to run concurrently (default: 1 in `each`, a whole batch with
---   `batches`, and all in `parallel`)
--- @field keep_going? boolean continue with the other items after a failure, and raise all errors at the end
--- @field renamed_from? string|fun(item: any, key: string): string the previous name of the loop, or of each item
--- @field batches? integer|string|table a batch size, or a list such as { 1, 2, '25%' } whose last size is repeated
--- @field canary? boolean tolerate no failure in the first batch, regardless of `max_failures`; requires `batches`
--- @field max_failures? integer|string number or percentage of items that may fail, over all batches (default: 0)
--- @field check? fun(batch: each.Batch): any runs as a step after each batch; an error stops the loop. The batch has
---   `number` (from 1), `last` (true if none follows), `items` and `keys` (of the items that succeeded), and `failed`
---   (the keys of tolerated failures)
--- @field limit? boolean|'optional' apply `--limit` to this loop; with 'optional', it may select no item

--- The argument of the `check` function in a rolling change.
--- ```lua
--- local process = require 'process'
--- local function check(batch)
---   for _, host in ipairs(batch.items) do process.run { './healthy.sh', host, reads = true } end
--- end
--- each('upgrade', { 'web1', 'web2', 'web3' }, { batches = { 1, '50%' }, check = check }, function(host)
---   process.run { './upgrade.sh', host }
--- end)
--- ```
--- @class each.Batch
--- @field number integer starts at 1
--- @field last boolean true if no batch follows
--- @field items any[] the items of the batch that succeeded
--- @field keys string[] the keys of those items
--- @field failed string[] the keys of the items whose failure was tolerated

--- Runs another recipe as part of this run, and returns its outputs. Its steps are grouped under its name, with `:`
--- in place of `/`. Its lock is held, and its `finally` functions wait, until the run ends.
--- Errors: RB0103 · RB0108 · RB0201 · RB0208 · RB1202 · RB1401 · any error raised by the recipe
--- ```lua
--- local backup = run_recipe('db/backup', { database = 'shop' })  -- steps: db:backup/…
--- run_recipe('db/backup', { database = 'blog' }, { name = 'back up the blog' })
--- log(backup.file)
--- ```
--- @param recipe string a file next to this recipe, or any name that `runbook run` accepts
--- @param params? table the recipe's parameters
--- @param options? run_recipe.Options
--- @return table outputs by name
G.run_recipe = host.run_recipe

--- @class run_recipe.Options
--- @field name? string the name of the group; required to call a recipe twice in the same scope
--- @field renamed_from? string the group's previous name or full path

--- Runs functions concurrently, each as a step `name/<key>`. The first failure cancels the other steps.
--- Errors: RB1201 · RB1202 · RB1210 · any error raised by a function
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
    error('parallel("' .. tostring(name) .. '"): expected a table of functions, got ' .. type(functions), 2)
  end
  for key, fn in pairs(functions) do
    keys[#keys + 1] = tostring(key)
    list[#list + 1] = fn
  end
  return run_items(name, item_options, fan, keys, list, nil)
end

--- A step that polls until its function returns a value other than nil or false. Errors from external systems
--- (an HTTP status, an exit code, a missing file) count as "not ready yet". The wait ends with an error if the
--- function calls `fail`, has a programming error, or uses credentials that are rejected.
--- Errors: RB1201 · RB1202 · RB1206 · RB1214 · RB1232 · any error that ends the wait
--- ```lua
--- local http = require 'http'
--- wait_until('the page is there', { timeout = '5m', every = '2s' }, function()
---   return http.get('http://127.0.0.1:8080/ready').status == 200
--- end)
--- ```
--- @param name string
--- @param options? wait_until.Options|function may be omitted
--- @param fn? function must be read-only; returns nil or false to keep waiting
--- @return any value returned by the function
function G.wait_until(name, options, fn)
  name, options, fn = split(name, options, fn)
  return host.wait_until(name, options, fn)
end

--- @class wait_until.Options: step.Options
--- @field timeout? string duration that the whole wait may take (default: '10m'; with `suspend`, unlimited)
--- @field every? string duration between polls (default: '5s')
--- @field why? string|function a one-line status message to show while waiting, or a function that returns one
--- @field suspend? boolean without a terminal, check once and exit with code 10; each resume checks again
--- @field show? table|string with `suspend`: values for the operator; shown in full, one field or item per line

--- An approval gate: a step that waits until an operator approves or denies it.
--- Errors: RB1218 · RB1219 · RB0119
--- ```lua
--- local answer = gate('release to everybody', { by = '@ops', expires = '24h', text = 'See the *dashboard* first.' })
--- log('approved by ' .. answer.by)
--- ```
--- @param name string
--- @param options? gate.Options
--- @return table { by, at, comment }: who approved, when, and with what comment
function G.gate(name, options)
  return host.question('gate', name, nil, options)
end

--- @class gate.Options
--- @field by? string|string[] the users, groups ("@group") or database roles ("role:NAME") that may answer
--- @field expires? string duration to wait for an answer, after which the step fails with RB1219 (default: unlimited)
--- @field self_approval? boolean whether the user who started the run may approve (default: true)
--- @field show? table values to review; shown in full, one field or item per line
--- @field text? string Markdown text to show with the question
--- @field renamed_from? string the step's previous name or full path

--- A step that prompts the operator for values and records them.
--- Errors: RB1218 · RB1219 · RB0116 · RB0119
--- ```lua
--- local answer = ask('where to', { region = param.enum { 'eu', 'us' } })
--- log(answer.region)
--- ```
--- @param name string
--- @param fields table the fields to prompt for, such as { region = param.enum { 'eu', 'us' } }
--- @param options? gate.Options
--- @return table the answers by field
function G.ask(name, fields, options)
  return host.question('ask', name, fields, options)
end

--- A step that the operator performs manually. The run waits until the operator confirms that it is done.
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
--- @return table the answers by field, or { by, at, comment } if the step has no fields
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
--- @field ask? table fields that the operator must fill in, in the same format as the fields of the `ask` function

--- Waits for a duration. A resumed run waits only for the remaining time.
--- Errors: RB0816 · RB1201 · RB1202
--- ```lua
--- sleep('let the caches expire', '15m')
--- ```
--- @param name string
--- @param duration string such as "30s" or "24h"
G.sleep = host.sleep

--- Runs a read-only function each time the run starts or resumes, before the next step executes.
--- The result is not recorded, and a changed result does not repeat finished steps. A resume asks only if a
--- file that the function has read was corrected.
--- Errors: RB1214 · any error raised by the function
--- ```lua
--- local process = require 'process'
--- local branch = setup(function()
---   return process.run { 'git', 'branch', '--show-current', reads = true }.text
--- end)
--- ```
--- @param fn function
--- @return any result
G.setup = host.setup

--- Sets named outputs of the run. They are merged with earlier outputs, and printed by `--output json` and
--- `runbook show RUN`.
--- Errors: RB0306 · RB1310
--- ```lua
--- output { published = 'v7', url = 'https://example.org' }
--- ```
--- @param values table the outputs by name
G.output = host.output

--- Stores a copy of a file in the journal.
--- Errors: RB0801 · RB0802
--- ```lua
--- attach('report.html', { caption = 'what was tested' })
--- ```
--- @param path string relative to the project root
--- @param options? { caption: string } a description of the file
--- @return table { name, sha256, size }
G.attach = host.attach

--- Records a note in the journal. The note is not repeated on resume.
--- ```lua
--- note 'The *old* servers stay until Friday.'
--- ```
--- @param markdown string|number|boolean
--- @param options? note.Options only inside a step
G.note = host.note

--- @class note.Options
--- @field opens? string ID of a request that can take effect without the run; cancel and rewind then show the note
--- @field closes? string ID of a request that can no longer take effect

--- Writes a line to stderr and to the step's log. The line is not repeated on resume. Like `print`, it shows
--- up to about 4 kB of a table, and masks the fields that look like credentials.
--- ```lua
--- log('three hosts are left')
--- ```
--- @param text string|number|boolean|table
G.log = host.log

--- @class fail.Problem
--- @field [integer] string the error message
--- @field message? string the error message, as a named field
--- @field hint? string how to fix the problem
--- @field code? string an identifier that lets a recipe recognize this error when it catches it
--- @field exit? 1|2|12|40 exit code of the session (default: 1)
--- @field final? boolean end the run permanently, so that it cannot be resumed
--- @field transient? boolean the error is transient, so a retry may succeed

--- Raises an error. If the error is not caught, the session ends with the given exit code, and `runbook resume`
--- continues the run. With `final = true` the run ends permanently instead and is shown as cancelled: its `finally`
--- functions run, and a new run can start.
--- Errors: RB1212
--- ```lua
--- local fs = require 'fs'
--- step('check the report', function()
---   if not fs.exists 'report.html' then fail 'there is no report' end
---   if fs.read 'report.html' == '' then
---     fail { 'the report is empty', hint = 'regenerate the report, then runbook resume', exit = 12 }
---   end
--- end)
--- ```
--- `transient = true` marks the error as transient, so the step's `retry` policy applies.
--- @param problem string|fail.Problem the error message, or a table of options
G.fail = host.fail

--- Error handling: catch a failure with `pcall`, then roll back in the following steps. An uncaught error ends the
--- session, and `runbook resume` continues at the failed step. Ctrl-C cannot be caught.
--- A step's `undo` function rolls the step back when the operator runs `runbook undo RUN`. An `on_fail` function runs
--- in each session that fails. A `finally` function runs once, at the end of the run. If the recipe calls
--- `error 'text'` outside a step, `pcall` returns a plain string instead of an error table.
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
--- @field code string the error code, such as 'RB0612'
--- @field message string the error message
--- @field hint string how to fix the problem; may be empty
--- @field path? string the step that failed
--- @field detail? any structured details, such as { exit = 1 } for a command or { status = 503 } for a request
--- @field transient? boolean the error is transient, so a retry may succeed

--- Ends the innermost step as skipped; its result is nil.
--- Errors: RB1213
--- ```lua
--- local fs, process = require 'fs', require 'process'
--- step('migrate', function()
---   if fs.exists 'migrated' then skip 'already migrated' end
---   process.run { './migrate.sh' }
--- end)
--- ```
--- @param reason string
G.skip = host.skip

--- Registers a function that runs once, when the run ends permanently (it succeeds, is cancelled or is undone). The
--- function may have side effects. `situation()` returns how the run ended.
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

--- Registers a function that runs once in each session that fails. The function may have side effects. `situation()`
--- returns the failure. A resume treats these side effects as a possible rollback, unless you pass `reverts = false`.
--- Errors: RB1213
--- ```lua
--- local process = require 'process'
--- on_fail({ reverts = false }, function()
---   local failure = assert(situation().failure)
---   local place = failure.path or 'the recipe'  -- path is nil for a failure outside any step
---   process.run { 'mail', '-s', place .. ': ' .. failure.message, 'team@example.org' }
--- end)
--- ```
--- @param options { reverts: boolean? }|function may be omitted; reverts = false: the function only reports the failure
--- @param fn? function
G.on_fail = host.on_fail

--- Returns the context of the current undo, probe, on_fail or finally function. Elsewhere it returns an empty table,
--- except in a dry run.
--- ```lua
--- local fs = require 'fs'
--- each('make', { 'a', 'b' }, { undo = function() fs.remove(situation().item) end }, function(name)
---   fs.write(name, 'made')
--- end)
--- ```
--- @return situation.Result
G.situation = host.situation

--- @class situation.Result
--- @field item? any in an `each` loop: the step's item, or the item that failed
--- @field key? string in `each` and `parallel`: the item's key
--- @field failure? { code: string, message: string, hint: string, path: string? } the error of the run or attempt
--- @field ended? 'ok'|'cancelled'|'undone' in `finally`: how the run ended
--- @field dry_run? boolean true everywhere in a dry run; for modules whose reads must behave differently there
--- @field fork? boolean true in a dry run with --fork

--- Returns the recipe's directory, relative to the project root. To locate a file in it, use `recipe_file`.
--- ```lua
--- log('for details, see ' .. recipe_folder() .. '/README.md')
--- ```
--- @return string directory '.' for the project root; an absolute path for a recipe installed with runbook
G.recipe_folder = recipe_folder -- the loader made it: also a header that is read without a run has it

--- Returns the path of a file or directory next to the recipe. A project can override a file of an installed recipe by
--- providing its own file at the same relative path, such as recipes/crib/templates/job.toml.
--- ```lua
--- local fs = require 'fs'
--- local text = step('read the template', function()
---   return fs.read(recipe_file 'templates/job.toml')
--- end)
--- ```
--- @param path string relative to the recipe's directory
--- @return string path for functions such as fs.read; the file does not have to exist
G.recipe_file = recipe_file

--- Returns the ID of the run, such as '7f3a-lucky-heron'. It is equal in all sessions of the run.
--- ```lua
--- log('follow this run with: runbook logs -f ' .. run_id())
--- ```
--- @return string
G.run_id = host.run_id

--- Returns the full path of the current step or group, as `--rerun` expects it. It is empty at the top level of a run.
--- ```lua
--- group('web', function()
---   step('stop', function() log(step_path()) end)  -- web/stop
--- end)
--- ```
--- @return string
G.step_path = host.step_path

--- Returns the Unix time in seconds. The value is recorded, so a resumed run gets the same value.
--- ```lua
--- local began = now()
--- ```
--- @param name? string identifies the recorded value, instead of the call's position
--- @return number
G.now = host.now

--- Returns the Unix time in seconds for which the run was scheduled, or nil if it was not. It is equal in all sessions.
--- Without a schedule, set it with `--once-for 2030-01-01T02:30:00Z`.
--- ```lua
--- local day = require('time').format(scheduled_time() or now(), '%Y-%m-%d')
--- ```
--- @return number?
G.scheduled_time = host.scheduled_time

--- Returns a random number and records it. random() returns a number in [0, 1), random(n) an integer from 1 to n, and
--- random(low, high) an integer from low to high.
--- For secrets, use crypto.random with the `keep` option instead.
--- ```lua
--- local port = random(20000, 30000)
--- ```
--- @param low? integer the smallest result; without `high`, the largest
--- @param high? integer the largest result
--- @return number
G.random = host.random

--- Returns a UUID and records it. All attempts of a step get the same UUID, so it can serve as an idempotency key.
--- For secrets, use crypto.random with the `keep` option instead.
--- ```lua
--- local http = require 'http'
--- step('order', function()
---   http.post('http://127.0.0.1:8080/orders', { headers = { ['Idempotency-Key'] = uuid() }, json = { boxes = 2 } })
--- end)
--- ```
--- @param name? string identifies the recorded value, instead of the call's position
--- @return string
G.uuid = host.uuid

--- Reads an environment variable and records its value, unless `env_file` supplies it. A resume takes a corrected
--- value, and asks about the finished steps that have used the old one. The recorded value stays if the variable is
--- absent, or if a shell or a CI system sets it, such as USER or CI_JOB_ID.
--- For secrets, use `secret` instead.
--- Errors: RB1216 · RB1217
--- ```lua
--- local region = env('REGION', 'eu')
--- ```
--- @param variable string
--- @param default? any returned if the variable is not set; without a default, an unset variable is an error
--- @return any
G.env = host.env

--- Returns a reference to a secret, whose value never appears in the journal, logs or errors. Two secrets that have
--- the same name but different sources are separate secrets.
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
--- @field env? string environment variable that contains the secret
--- @field file? string file that contains the secret

--- Declares the recipe's name, parameters and prerequisites. Call it before the first step.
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
--- @field edition? integer accepted and ignored
--- @field name? string a name such as "site/publish", which commands accept instead of the file's path
--- @field version? string the recipe's version, shown by `runbook show`
--- @field summary? string a one-line description, shown by `runbook list`
--- @field description? string a longer description in Markdown, shown by `runbook show`
--- @field params? table<string, any> the parameters by name, such as { host = param.string {} }
--- @field needs? table<string, string|table>|string[] required tools, such as { kubectl = ">=1.27" } or { "docker" };
---   checked before the run starts, and by `runbook doctor`. In { version = "*", unless = "PARAM" }, the tool is not
---   needed if that parameter is set; with = { context = "PARAM" } passes a parameter to the tool's checks. With
---   when = { PARAM = "VALUE" }, only `runbook doctor` checks the tool, and only for that value
--- @field env_file? string|string[] files of NAME=VALUE lines, such as '.env', whose variables the whole run gets. The
---   environment overrides them, and a later file overrides an earlier one
--- @field target? fun(p: table): any identifies the system that the run acts on; recorded, and compared on resume
--- @field lock? string|fun(p: table): string lock name; only one run at a time can hold the lock
--- @field on_replay? 'reuse'|'repeat'|'ask' the default of the step option on_replay
--- @field allow? { run: string[]?, net: string[]?, write: string[]? } allowlists of programs, hosts and writable
---   paths; everything else is denied
--- @field limits? { lua_time: string?, memory: string? } the CPU time that Lua may use without waiting (default: '5s'),
---   and its memory, such as '1GB' (default: 256 MiB)

--- Records which system the run acts on, and verifies on resume that it has not changed.
--- Errors: RB1209 · RB1214
--- ```lua
--- local process = require 'process'
--- target('cluster', function()
---   return process.run { 'kubectl', 'config', 'current-context', reads = true }.text
--- end)
--- ```
--- @param name string
--- @param read fun(): any returns the target's identity; must be read-only
--- @param verify? fun(recorded: any, ended_calls: table[]): boolean|string|table replaces the default comparison
--- @param final? fun(recorded: any, ended_calls: table[]): boolean|string|table like `verify`, but called before the
---   run ends successfully and before `finally` functions run. Returning { warning = message } shows the warning and
---   accepts the target. Returning { unknown = message } stops the run, so that a resume repeats the check
G.target = host.target

--- Constructors for the value that a step's probe returns.
--- ```lua
--- local fs, process = require 'fs', require 'process'
--- local function look() return fs.exists 'made' and outcome.done 'made' or outcome.not_done() end
--- step('make it', { probe = look }, function() process.run { './make.sh' } end)
--- ```
--- @class outcome
--- @field done fun(value: any): table the attempt took effect; `value` becomes the step's result
--- @field failed fun(problem: any): table the attempt finished with an error
--- @field not_done fun(options?: { evidence?: 'local'|'remote', progress?: string }): table the attempt can be repeated
--- @field in_progress fun(why: string): table the operation is still running; the probe is called again
--- @field cannot_tell fun(seen: string): table the outcome is unknown; the operator decides
G.outcome = {
  done = function(value)
    return { kind = 'done', value = value }
  end,
  failed = function(problem)
    return { kind = 'failed', error = problem }
  end,
  not_done = function(options)
    options = type(options) == 'table' and options or {}
    return { kind = 'not_done', evidence = options.evidence or nil, text = options.progress }
  end,
  in_progress = function(why)
    return { kind = 'in_progress', text = why }
  end,
  cannot_tell = function(seen)
    return { kind = 'cannot_tell', text = seen }
  end,
}

-- Every Lua of the host has `bigint` (engine/lua/bigint.cc), also a header that is read without a run.

--- An exact integer from -2^255 to 2^256 - 1, for on-chain amounts. A value that cannot be represented exactly is
--- rejected, never rounded. The operators + - * / % ^ and == ~= < <= accept bigints, integers up to 2^53, and strings
--- of digits. / and % truncate towards zero, as in Solidity. To use a bigint as a table key, convert it with
--- tostring(x), because table keys are compared by identity.
--- Errors: RB1312 not an integer · RB1313 exceeds 256 bits, or division by zero
--- ```lua
--- local price = bigint '0.05 ether'
--- log((price * 3):format 'ether')
--- ```
--- @class bigint
--- @field to_hex fun(self: bigint): string hexadecimal form, such as '0x1f'
--- @field to_number fun(self: bigint): number raises RB1313 if the value exceeds 2^53
--- @field format fun(self: bigint, unit?: string|integer): string the amount in the given unit, such as '0.05'. The
---   unit is a name ('ether') or a number of decimals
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
