// Dry runs of the modules that need no external tool: fs, template, process, http, jsonrpc, service and crypto.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { Project } from '../support/project.mjs';

const MODULES = ['fs', 'template', 'process', 'http', 'jsonrpc', 'service', 'crypto'];

function writeRecipe(project, body) {
  project.write('recipe.lua', MODULES.map((name) => `local ${name} = require '${name}'\n`).join('') + body);
}

function snapshot(project) {
  return project.sh("find . -path ./.runbook -prune -o -path './.*' -prune -o ! -name . -printf '%p %m %s %T@\\n' | sort");
}

/** Returns the plan as JSON with its `calls`, and checks that no file has changed. */
async function plan(project, command = ['plan', 'recipe.lua']) {
  const before = await snapshot(project);
  const { stdout, output } = await project.runbook(...command, '--verbose', '-o', 'json');
  assert.equal(await snapshot(project), before);
  assert.ok(stdout.startsWith('{'), output);
  const result = JSON.parse(stdout);
  return { ...result, output, calls: result.items.filter((item) => item.type === 'call') };
}

async function run(project) {
  const { code, output } = await project.runbook('run', 'recipe.lua');
  assert.equal(code, 0, output);
  return output;
}

const verdicts = ({ calls }) => calls.map((call) => `${call.verdict}: ${call.text}`);

test('reads see simulated changes as a real run sees real ones', async (t) => {
  const project = new Project(t);
  project.write('old/a.txt', 'a\n');
  project.write('old/deep/b.txt', 'b\n');
  project.write('real/config', 'one\n');
  fs.symlinkSync('real', project.path('link'));
  fs.symlinkSync('a.txt', project.path('old/alias'));
  writeRecipe(project, `
    local json = require 'json'
    step('edit', function()
      fs.write('link/config', 'two\\n')
      fs.copy('old', 'new/copy', { parents = true })
      fs.remove('old', { recursive = true })
      fs.make_directory('old/empty')
      fs.write('new/t.csv', 'x,y\\n1,{{v}}\\n')
      local failures = {}
      for _, call in ipairs { { fs.read, 'old/a.txt' }, { fs.read, 'new' }, { fs.list, 'old/deep' } } do
        failures[#failures + 1] = select(2, pcall(call[1], call[2])).code
      end
      log('seen ' .. crypto.hex_encode(json.encode {
        fs.read('real/config'), fs.text('new/copy/alias'), fs.rows('new/copy/deep/b.txt'), fs.csv('new/t.csv'),
        fs.list('old'), fs.list('new/copy'), fs.glob('**/*.txt'), fs.glob('n*/**'), fs.glob('l*/config'),
        fs.exists('old/deep/b.txt'), fs.stat('new/t.csv').mode, fs.stat('new/t.csv').size,
        fs.stat('new/copy/alias').target, template.render_file('new/t.csv', { v = 2 }), failures,
      }) .. '.')
    end)`);
  const planned = await plan(project);
  assert.equal(planned.summary.change, 5, planned.output);
  assert.ok(planned.complete && planned.calls.every((call) => call.certain), planned.output);
  assert.deepEqual(planned.calls[0].diff.slice(-2), ['-one', '+two']);
  const seen = (output) => Buffer.from(output.match(/seen (\w+)\./)[1], 'hex').toString();
  assert.equal(seen(planned.output), seen(await run(project)));
});

test('a plan after a run has nothing to do', async (t) => {
  const project = new Project(t);
  project.write('source/file', 'text\n');
  writeRecipe(project, `step('s', function()
    fs.make_directory('out')
    fs.write('out/file', 'text')
    fs.copy('source', 'out/copy')
    fs.remove('absent')
    process.run { 'touch', 'out/made', creates = 'out/made' }
    service.stop('absent')
  end)`);
  await run(project);
  assert.deepEqual((await plan(project)).summary, { change: 0, unchanged: 6, unknown: 0 });
});

test('private and removed files are not shown', async (t) => {
  const project = new Project(t);
  project.write('private', 'classified 1\n', 0o600);
  project.write('removed', 'classified 2\n');
  writeRecipe(project, `step('s', function()
    fs.copy('private', 'copy')
    fs.write('private', 'public', { mode = '0644' })
    fs.write('new', fs.read('copy'), { mode = '0600' })
    fs.remove('removed')
  end)`);
  const planned = await plan(project);
  assert.equal(planned.summary.change, 4, planned.output);
  assert.doesNotMatch(JSON.stringify(planned.calls.map(({ text, note, diff }) => [text, note, diff])), /classified/);
});

test('a preview fails as the real call does', async (t) => {
  const project = new Project(t);
  project.write('directory/file', '');
  const calls = ["write('missing/file', '')", "write('directory', '')", "remove('directory')", "copy('absent', 'b')",
    "make_directory('directory/file/below')"];
  for (const call of calls) {
    writeRecipe(project, `step('s', function() fs.${call} end)`);
    const { error, output } = await plan(project);
    assert.ok(error, output);
    const real = await project.runbook('run', 'recipe.lua', '--fresh');
    assert.ok(real.output.includes(error.message), `${error.message}\n${real.output}`);
  }
});

