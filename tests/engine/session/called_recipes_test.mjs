// run_recipe: a child has its own names and modules, but is part of one run.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

async function status(project) {
  return JSON.parse((await project.runbook('status', '@last', '-o', 'json')).stdout);
}

/** A project whose recipes append to the file `effects` with `did(text)`, and fail in `need(file)` until it exists. */
function projectWith(t, files, env) {
  const project = new Project(t, env);
  project.write('lib/did.lua', `return function(text) require('process').run { 'sh', '-c', 'echo "$0" >> effects', text } end`);
  project.write('lib/need.lua', `return function(file) require('process').run { 'test', '-e', file, reads = true } end`);
  for (const [name, text] of Object.entries(files)) {
    project.write(name, `local did, need = require 'did', require 'need'\n${text}`);
  }
  return project;
}

const BACKUP = `local p = recipe { name = 'db/backup', lock = function(p) return 'db ' .. p.db end,
  params = { db = param.string {}, level = param.integer { default = 3, env = 'LEVEL' } } }
finally(function() did('clean ' .. p.db) end)
on_fail({ reverts = false }, function() did('alarm ' .. p.db) end)
step('dump', function() did('dump ' .. p.db) output { file = p.db .. '.sql' } end)
step('upload', function() need 'online' end)
output { level = p.level }`;

test('a child resumes with its parent, returns its outputs, and cleans up when the run ends', async (t) => {
  const project = projectWith(t, {
    'recipes/db/backup.lua': BACKUP,
    'main.lua': `finally(function() did 'first' end)
      local shop = run_recipe('db/backup', { db = 'shop' })
      finally(function() did 'last' end)
      step('announce', function() need 'ready' end)
      output { shop = shop, id = run_id() }`,
  }, { LEVEL: '7' });
  await project.exits(1, 'run', 'main.lua');
  project.write('online', '');
  project.env.LEVEL = '9';
  assert.match(await project.exits(12, 'resume'), /Keeps the old value.\n.* --keep db:backup\/level/);
  await project.exits(1, 'resume', '--keep', 'db:backup/level');
  project.write('ready', '');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['dump shop', 'alarm shop', 'last', 'clean shop', 'first']);
  const run = await status(project);
  assert.deepEqual(run.outputs, { shop: { file: 'shop.sql', level: 7 }, id: run.run });
  assert.match(JSON.stringify(run.steps), /db:backup\/dump.*finally\/db:backup\/1/);
});

for (const [command, code] of [['resume', 0], ['cancel', 0]]) {
  test(`${command} runs the finally of children that were called in finished and in failed items`, async (t) => {
    const project = projectWith(t, {
      online: '',
      'recipes/db/backup.lua': BACKUP,
      'main.lua': `each('dbs', { 'a', 'b' }, function(db) run_recipe('db/backup', { db = db }) need('ok-' .. db) end)`,
      'ok-a': '',
    });
    await project.exits(1, 'run', 'main.lua');
    project.write('ok-b', '');
    if (command === 'cancel') fs.rmSync(project.path('recipes'), { recursive: true });
    await project.exits(code, command, '@last');
    assert.deepEqual(project.lines('effects'), ['dump a', 'dump b', 'clean b', 'clean a']);
  });
}

test('the lock of a child is taken at the call and held until the run ends', async (t) => {
  const project = projectWith(t, {
    online: '',
    'recipes/db/backup.lua': BACKUP,
    'main.lua': `run_recipe('db/backup', { db = 'shop' }) step('end', function() need 'ready' end)`,
    'other.lua': `finally(function() did 'other ends' end) step('begin', function() end) run_recipe('db/backup', { db = 'shop' })`,
  });
  await project.exits(1, 'run', 'main.lua');
  const { run } = await status(project);
  assert.match(await project.exits(12, 'run', 'db/backup', '-p', 'db=shop'), /holds the lock "db shop"/);
  await project.exits(0, 'run', 'db/backup', '-p', 'db=blog');
  assert.match(await project.exits(12, 'run', 'other.lua'), new RegExp(`${run} holds the lock`));
  await project.exits(0, 'cancel', '@last');
  project.write('ready', '');
  await project.exits(0, 'resume', run);
  await project.exits(0, 'run', 'other.lua');
  assert.deepEqual(project.lines('effects'),
    ['dump shop', 'dump blog', 'clean blog', 'other ends', 'clean shop', 'dump shop', 'clean shop', 'other ends']);
});

