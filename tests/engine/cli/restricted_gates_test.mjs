// A skip or mark of a step passes the questions in it, so it needs the permission to answer them.
import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { StopProject } from '../stops/cases.mjs';

const REASON = ['--reason', 'by hand'];
const OTHERS = "{ by = { 'release-manager' } }";
const review = (question) => `step('review', function() step('plan', verify) ${question} end)\nstep('deploy', function() effect 'deploy' end)`;

test('a stranger can neither skip nor mark a step whose restricted question has not been asked', async (t) => {
  for (const question of [`gate('approve', ${OTHERS})`, `manual('approve', ${OTHERS})`, "gate('approve', { self_approval = false })",
    `local function approve(options) gate('approve', options) end approve ${OTHERS}`, "gate('approve', { by = env('APPROVER', 'ada') })"]) {
    const project = new StopProject(t);
    await project.fails(review(question));
    assert.match(await project.exits(30, 'mark', '@last', 'review', 'done', ...REASON), /review contains a restricted question \(r\.lua:\d+\)/);
    await project.exits(30, 'skip', '@last', 'review', ...REASON);
    await project.exits(0, 'skip', '@last', 'review/plan', ...REASON);
    await project.exits(10, 'resume');
    assert.deepEqual(project.lines('effects'), []);
  }
});

test('the same holds for a loop, its items, and a group around the step', async (t) => {
  const project = new StopProject(t);
  await project.fails(`step('check', verify)
    each('hosts', { 'a', 'b' }, function() gate('approve', ${OTHERS}) end)
    group('release', function() step('review', function() gate('approve', ${OTHERS}) end) end)
    group('open', function() gate('approve', ${OTHERS}) end)`);
  for (const path of ['hosts', 'hosts/b', 'release']) await project.exits(30, 'skip', '@last', path, ...REASON);
  await project.exits(0, 'skip', '@last', 'open', ...REASON);
});

test('an approver can skip the step, and anyone can if its gate is not restricted', async (t) => {
  for (const options of [`{ by = '${userInfo().username}' }`, '{ self_approval = true }', '{}']) {
    const project = new StopProject(t);
    await project.fails(review(`gate('approve', ${options})`));
    await project.exits(0, 'skip', '@last', 'review', ...REASON);
    await project.exits(0, 'resume');
  }
});

test('the key s of --step is rejected too', async (t) => {
  const project = new StopProject(t);
  project.recipe(review(`gate('approve', ${OTHERS})`));
  const terminal = await project.atTerminal(['run', 'r.lua', '--step']);
  terminal.type('k');
  await waitUntil(() => terminal.output.includes('contains a restricted question'));
  assert.deepEqual(project.lines('effects'), []);
});
