// check, doctor and typed step paths follow the calls of run_recipe. check also knows the options of a rolling change.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

function projectWith(t, files) {
  const project = new Project(t);
  for (const [name, text] of Object.entries(files)) project.write(name, `${text}\n`);
  return project;
}

/** Returns the problems as "FILE:LINE CODE MESSAGE → SUGGESTION". */
async function problems(project, ...recipes) {
  const { code, stdout, output } = await project.runbook('check', '-o', 'json', ...recipes);
  const found = JSON.parse(stdout || assert.fail(output));
  assert.equal(code, found.length === 0 ? 0 : 3, output);
  return found.map((one) => `${one.file}:${one.line} ${one.code} ${one.message}${one.suggestion ? ` → ${one.suggestion}` : ''}`);
}

const BACKUP = `local p = recipe { name = 'db/backup', params = {
  database = param.string {}, keep = param.integer { default = 3 }, host = param.string { env = 'DB_HOST' },
} }
step('dump', function() log(p.database) end)
gate 'go on'
output { file = p.database }`;

test('wrong names and parameters are reported, also in libraries and children, each once', async (t) => {
  const project = projectWith(t, {
    'recipes/db/backup.lua': BACKUP,
    'recipes/middle.lua': "stpe('x', function() end)\nrun_recipe 'db/backup'",
    'lib/shared.lua': "local M = {}\nfunction M.save() run_recipe('db/backup', { database = 'a', name = 'b' }) end\nreturn M",
    'main.lua': `run_recipe 'db/bakup'
run_recipe('db/backup', { databse = 'shop' })
run_recipe('db/backup', { database = 'blog' })
run_recipe('middle', nil, { name = 'one' })
run_recipe('middle', nil, { nmae = 'two' })
require('shared').save()`,
  });
  const expected = [
    'lib/shared.lua:2 RB0103 recipes/db/backup.lua has no parameter "name"; to name the call, pass { name = … } as the third argument',
    'main.lua:1 RB0201 recipe "db/bakup" not found → db/backup.lua',
    'main.lua:2 RB0103 recipes/db/backup.lua has no parameter "databse" → database',
    'main.lua:3 RB1202 "db/backup" is already called on line 2: pass { name = … } as the third argument',
    'main.lua:5 RB0307 run_recipe has no option "nmae" → name',
    'recipes/middle.lua:1 RB0302 undefined variable "stpe" → step',
    'recipes/middle.lua:2 RB0103 recipes/db/backup.lua requires the parameter database',
  ];
  assert.deepEqual(await problems(project, 'main.lua'), expected);
  assert.deepEqual(await problems(project), expected);
});

test('a cycle is reported once, and a child with a syntax error is reported at its own line', async (t) => {
  const project = projectWith(t, {
    'a.lua': "run_recipe 'b'\nrun_recipe('broken', { x = 1 })",
    'b.lua': "require('back').call()",
    'lib/back.lua': "local M = {}\nfunction M.call() run_recipe 'a' end\nreturn M",
    'broken.lua': "run_recipe('a'",
  });
  const found = await problems(project, 'a.lua', 'b.lua');
  assert.equal(found.length, 2, found.join('\n'));
  assert.match(found[0], /^broken\.lua:2 RB0202/);
  assert.equal(found[1], 'lib/back.lua:2 RB0208 a recipe calls itself: a.lua → b.lua → a.lua');
});

test('code that may be correct is not reported', async (t) => {
  const project = projectWith(t, {
    'recipes/db/backup.lua': `require('shared').greet()\n${BACKUP}`,
    'lib/shared.lua': `local M = {}
function M.greet() return 'hello' end
function M.save() run_recipe('db/backup', { database = 'a' }) end
function M.check(batch) log(batch.number .. #batch.items .. #batch.keys .. #batch.failed .. tostring(batch.last)) end
return M`,
    'own.lua': "local function run_recipe(name) log(name) end\nrun_recipe 'nothing'",
    'main.lua': `local shared = require 'shared'
shared.save()
local params, field = { database = 'x', keep = 1 }, 'database'
params.name = 5
log(run_recipe('db/backup', params, { name = 'one' }).file .. run_id())
run_recipe('db/backup', { [field] = 'x' }, { name = 'two', renamed_from = 'old' })
run_recipe(env('CHILD') .. '.lua', { anything = 1 })
pcall(run_recipe, 'optional')
-- run_recipe 'commented'
step('greet', shared.greet)
local options = { batches = { 1, '12.5%' }, max_failures = '0%', check = shared.check, limit = 'optional' }
local _, failures = each('a', { 'x' }, options, shared.greet)
for key, failure in pairs(failures) do log(key .. failure.message) end
each('b', { 'x' }, { batches = 2, max_failures = 0, check = shared.check, limit = true, retry = 2 }, shared.greet)`,
  });
  assert.deepEqual(await problems(project), []);
});