test('a child has its own libraries, module cache, files and targets', async (t) => {
  const child = `local counter, json = require 'counter', require 'json'
    counter.count = counter.count + 1
    target('place', function() return counter.name end)
    output { name = counter.name, count = counter.count, file = recipe_file 'x', folder = load('return recipe_folder()')(),
      hidden = json.decode('{"a":null}').a == nil }`;
  const project = projectWith(t, {
    'a/lib/counter.lua': `return { name = 'a', count = 0 }`,
    'b/lib/counter.lua': `return { name = 'b', count = 0, null = require('data').null }`,
    'a/job.lua': child,
    'b/job.lua': child,
    'main.lua': `target('place', function() return 'main' end)
      output { a = run_recipe 'a/job', again = run_recipe('a/job', {}, { name = 'again' }), b = run_recipe('b/job', nil, { name = 'b' }),
        hidden = require('json').decode('{"a":null}').a == nil }
      step('end', function() need 'ready' end)`,
  });
  await project.exits(1, 'run', 'main.lua');
  project.write('ready', '');
  await project.exits(0, 'resume');
  const a = { name: 'a', count: 1, file: 'a/x', folder: 'a', hidden: true };
  assert.deepEqual((await status(project)).outputs,
    { a, again: a, b: { name: 'b', count: 1, file: 'b/x', folder: 'b', hidden: true }, hidden: true });
});

test('each call has its own secrets, and none reaches the store or the output', async (t) => {
  const project = projectWith(t, {
    'login.lua': `local process = require 'process'
      local p = recipe { params = { key = param.secret { env = 'DEFAULT_KEY' }, url = param.url {} } }
      step('token', function() process.run { 'sh', '-c', 'echo "$KEY" | rev', env = { KEY = p.key }, keep = 'token' } end)
      step('use', function()
        need 'ready'
        process.run { 'sh', '-c', 'echo "$KEY $TOKEN $URL" | tee -a effects', env = { KEY = p.key, TOKEN = secret 'token', URL = p.url } }
      end)`,
    'main.lua': `local key = secret('key', { env = 'PARENT_KEY' })
      parallel('all', {
        a = function() run_recipe('login', { key = key, url = 'https://me:url-' .. 'password@a.test' }) end,
        b = function() run_recipe('login', { url = 'https://b.test' }) end,
      }, { jobs = 1, keep_going = true })`,
  }, { PARENT_KEY: 'parent-key', DEFAULT_KEY: 'default-key' });
  let output = await project.exits(1, 'run', 'main.lua');
  project.write('ready', '');
  project.env.DEFAULT_KEY = 'rotated-key';
  assert.match(await project.exits(12, 'resume'), /all\/b\/login\/key has changed/);
  project.env.DEFAULT_KEY = 'default-key';
  output += await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['parent-key yek-tnerap https://me:url-password@a.test', 'default-key yek-tluafed https://b.test']);
  output += await project.sh('cat .runbook/state.db* .runbook/runs/*/logs/* | tr -cd "[:print:]"');
  assert.doesNotMatch(output, /parent-key|default-key|yek-t|url-password/);
});

