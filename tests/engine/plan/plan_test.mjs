// The engine's rules for a dry run. Each module's previews are tested in tests/modules.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const HEAD = "local fs, json, process, state = require 'fs', require 'json', require 'process', require 'state'\n";
const UNKNOWN = '(known after the run)';
const touch = (name) => `process.run { 'touch', '${name}' }`;

function projectWith(t, recipe, env) {
  const project = new Project(t, env);
  project.write('r.lua', HEAD + recipe);
  return project;
}

async function exits(project, code, ...args) {
  const ran = await project.runbook(...args);
  assert.equal(ran.code, code, `${args.join(' ')}\n${ran.output}`);
  return ran;
}

async function plan(project, code = 0, args = ['plan', 'r.lua']) {
  return JSON.parse((await exits(project, code, ...args, '-o', 'json')).stdout);
}

const calls = (planned) => planned.items.filter((item) => item.type === 'call').map((item) => `${item.text}${item.certain ? '' : '?'}`);
const states = (planned) => planned.steps.map((step) => `${step.path}: ${step.state}`);

test('a plan executes reads, skips side effects, and leaves no files', async (t) => {
  const project = projectWith(t, `
local name = step('read', function() return process.run { 'echo', 'made', reads = true }.text end)
step('act', function() log 'acted' process.run { 'touch', name } end)
on_fail(function() ${touch('failed')} end)
finally(function() ${touch('ended')} end)`);
  project.write('tmp/.keep', '');
  project.env.TMPDIR = project.path('tmp');
  const planned = await plan(project, 4, ['run', 'r.lua', '--dry-run', '--exit-code']);
  assert.deepEqual([calls(planned), planned.complete, planned.finally], [['touch made'], true, 1]);
  assert.doesNotMatch((await exits(project, 0, 'plan', 'r.lua')).stdout, /acted|echo/);
  assert.match((await exits(project, 0, 'plan', 'r.lua', '--verbose')).stdout, /executed +echo made[^]*log +acted/);
  assert.deepEqual([readdirSync(project.root).sort(), readdirSync(project.path('tmp'))], [['r.lua', 'tmp'], ['.keep']]);
});

test('a use of an unknown value that has no result abandons the step, and cannot be caught', async (t) => {
  const uses = [
    'pairs(r)', 'ipairs(r)', 'next(r)', 'u < 1', 'u()', 'type(u)', "each('e', u, print)", "u:gmatch('.')()",
  ];
  const catchers = ['pcall(f)', 'xpcall(f, print)', 'coroutine.resume(coroutine.create(f))'];
  const project = projectWith(t, `
local r = step('skipped', function() return { inner = ${touch('a')} } end).inner
local u = step('abandoned', function() return pairs(r.text) end)
${uses.map((use, index) => `step('${index}', function() local function f() return ${use} end ${catchers[index % 3]} ${touch('caught')} end)`).join('\n')}
step('last', function() ${touch('z')} end)`);
  const planned = await plan(project);
  assert.deepEqual(calls(planned), ['touch a', 'touch z?']);
  assert.deepEqual(states(planned), ['skipped: planned', 'abandoned: abandoned', ...uses.map((_, index) => `${index}: abandoned`), 'last: assumed']);
  const { site, text } = planned.items.find((item) => item.type === 'abandoned');
  assert.deepEqual([site, text], ['r.lua:4', 'needs "text" from the result of process.run']);
});

test('a plan that stops lists the remaining steps of the last successful run', async (t) => {
  const project = projectWith(t, `
local name = step('first', function() return process.run { 'echo', 'x' } end).text
for word in name:gmatch '%w+' do step('second ' .. word, function() end) end`);
  assert.match((await exits(project, 0, 'plan', 'r.lua')).stdout, /The plan stops: r\.lua:4: needs "text"[^]*May also run.*\* is a computed name.*\n {2}second \*\n/);
  await exits(project, 0, 'run', 'r.lua');
  const store = readFileSync(project.path('.runbook/state.db'));
  assert.deepEqual((await plan(project)).not_reached, ['second x']);
  assert.deepEqual(readFileSync(project.path('.runbook/state.db')), store);
  assert.equal(readdirSync(project.path('.runbook/runs')).length, 1);
});

