// The password of a URL that is no param.url is masked, although it is not a secret.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const PASSWORD = 'hunter2hunter2';
const URL = `postgres://app:${PASSWORD}@db/shop`;
const PARAMETER = "local url = recipe { params = { url = param.string { env = 'DATABASE_URL' } } }.url";

function projectWith(t, head, env = {}) {
  const project = new Project(t, env);
  project.write('r.lua', `${head}
    local fs, process, service = require 'fs', require 'process', require 'service'
    local printed = step('query', function()
      service.start { 'sh', '-c', 'echo "$U"; echo up; exec sleep 60', name = 'app', env = { U = url }, ready = { log = 'up' } }
      return process.run { 'echo', url }.text
    end)
    step('check', function() process.run { 'test', '-e', 'ready', '-a', url, reads = true } end)
    step('save', function() fs.write('seen', url .. ' ' .. printed) service.stop 'app' end)
    output { url = url }`);
  return project;
}

for (const [source, head, env, ...args] of [
  ['the variable of a parameter', PARAMETER, { DATABASE_URL: URL }],
  ['-p', PARAMETER, {}, '-p', `url=${URL}`],
  ['a parameter file', PARAMETER, {}, '-P', 'p.env'],
  ['env()', "local url = env 'DATABASE_URL'", { DATABASE_URL: URL }],
]) {
  test(`a password from ${source} is neither stored nor shown, and a resume gets it`, async (t) => {
    const project = projectWith(t, head, env);
    project.write('p.env', `url=${URL}\n`);
    let shown = (await project.runbook('plan', 'r.lua', ...args, '--output', 'json')).output;
    shown += await project.exits(1, 'run', 'r.lua', ...args);
    shown += await project.exits(0, 'logs');
    assert.match(shown, /postgres:\/\/app:\[secret\]@db\/shop/);
    shown += await project.exits(1, 'run', 'r.lua', '--continue', ...args);
    if (head === PARAMETER) delete project.env.DATABASE_URL;
    project.write('ready', '');
    shown += await project.exits(0, 'resume');
    assert.equal(project.read('seen'), `${URL} ${URL}`);
    for (const command of ['status @last', 'status @last --output json', 'report @last --format markdown --file -']) {
      shown += await project.exits(0, ...command.split(' '));
    }
    assert.ok(!shown.includes(PASSWORD), shown);
    assert.equal(await project.sh(`grep -rl ${PASSWORD} .runbook || :`), '');
  });
}

for (const [form, url, masked, head = PARAMETER] of [
  ['in the query', `postgres://db/shop?user=app&password=${PASSWORD}&sslmode=require`, 'postgres://db/shop?user=app&password=[secret]&sslmode=require'],
  ['after a semicolon', `jdbc:sqlserver://db;password=${PASSWORD};user=app`, 'jdbc:sqlserver://db;password=[secret];user=app'],
  ['with a slash', `postgres://app:a/${PASSWORD}/b@db/shop`, 'postgres://app:[secret]@db/shop'],
  ['with a slash in a param.url', `postgres://app:a/${PASSWORD}@db/shop`, 'postgres://app:[secret]@db/shop', PARAMETER.replace('string', 'url')],
  ['that starts with another one', `redis://c?password=x redis://d?password=x${PASSWORD}`, 'redis://d?password=[secret]'],
]) {
  test(`a password ${form} is neither stored nor shown, and a resume gets it`, async (t) => {
    const project = projectWith(t, `${head} each('use', { url }, function() end)`, { DATABASE_URL: url });
    let shown = await project.exits(1, 'run', 'r.lua');
    shown += await project.exits(0, 'logs');
    assert.ok(shown.includes(masked), shown);
    delete project.env.DATABASE_URL;
    project.write('ready', '');
    shown += await project.exits(0, 'resume');
    assert.equal(project.read('seen'), `${url} ${url}`);
    shown += await project.exits(0, 'status', '@last', '--output', 'json');
    assert.ok(!shown.includes(PASSWORD), shown);
    assert.equal(await project.sh(`grep -rl ${PASSWORD} .runbook || :`), '');
  });
}

test('a password that a command inherits reaches neither a log, a result, an attachment nor the name of an item', async (t) => {
  const project = new Project(t, { DATABASE_URL: URL });
  project.write('r.lua', `local sh = require('process').sh
    local url = step('print', function() return sh 'echo "$DATABASE_URL" | tee url.txt'.text end)
    step('attach', function() attach('url.txt', { caption = url }) end)
    local results = each('migrate', { url }, { limit = 'optional' }, function(item) return sh { 'echo "$U" | tee -a seen', env = { U = item } }.text end)
    step('check', function() sh { 'test -e ready', reads = true } end)
    output { is_whole = results[url] == url }`);
  let shown = await project.exits(1, 'run', 'r.lua', '-v', '--limit', 'postgres*');
  project.write('ready', '');
  project.write('r.lua', `${project.read('r.lua')} step('appended', function() end)`);
  shown += await project.exits(0, 'resume');
  assert.match(shown, /is_whole: +true/);
  assert.deepEqual(project.lines('seen'), [URL]);
  for (const command of ['logs @last', 'status @last --output json', 'report @last --file -']) shown += await project.exits(0, ...command.split(' '));
  assert.ok(!shown.includes(PASSWORD), shown);
  assert.equal(await project.sh(`grep -rl ${PASSWORD} .runbook || :`), '');
});

