// The answers that finish an incident, and the names that a report uses.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';

import { applying } from '../../support/advice.mjs';
import { Project, runbook } from '../../support/project.mjs';
import { commandLines } from '../stops/printed_commands.mjs';

function projectWith(t, recipe) {
  const project = new Project(t);
  project.install('runbook', `exec '${runbook}' "$@"`);
  project.write('r.lua', `local sh = require('process').sh\n${recipe}`);
  return project;
}

async function follow(project, output, text, code) {
  const line = commandLines(output).find((one) => one.includes(text)) ?? assert.fail(output);
  const result = await project.start('sh', '-c', line).ended;
  assert.equal(result.code, code, `${line}\n${result.output}`);
  return result.output;
}

const restore = (ending) => `step('drop', function() sh { ': >db', idempotent = true } end)
step('restore', function() require('process').run { 'sh', '-c', 'echo row >>db; [ -e fixed ] || ${ending}' } end)`;

test('a command that fails again can start from the step before it', async (t) => {
  const project = projectWith(t, restore('false'));
  assert.doesNotMatch(await project.exits(1, 'run', 'r.lua'), /--from drop/);
  const report = await project.exits(1, 'resume');
  project.write('fixed', '');
  await follow(project, report, '--from drop', 0);
  assert.deepEqual(project.lines('db'), ['row']);
});

test('a step that only reads is no starting point for an interrupted command', async (t) => {
  const project = projectWith(t, `step('list', function() return require('fs').glob '*.lua' end)
    step('load', function() require('process').run { 'sh', '-c', 'touch began; exec sleep 600' } end)`);
  const running = project.start(runbook, 'run', 'r.lua');
  while (!project.exists('began')) await delay(20);
  running.child.kill('SIGKILL');
  await running.ended;
  assert.doesNotMatch(await project.exits(11, 'resume'), /--from list/);
});

test('an interrupted command can start from the step before it', async (t) => {
  const project = projectWith(t, restore('{ touch began; exec sleep 600; }'));
  const running = project.start(runbook, 'run', 'r.lua');
  while (!project.exists('began')) await delay(20);
  running.child.kill('SIGKILL');
  await running.ended;
  project.write('fixed', '');
  const report = await project.exits(11, 'resume');
  assert.match(report, /not-done .*\n +If "drop" removes the partial work, first mark the call not-done, and then start from that step\.\n.*--from drop.*\nMore choices/);
  assert.doesNotMatch(await project.exits(0, 'status', '--output', 'json'), /--from/);
  await follow(project, report, 'not-done', 0);
  await follow(project, report, '--from drop', 0);
  assert.deepEqual(project.lines('db'), ['row']);
});

const SHIP = "local version = step('ship', function() return sh 'kill -9 $$' end)";

for (const [mark, use] of [['done', 'step(\'tag\', function() return version.text end)'], ['call-done', 'output { tag = version.text }']]) {
  test(`a failure after mark ${mark} without a result offers to supply the step's result`, async (t) => {
    const project = projectWith(t, `${SHIP} ${use}`);
    await project.exits(11, 'run', 'r.lua');
    await project.exits(0, 'mark', '@last', 'ship', mark, '--reason', 'seen');
    const report = await project.exits(1, 'resume');
    await follow(project, report.replace('--result JSON', `--result '{"text": "v2"}'`), 'ship done --result', 0);
    await project.exits(0, 'resume');
  });
}

test('a failed command after such a mark does not offer that', async (t) => {
  const project = projectWith(t, `${SHIP} step('tag', function() sh 'false' end)`);
  await project.exits(11, 'run', 'r.lua');
  await project.exits(0, 'mark', '@last', 'ship', 'done', '--reason', 'seen');
  assert.doesNotMatch(await project.exits(1, 'resume'), /--result/);
});

test('the plan for a deleted input covers the work that may create it', async (t) => {
  const project = projectWith(t, `step('build', function() sh { 'mkdir -p build; echo app >build/app', idempotent = true } end)
step('pack', function() sh { 'cat build/app >package', idempotent = true } end)
step('check', function() assert(require('fs').exists 'fixed') end)`);
  await project.exits(1, 'run', 'r.lua');
  await project.start('rm', '-r', 'build').ended;
  project.write('fixed', '');
  const report = await project.exits(11, 'resume');
  assert.match(report, /"build" may have built build\/app/);
  assert.match(await project.exits(0, 'status'), /needs a decision/);
  await project.exits(0, ...applying(report).split(' ').slice(1));
});

test('an item is shown as it was written, and that name can be typed', async (t) => {
  const project = projectWith(t, `step('100%25', function() end)
each('load', { 'data/trips.csv' }, function() fail 'no' end)`);
  await project.exits(1, 'run', 'r.lua');
  const page = await project.exits(0, 'status');
  assert.match(page, /ok +100%25/);
  assert.match(page, /failed +load\/data\/trips\.csv/);
  await project.exits(0, 'skip', '@last', 'load/data/trips.csv', '--reason', 'not needed');
  await project.exits(0, 'resume');
});

test('a printed resume has the secret of a parameter file', async (t) => {
  const project = projectWith(t, `recipe { params = { key = param.secret {} } }
step('check', function() assert(require('fs').exists 'fixed') end)`);
  project.write('p.json', '{"key": "a-long-secret"}');
  const report = await project.exits(1, 'run', 'r.lua', '-P', 'p.json');
  project.write('fixed', '');
  await follow(project, report, 'resume', 0);
});
