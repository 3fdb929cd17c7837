// Executes the crontab entries of docs/cron-and-ci.md, after a command has paid and then failed.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { read } from '../../docs/pages.mjs';
import { runbook } from '../../support/paths.mjs';
import { NightlyProject } from '../cli/nightly_project.mjs';

const entries = read('docs/cron-and-ci.md').matchAll(/^\S+ \S+ \* \* \* (.*)$/gm);
const [NIGHTLY, RESUME, ONCE_FOR] = [...entries].map(([, entry]) => entry.replaceAll('\\%', '%').replace(/cd \S+/, 'cd .'));

const RECIPE = `local p = recipe { params = { day = param.string { default = 'release' } } }
step('pay', function() require('process').sh('echo ' .. p.day .. ' >>paid; test -e online') end)`;

/** Returns a project in which every run has the profile that notifies. */
function site(t) {
  const project = new NightlyProject(t);
  for (const name of ['nightly.lua', 'release.lua']) project.write(name, RECIPE);
  project.install('runbook', `if [ "$1" = run ]; then set -- "$@" --profile prod; fi; exec '${runbook}' "$@"`);
  return project;
}

async function tick(project, entry, day, expected) {
  project.install('date', `echo ${day}`);
  const { code, output } = await project.start('sh', '-c', entry).ended;
  assert.equal(code, expected, output);
  project.write('online', '');
  return output.replace(/\s+/g, ' ');
}

test('the nightly entry gives up a failed night, and runs the next one', async (t) => {
  const project = site(t);
  await tick(project, NIGHTLY, 'monday', 1);
  await tick(project, NIGHTLY, 'monday', 12);
  await tick(project, NIGHTLY, 'tuesday', 0);
  assert.deepEqual(project.lines('paid'), ['monday', 'tuesday']);
  project.expect('failed', 'blocked', 'succeeded');
});

const UPLOAD = "step('upload', function() require('process').sh { 'test -e online', idempotent = true } end)";

test('a night that was given up names the payment that --fresh repeats', async (t) => {
  const project = site(t);
  project.write('nightly.lua', `${RECIPE.replace('; test -e online', '')}\n${UPLOAD}`);
  await tick(project, NIGHTLY, 'monday', 1);
  assert.match(await tick(project, NIGHTLY, 'monday', 12), /RB0123[^]*--fresh.*may repeat "\w+" \(not idempotent\)/);
  await tick(project, NIGHTLY.replace('--continue', '--fresh'), 'monday', 0);
  assert.deepEqual(project.lines('paid'), ['monday', 'monday']);
});

test("the manual's backup step does not block the next night after its source has changed", async (t) => {
  const [backup] = /^step\('back up', \{[^]*?^end\)/m.exec(read('docs/cron-and-ci.md'));
  const entry = NIGHTLY.replace(' --cancel-on-failure', '');
  for (const [step, code] of [[backup, 0], [backup.replace("on_replay = 'reuse'", ''), 11]]) {
    const project = site(t);
    project.write('nightly.lua', `local process = require 'process'; local p = recipe { params = { day = param.string {} } }\n${step}\n${UPLOAD}`);
    project.write('data.db', 'monday');
    await tick(project, entry, 'monday', 1);
    project.write('data.db', 'tuesday');
    await tick(project, entry, 'tuesday', code);
    assert.deepEqual([project.read('backup-monday.db'), project.read('backup-tuesday.db')], ['monday', code === 0 ? 'tuesday' : '']);
  }
});

const COMMAND_BACKUP = "step('back up', function() require('process').sh { 'cp data.db backup.db', idempotent = true } end)";
for (const [cause, upload, code, flag] of [
  ['a failure', 'test -e online', 1, '$&'],
  ['a kill', 'test -e online || kill -9 $PPID', 137, '$&'],
  ['a failure without --cancel-on-failure', 'test -e online', 1, ''],
]) {
  test(`the nightly entry backs up live data in the night after ${cause}`, async (t) => {
    const project = site(t);
    project.write('nightly.lua', `recipe { params = { day = param.string {} } }\n${COMMAND_BACKUP}\n${UPLOAD.replace('test -e online', () => upload)}`);
    project.write('data.db', 'monday');
    await tick(project, `${NIGHTLY.replace('--cancel-on-failure', flag)}; exit $?`, 'monday', code);
    await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.03; printf tuesday >data.db');
    await tick(project, NIGHTLY, 'tuesday', 0);
    assert.equal(project.read('backup.db'), 'tuesday');
  });
}

test('without --cancel-on-failure, every blocked night notifies', async (t) => {
  const project = site(t);
  const entry = NIGHTLY.replace(' --cancel-on-failure', '');
  await tick(project, entry, 'monday', 1);
  await tick(project, entry, 'tuesday', 12);
  await tick(project, entry, 'wednesday', 12);
  const { next } = project.expect('failed', 'blocked', 'blocked').at(-1);
  await project.sh(next.find((command) => command.includes('call-done')));
  await tick(project, entry, 'thursday', 0);
  assert.deepEqual(project.lines('paid'), ['monday', 'thursday']);
});

test('the entries for a suspended wait do not repeat a failed command', async (t) => {
  const project = site(t);
  await tick(project, ONCE_FOR, 'monday', 1);
  await tick(project, ONCE_FOR, 'monday', 12);
  const [{ run }] = project.expect('failed', 'failed');
  await tick(project, RESUME.replaceAll('RUN', run), 'monday', 0);
  assert.deepEqual(project.lines('paid'), ['release']);
});

test('a start that another commit blocks notifies', async (t) => {
  const project = site(t);
  const commit = () => project.sh('git init -q; git -c user.name=a -c user.email=a@b commit -q --allow-empty -m change');
  await commit();
  await tick(project, ONCE_FOR, 'monday', 1);
  await commit();
  await tick(project, ONCE_FOR, 'monday', 12);
  assert.match(project.expect('failed', 'blocked').at(-1).next.join(), /--accept-changes/);
});