test('allow narrows, and never widens', async (t) => {
  const child = (allow, program) => `recipe { allow = { run = { ${allow} } } }
    step('run', function() load('return require "process"')().run { '${program}' } end)`;
  const project = projectWith(t, {
    'narrow.lua': child(`'echo'`, 'true'),
    'wide.lua': child(`'*'`, 'date'),
    'fine.lua': child(`'echo'`, 'echo'),
    'main.lua': `local p = recipe { params = { child = param.string {} }, allow = { run = { 'true', 'echo' } } }
      run_recipe(p.child)
      step('own', function() require('process').run { 'true' } end)`,
  });
  assert.match(await project.exits(30, 'run', 'main.lua', '-p', 'child=narrow'), /"true"[^]*in narrow\.lua/);
  assert.match(await project.exits(30, 'run', 'main.lua', '--fresh', '-p', 'child=wide'), /"date"/);
  await project.exits(0, 'run', 'main.lua', '--fresh', '-p', 'child=fine');
});

test('mistakes in a call are named before the child starts', async (t) => {
  const project = projectWith(t, { online: '', 'recipes/db/backup.lua': BACKUP, 'loop.lua': `run_recipe 'main' -- runbook: ignore`,
    'tool.lua': `recipe { needs = { 'no-such-tool' } } step('x', function() did 'x' end)` });
  for (const [code, text, expected] of [
    [3, `run_recipe 'db/backpu'`, /RB0201[^]*db\/backup/],
    [2, `run_recipe('db/backup', { bd = 'x', level = 'high' })`, /bd is not a parameter[^]*db is missing[^]*level must be/],
    [2, `run_recipe('db/backup', { db = 'x', name = 'one' })`, /third argument/],
    [3, `run_recipe('db/backup', { db = 'x' }, { nmae = 'one' })`, /did you mean name/],
    [3, `run_recipe 'loop'`, /RB0208[^]*main\.lua → loop\.lua → main\.lua/],
    [40, `pcall(run_recipe, 'tool')`, /tool\.lua[^]*no-such-tool/],
  ]) {
    project.write('main.lua', `${text} -- runbook: ignore`);
    assert.match(await project.exits(code, 'run', 'main.lua', '--fresh'), expected);
  }
  assert.deepEqual(project.lines('effects'), []);
  project.write('main.lua', `run_recipe('db/backup', { db = 'a' }) run_recipe('db/backup', { db = 'b' }) -- runbook: ignore`);
  assert.match(await project.exits(1, 'run', 'main.lua', '--fresh'), /"db:backup" is used twice[^]*name = /);
});

for (const [header, code] of [['recipe {}', 11], ['', 0]]) {
  test(`a child ${header ? 'with a header does not inherit' : 'without a header inherits'} on_replay`, async (t) => {
    const project = projectWith(t, {
      'child.lua': `${header} step('copy', function() require('fs').copy('conf', 'live') end) step('end', function() need 'ready' end)`,
      'main.lua': "recipe { on_replay = 'reuse' } run_recipe 'child.lua'",
    });
    project.write('conf', 'old');
    await project.exits(1, 'run', 'main.lua');
    project.write('conf', 'new');
    project.write('ready', '');
    await project.exits(code, 'resume');
  });
}

test('a changed argument stops the run once the child has used the old one', async (t) => {
  const project = projectWith(t, { 'recipes/db/backup.lua': BACKUP });
  project.write('main.lua', `run_recipe('db/backup', { db = 'shop' })`);
  await project.exits(1, 'run', 'main.lua');
  project.write('main.lua', `run_recipe('db/backup', { db = 'blog' })`);
  project.write('online', '');
  assert.match(await project.exits(12, 'resume'), /from "shop" to "blog"[^]*--may-change db:backup\/db[^]*--rerun db:backup/);
  fs.cpSync(project.path('.runbook'), project.path('copy'), { recursive: true });
  await project.exits(0, 'resume', '--state', 'copy', '--may-change', 'db:backup/db');
  await project.exits(0, 'resume', '--rerun', 'db:backup');
  assert.deepEqual(project.lines('effects'), ['dump shop', 'alarm shop', 'clean blog', 'dump blog', 'clean blog']);
});