test('invalid options of a rolling change are reported', async (t) => {
  const lines = {
    'batchs = 2': /RB0307 .* → batches/,
    "batches = { 1, '25' }": /RB0306 a size in batches/,
    'batches = 0': /RB0306 a size in batches/,
    "max_failures = '120%'": /RB0306 max_failures must be/,
    'max_failures = 1, keep_going = true': /RB0306 keep_going cannot be combined with max_failures/,
    "limit = 'web*'": /RB0306 .*"limit" cannot be "web\*"/,
    'check = true': /RB0306 .*"check" cannot be a boolean/,
    'check = function(batch) log(#batch.itmes) end': /RB0206 .* → items/,
  };
  const text = Object.keys(lines).map((options, index) => `each('e${index}', { 'x' }, { ${options} }, log)`).join('\n');
  const found = await problems(projectWith(t, { 'main.lua': text }));
  assert.equal(found.length, Object.keys(lines).length, found.join('\n'));
  Object.values(lines).forEach((pattern, index) => assert.match(found[index], pattern));
});

test('doctor reports the tools and variables that children need', async (t) => {
  const project = projectWith(t, {
    'main.lua': "run_recipe('middle', {}, { name = 'a' })\nrun_recipe('middle', {}, { name = 'b' })\nrun_recipe 'lef'",
    'middle.lua': "run_recipe('leaf', { file = 'x', other = env 'OTHER' })",
    'leaf.lua': `recipe {
  params = { file = param.string { required = false }, other = param.string { required = false },
    token = param.secret { env = 'LEAF_TOKEN' } },
  needs = { leaftool = '*', spared = { version = '*', unless = 'file' }, maybe = { version = '*', unless = 'other' } },
}`,
  });
  const doctor = async () => {
    const { code, output } = await project.runbook('doctor', 'main.lua');
    return { code, output: output.replace(/\s+/g, ' ') };
  };
  const first = await doctor();
  assert.notEqual(first.code, 0, first.output);
  assert.match(first.output, /recipe "lef" not found; did you mean leaf\.lua\? \(main\.lua:3\)/);
  assert.match(first.output, /leaftool.*\(for leaf\.lua\)/);
  assert.match(first.output, /token is required but not set \(for leaf\.lua\).*set LEAF_TOKEN/);
  assert.match(first.output, /not needed if other is passed/);
  assert.doesNotMatch(first.output, /spared/);

  project.install('leaftool', 'echo 1.0');
  project.write('main.lua', "run_recipe 'middle'\n");
  const second = await doctor();
  assert.equal(second.code, 0, second.output);
});

test('--until and --approve know the steps of children', async (t) => {
  const project = projectWith(t, {
    'recipes/db/backup.lua': BACKUP,
    'main.lua': `run_recipe('db/backup', { database = 'a', host = 'h' })
run_recipe('db/backup', { database = 'b', host = 'h' }, { name = 'second' })`,
  });
  for (const [typed, meant] of [['db:backup/dupm', 'db:backup/dump'], ['secnod/dump', 'second/dump'], ['dump', 'db:backup/dump']]) {
    const { code, output } = await project.runbook('run', 'main.lua', '--until', typed);
    assert.equal(code, 2, output);
    assert.ok(output.includes(`did you mean ${meant}?`), output);
  }
  const { output } = await project.runbook('run', 'main.lua', '--approve', 'db:backup/go on', '--until', 'second/dump');
  assert.match(output, /ok +second\/dump/);
  assert.doesNotMatch(output, /warning/);
});

test('a canary without batches is reported', async (t) => {
  const project = projectWith(t, { 'a.lua': "each('a', { 1 }, { canary = true }, function() end)" });
  assert.deepEqual(await problems(project, 'a.lua'), ['a.lua:1 RB0306 canary requires the option batches']);
});
