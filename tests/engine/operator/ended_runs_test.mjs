// No command runs the remaining steps of a run that was cancelled or undone.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RepairProject } from './repair_project.mjs';

const MIGRATION = `step('lock', does 'lock')
  finally(does 'unlock')
  step('prepare', does 'prepare')
  step('migrate', function() sh 'test -e ok; echo migrate >>ledger' end)
  step('drop', does 'drop')`;

test('--rerun repeats only the finally steps of a cancelled run', async (t) => {
  const project = new RepairProject(t, MIGRATION);
  await project.run(1);
  await project.exits(0, 'runbook cancel @last; touch ok');
  for (const flags of ['--rerun prepare', '--rerun prepare --dry-run', '--rerun finally --rerun prepare', '--from prepare --yes']) {
    const output = await project.refuses(2, `runbook resume @last ${flags}`);
    assert.match(output, /RB0109/);
    assert.doesNotMatch(output, /will be repeated/);
  }
  await project.exits(0, 'runbook resume @last --rerun finally');
  assert.equal(project.ledger(), 'lock prepare unlock unlock');
  assert.equal(await project.state(), 'cancelled');
});

test('--rerun does not revive a run that ended with a final failure', async (t) => {
  const project = new RepairProject(t, `step('deploy', does 'deploy')
    step('check', function() if not fs.exists 'ok' then fail { 'rolled back', final = true } end end)
    step('announce', does 'announce')`);
  await project.run(1);
  assert.match(await project.refuses(2, 'touch ok; runbook resume @last --rerun check'), /RB0109/);
});

test('--rerun reopens a successful run, but not an undone one', async (t) => {
  const project = new RepairProject(t, `step('a', { undo = does 'undo-a' }, does 'a')`);
  await project.run(0);
  await project.exits(0, 'runbook resume @last --rerun a');
  await project.exits(0, 'runbook undo @last --yes');
  assert.match(await project.refuses(2, 'runbook resume @last --rerun a'), /RB0109/);
  assert.equal(project.ledger(), 'a a undo-a');
});

test('the finally steps of a cancelled run are not repeated unasked after a later success', async (t) => {
  const project = new RepairProject(t, MIGRATION);
  await project.run(1);
  const [run] = /\w{4}-\w+-\w+/.exec(project.output);
  await project.exits(0, 'runbook cancel @last; touch ok; runbook run r.lua');
  assert.match(await project.exits(12, `runbook resume ${run} --rerun finally`), /RB1235/);
  assert.equal(project.ledger(), 'lock prepare unlock lock prepare migrate drop unlock');
});

test('an interrupted cancel refuses --rerun, and a resume ends it with code 0', async (t) => {
  const project = new RepairProject(t, `step('a', does 'a')
    finally(function() sh 'echo unlock >>ledger; kill -9 $$' end)
    gate 'go'`);
  await project.run(10);
  await project.exits(11, 'runbook cancel @last');
  assert.doesNotMatch(await project.refuses(2, 'runbook resume --rerun a'), /will be repeated/);
  await project.exits(0, 'runbook mark @last finally/1 call-done --reason checked');
  await project.exits(0, 'runbook resume');
  assert.equal(project.ledger(), 'a unlock');
  assert.equal(await project.state(), 'cancelled');
});

test('a resume that finishes the cancel of a final failure exits with the code of that failure', async (t) => {
  const project = new RepairProject(t, `finally(function() sh { 'test -e ok', reads = true } end)
    step('check', function() fail { 'rolled back', final = true, exit = 40 } end)`);
  await project.run(1);
  await project.exits(40, 'touch ok; runbook resume');
});

test('a cancel after a rewind runs the finally handlers that the run had reached', async (t) => {
  const project = new RepairProject(t, MIGRATION);
  await project.run(1);
  await project.exits(0, 'runbook rewind @last --to lock --yes; runbook cancel @last');
  assert.equal(project.ledger(), 'lock prepare unlock');
});

test('a cancel needs --force if old and new results keep it from reaching a finally handler', async (t) => {
  const project = new RepairProject(t, `local id = step('create', function() return uuid() end)
    local disk = step('disks', function() return { [id] = { name = 'd' } } end)[id].name
    finally(does(disk))
    gate 'go'`);
  await project.run(10);
  await project.exits(0, 'runbook resume --from create --yes --until create');
  assert.match(await project.exits(12, 'runbook cancel @last'), /RB1228[^]*runbook cancel \S+ --force/);
  assert.notEqual(await project.state(), 'cancelled');
  await project.exits(0, 'runbook cancel @last --force');
  assert.equal(await project.state(), 'cancelled');
});