for (const args of ["'db', url", "'db', { urls = { env 'DATABASE_URL' } }", "'db', { [url] = true }", "'migrated/' .. url, true"]) {
  test(`the project state rejects the password of an input: put(${args})`, async (t) => {
    const project = new Project(t, { DATABASE_URL: URL });
    const save = (put) => project.write('r.lua', `${PARAMETER} step('save', function() require('state').put(${put}) end)`);
    save(args);
    for (const command of ['plan', 'run']) {
      const shown = await project.exits(1, command, 'r.lua');
      assert.match(shown, /password of a URL/);
      assert.ok(!shown.includes(PASSWORD), shown);
    }
    save(`'db', (url:gsub('//[^/]*@', '//'))`);
    await project.exits(0, 'resume');
    assert.equal(await project.exits(0, 'state', 'db'), 'postgres://db/shop\n');
    assert.equal(await project.sh(`grep -rl ${PASSWORD} .runbook || :`), '');
  });
}

test("the project state keeps a URL from the recipe's source whole, and only its listings mask the password", async (t) => {
  const project = new Project(t, { OTHER_URL: 'postgres://app:another@db/shop' });
  project.write('r.lua', `${PARAMETER.replace("env = 'DATABASE_URL'", `default = '${URL}'`)} step('save', function() require('state').put('db', url) end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.match(await project.exits(0, 'state'), /app:\[secret\]@db/);
  assert.equal(await project.exits(0, 'state', 'db'), `${URL}\n`);
});

test('a changed password is reported without either value', async (t) => {
  const project = projectWith(t, PARAMETER, { DATABASE_URL: URL });
  await project.exits(1, 'run', 'r.lua');
  project.env.DATABASE_URL = URL.replace('@', '3@');
  const refusal = await project.exits(12, 'resume');
  assert.match(refusal, /url has changed/);
  const accepted = await project.exits(1, 'resume', '--may-change', 'url');
  assert.doesNotMatch(refusal + accepted, /hunter2/);
  assert.equal(await project.sh('grep -rl hunter2 .runbook || :'), '');
  await project.exits(0, 'cancel', '@last', '--force');
});

test('the query of a param.url keeps the name of its secret', async (t) => {
  const url = `postgres://db/shop?password=${PASSWORD}`;
  const project = new Project(t, { DATABASE_URL: url });
  project.write('r.lua', `${PARAMETER.replace('string', 'url')} step('s', function() attach('r.lua', { caption = url }) end) output { url = url }`);
  const shown = await project.exits(0, 'run', 'r.lua') + await project.exits(0, 'report', '@last', '--file', '-');
  assert.match(shown, /password=\[secret url\.query\.password\]/);
  assert.doesNotMatch(shown, /hunter2|\[secret\] url/);
});

test('a common word as the password affects no other text', async (t) => {
  const project = new Project(t, { DATABASE_URL: 'postgres://postgres:postgres@db/postgres' });
  project.write('r.lua', `${PARAMETER}
    output(step('query', function()
      return { user = require('process').run { 'echo', 'postgres', #url, reads = true }.text, url = url }
    end))`);
  const output = await project.exits(0, 'run', 'r.lua');
  assert.match(output, /user: +postgres 40\n/);
  assert.match(output, /url: +postgres:\/\/postgres:\[secret[^\]]*\]@db\/postgres\n/);
});

for (const url of [
  'ssh://git@example.com/a:b@c', 'http://host:8080?mail=a@b', 'http://[::1]:80/@me', 'redis://app:@db',
  'oci://registry:5000/app@sha256:0a', 'git+ssh://git@example.com:org/app@v1', 'mongodb://a:27017,b:27017/shop?appName=a@b',
  'ssh://host:org/app,ssh://git@host', 'alpine:3.18@sha256:0a', 'https://host/?reset_password=true&password=', 'form?password=shown',
]) {
  test(`${url.replace(/[[\]]/g, '')} has no password`, async (t) => {
    const project = new Project(t, { DATABASE_URL: url });
    project.write('r.lua', `${PARAMETER} output { url = url }`);
    assert.ok((await project.exits(0, 'run', 'r.lua')).includes(`url: ${url}\n`));
  });
}