for (const [how, options] of [['--same', ''], ['renamed_from', `, renamed_from = 'old'`]]) {
  test(`a child that is renamed with ${how} keeps its work, its secrets and its finally`, async (t) => {
    const project = projectWith(t, {
      'child.lua': `local p = recipe { params = { password = param.secret { env = 'PASSWORD' } } }
        finally(function() did 'clean' end)
        step('dump', function()
          require('process').run { 'sh', '-c', 'echo dump >> effects', env = { PASSWORD = p.password } }
          need 'ready'
        end)`,
      'main.lua': `run_recipe('child', {}, { name = 'old' })`,
    }, { PASSWORD: 'correct-horse' });
    await project.exits(1, 'run', 'main.lua');
    project.write('ready', '');
    project.write('main.lua', `run_recipe('child', {}, { name = 'new'${options} })`);
    if (how === '--same') assert.match(await project.exits(12, 'resume'), /RB1208[^]*--same new/);
    await project.exits(0, 'resume', ...(how === '--same' ? ['--same', 'new'] : []));
    assert.deepEqual(project.lines('effects'), ['dump', 'clean']);
  });
}

test('the finally of a child in a finished step runs although its file is gone', async (t) => {
  const project = projectWith(t, {
    'child.lua': `finally(function() did 'clean' end) step('work', function() end)`,
    'main.lua': `step('outer', function() run_recipe 'child' end) step('end', function() need 'ready' end) -- runbook: ignore`,
  });
  await project.exits(1, 'run', 'main.lua');
  fs.rmSync(project.path('child.lua'));
  project.write('ready', '');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['clean']);
});

test('a child may catch a failure, record things, and continue', async (t) => {
  const project = projectWith(t, {
    'lib/late.lua': 'return 1',
    'child.lua': `pcall(step, 'try', function() need 'never' end)
      note 'falling back' output { a = require 'late' } target('t', function() return 1 end)
      step('fall back', function() did 'fallback' end)`,
    'main.lua': `run_recipe 'child' step('end', function() need 'ready' end)`,
  });
  await project.exits(1, 'run', 'main.lua');
  project.write('ready', '');
  project.write('never', '');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['fallback']);
});

test("after a kill, the probe of the child's own module settles its call", async (t) => {
  const project = projectWith(t, {
    'shop/lib/orders.lua': `local process = require 'process'
      local M = { probe = {} }
      function M.place() process.run { 'sh', '-c', 'echo order >> effects; sleep 30', as = 'orders.place' } end
      function M.probe.place() return outcome.done { code = 0 } end
      return M`,
    'shop/order.lua': `step('order', { undo = function() did 'undone' end }, function() require('orders').place() end)`,
    'main.lua': `each('shops', { 'a' }, function() run_recipe 'shop/order' end)`,
  });
  const first = project.start(runbook, 'run', 'main.lua');
  await waitUntil(() => project.read('effects'), { process: first });
  first.child.kill('SIGKILL');
  await first.ended;
  await project.exits(0, 'resume');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.deepEqual(project.lines('effects'), ['order', 'undone']);
});

test('a plan includes the steps of a child and takes no lock', async (t) => {
  const project = projectWith(t, { 'recipes/db/backup.lua': BACKUP, online: '', 'main.lua': `run_recipe('db/backup', { db = 'shop' })` });
  assert.match(await project.exits(4, 'plan', 'main.lua', '--exit-code'), /dump shop/);
  assert.equal(project.exists('effects') || project.exists('.runbook'), false);
});

test('the modules of children that have returned are freed', async (t) => {
  const project = projectWith(t, {
    'lib/big.lua': `local t = {} for i = 1, 50000 do t[i] = i end return t`,
    'child.lua': `output { size = #require 'big' }`,
    'main.lua': `recipe { limits = { memory = '32MB' } }
      for i = 1, 150 do assert(run_recipe('child', {}, { name = 'c' .. i }).size == 50000) end`,
  });
  await project.exits(0, 'run', 'main.lua');
});
