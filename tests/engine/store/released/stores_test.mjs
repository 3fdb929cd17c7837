// Opens the stores that released versions wrote, and resumes their runs. Needs `sh tests/real/setup.sh postgres`.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { runbook } from '../../../support/paths.mjs';
import { environment, start } from '../../../support/processes.mjs';
import { StoredProject } from './stored_project.mjs';

const STORES = fileURLToPath(new URL('stores', import.meta.url));
const UNFINISHED = ['failed', 'failed_in_loop', 'waiting', 'killed', 'killed_with_probe'];
const APPROVE = ['--approve', 'publish'];
const SECRETS = /generated-password|given-token/;

const stores = fs.readdirSync(STORES);
const version = await start([runbook, 'version', '--output', 'json'], { env: environment() }).ended;
assert.equal(version.code, 0, version.output);
const { store_formats: formats } = JSON.parse(version.stdout);

/** Returns the fields of `value` that `released` has too. Of messages, hints and the duration of a wait, only the type remains. */
function stableFields(value, released) {
  if (Array.isArray(value)) return value.map((item, index) => stableFields(item, released?.[index]));
  if (!(value instanceof Object && released instanceof Object)) return value;
  return Object.fromEntries(Object.keys(released).map((key) => {
    if (key === 'on_resume' && value[key]?.notes) { // its notes are messages
      return [key, stableFields({ ...value[key], notes: value[key].notes.map((note) => typeof note) }, released[key])];
    }
    const varies = ['message', 'hint', 'next', 'text'].includes(key) || (key === 'ms' && released.state === 'waiting');
    if (!varies) return [key, stableFields(value[key], released[key])];
    return [key, released[key] === null ? key in value : typeof value[key]]; // a missing message may have been added
  }));
}

async function checkContents(project, printed) {
  for (const [command, released] of Object.entries(printed)) {
    assert.deepEqual(stableFields(await project.json(...command.split(' ')), released), stableFields(released, released));
  }
  for (const { run } of printed.runs) {
    assert.match(await project.exits(0, 'logs', run), /did web1/);
    const report = await project.exits(0, 'report', run, '--format', 'markdown');
    assert.match(report, new RegExp(`${run}[^]*create account`));
    assert.doesNotMatch(report, SECRETS);
  }
}

async function resultOf(project, name) {
  const { state, outputs, steps } = await project.json('status', `${name}.lua`);
  const saved = await project.exits(0, 'state', name);
  return { state, outputs, saved, steps: steps.map((step) => `${step.path}: ${step.state}`).sort(), effects: project.effects(name) };
}

/** Resumes a run to its end. A run that needs an operator must first stop again without a side effect. */
async function resume(project, name) {
  const run = `${name}.lua`;
  const before = project.effects(name);
  if (name === 'waiting') await project.exits(10, 'resume', run);
  if (name === 'killed') {
    await project.exits(11, 'resume', run);
    await project.exits(0, 'mark', run, 'migrate', 'call-done', '--reason', 'it is in the ledger', '--result', '{}');
  }
  assert.deepEqual(project.effects(name), before);
  await project.exits(0, 'resume', run, ...APPROVE);
  assert.doesNotMatch(await project.exits(0, 'logs', run), SECRETS);
}

test('there is a store of every format up to those that runbook version names', () => {
  const wanted = Object.entries(formats).flatMap(([backend, latest]) => Array.from({ length: latest }, (_, index) => `${backend}-${index + 1}`));
  assert.deepEqual(new Set(stores.map((store) => store.split('-', 2).join('-'))), new Set(wanted));
});

for (const store of stores) {
  test(store, async (t) => {
    const [backend, format] = store.split('-');
    const printed = JSON.parse(fs.readFileSync(join(STORES, store, 'printed.json'), 'utf8'));
    const project = await StoredProject.create(t, runbook, backend);
    await project.restore(join(STORES, store));
    assert.equal(await project.format(), Number(format));
    if (project.db && Number(format) < formats[backend]) await project.initDatabase();

    await t.test('shows what the released version showed, and is not changed by that', async () => {
      const before = await project.dump();
      await checkContents(project, printed);
      assert.equal(await project.dump(), before);
    });

    const uninterrupted = await resultOf(project, 'finished');
    assert.deepEqual([uninterrupted.state, ...uninterrupted.effects.slice(-2)], ['ok', 'generated-password given-token', 'clean up']);
    for (const name of UNFINISHED) {
      await t.test(`the run "${name}" resumes, with the result of the uninterrupted run`, async () => {
        await resume(project, name);
        assert.deepEqual(await resultOf(project, name), uninterrupted);
      });
    }

    await t.test('has the current format afterwards, keeps its finished run, and accepts a new one', async () => {
      assert.equal(await project.format(), formats[backend]);
      assert.deepEqual(await resultOf(project, 'finished'), uninterrupted);
      project.write('project/new.lua', project.read('project/finished.lua'));
      await project.exits(0, 'run', 'new.lua', '-p', 'name=new', ...APPROVE);
      assert.deepEqual(await resultOf(project, 'new'), uninterrupted);
      await project.exits(0, 'doctor', 'new.lua', '-p', 'name=new');
    });

    if (backend !== 'sqlite' || store.endsWith('unreleased')) return;
    await t.test('prune keeps the run that has the only copy of its generated password', async () => {
      await project.exits(0, 'run', 'finished.lua', '-p', 'name=finished', ...APPROVE);
      assert.match(await project.exits(0, 'prune', '--keep', '1', '--dry-run'), /only copy of a generated secret/);
    });
  });
}
