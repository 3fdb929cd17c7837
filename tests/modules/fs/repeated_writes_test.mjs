// A step repeats an fs.write or fs.copy whose target was changed from outside.
import assert from 'node:assert/strict';
import test from 'node:test';

import { runbook } from '../../support/project.mjs';
import { EditProject } from './project.mjs';

const step = (body) => `step('s', function() ${body} verify() end)`;
const WRITE = "fs.write('conf', 'new')";
const OVERWRITES = /would\s+overwrite\s+an\s+edit/;

function project(t, steps, header) {
  const made = new EditProject(t, steps, header);
  made.write('source/conf', 'new');
  return made;
}

const edited = (t, header) => project(t, step(WRITE), header).failAndEdit({ conf: 'edited' });

const HARMFUL = {
  'a write': [WRITE, 'conf'],
  'a write after another change': [`fs.write('other', '') ${WRITE}`, 'conf'],
  'two writes of one file': [`fs.write('conf', 'first') ${WRITE}`, 'conf'],
  'a write before a command': [`${WRITE} change 'true'`, 'conf'],
  'a copy of a file': ["fs.copy('source/conf', 'conf')", 'conf'],
  'a copy of a directory': ["fs.copy('source', 'out')", 'out/conf'],
};

for (const [name, [body, file]] of Object.entries(HARMFUL)) {
  for (const [flag, expected] of [['--reuse', 'edited'], ['--repeat', 'new']]) {
    test(`${name} stops before it overwrites an edit, and ${flag} answers`, async (t) => {
      const run = await project(t, step(body)).failAndEdit({ [file]: 'edited' });
      assert.match(await run.exits(11, 'resume'), OVERWRITES);
      assert.equal(run.read(file), 'edited');
      await run.succeedsSilently('resume', flag, 's');
      assert.equal(run.read(file), expected);
    });
  }
}

test('JSON reports a repeated change, and the question stays open', async (t) => {
  const run = await edited(t);
  assert.match(await run.exits(11, 'resume', '--output', 'json'), /"conflict":"repeated_change"/);
  await run.exits(11, 'resume');
  await run.exits(0, 'resume', '--rerun', 's');
  assert.equal(run.read('conf'), 'new');
});

test('a dry run stops too', async (t) => {
  assert.match((await (await edited(t)).runbook('resume', '--dry-run')).output, OVERWRITES);
});

test('a write with other content stops', async (t) => {
  const run = await project(t, step("fs.write('conf', tostring(fs.exists 'online'))")).failAndEdit({ conf: 'edited' });
  assert.match(await run.exits(11, 'resume'), OVERWRITES);
  await run.exits(0, 'resume', '--reuse', 's');
  assert.equal(run.read('conf'), 'edited');
});

test('an answer covers only its own file', async (t) => {
  const run = await project(t, step(`${WRITE} fs.write('other', 'new')`)).failAndEdit({ conf: 'edited', other: 'edited' });
  await run.exits(11, 'resume');
  await run.exits(11, 'resume', '--repeat', 's');
  await run.exits(0, 'resume', '--reuse', 's');
  assert.deepEqual([run.read('conf'), run.read('other')], ['new', 'edited']);
});

test("a kept edit is still protected after the step's own command has changed the file", async (t) => {
  const run = await project(t, step(`${WRITE} change 'printf + >>conf' verify() fail 'later'`)).failAndEdit({ conf: 'edited' });
  await run.exits(11, 'resume');
  await run.exits(1, 'resume', '--reuse', 's');
  await run.exits(11, 'resume');
  assert.equal(run.read('conf'), 'edited+');
});

test('a later item keeps its edit', async (t) => {
  const run = await project(t, `each('release', { 'a', 'b' }, { keep_going = true }, function(key)
    local before = step('read', function() return fs.read 'v.yaml' end)
    step('change', function()
      fs.write('v.yaml', yaml.set(before, key, 2))
      if key == 'a' then verify() end
    end)
  end)`).failAndEdit();
  assert.match(await run.exits(11, 'resume'), OVERWRITES);
  await run.exits(0, 'resume', '--reuse', 'release/a/change');
  assert.equal(run.read('v.yaml'), 'a: 2\nb: 2\n');
});

