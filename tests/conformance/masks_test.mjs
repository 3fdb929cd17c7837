// A mask never reaches a system, and credentials in live objects never reach the journal.
import assert from 'node:assert/strict';
import test from 'node:test';

import { CLUSTER, CREDENTIALS, DATA, RECIPE, installKubectl } from './live_config.mjs';
import { Project } from '../support/project.mjs';

function projectFor(t, recipe) {
  const project = new Project(t);
  installKubectl(project);
  for (const tool of ['helm', 'devspace']) project.install(tool, 'echo "$*" >>commands');
  project.write('r.lua', recipe);
  return project;
}

const inStep = (body) => `${CLUSTER} step('write', function() ${body} end)`;
const TARGET = `context = 'test', namespace = 'web'`;
const NOMAD = `address = 'http://127.0.0.1:1'`;
const WRITES = {
  'objects[1].data.url': `k:apply { objects = { { data = { url = 'db://app:(redacted)@db' } } } }`,
  'data.a, data.b, data.c': `local encode = require('crypto').base64_encode
    k:apply { text = ('data: {a: %s, b: %s, c: %s}'):format(encode '(redacted)', encode ':(redacted)', encode 'u:(redacted)') }`,
  'line 2': `k:apply { text = 'a: !own {}\\nb: {c: (redacted)}' }`,
  'patch.data.a': `k:patch { 'configmap/app', patch = { data = { a = '(redacted)' } } }`,
  'annotations.a': `k:annotate { 'configmap/app', annotations = { a = '(redacted)' } }`,
  'data.word': `k:create_secret('copy', { word = '(redacted)' })`,
  'values.users[1]': `require('helm').upgrade { 'shop', './chart', values = { users = { '(redacted)' } }, ${TARGET} }`,
  'db.password': `require('helm').upgrade { 'shop', './chart', value_files = { 'saved.yaml' }, ${TARGET} }`,
  'job.Meta.a': `require('nomad').run_job { job = { ID = 'a', TaskGroups = { { Name = 'g' } }, Meta = { a = '(redacted)' } }, ${NOMAD} }`,
  'json.Items.a': `require('nomad').run { 'PUT', '/v1/var/a', json = { Items = { a = '(redacted)' } }, ${NOMAD} }`,
  'vars.TOKEN': `require('devspace').deploy { vars = { TOKEN = '(redacted)' }, ${TARGET} }`,
};

for (const [field, call] of Object.entries(WRITES)) {
  test(`a run and its plan reject the mask in ${field}`, async (t) => {
    const project = projectFor(t, inStep(`require('fs').read 'saved.yaml'; require('process').run { 'true' }; ${call}`));
    project.write('saved.yaml', 'db: {password: (redacted)}\n');
    for (const command of ['plan', 'run']) {
      const output = await project.exits(1, command, 'r.lua');
      assert.ok(output.includes('RB1323') && output.includes(field), output);
    }
    assert.deepEqual(project.lines('commands'), []);
  });
}

test('comments and descriptions in a manifest may mention the mask', async (t) => {
  const project = projectFor(t, inStep(`k:apply 'app.yaml'`));
  project.write('app.yaml', '# shown as (redacted)\nspec: {description: It is (redacted) in logs}\n');
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.match(project.read('commands'), /apply --filename=app.yaml/);
});

for (const [source, call] of Object.entries({
  'a committed manifest': `k:apply 'app.yaml'`,
  'the text of a committed file': `k:apply { text = require('fs').read 'app.yaml' }`,
  'an annotation': `k:annotate { 'configmap/app', annotations = { a = '(redacted)' } }`,
  'the recipe': `k:apply { objects = { { data = { replacement = '(redacted)' } } } }`,
})) {
  test(`the mask in ${source} is applied`, async (t) => {
    const project = projectFor(t, inStep(call));
    project.write('app.yaml', 'data: {replacement: (redacted)}\n');
    await project.sh('git init -q; git add app.yaml; git -c user.name=a -c user.email=a@b commit -qm one');
    assert.equal(/warning: .*RB1323/.test(await project.exits(0, 'run', 'r.lua')), source === 'a committed manifest');
    project.write('app.yaml', 'data: {password: (redacted)}\n');
    await project.exits(call.includes('app.yaml') ? 1 : 0, 'run', 'r.lua');
  });
}