test('an error is a failure before the first skipped change, and abandons the step after it', async (t) => {
  const read = "step('read', { retry = 5 }, function() process.run { 'sh', '-c', 'echo >>tries; cat made', reads = true } end)";
  const project = projectWith(t, read);
  assert.match((await exits(project, 1, 'plan', 'r.lua')).output, /would then fail[^]*step "read"[^]*No such file/);
  assert.equal(project.read('tries'), '\n');
  project.write('r.lua', `${HEAD}step('make', function() ${touch('made')} end)\n${read}`);
  assert.equal((await plan(project)).items.find((item) => item.type === 'abandoned').text, 'depends on the changes above');
});

test('a failure that no skipped change can explain is a real failure', async (t) => {
  for (const mistake of ["fs.write('missing/x', '1')", "sleep '1s'", 'return nil + 1']) {
    const project = projectWith(t, `step('a', function() fs.write('y', '1') ${mistake} end) -- runbook: ignore`);
    assert.deepEqual(states(await plan(project, 1)), ['a: failed']);
    await exits(project, 1, 'run', 'r.lua');
  }
});

test('a read after an unknown change makes later calls assumed', async (t) => {
  const project = projectWith(t, `
step('sync', function() process.run { 'touch', 'a', idempotent = true } end)
step('clean', function() if fs.exists 'a' then process.run { 'rm', 'a' } end end)
step('sync again', function() process.run { 'true', idempotent = true } end)`);
  const planned = await plan(project, 5, ['plan', 'r.lua', '--exit-code']);
  assert.deepEqual(calls(planned), ['touch a', 'true?']);
  assert.deepEqual([planned.summary, planned.complete], [{ change: 0, unchanged: 0, unknown: 3 }, false]);
});

test('nothing waits: gates are assumed, answers come from flags, and polling loops end', async (t) => {
  const project = projectWith(t, `
local approval = gate('go', { by = '@ops' })
local where = ask('where', { region = param.enum { 'eu', 'us' } })
sleep('pause', '24h')
step('a', function() process.run { 'touch', where.region } end)
step('b', function() process.run { 'touch', approval.by } end)
wait_until('never', function() return false end)
step('poll', function() for i = 1, math.huge do sleep('s' .. i, '1m') end end)`);
  const planned = await plan(project, 0, ['plan', 'r.lua', '--answer', 'where.region=us']);
  assert.deepEqual(calls(planned), ['touch us', "touch '(approver)'?"]);
  assert.match(planned.items[0].text, /approval by @ops/);
  assert.deepEqual(states(planned).filter((state) => state.endsWith('abandoned')), ['never: abandoned', 'poll: abandoned']);
  assert.equal(calls(await plan(project))[0], `touch '${UNKNOWN}'?`);
});

test('the project state is an overlay that starts from the stored values', async (t) => {
  const project = projectWith(t, `
local p = recipe { params = { v = param.string {} } }
step('put', function() state.put('k', p.v) end)
step('get', function() if state.get 'k' ~= p.v then fail 'not in the overlay' end end)`);
  await exits(project, 0, 'run', 'r.lua', '-p', 'v=1');
  assert.match((await exits(project, 0, 'plan', 'r.lua', '-p', 'v=1', '--exit-code')).stdout, /1 unchanged, 0 unknown. Nothing to do/);
  const planned = await plan(project, 4, ['plan', 'r.lua', '-p', 'v=2', '--exit-code']);
  assert.deepEqual([planned.items[0].diff.slice(3), planned.complete], [['-1', '+2'], true]);
  assert.equal((await exits(project, 0, 'state', 'k')).stdout, '1\n');
});

test('a function in Lua is skipped as a whole, and its preview may only read', async (t) => {
  const project = projectWith(t, `local shelf = require 'shelf'
step('same', function() if shelf.put('old').place ~= 7 then fail 'wrong result' end end)
step('new', function() process.run { 'touch', shelf.put('new').place } end)
step('count', function() shelf.count() ${touch('after')} end)`);
  project.write('lib/shelf.lua', `local M = { preview = {} }
--- Effect: idempotent
--- @param title string
--- @return { place: integer }
function M.put(title) require('process').run { 'touch', 'body' } end
function M.preview.put(title)
  if title == 'old' then return { changes = false, result = { place = 7 } } end
  assert(not pcall(require('process').run, { 'touch', 'preview' }))
  return { changes = true, fields = { place = 8 }, diffs = { { name = 'shelf', before = 'old\\n', after = 'old\\nnew\\n' } } }
end
--- Effect: once
--- @return integer
function M.count() return 1 end
return M`);
  const planned = await plan(project);
  assert.deepEqual(calls(planned), ['shelf.put { title = "old" }', 'shelf.put { title = "new" }', 'touch 8', 'shelf.count {}', 'touch after?']);
  assert.deepEqual(planned.items[1].diff.slice(3), [' old', '+new']);
  assert.deepEqual([states(planned).at(-1), project.exists('body'), project.exists('preview')], ['count: assumed', false, false]);
});