test("another item's write during a command is not taken for the command's", async (t) => {
  const run = await project(t, `each('release', { 'a', 'b' }, { jobs = 2, keep_going = true }, function(key)
    if key == 'b' then await 'deploying' fs.write('conf', 'edited') signal 'written' return end
    ${WRITE}
    change ': >deploying; until [ -e written ]; do sleep 0.02; done'
    verify()
  end)`).failAndEdit();
  assert.match(await run.exits(11, 'resume'), OVERWRITES);
});

for (const [policy, expected, notice] of [['reuse', 'edited', /reusing the earlier result of fs.write/], ['repeat', 'new', /ok/]]) {
  test(`on_replay = '${policy}' decides`, async (t) => {
    const run = await edited(t, `on_replay = '${policy}'`);
    assert.match(await run.exits(0, 'resume'), notice);
    assert.equal(run.read('conf'), expected);
  });
}

const HARMLESS = {
  'an unchanged target': [WRITE, {}],
  'an unchanged target that gets other content': ["fs.write('conf', tostring(fs.exists 'online'))", {}],
  'an edit that equals the new content': ["fs.write('conf', tostring(fs.exists 'online'))", { conf: 'true' }],
  'an edit that equals the corrected source': ["fs.copy('source/conf', 'conf')", { conf: 'newer', 'source/conf': 'newer' }],
  "an edit by the step's command": [`${WRITE} change 'echo more >>conf'`, {}],
  "an edit by the step's finished once command": [`${WRITE} process.sh 'echo more >>conf'`, {}],
  "an edit by the step's second write": [`${WRITE} fs.write('conf', 'second')`, {}],
  'a write into a copied directory': ["fs.copy('source', 'out') fs.write('out/conf', 'own')", {}],
  'another file in a copied directory': ["fs.copy('source', 'out')", { 'out/log': 'line' }],
  'a first write': [`fs.write('other', '') verify() ${WRITE}`, { conf: 'edited' }],
};

for (const [name, [body, files]] of Object.entries(HARMLESS)) {
  test(`${name} is silent`, async (t) => {
    await (await project(t, step(body)).failAndEdit(files)).succeedsSilently('resume');
  });
}

for (const command of ['rm conf', 'chmod 644 conf']) {
  test(`${command} is silent`, async (t) => {
    const run = await project(t, step("fs.write('conf', 'new', { mode = '0600' })")).failAndEdit();
    await run.sh(command);
    await run.succeedsSilently('resume');
  });
}

test('a write that follows a repeated read keeps the edit, without a second question', async (t) => {
  const body = "fs.write('v.yaml', yaml.set(fs.read 'v.yaml', 'a', 2))";
  const run = await project(t, step(body)).failAndEdit({ 'v.yaml': 'a: 1\nb: 3\n' });
  assert.doesNotMatch(await run.exits(11, 'resume'), OVERWRITES);
  await run.succeedsSilently('resume', '--repeat', 's');
  assert.equal(run.read('v.yaml'), 'a: 2\nb: 3\n');
});

test('a write needs no /proc', async (t) => {
  const project = new EditProject(t, `step('a', function() fs.write('v.yaml', 'new') end)`);
  const withoutProc = (...command) => project.start('unshare', '-rm', 'sh', '-c', 'mount -t tmpfs none /proc && exec "$@"', 'sh', ...command).ended;
  if ((await withoutProc(runbook, '--version')).code !== 0) return t.skip('needs user namespaces, and a build without sanitizers');
  const { code, output } = await withoutProc(runbook, 'run', 'r.lua');
  assert.equal(code, 0, output);
  assert.equal(project.read('v.yaml'), 'new');
});