test('a mask that an earlier session has read is rejected', async (t) => {
  const project = projectFor(t, `${CLUSTER} local live = step('read', function() return k:get 'configmap/app' end)
    gate 'go' step('write', function() k:apply { objects = { live } } end)`);
  project.write('live.json', JSON.stringify({ kind: 'ConfigMap', metadata: { name: 'app' }, data: { password: 'correct-horse' } }));
  await project.exits(10, 'run', 'r.lua');
  assert.match(await project.exits(1, 'resume', '--approve', 'go'), /RB1323/);
});

test('a file and stdin reject a mask that the run has read, unless the recipe replaces it', async (t) => {
  const read = "local text = require('json').encode(k:get 'configmap/app')";
  for (const write of ["require('fs').write('copy', text)", "require('process').sh { 'cat >copy', stdin = text }",
    "require('process').run { 'cat', stdin = text, reads = true, stdout_file = 'copy' }"]) {
    const project = projectFor(t, inStep(`${read} ${write}`));
    project.write('live.json', JSON.stringify({ kind: 'ConfigMap', metadata: { name: 'app' }, data: { password: 'correct-horse' } }));
    for (const command of ['plan', 'run']) assert.match(await project.exits(1, command, 'r.lua'), /RB1323[^]*received the text \(redacted\)/);
    assert.ok(!project.exists('copy'));
    project.write('r.lua', project.read('r.lua').replace(write, () => `text = text:gsub('%(redacted%)', '***') ${write}`));
    await project.exits(0, 'resume');
    assert.match(project.read('copy'), /"password": ?"\*\*\*"/);
  }
});

test('a Secret is not deleted after a backup that has only its masks', async (t) => {
  const project = projectFor(t, `${CLUSTER}
    step('back up', function() require('fs').write('db.json', require('json').encode(k:get 'secret/db')) end)
    step('remove', function() k:delete 'secret/db' end)`);
  project.write('live.json', JSON.stringify({ kind: 'Secret', metadata: { name: 'db' }, data: { password: btoa('correct-horse') } }));
  project.write('bin/kubectl', project.read('bin/kubectl').replace('configmap/app', 'secret/db'), 0o755);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB1323/);
  assert.deepEqual([project.exists('db.json'), project.lines('commands')], [false, []]);
});

test('a file accepts the literal text of a run that has read no mask', async (t) => {
  const project = projectFor(t, inStep("require('fs').write('report', 'a: (redacted)')"));
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.equal(project.read('report'), 'a: (redacted)');
});

test('a recipe sees live credentials in every session, but the journal and displays do not', async (t) => {
  const project = projectFor(t, RECIPE);
  const hides = async (code, ...args) => assert.doesNotMatch(await project.exits(code, ...args), CREDENTIALS);
  await hides(1, 'run', 'r.lua', '--output', 'json');
  project.write('ok', '');
  project.write('live.json', '{}');
  await hides(0, 'resume', '--dry-run', '--output', 'json');
  await hides(10, 'resume');
  await hides(0, 'resume', '--approve', 'go');
  assert.deepEqual(project.lines('used').map((line) => JSON.parse(line)), [DATA, DATA]);

  const shown = await project.exits(0, 'show', '@last', 'read');
  assert.doesNotMatch(shown + project.read('.runbook/state.db') + project.read('.runbook/state.db-wal'), CREDENTIALS);
  for (const visible of [/secret apiKey/, /login\.internal/, /color = blue/]) assert.match(shown, visible);
});

for (const tool of ['kubectl', 'helm']) {
  for (const reads of [true, false]) {
    test(`credentials that ${tool}.run prints stay out of the journal (reads = ${reads})`, async (t) => {
      const project = projectFor(t, `local printed = step('read', function()
          return require('${tool}').run { 'get', 'secret/app', '-o', 'json', decode = 'json', reads = ${reads}, ${TARGET} }
        end)
        gate 'go'
        step('use', function() require('fs').write('used', printed.stdout .. printed.value.data.apiKey) end)`);
      project.install(tool, 'cat live.json');
      await project.exits(10, 'run', 'r.lua');
      assert.doesNotMatch(await project.sh('cat .runbook/state.db* .runbook/runs/*/logs/* || :'), CREDENTIALS);
      await project.exits(0, 'resume', '--approve', 'go');
      assert.equal(project.read('used'), project.read('live.json') + DATA.apiKey);
    });
  }
}

test('without the secret file, a resume fails instead of sending placeholders', async (t) => {
  const project = projectFor(t, RECIPE);
  project.write('ok', '');
  await project.exits(10, 'run', 'r.lua');
  await project.sh('rm .runbook/runs/*/secrets.json');
  assert.match((await project.runbook('resume', '--approve', 'go')).output, /RB1321/);
  assert.equal(project.lines('used').length, 1);
});