test('temporary files are real, but a link does not lead a write out of them', async (t) => {
  const project = new Project(t);
  project.write('source/kept', 'kept\n');
  fs.symlinkSync(project.path('source'), project.path('source/back'));
  writeRecipe(project, `step('s', function()
    local temp = fs.temp()
    fs.write(temp .. '/file', crypto.random(4))
    fs.copy('source', temp .. '/copy')
    assert(process.run { 'cat', temp .. '/file', reads = true }.text == fs.read(temp .. '/file'))
    fs.write(temp .. '/copy/back/kept', 'changed\\n')
    assert(fs.read('source/kept') == 'changed\\n')
    fs.remove(temp, { recursive = true })
  end)`);
  const planned = await plan(project);
  assert.ok(planned.complete, planned.output);
  assert.deepEqual(planned.calls.map((call) => [call.verdict, call.certain]), [['change', true]]);
});

function backupProject(t, backup) {
  const project = new Project(t);
  for (let day = 1; day <= 7; day++) project.write(`backups/${day}.tar`, 'data');
  writeRecipe(project, `
    step('back up', function() ${backup} end)
    step('prune', function()
      local names = fs.list('backups')
      for i = 1, #names - 7 do fs.remove('backups/' .. names[i]) end
    end)`);
  return project;
}

test('a backup by fs.write makes the plan delete the oldest one', async (t) => {
  const planned = await plan(backupProject(t, "fs.write('backups/8.tar', 'data')"));
  assert.deepEqual(verdicts(planned), ['change: write backups/8.tar', 'change: remove backups/1.tar']);
  assert.equal(planned.assumption, null);
});

test('after a backup by a command, the plan does not claim that nothing is deleted', async (t) => {
  const planned = await plan(backupProject(t, "process.run { 'touch', 'backups/8.tar' }"));
  assert.deepEqual(verdicts(planned), ['change: touch backups/8.tar']);
  assert.equal(planned.steps.find((step) => step.path === 'prune').state, 'assumed');
  assert.match(planned.assumption, /prune/);
});

test('commands are described, and creates sees simulated files', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `step('s', function()
    fs.write('made', '')
    assert(process.run { 'touch', 'made', creates = 'made' }.skipped)
    assert(process.run { 'touch', 'a b', cwd = 'sub', env = { NAME = 'value' } }.code == 0)
    process.sh { 'touch c', idempotent = true }
    return process.run { 'false', check = false }.code
  end)`);
  const planned = await plan(project);
  assert.deepEqual(verdicts(planned).slice(1),
    ['unchanged: touch made', "change: cd sub && NAME=… touch 'a b'", 'unknown: touch c', 'change: false']);
  assert.equal(planned.steps[0].state, 'assumed');
});

test('requests are described without credentials, and not sent', async (t) => {
  let requests = 0;
  const server = createServer((request, response) => response.end(String(++requests)));
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const url = `http://127.0.0.1:${server.address().port}`;
  const project = new Project(t, { TOKEN: 'classified-token', ENDPOINT: `${url}/classified` });
  writeRecipe(project, `
    local p = recipe { params = { token = param.secret { env = 'TOKEN' }, endpoint = param.secret { env = 'ENDPOINT' } } }
    local token, endpoint = p.token, p.endpoint
    step('s', function()
      http.post('${url}/jobs?key=classified', { json = { name = 'a', password = 'classified' }, bearer = token })
      http.put('${url}/jobs', { body = 'classified' })
      http.post(endpoint, { json = { text = token } })
      jsonrpc.call('${url}/', 'personal_unlockAccount', { params = { 'classified' } })
    end)`);
  const planned = await plan(project);
  assert.deepEqual(planned.calls.map((call) => call.text), [
    `POST ${url}/jobs?key=… {"name":"a","password":"(hidden)"}`,
    `PUT ${url}/jobs (10 bytes)`,
    'POST [secret endpoint] {"text":"[secret token]"}',
    `POST ${url}/ personal_unlockAccount (14 bytes of parameters)`,
  ], planned.output);
  assert.equal(requests, 0);
});

test('a service is only listed', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `
    step('start', function() assert(service.start { 'touch', '{port}', name = 'web', port = 8123 }.port == 8123) end)
    step('look', function() service.status('web') end)
    step('stop', function() service.stop('web') end)`);
  const planned = await plan(project);
  assert.deepEqual(verdicts(planned), ["change: start service web: touch '{port}'", 'change: stop service web']);
  assert.match(planned.items.find((item) => item.type === 'abandoned').text, /needs service web/);
});

test('a resumed dry run reads the real services and leaves them running', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `
    step('start', function()
      service.start { 'sh', '-c', 'echo up; exec sleep 30', name = 'web', ready = { log = 'up' } }
    end)
    step('look', function()
      assert(fs.exists('go'))
      assert(service.status('web').running and service.logs('web')[1]:find('up'))
      assert(service.stop('web').stopped)
    end)`);
  await project.runbook('run', 'recipe.lua');
  const [id] = fs.readdirSync(project.path('.runbook/runs'));
  project.write('go', '');
  const planned = await plan(project, ['resume', id, '--dry-run']);
  const resumed = await project.runbook('resume', id);
  assert.deepEqual(verdicts(planned), ['change: stop service web'], planned.output);
  assert.equal(resumed.code, 0, resumed.output);
});