test('no format shows a secret, and Markdown keeps text as text', async (t) => {
  const project = projectWith(t, `
local token = secret('token', { env = 'TOKEN' })
step('a \`\`\` <b>', function()
  fs.write('rotated', 'host = a\\n' .. token .. '\\n')
  fs.write('named', 'db_password: second-pw\\nsecret:\\n  inner: second-pw\\nurl: pg://u:second-pw@h\\n- name: API_TOKEN\\n  value: second-pw\\nport: 2\\n')
  fs.write('key', '-----BEGIN PRIVATE KEY-----\\nsecond-pw\\n')
  process.run { 'login', env = { T = token } }
end)`, { TOKEN: 'new-hunter2' });
  project.write('rotated', 'host = a\nold-hunter2\n');
  project.write('named', 'db_password: first-pw\nport: 1\n');
  for (const format of ['plain', 'json', 'markdown']) {
    const { output } = await exits(project, 0, 'plan', 'r.lua', '-o', format, '--verbose');
    assert.doesNotMatch(output, /hunter2|-pw/);
    assert.match(output, /\+port: 2/);
    if (format === 'markdown') assert.match(output, /\n````text\nNot safe to repeat:\n {2}a ``` <b>: .*\n\na ``` <b>\n[^]*\n````\n$/);
  }
});

test('a dry run of a resume keeps finished work, stops at an open call, and rejects a running run', async (t) => {
  const project = projectWith(t, `
step('done', function() ${touch('a')} end)
step('half', function() ${touch('b')} if not fs.exists 'fixed' then fail 'no' end ${touch('c')} end)
step('slow', function() process.run { 'sh', '-c', 'touch started; sleep 60' } end)`);
  await exits(project, 1, 'run', 'r.lua');
  project.write('fixed', '');
  assert.match((await plan(project)).notes[0], /would block this run/);
  const resumed = await plan(project, 0, ['resume', '--dry-run']);
  assert.deepEqual([calls(resumed).length, calls(resumed)[0], states(resumed)[0]], [2, 'touch c', 'done: kept']);
  assert.equal(calls(await plan(project, 0, ['resume', '--dry-run', '--rerun', 'done']))[0], 'touch a');
  assert.ok(!project.exists('c'));

  const running = project.start(runbook, 'resume');
  await waitUntil(() => project.exists('started'), { process: running });
  assert.match((await exits(project, 20, 'resume', '--dry-run')).output, /is executing/);
  running.child.kill('SIGKILL');
  await running.ended;
  const { stop } = await plan(project, 5, ['resume', '--dry-run', '--exit-code']);
  assert.deepEqual([stop.step, /first checks whether/.test(stop.text)], ['slow', true]);
});

test('a sending method is rejected even if the recipe says that it reads', async (t) => {
  const project = projectWith(t, `step('send', function()
  require('jsonrpc').call { url = 'http://127.0.0.1:1', method = 'eth_sendRawTransaction', params = { '0x00' }, reads = true }
end)`);
  assert.match((await exits(project, 0, 'plan', 'r.lua')).stdout, /eth_sendRawTransaction, which a dry run does not send/);
});

test('options of a dry run are rejected without --dry-run, before anything runs', async (t) => {
  const project = projectWith(t, `step('a', function() ${touch('a')} end)`);
  for (const options of [['--fork'], ['--exit-code'], ['-o', 'markdown'], ['--dry-run', '--until', 'a'], ['--check']]) {
    assert.match((await exits(project, 2, 'run', 'r.lua', ...options)).output, /dry.run/);
  }
  assert.ok(!project.exists('a'));
});

