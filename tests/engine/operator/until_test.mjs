// --until holds until a session has stopped for it.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { RepairProject } from './repair_project.mjs';

const BUILD = `step('build', function() sh { 'test -e online', reads = true } end)`;
const STAGES = `step('staging', does 'staging')\nstep('production', does 'production')`;

async function failedBuild(t) {
  const project = new RepairProject(t, `${BUILD}\n${STAGES}`);
  await project.exits(1, 'runbook run r.lua --until staging');
  project.write('online', '');
  return project;
}

const edit = (project, old, text) => project.write('r.lua', project.read('r.lua').replace(old, text));

describe('--until', { concurrency: 2 }, () => {
  for (const command of ['resume', 'run r.lua --continue']) {
    test(`${command} inherits it until the run has stopped there`, async (t) => {
      const project = await failedBuild(t);
      assert.match(await project.exits(0, `runbook ${command}`), /still stops after staging[^]*stopped after staging/);
      assert.equal(project.ledger(), 'staging');
      await project.exits(0, `runbook ${command}`);
      assert.equal(project.ledger(), 'staging production');
    });
  }

  for (const [until, ledger] of [['/', 'staging production'], ['build', '']]) {
    test(`--until ${until} replaces it`, async (t) => {
      const project = await failedBuild(t);
      await project.exits(0, `runbook resume --until ${until}`);
      assert.equal(project.ledger(), ledger);
    });
  }

  test('it stays lifted after another failure', async (t) => {
    const project = await failedBuild(t);
    await project.exits(1, 'rm online; runbook resume --until /');
    await project.exits(0, 'touch online; runbook resume');
    assert.equal(project.ledger(), 'staging production');
  });

  test('a skip of its step does not end it', async (t) => {
    const project = await failedBuild(t);
    assert.match(await project.exits(0, 'runbook skip @last staging --reason x'), /runbook resume \S+ --until staging/);
    await project.exits(0, 'runbook resume');
    assert.equal(project.ledger(), '');
  });

  test('it does not restrict a cancel', async (t) => {
    const project = await failedBuild(t);
    edit(project, BUILD, `finally(function() step('tidy', does 'tidy') end)\n${BUILD}`);
    await project.exits(1, 'rm online; runbook resume');
    await project.exits(0, 'runbook cancel @last');
    assert.equal(project.ledger(), 'tidy');
  });

  for (const [place, stages, until] of [
    ['at the top level', `if off then step('staging', does 'staging') end`, 'staging'],
    ['in a group', `group('g', function() if off then step('staging', does 'staging') end step('next', does 'next') end)`, 'g/staging'],
    ['before a computed name', `if off then step('staging', does 'staging') end step('to ' .. env('X', 'x'), does 'next')`, 'staging'],
  ]) {
    test(`the run stops at the place of a step that a condition leaves out ${place}`, async (t) => {
      const project = new RepairProject(t, `local off = env('ON', '') ~= ''
        step('first', does 'first') ${stages} step('last', does 'last')`);
      assert.match(await project.exits(2, `runbook run r.lua --until ${until}`), /RB0107.*stopped before/);
      assert.equal(project.ledger(), 'first');
      await project.exits(0, 'runbook resume');
      assert.match(project.ledger(), /last$/);
    });
  }

  test('a Lua loop may return to a step that the source has earlier', async (t) => {
    const project = new RepairProject(t, `for _, stage in ipairs { 'a', 'b' } do
        step('deploy ' .. stage, does('deploy-' .. stage))
        step('verify ' .. stage, does('verify-' .. stage))
      end`);
    await project.exits(0, `runbook run r.lua --until 'deploy b' --allow-unknown-step`);
    assert.equal(project.ledger(), 'deploy-a verify-a deploy-b');
  });

  test('a computed name needs --allow-unknown-step once', async (t) => {
    const project = new RepairProject(t, `${BUILD}
      for _, stage in ipairs { env('A', 'staging'), 'production' } do step('to ' .. stage, does(stage)) end`);
    assert.match(await project.exits(2, `runbook run r.lua --until 'to stagign'`), /cannot be verified[^]*--allow-unknown-step/);
    await project.run(1, `--until 'to staging' --allow-unknown-step`);
    project.write('online', '');
    await project.follow(0, '--until');
    assert.equal(project.ledger(), 'staging');
  });

  test('a name from an earlier run is rejected if its step has moved into a group', async (t) => {
    const computed = `step('to ' .. env('STAGE', 'production'), does 'production')`;
    const project = new RepairProject(t, `step('to staging', does 'staging')\n${computed}`);
    await project.run(0);
    project.write('r.lua', project.read('r.lua').replace(`step('to staging', does 'staging')`,
      `group('test', function() step('to staging', does 'staging') step('load', does 'load') end)`));
    assert.match(await project.exits(2, `runbook run r.lua --until 'to staging'`), /did you mean 'test\/to staging'/);
    assert.equal(project.ledger(), 'staging production');
    await project.exits(0, 'STAGE=staging runbook run r.lua');
    await project.exits(0, `STAGE=staging runbook run r.lua --until 'to staging'`);
  });

  for (const command of ['resume', 'resume --until staging']) {
    test(`${command} follows the renamed_from of a step that has not started`, async (t) => {
      const project = await failedBuild(t);
      edit(project, `step('staging',`, `step('preview', { renamed_from = 'staging' },`);
      assert.match(await project.exits(1, `rm online; runbook ${command}`), /runbook resume \S+ --until preview/);
      assert.match(await project.exits(0, 'touch online; runbook resume'), /stopped after preview/);
      assert.equal(project.ledger(), 'staging');
    });
  }

  test('nothing starts if an edit has removed its step', async (t) => {
    const project = await failedBuild(t);
    edit(project, `step('staging',`, `step('preview',`);
    for (let session = 0; session < 2; session++) {
      assert.match(await project.exits(2, 'runbook resume'), /no longer has this step[^]*runbook status[^]*--until \/ /);
    }
    await project.exits(0, 'runbook resume --until preview');
    assert.equal(project.ledger(), 'staging');
  });

  test('it precedes the recovery of a later step, and a rejected --from is printed again after its answer', async (t) => {
    const project = new RepairProject(t, `step('first', does 'first')
      step('second', { probe = function() sh { 'touch probed', reads = true } return outcome.cannot_tell 'x' end }, function() sh 'kill -9 $PPID' end)`);
    await project.exits(137, 'runbook run r.lua; exit $?');
    assert.match(await project.exits(11, 'runbook resume --from first --until first --yes'),
      /runbook mark[^]*Then repeat this command\. runbook resume \S+ --until first --from first/);
    await project.exits(0, 'runbook resume --until first');
    assert.ok(!project.exists('probed'));
  });
});