test('unknown values pass through expressions into later calls, but never into a read', async (t) => {
  const uses = ['u', 'u.a.b', 'tostring(u)', "'' .. u", 'tonumber(u) + 1', '#u', "u:match '%d+'", "('%5d'):format(u)", 'table.concat { u }',
    'math.max(u, 1)', 'json.decode(u).id', "process.run { 'touch', 'read', 'x' .. u, reads = true }.text"];
  const project = projectWith(t, `local u = step('first', function() return ${touch('a')}.text end)
gate('go', { text = 'Use ' .. u, show = { id = u, hosts = { 'db-1' } } })
step('use', function() log(u) ${uses.map((use) => `process.run { 'rm', ${use} }`).join(' ')} fs.remove(u) end)`);
  const planned = await plan(project);
  assert.deepEqual(calls(planned).slice(1, -1), uses.map(() => `rm '${UNKNOWN}'?`));
  assert.deepEqual([planned.complete, planned.summary.unchanged, project.exists('read')], [false, 0, false]);
  assert.match((await exits(project, 0, 'plan', 'r.lua')).stdout, /Use \(known[^]*hosts: .*db-1[^]*id: \(known[^]*after the run \(r\.lua:2, /);
});

test('a called recipe that cannot be planned to its end does not hide the later steps', async (t) => {
  const project = projectWith(t, `local made = run_recipe 'backup.lua'
step('wipe', function() process.run { 'rm', made.id } end)`);
  for (const end of ['output { id = made.text }', 'pairs(made)', "if made.text ~= 'ok' then error 'no' end"]) {
    project.write('backup.lua', `${HEAD}local made = step('dump', function() return ${touch('a')} end) ${end}`);
    const planned = await plan(project);
    assert.deepEqual([calls(planned), planned.stop, planned.complete], [['touch a', `rm '${UNKNOWN}'?`], null, false]);
  }
  project.write('backup.lua', "fail 'no'");
  await plan(project, 1);
});

test('a loop that ends on an unknown value is abandoned', async (t) => {
  const project = projectWith(t, `local r = step('a', function() return ${touch('a')} end)
step('loop', function() while r.more do end end) -- runbook: ignore
for index = 1, math.huge do if step('s' .. index, function() end) == r then break end end`);
  const planned = await plan(project);
  assert.equal(states(planned)[1], 'loop: abandoned');
  assert.match(planned.stop.text, /number of steps/);
});

test('commands count as "to run", and stale reads take one line', async (t) => {
  const project = projectWith(t, `step('drain', function() process.run { 'drain', idempotent = true } end)
step('look', function() fs.exists 'a' end)
step('start', function() process.run { 'start' } end)`);
  assert.equal((await exits(project, 0, 'plan', 'r.lua')).stdout, `Not safe to repeat: 1 call in "start"\n
drain\n  run        drain\nstart\n  run        start\n
A real run may differ where it depends on reads that cannot see the changes above (r.lua:3).\n
Plan: 0 to change, 2 to run, 0 unchanged, 0 unknown.\n`);
});

test('a long plan folds repetitions, but not an item that differs', async (t) => {
  const project = projectWith(t, `local hosts = {}
for index = 1, 20 do hosts[index] = 'web-' .. string.char(96 + index) end
each('patch', hosts, function(host)
  step('upgrade', function() require('ssh').sh('apt update\\napt upgrade', { host = host }) end)
  if host == 'web-k' then process.run { 'wipe', host } end
end)
step('fill', function() for index = 1, 9 do process.run { 'update', index * 100 } end end)`);
  const { stdout } = await exits(project, 0, 'plan', 'r.lua');
  assert.match(stdout, /on web-a: apt update\n +apt upgrade[^]*for 18 more: web-b, .*web-t\n[^]*wipe web-k/);
  assert.match(stdout, /update 100\n.*8 more times, with other numbers\n.*update 900[^]*30 to run/);
  assert.equal((await exits(project, 0, 'plan', 'r.lua', '--verbose')).stdout.match(/^ +apt upgrade/gm).length, 20);
});

test('Markdown has the parameters without secrets, and fits into a comment', async (t) => {
  const project = projectWith(t, `recipe { params = { zone = param.string { default = 'eu' }, key = param.secret { env = 'KEY' } } }
step('a', function() process.sh(('echo a long line\\n'):rep(4000)) end)`, { KEY: 'hunter2hunter2' });
  const { stdout } = await exits(project, 0, 'plan', 'r.lua', '-o', 'markdown');
  assert.match(stdout, /Parameters: key=\[secret key\], zone=eu[^]*lines omitted[^]*```\n$/);
  assert.ok(stdout.length < 65536);
});

test('a check of an unknown or stale value does not hide the call that it guards', async (t) => {
  const project = projectWith(t, `if step('a', function() return ${touch('a')} end).text ~= 'ok' then fail 'no backup' end
step('b', function() assert(fs.exists 'a', 'not drained') process.run { 'reboot' } end)
step('c', function() while true do fail 'gave up' end end)`);
  assert.match((await exits(project, 0, 'plan', 'r.lua', '--verbose')).stdout,
    /check +r\.lua:2.*\n.*no backup[^]*check +r\.lua:3.*\n.*not drained\n +run +\(assumed\) reboot[^]*abandoned +r\.lua:4[^]*incomplete/);
});

const unreached = (planned) => planned.may_also_run.map(({ step, site, text }) => `${step} ${site} ${text}`);

test('an incomplete plan lists the side effects that it did not reach', async (t) => {
  const project = projectWith(t, `local function sql(text, reads) return process.run { 'echo', text, reads = reads } end
step('dump', { undo = function() sql 'undo' end }, function() if fs.exists 'a' then sql 'never' end sql 'dump' end)
local list = step('drop', function() sql 'lock' log(fs.stat('a').size) sql('select', true) sql 'drop table' end)
each('move', list, function(name) group('old', function() step('rm', function() fs.remove('old/' .. name) end) end) end)
run_recipe 'child.lua'
on_fail(function() sql 'failed' end)`);
  project.write('child.lua', `${HEAD}step('login', function() fs.write('f', 'hunter2') process.run { 'db', '--password=hunter2', stdin = 'hunter2' } end)`);
  assert.deepEqual(unreached(await plan(project)), ['drop r.lua:4 process.run echo drop table', 'move/*/old/rm r.lua:5 fs.remove old/…',
    '*/login child.lua:2 fs.write f', '*/login child.lua:2 process.run db --password=(hidden)']);
  assert.doesNotMatch((await exits(project, 0, 'plan', 'r.lua')).stdout, /reads = true/);
});

test('the plan of a resume lists the body of a loop over stale data, but no finished step', async (t) => {
  const project = projectWith(t, `step('done', function() ${touch('list')} end) gate 'go'
step('fill', function() process.sh 'echo x >list' end)
step('use', function() for _, row in ipairs(fs.rows 'list') do process.run { 'rm', row[1] } end end)`);
  await exits(project, 10, 'run', 'r.lua');
  assert.match((await exits(project, 0, 'resume', '--dry-run')).stdout, /May also run.*\n {2}use \(r.lua:4\): process.run rm …\n\n[^]*incomplete/);
});

test('a new directory is summarised, and the removal of a path that may appear will run', async (t) => {
  const project = projectWith(t, `step('s', function()
fs.remove 'absent' fs.copy('d', 'new') process.run { 'mv', 'd', 'old' } fs.remove('old', { recursive = true }) end)`);
  project.write('d/file', 'content\n');
  assert.match((await exits(project, 0, 'plan', 'r.lua')).stdout, /unchanged +remove absent\n.*copy d to new\n.*\n.*mv d old\n +run +remove old/);
  assert.match((await exits(project, 0, 'plan', 'r.lua', '--verbose')).stdout, /new\/file/);
});

test('the input and environment of a command are shown without credentials', async (t) => {
  const project = projectWith(t, `local s = secret('s', { env = 'S' })
step('s', function()
  for _, input in ipairs { 'DROP TABLE t', 'user = bob:hunter2', 'hunter2', "ALTER USER u PASSWORD 'hunter2'", 'select ' .. s, s } do
    process.run { 'db', stdin = input }
  end
  process.run { 'login', stdin = 'my hunter2', env = { D = 'data', PGPASSWORD = 'hunter2', A = s, B = 'x' .. s } }
  process.sh { 'rm -r "$D" "$A" "$PKG"', env = { D = 'data', A = s, PK = 'hunter2' } }
end)`, { S: 'known-hunter2' });
  const short = (await exits(project, 0, 'plan', 'r.lua')).stdout;
  const verbose = (await exits(project, 0, 'plan', 'r.lua', '--verbose')).stdout;
  assert.deepEqual(short.match(/(?<=^ +)(stdin|env): .*/gm), ['stdin: DROP TABLE t']);
  assert.match(verbose, /env: D=data/);
  assert.doesNotMatch(verbose, /hunter2|rbsecret/);
});
